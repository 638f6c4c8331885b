/** Describes the load of a workload to a protocol, and reads the demands that runs cannot sample. */
import { meanOf } from "../../core/distributions.ts";
import { hottestShare } from "../../core/random/key-popularity.ts";
import { changes } from "../../core/spec/features.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { NodeId, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { Demand, OfferedLoad } from "../../simulation/capacity.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { placeOf } from "../../simulation/timed/clients/clients.ts";
import type { LoadProfile } from "../../simulation/timed/load-watch.ts";
import { isPermanent, neverEnds } from "./fault-cycles.ts";

/** Which crashed nodes count as down: those that are down for the whole run, or all that never restart. */
export type During = "whole run" | "end";

/** Describes an open-loop load with a constant mean rate. Returns null for any other load. */
export function offeredLoad(
  system: SystemSpec,
  workload: WorkloadSpec,
  during: During = "whole run",
  protocol?: AnyProtocol,
): OfferedLoad | null {
  const { arrivals, clients, reads, keys, popularity, payload } = workload;
  if (!hasClients(workload) || arrivals.process === "closed" || changes(workload)) return null;
  const { entry } = protocol ?? protocolNamed(system.protocol);
  const rates = system.network.placement.map(() => 0);
  for (const { at, share } of clients) rates[placeOf(system, at, entry).target] += share * arrivals.rate;
  const isSkewed = popularity?.kind === "zipf" || popularity?.kind === "hot";
  const hottestKey = isSkewed ? hottestShare(popularity, 1) : 1 / keys;
  const load = {
    rate: arrivals.rate,
    rates,
    reads,
    keys,
    hottestKey,
    payload: meanOf(payload),
    down: downIn(system, during),
  };
  return popularity === undefined ? load : { ...load, popularity };
}

function downIn({ faults = [] }: SystemSpec, during: During): NodeId[] {
  return faults.flatMap((fault) => {
    if (fault.fault !== "crash" || !(during === "end" ? neverEnds(fault) : isPermanent(fault))) return [];
    return typeof fault.node === "number" ? [fault.node] : (fault.nodes ?? []);
  });
}

/** Lists the resources that runs do not sample, with the utilization that one request per second causes. */
export function unsampledDemands(
  system: SystemSpec,
  workload: WorkloadSpec,
  protocol = protocolNamed(system.protocol),
): Demand[] {
  if (protocol.demands === undefined || !hasClients(workload)) return [];
  const onePerSecond = { ...workload, arrivals: { process: "poisson", rate: 1 } } as const;
  const load = offeredLoad(system, onePerSecond, "whole run", protocol);
  const all = load === null ? [] : protocol.demands(system.settings, load, system);
  return all.filter(({ isUnsampled, utilization }) => isUnsampled && utilization > 0);
}

/** Returns the utilization of an unsampled resource. Runs measure a serial one. The others follow the utilization law. */
export const unsampledUse = (
  { utilization, scope }: Demand,
  throughput: number,
  load: Pick<LoadProfile, "serial"> | null | undefined,
): number => (scope && load?.serial?.[scope]) ?? Math.min(1, utilization * throughput);

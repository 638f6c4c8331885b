/** Why nobody is served: a system that answers nothing has no latency to tell, but a reason. */
import type { FaultSpec } from "../../core/fault-types.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Replication } from "../estimation/task.ts";
import { isPermanent } from "../requests.ts";
import type { Steadiness } from "./state.ts";

/** Share of its time that a machine is busy in a system that answers too late rather than never. */
const BUSY = 0.5;

/** The state of a point at which some replication answered nothing, though nothing was overloaded; else null. */
export function silenceOf(
  replications: readonly Replication[],
  { system, workload }: { readonly system: SystemSpec; readonly workload: WorkloadSpec },
): Steadiness | null {
  const silent = replications.findIndex((r) => r.ok === 0);
  if (silent < 0) return null;
  const busiest = Math.max(
    ...replications.flatMap(({ scalars }) => [
      scalars.cpuUtilisationMax,
      scalars.egressUtilisationMax,
      scalars.diskUtilisationMax,
    ]),
  );
  if (busiest >= BUSY) return null;
  const ends = endsOf(replications[silent], workload);
  return {
    state: "no answers",
    reason: [`no request succeeded in run ${silent} (${ends})`, ...causes(system)].join("; "),
  };
}

/** What became of the requests of a replication that were not answered. */
export function endsOf({ ok, failed, unknown }: Replication, { timeout }: WorkloadSpec): string {
  const patience =
    timeout === null ? "in time" : `within the clients' timeout of ${formatQuantity(timeout, "time")}`;
  return [
    ...(unknown > 0 ? [`${unknown} got no reply ${patience}`] : []),
    ...(failed > 0 ? [`${failed} were rejected`] : []),
    ...(ok + unknown + failed === 0 ? ["none ended at all"] : []),
  ].join(", ");
}

/** What the system's own description says about it. */
export function causes(system: SystemSpec): string[] {
  const { settings, network, faults = [] } = system;
  const lasting = faults.filter(isPermanent);
  const nodes = network.placement.length;
  const down = new Set(lasting.flatMap((fault) => downBy(fault, nodes)));
  const { electionTimeoutMin: least, electionTimeoutMax: most } = settings;
  return [
    ...(lasting.some((fault) => fault.fault === "loss" && fault.links === null && fault.probability === 1)
      ? ["every message is lost"]
      : []),
    ...(2 * down.size >= nodes ? [`${down.size} of ${nodes} nodes are down from the start`] : []),
    ...(typeof least === "number" && least === most
      ? ["electionTimeoutMin equals electionTimeoutMax, so that candidates may split every vote"]
      : []),
  ];
}

/** The nodes that a fault takes out. */
function downBy(fault: FaultSpec, nodes: number): readonly number[] {
  if (fault.fault !== "crash" && fault.fault !== "isolation") return [];
  if (typeof fault.node === "number") return [fault.node];
  return fault.node === "each" ? (fault.nodes ?? Array.from({ length: nodes }, (_, i) => i)) : [];
}

/** The defaults that follow from faults: the crash that a system exists for, and clients that survive a fault. */
import { meanOf } from "../core/distributions.ts";
import type { Settings } from "../core/settings/setting-texts.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { formatTyped } from "../core/units.ts";
import { metricsIn } from "../measure/planning/options.ts";
import { protocolNamed } from "../protocols/index.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { clientWait, mayRetry, RETRIES_PER_TIMEOUT } from "../simulation/timed/clients/failover-times.ts";
import { placeOf } from "../simulation/timed/clients/places.ts";
import { lossyFault } from "../simulation/timed/workload-checks.ts";
import type { SettingReader } from "./setting-reader.ts";

/** The node that `crashAt` crashes. Node 0 may have a role of its own, such as a name node. */
const CRASHED_NODE = 1;

const FAILOVER_MARGIN = 1.25;

const isCrash = (fault: string): boolean => /^\s*crash\b/.test(fault);

/** Whether one of these metrics has a value only after a crash. So have all those of a system that only repairs. */
export function needsCrash(
  { recoveryConditions, measures = {} }: AnyProtocol,
  metrics: readonly string[],
): boolean {
  const ofRepairs = recoveryConditions?.failureDetected === undefined ? Object.keys(measures) : [];
  return metrics.some((metric) => metric.includes("AfterCrash") || ofRepairs.includes(metric.split(".")[0]));
}

/**
 * Returns the defaults of a system that exists to detect or repair a crash. A stated fault replaces its usual `crashAt`,
 * and so do metrics that need no crash. A detector's main metric is then the detection time, as it is for a stated crash in
 * runs of no stated length.
 *
 * @param usual the protocol's defaults
 */
export function crashDefaults(
  protocol: AnyProtocol,
  usual: Settings,
  faults: readonly string[],
  stated: Settings,
): Settings {
  const hasOtherQuestion = stated.measure !== undefined && !needsCrash(protocol, metricsIn(stated.measure));
  const isReplaced = "crashAt" in usual && (faults.length > 0 || hasOtherQuestion);
  const crashAt = stated.crashAt ?? (isReplaced ? "none" : usual.crashAt) ?? "none";
  const removed: Settings = isReplaced ? { crashAt: "none" } : {};
  if (protocol.recoveryConditions?.failureDetected === undefined) return removed;
  if (crashAt !== "none") return { ...removed, measure: "failureDetectedAfterCrash,messageRate" };
  const isTimed = faults.some(isCrash) && !("horizon" in stated);
  return isTimed ? { ...removed, measure: "failureDetectedAfterCrash" } : removed;
}

/** Returns the crash of the setting `crashAt`, in the syntax of `--fault`. */
export function usualFaults(reader: SettingReader): string[] {
  const isOff = !reader.has("crashAt") && (reader.defaultFor("crashAt") ?? "none") === "none";
  const at = isOff ? undefined : reader.number("crashAt");
  return at === undefined ? [] : [`crash node=${CRASHED_NODE} at=${at}s`];
}

/** Returns the seconds in which one link and one disk pass a value to every node. */
function transferTime({ network, disk }: SystemSpec, { payload }: WorkloadSpec): number {
  const slowest = Math.min(
    ...[network.egress, network.ingress, disk?.bandwidth].map((bits) => bits ?? Infinity),
  );
  const sync = disk === null ? 0 : meanOf(disk.fsync);
  return (8 * meanOf(payload) * network.placement.length) / slowest + sync;
}

/** Returns the seconds for which a client's own node, such as a Kafka producer, may resend a request during a failover. */
function heldByClientNodes(protocol: AnyProtocol, system: SystemSpec, { clients }: WorkloadSpec): number {
  const { role, failoverTime, entry } = protocol;
  const nodes = clients.map(({ at }) => placeOf(system, at, entry === "leader" ? entry : "any").target);
  const areOwn = nodes.every((node) => role?.(node, system.settings) === "client");
  return areOwn ? FAILOVER_MARGIN * (failoverTime?.(system.settings) ?? 0) : 0;
}

/**
 * Gives the clients a timeout if a fault can lose their requests, unless `timeout` or `retry` has a value already. Clients
 * of a system that replicates data also retry on the next node, if that is safe.
 */
export function withClientFailover(
  reader: SettingReader,
  system: SystemSpec,
  load: WorkloadSpec,
): WorkloadSpec {
  const isGiven = reader.has("timeout") || load.timeout !== null || load.retry !== undefined;
  if (isGiven || lossyFault(system) === undefined) return load;
  const protocol = protocolNamed(system.protocol);
  const usual = clientWait(protocol, system, transferTime(system, load));
  const wait = Number(Math.max(usual, heldByClientNodes(protocol, system, load)).toPrecision(2));
  const isReplicated = protocol.entry === "leader" || protocol.traits !== undefined;
  const retries = isReplicated && !reader.has("retry") && mayRetry(protocol, system, load);
  const timeout = retries ? RETRIES_PER_TIMEOUT * wait : wait;
  reader.setDefault("timeout", formatTyped(timeout, "time"));
  if (retries) reader.setDefault("retry", formatTyped(wait, "time"));
  return { ...load, timeout, ...(retries && { retry: wait }) };
}

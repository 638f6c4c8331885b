/**
 * Finds a capacity by the utilization law: the throughput divided by the utilization of the busiest resource. A few
 * users suffice for that, whereas saturating a system with long paths takes thousands.
 */

import type { Feature } from "../../core/spec/features.ts";
import { isActive } from "../../core/spec/features.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { packetSavings } from "../../core/spec/tcp.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { LINK_RESOURCES } from "../../simulation/timed/load-watch.ts";
import type { Interval } from "../../statistics/interval.ts";
import { fallsBehind, runSaturated, type SaturatedRun } from "./saturated-run.ts";
import type { Saturation } from "./saturation-search.ts";

/** The features with which the work per request depends on the load, or with which a window may limit it first. */
const DEPENDS_ON_LOAD: readonly Feature[] = [
  ...(["batching", "batch delay", "limited pipeline", "reads", "uneven keys", "stalls"] as const),
  ...([
    "client timeout",
    "slowly varying delays",
    "overtaken appends",
    "packet loss",
    "pacing",
    "slow start",
  ] as const),
];
/**
 * The runs to try, with their lengths relative to those of a search. The law holds once a run gives the capacity of
 * the one before it. Short runs must agree closely, because noisy ones would often agree by chance.
 */
const TRIALS = [
  { users: 64, length: 1, agreement: 0 },
  { users: 256, length: 1, agreement: 0.007 },
  { users: 128, length: 4, agreement: 0.007 },
  { users: 512, length: 8, agreement: 0.025 },
];
/** A CPU works for every request, whereas a link may serve only some, so its utilization has less noise. */
const CPU_AGREEMENT = 0.02;
/** Largest fraction of the keys that may be in use at the capacity, if conflicts cost extra work. */
const MAX_KEYS_IN_USE = 0.02;
/** Relative difference between a `load` and the utilization at which the law has failed. */
const MISS = 0.05;

/** Whether a system's description shows that each request costs the same work at any load. */
export function hasFixedDemand(system: SystemSpec, workload: WorkloadSpec): boolean {
  const { network, settings, faults = [] } = system;
  const traits = protocolIndex.get(system.protocol)?.traits?.(settings, network.placement.length);
  if (!traits?.hasFixedDemand || faults.length > 0) return false;
  return workload.roles === undefined && !DEPENDS_ON_LOAD.some((one) => isActive(one, system, workload));
}

/**
 * Returns the capacity of a system with a fixed demand, or null if its runs cast doubt on the law.
 *
 * @param closedLoop plans a run with a number of users
 */
export function capacityByUtilization(
  system: SystemSpec,
  closedLoop: (users: number) => SaturatedRun,
): Saturation | null {
  const protocol = protocolIndex.get(system.protocol);
  if (protocol === undefined) return null;
  const { hasKeyConflicts } = protocol.traits?.(system.settings, system.network.placement.length) ?? {};
  let before: Saturation | undefined;
  for (const [seed, { users, length, agreement }] of TRIALS.entries()) {
    const short = closedLoop(users);
    const run = { ...short, operations: length * short.operations };
    const result = runSaturated(protocol, system, run, seed);
    const { load, throughput, operations } = result;
    // The law counts the work that was done, which is less than the demand if a resource falls behind.
    if (load?.resources.some((resource) => fallsBehind(resource, result, users, system))) return null;
    const limit = load?.resources.find(({ batches }) => !batches);
    if (!limit?.utilization || operations.failed > 0) return null;
    // A full link carries more small messages, because they then share packets.
    if (LINK_RESOURCES.includes(limit.name) && packetSavings(system, run.workload) > MISS) return null;
    // By Little's law, users / utilization requests are in flight at the capacity.
    if (hasKeyConflicts && users / limit.utilization > MAX_KEYS_IN_USE * run.workload.keys) return null;
    const found = { run, limit, capacity: throughput / limit.utilization, isByLaw: true as const };
    if (before !== undefined && confirms(before, found, agreement)) return found;
    before = found;
  }
  return null;
}

type Trial = { readonly capacity: number; readonly limit?: { readonly name: string } | null };

/** Whether two successive trials find the same bottleneck, and capacities that differ by at most a fraction. */
export function confirms(before: Trial, { limit, capacity }: Trial, agreement: number): boolean {
  const allowed = limit?.name === "CPU" ? Math.max(agreement, CPU_AGREEMENT) : agreement;
  return before.limit?.name === limit?.name && Math.abs(before.capacity / capacity - 1) <= allowed;
}

/** Checks a capacity that the law gave against the utilization in a point's own runs. */
export function utilizationWarnings({ load }: WorkloadSpec, utilization: Interval | undefined): Warning[] {
  if (!load?.isByLaw || utilization === undefined || load.fraction >= 1) return [];
  // Heartbeats add a little work at any load.
  const slack = MISS * Math.max(0.5, load.fraction);
  if (utilization.low - slack <= load.fraction && load.fraction <= utilization.high + slack) return [];
  const [stated, seen] = [load.fraction, utilization.mean].map((fraction) => Math.round(100 * fraction));
  const message = `at a load of ${stated}%, the busiest resource is ${seen}% busy, so the capacity behind load is inexact; find it with measure=capacity, and set a rate`;
  return [warningOf("inexact-load", message)];
}

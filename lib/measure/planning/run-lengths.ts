/** Chooses the warm-up and the length of a point's runs. */
import { DomainError } from "../../core/errors.ts";
import { changes } from "../../core/spec/features.ts";
import { LoadSchedule } from "../../core/spec/load-schedule.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { readRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import {
  CHEAP_REQUESTS,
  coveringCycles,
  cyclesOf,
  isAffordable,
  needsSpreading,
  PAIRED_RUNS,
  type RunLengths,
} from "./cycles.ts";
import { allRecur, firstFaultAt, isPermanent, neverEnds, startOf } from "./fault-cycles.ts";
import { BATCHES, batchesOf, MIN_STEADY_OPERATIONS, type RunSettings, type WarmUp } from "./options.ts";
import type { PointPlan } from "./plan.ts";
import { pointText } from "./point-function.ts";

export const MIN_OPERATIONS = 5000;
export const MIN_WARM_UP = 1000;
/**
 * Number of warm-up operations for each parallel queue, such as each server behind a load balancer. Every
 * queue starts empty and needs requests of its own to reach a steady state. If this number is too low, the
 * runs are lengthened later.
 */
const WARM_UP_PER_QUEUE = 50;
/** Upper limit on the default warm-up for an autoscaler, in requests. */
const MAX_AUTOSCALER_WARM_UP = 200_000;

type Planned = Pick<PointPlan, "system" | "workload" | "point" | "moments">;

/**
 * Returns the length of a point's runs, from the user's options or else from the defaults.
 *
 * @param rate requests per second, or null for a closed loop before its pilot run
 */
export function plannedLengths(
  plan: Planned,
  settings: RunSettings,
  quantiles: readonly number[],
  rate: number | null,
): Pick<PointPlan, "operations" | "warmUp" | "duration" | "warmUpUntil" | "isSpread"> {
  // Runs of equal numbers of requests would overweight the slow phases of a closed loop, which sends fewer in them.
  const isOpen = plan.workload.arrivals.process !== "closed";
  const maySpread = isOpen && settings.duration === undefined && settings.operations === null;
  const prefersWhole = !allowsPairs(settings) || settings.wantsQuantiles === true;
  const isSpread =
    maySpread &&
    rate !== null &&
    !changes(plan.workload) &&
    needsSpreading(plan.system, rate, settings.measures ?? [], prefersWhole);
  const coversNoCycle = isSpread && cyclesOf(plan.system).length === 1;
  const { warmUpUntil, ...lengths } = lengthsAt(plan, settings, quantiles, coversNoCycle ? null : rate);
  const warmUp = warmUpOf(settings.warmUp, lengths.warmUp);
  return {
    ...lengths,
    warmUp,
    ...(settings.warmUp === null && warmUpUntil && { warmUpUntil }),
    ...(isSpread && { isSpread }),
  };
}

/** Whether a point may get enough independent runs, and an even number of them, for an interval from their pairs. */
function allowsPairs(settings: RunSettings): boolean {
  const { minReplications: fewest, maxReplications: most } = settings;
  return batchesOf(settings) === 1 && most >= PAIRED_RUNS && (most > fewest || most % 2 === 0);
}

function lengthsAt(
  plan: Planned,
  settings: RunSettings,
  quantiles: readonly number[],
  rate: number | null,
): RunLengths {
  const { duration, operations } = settings;
  const { system, workload } = plan;
  const isTimed = duration !== undefined && rate !== null && hasClients(workload);
  // Faults that recur come again after any warm-up. Only a recovery to the level before the first fault depends on it.
  const hasBaseline = plan.moments.some((name) => readRecoveryMetric(name)?.until === "recovered");
  const startUp = !hasBaseline && allRecur(system) ? startUpLengths(system, workload, true) : NO_LENGTHS;
  const least = longer(DEFAULT_LEAST, startUp);
  const inTime = (lengths: RunLengths): RunLengths =>
    rate === null || allRecur(system) ? lengths : beforeFaults(lengths, system, rate);
  if (!isTimed && operations === null)
    return batchesOf(settings) > 1
      ? inTime(batchedLengths(system, workload, quantiles, batchesOf(settings), rate))
      : pastTimeouts(inTime(defaultLengths(system, workload, quantiles, least, rate)), plan, rate);
  const stated = isTimed
    ? longer(timedLengths(plan, duration, rate), { ...startUp, operations: 0 })
    : inTime({
        warmUp: defaultLengths(system, workload, quantiles, least, null).warmUp,
        operations: operations ?? 0,
      });
  if (!rate || changes(workload) || !hasClients(workload)) return stated;
  // The user's length stays. The warm-up still passes the start of each cycle that such a run can represent.
  const cycles = cyclesOf(system).filter(
    (one) =>
      isAffordable(one, system, rate) &&
      (one.kind === "protocol" ? stated.operations >= (rate * one.period) / 2 : !isTimed),
  );
  const { warmUpUntil } = coveringCycles(stated, system, rate, cycles);
  return countedWarmUp({ ...stated, ...(warmUpUntil && { warmUpUntil }) }, workload);
}

/** Ends the warm-up halfway to the first fault, so that a run measures the fault and the time before it. */
function beforeFaults(lengths: RunLengths, system: SystemSpec, rate: number): RunLengths {
  const at = firstFaultAt(system);
  return Number.isFinite(at)
    ? { ...lengths, warmUp: Math.min(lengths.warmUp, Math.floor((rate * at) / 2)) }
    : lengths;
}

/**
 * Extends a run to two timeouts after its last crash or other lasting fault, because clients move only after one. If
 * the failover outlasts a timeout, they count from its end.
 */
function pastTimeouts(lengths: RunLengths, { system, workload }: Planned, rate: number | null): RunLengths {
  const { timeout } = workload;
  if (!rate || !timeout || lengths.duration || changes(workload)) return lengths;
  const failover = protocolNamed(system.protocol).failoverTime?.(system.settings) ?? 0;
  const seconds = 2 * timeout + (failover > timeout ? failover : 0);
  const needed = (system.faults ?? [])
    .filter((fault) => neverEnds(fault) && !isPermanent(fault))
    .map((fault) => rate * startOf(fault) - lengths.warmUp)
    .filter((before) => before < lengths.operations)
    .map((before) => before + rate * seconds)
    .filter((operations) => operations <= CHEAP_REQUESTS);
  return longer(lengths, { warmUp: 0, operations: Math.max(...needed) });
}

/** Converts the time that a warm-up must last to a number of requests, if the rate is known. */
function countedWarmUp(lengths: RunLengths, { arrivals }: WorkloadSpec): RunLengths {
  if (arrivals.process === "closed") return lengths;
  const { warmUpUntil = 0, ...counted } = lengths;
  return { ...counted, warmUp: Math.max(counted.warmUp, Math.ceil(arrivals.rate * warmUpUntil)) };
}

/** Returns the lengths of a run of a given duration. Its warm-up is short, and ends before the first fault. */
function timedLengths({ system, workload, point }: Planned, duration: number, rate: number): RunLengths {
  const { arrivals } = workload;
  const expected =
    arrivals.process === "schedule" ? new LoadSchedule(arrivals).at(duration).expected : rate * duration;
  if (expected < MIN_STEADY_OPERATIONS)
    throw new DomainError(
      `study: duration must be long enough for ${MIN_STEADY_OPERATIONS} requests, got ${formatQuantity(duration, "time")} for about ${Number(expected.toPrecision(2))}${pointText(point)}`,
    );
  const least = { warmUp: Math.min(MIN_WARM_UP, expected / 5), operations: 0 };
  const { warmUp } = defaultLengths(system, workload, [], least, null);
  return beforeFaults({ warmUp, operations: Math.ceil(expected), duration }, system, rate);
}

function warmUpOf(rule: WarmUp | null, fallback: number): number | null {
  if (rule === null) return fallback;
  return rule.rule === "fixed" ? rule.operations : null;
}

/** Describes a warm-up rule for result files and reports. */
export function warmUpText(rule: WarmUp | null): string {
  if (rule === null)
    return `fixed: ${MIN_WARM_UP} operations, or those of 3 longest round trips, 4 closed rounds or 5 bursts if more; up to 16 times as many where runs prove too short`;
  return rule.rule === "fixed" ? `fixed: ${rule.operations} operations` : "MSER-5 on 5 pilots of each point";
}

const DEFAULT_LEAST: RunLengths = { warmUp: MIN_WARM_UP, operations: MIN_OPERATIONS };
const NO_LENGTHS: RunLengths = { warmUp: 0, operations: 0 };

const longer = (one: RunLengths, other: RunLengths): RunLengths => ({
  ...one,
  warmUp: Math.max(one.warmUp, Math.ceil(other.warmUp)),
  operations: Math.max(one.operations, Math.ceil(other.operations)),
});

/**
 * Returns the default lengths of a run with batches. All batches of a point have as many requests as five default
 * runs of a system without slow time scales. Each batch spans the system's cycles, but only all of them together need to
 * outlast the requests in flight.
 */
export function batchedLengths(
  system: SystemSpec,
  workload: WorkloadSpec,
  quantiles: readonly number[],
  batches: number,
  rate?: number | null,
): RunLengths {
  const least = { warmUp: MIN_WARM_UP, operations: MIN_OPERATIONS / 2, share: 1 / BATCHES };
  const { operations, duration, ...start } = defaultLengths(system, workload, quantiles, least, rate);
  return { ...start, operations: batches * operations, ...(duration && { duration: batches * duration }) };
}

/**
 * Returns the default warm-up and run length, in operations.
 *
 * The warm-up must outlast the empty initial state. For example, at 20,000 requests per second and a round
 * trip of 200 ms, the first 4,000 requests arrive before any reply.
 *
 * @param least the lengths for a system without slow time scales. `share` scales the length that the requests in
 *   flight call for.
 * @param rate requests per second, or null to leave out the system's cycles
 */
export function defaultLengths(
  system: SystemSpec,
  workload: WorkloadSpec,
  quantiles: readonly number[] = [],
  least: RunLengths & { readonly share?: number } = DEFAULT_LEAST,
  rate: number | null = workload.arrivals.process === "closed" ? null : workload.arrivals.rate,
): RunLengths {
  const { arrivals } = workload;
  let { warmUp, operations, share = 1 } = least;
  if (!hasClients(workload)) return { warmUp: 0, operations: system.network.placement.length };
  // Measure a recorded trace or a load schedule exactly once, in full.
  if (arrivals.process === "replay") return { warmUp: 0, operations: arrivals.instants.length };
  if (arrivals.process === "schedule") {
    const { whole, length } = new LoadSchedule(arrivals);
    return {
      warmUp: 0,
      operations: Math.ceil(whole),
      ...(whole >= MIN_STEADY_OPERATIONS && { duration: length }),
    };
  }
  const { stay, answers } = protocolNamed(system.protocol);
  if (answers === "decision" && arrivals.process === "closed")
    return { warmUp: 0, operations: arrivals.clients };
  if (arrivals.process === "closed") {
    warmUp = Math.max(warmUp, 4 * arrivals.clients);
    operations = Math.max(operations, 20 * share * arrivals.clients);
  } else {
    const onPath = arrivals.rate * (longestRtt(system.network, "sites") + (stay?.(system.settings) ?? 0));
    const inFlight = Math.max(onPath, workload.load?.inFlight ?? 0);
    const burst = arrivals.process === "on-off" ? arrivals.rate * (arrivals.onMean + arrivals.offMean) : 0;
    const users = arrivals.process === "mixed" ? arrivals.clients : 0;
    warmUp = Math.max(warmUp, 3 * inFlight, 5 * burst, 4 * users);
    operations = Math.max(operations, 5 * share * inFlight, 20 * burst, 20 * share * users);
  }
  // An autoscaler's warm-up could swallow a fault.
  const startUp = startUpLengths(system, workload, (system.faults ?? []).every(isPermanent));
  warmUp = Math.max(warmUp, startUp.warmUp);
  operations = Math.max(operations, startUp.operations);
  for (const p of quantiles) operations = Math.max(operations, 5 / Math.min(p, 1 - p) - 1e-9);
  warmUp = Math.max(warmUp, Math.min(operations, WARM_UP_PER_QUEUE * queuesOf(system)));
  const lengths = { warmUp: Math.ceil(warmUp), operations: Math.ceil(operations) };
  return rate ? countedWarmUp(coveringCycles(lengths, system, rate), workload) : lengths;
}

/** Returns the lengths that caches and an autoscaler call for. If they leave out the autoscaler, the diagnosis warns. */
function startUpLengths(system: SystemSpec, workload: WorkloadSpec, mayScale: boolean): RunLengths {
  if (changes(workload)) return NO_LENGTHS;
  const { caches, autoscaler } = startUpOf(system, workload);
  const scaling = mayScale && autoscaler <= MAX_AUTOSCALER_WARM_UP ? autoscaler : 0;
  return { warmUp: Math.max(caches.warmUp, scaling), operations: Math.max(caches.cycle, scaling) };
}

/** Number of requests that a system needs to leave its initial state. */
interface StartUp {
  /** Requests to fill the caches (`warmUp`), and requests in one expiry cycle of their entries (`cycle`). */
  readonly caches: { readonly warmUp: number; readonly cycle: number };
  /**
   * Requests until the autoscaler has adapted to the load. Zero for a closed-loop workload, whose rate is
   * unknown.
   */
  readonly autoscaler: number;
}

export function startUpOf(
  { protocol, settings }: SystemSpec,
  { arrivals, keys, popularity }: WorkloadSpec,
): StartUp {
  const { fills, adapts } = protocolNamed(protocol);
  const rate = arrivals.process === "closed" ? Number.POSITIVE_INFINITY : arrivals.rate;
  const caches = fills?.(settings, { rate, keys, popularity }) ?? [];
  const longest = (part: "warmUp" | "cycle"): number => Math.max(0, ...caches.map((cache) => cache[part]));
  return {
    caches: { warmUp: longest("warmUp"), cycle: longest("cycle") },
    autoscaler: Number.isFinite(rate) ? rate * (adapts?.seconds(settings) ?? 0) : 0,
  };
}

/**
 * Returns the number of parallel queues, such as the servers behind a load balancer or in a sharded store.
 * Each queue receives only a fraction of the operations, so runs must be longer by this factor.
 */
export function queuesOf({ settings, network }: SystemSpec): number {
  return Math.max(1, Math.min(Number(settings.servers ?? 1), network.placement.length - 1));
}

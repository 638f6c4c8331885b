/**
 * Plans a study: builds each point's system and workload, and rejects parameters that have no effect.
 */

import { meanOf } from "../../core/distributions.ts";
import { DomainError, isRejection, show, UsageError } from "../../core/errors.ts";
import { LoadSchedule } from "../../core/spec/load-schedule.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { hasPerByteCost } from "../../core/spec/machines.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { formatQuantity, formatTyped } from "../../core/units.ts";
import { productIndex } from "../../products/index.ts";
import { givenOf } from "../../protocols/given-settings.ts";
import { idleSettings } from "../../protocols/idle-settings.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { requireCalls } from "../../protocols/require-calls.ts";
import { profileOf } from "../../simulation/profile.ts";
import { checkRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import { momentsOf } from "../metrics/metrics.ts";
import { checkBatches, settingsAt } from "./batches.ts";
import { rejectFaultFlood } from "./fault-flood.ts";
import { IdleError } from "./idle-machines.ts";
import { batchesOf, MAX_OPERATIONS, MIN_STEADY_OPERATIONS, type RunSettings } from "./options.ts";
import { pointText } from "./point-function.ts";
import { type PointShape, type PointValue, pointKey, valuesOfParameter } from "./points.ts";
import { plannedLengths } from "./run-lengths.ts";
import { rejectTimerFlood } from "./timer-flood.ts";

/** A point of the sweep, ready to simulate. */
export interface PointPlan {
  readonly index: number;
  readonly point: PointShape;
  readonly key: string;
  /**
   * The system to simulate. It is rebuilt on every access, because storing the systems of a million points
   * would exhaust memory.
   */
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  readonly protocol: string;
  readonly nodes: number;
  /** Names of the recovery times that are measured at this point. */
  readonly moments: readonly string[];
  /**
   * Time limit of a run without clients, in simulated seconds, or null for no limit. A recovery condition
   * that is not reached by then counts as "never".
   */
  readonly horizon: number | null;
  /**
   * Number of operations to measure per run. Without clients, this is the number of nodes, which serves as a
   * proxy for the run's cost.
   */
  readonly operations: number;
  /** Seconds for which each run measures. If present, `operations` is only the expected number. */
  readonly duration?: number;
  /** Number of consecutive batches of each run, which stand in for independent runs. Absent if there are enough of those. */
  readonly batches?: number;
  /** Number of warm-up operations, or null if pilot runs will determine it. */
  readonly warmUp: number | null;
  /** Simulated time in seconds before which nothing is measured, even if the warm-up operations are done. */
  readonly warmUpUntil?: number;
  /** Present if the runs are too short for the protocol's cycle, and start at different phases of it. */
  readonly isSpread?: true;
  /** Present if a stated rate seemed to overload the system, but proved to be this fraction of its capacity. */
  readonly belowCapacity?: NonNullable<WorkloadSpec["load"]>;
}

/** Returns a copy of a plan that holds its system and workload, for code that reads them many times. */
export const built = (plan: PointPlan): PointPlan => ({ ...plan });

/** Returns a copy of a plan whose runs measure a given number of operations, even if they were planned by time. */
export const withOperations = (
  { duration: _, batches: __, ...plan }: PointPlan,
  operations: number,
): PointPlan => ({
  ...plan,
  operations,
});

/** The times that decide which requests a run measures, if counts alone do not. */
export type RunTimes = Pick<PointPlan, "duration" | "warmUpUntil" | "isSpread">;

/** Returns only the times of a plan or a row, to repeat or describe its runs. */
export const timesOf = ({ duration, warmUpUntil, isSpread }: RunTimes): RunTimes => ({
  ...(duration !== undefined && { duration }),
  ...(warmUpUntil !== undefined && { warmUpUntil }),
  ...(isSpread && { isSpread }),
});

/** Returns a copy of a plan whose runs measure `factor` times as long. */
export const lengthened = (plan: PointPlan, factor: number): PointPlan => ({
  ...plan,
  operations: plan.operations * factor,
  ...(plan.duration !== undefined && { duration: plan.duration * factor }),
});

/** Builds the system and the workload for a point. */
export interface PointBuilder {
  system(point: PointShape): SystemSpec;
  workload(point: PointShape): WorkloadSpec;
}

/**
 * Builds and validates the system and workload of every point before any simulation starts. Yields once per
 * point, so that the caller can stay responsive.
 */
export function* planPoints(
  points: readonly PointShape[],
  builder: PointBuilder,
  settings: RunSettings,
  quantiles: readonly number[],
  requested: readonly string[] = [],
): Generator<void, PointPlan[]> {
  const plans: PointPlan[] = [];
  for (const [index, point] of points.entries()) {
    yield;
    const system = builder.system(point);
    const workload = builder.workload(point);
    const protocol = protocolNamed(system.protocol);
    const { name } = protocol;
    requireCalls("study", protocol, system.settings, workload);
    const moments = requested.filter((moment) => recoveryMetricError(moment, system, workload) === null);
    const horizon = settings.horizon ?? settings.duration;
    if (
      !hasClients(workload) &&
      moments.length === 0 &&
      horizon === undefined &&
      profileOf(protocol).hasArrivals
    )
      requireEndCondition(name, requested, system, workload);
    rejectUnusedLengthOptions(settings, workload);
    if (protocol.answers === "decision") rejectLaterRequests(name, settings, workload);
    if (protocol.readsPayload !== true) rejectUnusedPayload(system, workload);
    const { arrivals } = workload;
    const rate = arrivals.process === "closed" ? null : arrivals.rate;
    const own = settingsAt({ system, workload }, settings);
    const lengths = plannedLengths({ system, workload, point, moments }, own, quantiles, rate);
    const { operations, warmUp } = lengths;
    const batches = batchesOf(own);
    if (batches > 1) checkBatches({ system, workload, point, operations }, settings.minReplications, batches);
    rejectOverlongRun(operations + (warmUp ?? 0), system, workload, point);
    // A run that waits for a recovery condition or for closed-loop clients has no known duration.
    let seconds = 0;
    if (!hasClients(workload)) seconds = moments.length === 0 ? (horizon ?? 0) : 0;
    else if (arrivals.process !== "closed") seconds = (operations + (warmUp ?? 0)) / arrivals.rate;
    rejectFaultFlood(system, seconds);
    if (seconds > 0) rejectTimerFlood(system, seconds);
    plans.push({
      index,
      point,
      key: pointKey(point),
      get system() {
        return builder.system(point);
      },
      get workload() {
        return builder.workload(point);
      },
      protocol: name,
      nodes: system.network.placement.length,
      moments,
      horizon: horizonOf(system, moments, horizon),
      ...lengths,
      ...(batches > 1 && { batches }),
    });
  }
  return plans;
}

/**
 * Rejects workloads with more than one request per client for single-decree protocols. Once the value is
 * decided, further requests would return immediately and pull the mean latency down.
 */
function rejectLaterRequests(
  protocol: string,
  { operations, duration }: RunSettings,
  { arrivals }: WorkloadSpec,
): void {
  if (duration !== undefined)
    throw new UsageError(
      `study: the duration option has no effect, because ${protocol} decides one value per run`,
    );
  if (arrivals.process !== "closed" || (operations ?? 0) > arrivals.clients)
    throw new UsageError(
      `study: ${protocol} decides one value per run, so it needs a closed-loop workload with one operation per client; scenario("${protocol}") provides one`,
    );
}

/** Rejects runs that are too long to ever finish. */
function rejectOverlongRun(
  operations: number,
  system: SystemSpec,
  { arrivals }: WorkloadSpec,
  point: PointShape,
): void {
  if (operations <= 2 * MAX_OPERATIONS) return;
  const load =
    arrivals.process === "closed" ? `${arrivals.clients} clients` : formatQuantity(arrivals.rate, "rate");
  const over = formatQuantity(longestRtt(system.network, "sites"), "time");
  const length = `${operations.toPrecision(3)} for ${load} with round trips of ${over}`;
  throw new DomainError(
    `study: a run must have <= ${2 * MAX_OPERATIONS} operations including its warm-up, got ${length}${pointText(point)}; set the operations and warmUp options to shorten it`,
  );
}

/** Returns the error that explains why a recovery time cannot be measured for a system, or null if it can. */
function recoveryMetricError(moment: string, system: SystemSpec, workload: WorkloadSpec): Error | null {
  try {
    checkRecoveryMetric("study", moment, protocolNamed(system.protocol), system, hasClients(workload));
    return null;
  } catch (error) {
    return error as Error;
  }
}

/**
 * Checks that each requested recovery time can be measured for at least one point.
 *
 * @throws UsageError with the reason that applies to the first point
 */
export function checkRecoveryMetrics(requested: readonly string[], plans: readonly PointPlan[]): void {
  for (const moment of requested) {
    if (plans.length === 0 || plans.some(({ moments }) => moments.includes(moment))) continue;
    throw recoveryMetricError(moment, plans[0].system, plans[0].workload);
  }
}

/**
 * Rejects a run that has no clients and no horizon, unless the protocol has a recovery condition to end it.
 */
function requireEndCondition(
  protocol: string,
  requested: readonly string[],
  system: SystemSpec,
  workload: WorkloadSpec,
): void {
  if (momentsOf(protocol).length > 0) return;
  for (const moment of requested) throw recoveryMetricError(moment, system, workload);
  throw new UsageError(
    `study: ${protocol} needs a workload or a horizon, because it has no recovery condition that would end a run`,
  );
}

/**
 * Rejects run-length options that do not apply: `horizon` if there is a workload, or `operations` and
 * `warmUp` if there is no workload.
 */
function rejectUnusedLengthOptions(
  { operations, warmUp, horizon }: RunSettings,
  workload: WorkloadSpec,
): void {
  const hasWorkload = hasClients(workload);
  const idle = Object.entries(hasWorkload ? { horizon } : { operations, warmUp }).find(
    ([, given]) => given != null,
  );
  if (idle !== undefined)
    throw new UsageError(
      `study: the ${idle[0]} option has no effect ${hasWorkload ? "with" : "without"} a workload; remove it`,
    );
}

/** Default time to wait for a recovery condition after the last fault, in seconds. */
const RECOVERY_TIMEOUT = 600;

/** Returns the time limit of a run without clients, in simulated seconds, or null for no limit. */
export function horizonOf(
  { faults = [] }: SystemSpec,
  moments: readonly string[],
  stated: number | null = null,
): number | null {
  if (moments.length === 0 || stated !== null) return stated;
  const last = faults.map(({ when }) =>
    when.times === "random" ? meanOf(when.mttf) + meanOf(when.mttr) : when.at + (when.lasts ?? 0),
  );
  return RECOVERY_TIMEOUT + Math.max(0, ...last);
}

/**
 * Returns the time limit of a run in simulated seconds, or null for closed-loop workloads and one-time
 * events.
 *
 * The limit is twice the time that the operations take to arrive, plus five times the longest round trip and
 * service time. An operation that is unfinished at the time limit is stuck in a growing queue. Without the
 * limit, an overloaded run would keep generating arrivals until the last measured operation was served.
 */
export function runTimeLimit(
  { system, workload, operations }: Pick<PointPlan, "system" | "workload" | "operations">,
  warmUp: number,
): number | null {
  const { arrivals } = workload;
  if (arrivals.process === "closed" || operations < MIN_STEADY_OPERATIONS) return null;
  const count = warmUp + operations;
  const most = count + 6 * Math.sqrt(count) + 10;
  // A scheduled load can be far below its mean rate, such as at night. Compute the time that the operations
  // take to arrive from the schedule rather than from the mean.
  const arrivalTime =
    arrivals.process === "schedule" ? new LoadSchedule(arrivals).timeOf(most) : most / arrivals.rate;
  const bursts = arrivals.process === "on-off" ? 10 * (arrivals.onMean + arrivals.offMean) : 0;
  const stay = protocolNamed(system.protocol).stay?.(system.settings) ?? 0;
  const slowest = 5 * (longestRtt(system.network, "sites") + stay);
  return 2 * arrivalTime + bursts + backlogOf(system, workload, count) + slowest;
}

/**
 * Returns a generous bound on the seconds needed to drain a replayed trace after its last arrival. Returns 0
 * for other workloads.
 */
function backlogOf(
  { settings, cpu, disk, network }: SystemSpec,
  { arrivals }: WorkloadSpec,
  count: number,
): number {
  if (arrivals.process !== "replay" || count > arrivals.instants.length) return 0;
  const messages = 4 * network.placement.length * (meanOf(cpu.receive) + meanOf(cpu.send));
  const each = Number(settings.serviceTime ?? 0) + messages + (disk === null ? 0 : meanOf(disk.fsync));
  return Number.isFinite(each) ? 4 * (count + 20) * each : 0;
}

/** Estimates the cost of one run as operations times nodes. */
export function costOf(plan: Pick<PointPlan, "operations" | "warmUp" | "nodes">): number {
  return (plan.operations + (plan.warmUp ?? plan.operations)) * plan.nodes;
}

/** Rejects a payload size if no resource or price depends on it. */
function rejectUnusedPayload(system: SystemSpec, { payload }: WorkloadSpec): void {
  const { network, prices } = system;
  const mean = meanOf(payload);
  const charged =
    hasPerByteCost(system) ||
    network.pacing === "bbr" ||
    network.transport === "tcp" ||
    prices?.perByte !== undefined;
  if (mean === 0 || charged) return;
  throw new IdleError(
    ["payload"],
    `study: payload ${formatTyped(mean, "size")} has no effect without a bandwidth or a CPU time per byte; set one of them, or remove the payload`,
  );
}

/**
 * Maximum number of sweep points that a study samples to check that each swept parameter has an effect. This
 * is also the maximum number of values tried per parameter.
 */
const MAX_SAMPLES = 24;

/**
 * Rejects a swept parameter if changing its value alters neither the system nor the workload at any sampled
 * point.
 */
export function rejectUnusedParameters(points: readonly PointShape[], builder: PointBuilder): void {
  for (const name of Object.keys(points[0])) {
    const values = valuesOfParameter(points, name);
    if (values.length < 2 || hasEffect(name, values, points, builder)) continue;
    const valid = points.slice(0, MAX_SAMPLES).filter((point) => fingerprint(point, builder).isValid);
    const idle = valid
      .flatMap((point) => idleSettings(builder.system(point), builder.workload(point)))
      .find((one) => one.name === name);
    const reason =
      idle?.message ??
      whyOmitted(
        valid.map((point) => builder.system(point)),
        name,
      );
    throw new DomainError(
      `study: swept parameter ${name} must have an effect, got ${values.length} values that change neither the system nor the workload${reason === undefined ? "" : `; ${reason}`}`,
    );
  }
}

/** Says why a product accepts one of its real settings without simulating it. */
function whyOmitted(systems: readonly SystemSpec[], name: string): string | undefined {
  const omission = systems
    .flatMap((system) => productIndex.get(givenOf(system)?.product?.name ?? "")?.notSimulated ?? [])
    .find(({ settings }) => settings?.includes(name));
  return omission && `the simulation leaves out ${omission.what}; ${omission.effect}`;
}

function hasEffect(
  name: string,
  values: readonly PointValue[],
  points: readonly PointShape[],
  builder: PointBuilder,
): boolean {
  const stride = Math.ceil(points.length / MAX_SAMPLES);
  const step = Math.ceil(values.length / MAX_SAMPLES);
  for (let i = 0; i < points.length; i += stride) {
    const before = fingerprint(points[i], builder).text;
    for (let j = 0; j < values.length; j += step) {
      if (fingerprint({ ...points[i], [name]: values[j] }, builder).text !== before) return true;
    }
  }
  return false;
}

/**
 * Serializes a point's system and workload for comparison. An invalid point yields its error message, so it
 * differs from every valid point.
 */
function fingerprint(point: PointShape, builder: PointBuilder): { isValid: boolean; text: string } {
  try {
    return { isValid: true, text: canonicalJson([builder.system(point), builder.workload(point)]) };
  } catch (error) {
    // Any other error indicates a bug in the user's function, so rethrow it.
    if (!isRejection(error)) throw error;
    return { isValid: false, text: show(error.message) };
  }
}

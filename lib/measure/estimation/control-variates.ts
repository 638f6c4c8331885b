/**
 * Reduces the variance of a point's mean latency with control variates.
 *
 * Each source of randomness in a run has its own stream, so arrivals, service times, and disk writes can be
 * replayed from the run's seed without instrumenting the run. The controls are:
 *
 * - The waiting time in a reference queue with the same arrivals, computed by Lindley's recursion (Proc.
 *   Cambridge Phil. Soc. 48, 1952). The Pollaczek–Khinchine formula gives its mean. The reference is a single
 *   server with the system's total capacity and the utilization of its bottleneck. If requests are routed at
 *   random, it is one queue per server.
 * - The interarrival time, and the service time if the protocol samples one per request.
 * - The squared disk write time, because the mean residual time of a write in progress is E[S²]/(2 E[S]).
 *
 * The mean of each control is known exactly. A reference queue that matches the system poorly therefore
 * removes less variance, but does not bias the estimate.
 */

import { EventQueue } from "../../core/collections/event-queue.ts";
import { type Distribution, deterministic, distributionFrom } from "../../core/distributions.ts";
import { type RandomStream, type RandomStreams, randomStreams } from "../../core/random/random.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { arrivalProcess } from "../../simulation/timed/clients/arrivals.ts";
import { diskSpecs } from "../../simulation/timed/node-machines.ts";
import {
  type ControlLine,
  type ControlledParts,
  controlAdjustment,
  controlDeviations,
  controlLine,
  controlledValues,
} from "../../statistics/control-variate.ts";
import { criticalValue } from "../../statistics/critical-value.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import { widenedByParts } from "../../statistics/parts-spread.ts";
import { LATENCY_NAMES, type LatencyName, type MeasureReference } from "../metrics/metrics.ts";
import type { PointPlan } from "../planning/plan.ts";
import { partsOf } from "./estimates.ts";
import type { RunSummary } from "./task.ts";

/**
 * Number of runs needed before the stopping rule trusts the narrower confidence interval that control
 * variates give. Fewer runs may agree by chance, and the stopping rule tends to stop just when they do.
 * Without this minimum, one in eight Raft studies at 90% load stopped early for that reason, and a third of
 * those studies gave a wrong result.
 */
export const PILOT_RUNS = 13;
/**
 * Control variates are used only if they explain at least this fraction of the variance. A smaller gain would
 * be canceled by the error in the estimated regression coefficients.
 */
export const MIN_EXPLAINED_VARIANCE = 0.36;
/** Utilization at which the reference queue counts as saturated, so that its mean wait is unusable. */
const MAX_UTILIZATION = 0.99;
/**
 * Minimum relative half-width of a confidence interval. It covers floating-point error when the controls
 * explain all of the variance, as for M/M/1.
 */
const MIN_RELATIVE_HALF_WIDTH = 1e-9;
/** Number of batches per run. Must match the length of `RunSummary.eighths`. */
const BATCHES = 8;

/**
 * Control values of one run, indexed by batch and then by control. Each is a relative deviation from the
 * control's known mean.
 */
export type ControlValues = readonly (readonly number[])[];

/**
 * Control variates for the latencies at one point of a study. They are enabled once they reduce the variance
 * enough, and then stay enabled for that point.
 */
export class ControlVariates {
  private readonly plan: PointPlan;
  private readonly warmUp: number;
  private readonly seedOf: (runIndex: number) => number;
  private readonly cachedControls: ControlValues[] = [];
  private reference: { readonly queue: Queue; readonly disks: readonly DiskWrites[] } | null = null;
  private line: ControlLine | null = null;
  isUsed = false;

  constructor(plan: PointPlan, warmUp: number, seedOf: (runIndex: number) => number) {
    this.plan = plan;
    this.warmUp = warmUp;
    this.seedOf = seedOf;
  }

  /** Refits the regression to all runs so far, and enables the controls if they explain enough variance. */
  update(summaries: readonly RunSummary[]): void {
    // The regression needs batch means, which very short runs lack.
    if (!summaries.every(({ eighths }) => eighths)) return;
    this.reference ??= {
      queue: referenceQueue(this.plan, summaries),
      disks: writesOf(this.plan, summaries),
    };
    if (!Number.isFinite(this.reference.queue.meanWait)) return;
    this.line = controlLine(this.partsOf(summaries));
    this.isUsed ||= this.line.unexplained < 1 - MIN_EXPLAINED_VARIANCE;
  }

  /** Returns the control values of each run, or null if no regression has been fitted. */
  controlsOf(summaries: readonly RunSummary[]): readonly ControlValues[] | null {
    return this.line === null ? null : summaries.map((_, i) => this.controlsOfRun(i));
  }

  /**
   * Returns the adjusted confidence interval of a mean latency, or null if the controls do not apply to this
   * metric or are not in use. The spread within the runs protects it from a stop at runs that agree by chance.
   */
  intervalOf(
    summaries: readonly RunSummary[],
    { measure, statistic }: MeasureReference,
    level: number,
  ): Interval | null {
    if (!this.isUsed || statistic !== "mean" || !(LATENCY_NAMES as string[]).includes(measure)) return null;
    const means = summaries.map((r) => r.latencies[measure as LatencyName].moments.mean);
    const parts = this.partsOf(summaries);
    const line = this.line as ControlLine;
    const unexplained = parts.map(({ values, controls }) =>
      Array.from(values, (value, i) => value - controlAdjustment(line, controls[i])),
    );
    const plain = replicationInterval(controlledValues(means, parts), level);
    const isSeen = partsOf(summaries, measure) !== null;
    const interval = isSeen ? widenedByParts(plain, unexplained, level) : plain;
    const halfWidth = Math.max(interval.halfWidth, MIN_RELATIVE_HALF_WIDTH * interval.mean);
    return { ...interval, halfWidth, low: interval.mean - halfWidth, high: interval.mean + halfWidth };
  }

  /**
   * Returns the confidence interval that the stopping rule uses. Until there are `PILOT_RUNS` runs, this
   * interval is about as wide as the interval without control variates.
   *
   * A few runs may underestimate how much the control variates vary. Their variance is therefore computed
   * from `PILOT_RUNS` seeds. That needs no further simulation, because the values of the control variates
   * depend only on the seed.
   */
  stoppingInterval(
    summaries: readonly RunSummary[],
    measure: MeasureReference,
    level: number,
  ): Interval | null {
    const interval = this.intervalOf(summaries, measure, level);
    if (interval === null || summaries.length >= PILOT_RUNS) return interval;
    const adjustments = Array.from({ length: PILOT_RUNS }, (_, i) =>
      controlAdjustment(this.line as ControlLine, controlDeviations({ controls: this.controlsOfRun(i) })),
    );
    const { variance } = Moments.of(adjustments);
    const controlsHalfWidth = criticalValue(level, interval.n - 1) * Math.sqrt(variance / interval.n);
    return { ...interval, halfWidth: Math.hypot(interval.halfWidth, controlsHalfWidth) };
  }

  private partsOf(summaries: readonly RunSummary[]): ControlledParts[] {
    return summaries.map(({ eighths }, i) => ({
      values: eighths as readonly number[],
      controls: this.controlsOfRun(i),
    }));
  }

  /**
   * Returns the values of a run's control variates. The values depend only on the run's seed, so the run need
   * not have been simulated.
   */
  private controlsOfRun(runIndex: number): ControlValues {
    while (this.cachedControls.length <= runIndex) {
      const streams = randomStreams(this.seedOf(this.cachedControls.length));
      const { queue, disks } = this.reference as NonNullable<typeof this.reference>;
      const { workload, operations } = this.plan;
      const arrivals = arrivalProcess(workload.arrivals, streams.stream("arrivals"));
      const waits = replayQueue(arrivals, operations, this.warmUp, queue, streams);
      const writes = replayDisks(disks, this.warmUp / this.plan.operations, streams);
      this.cachedControls.push(waits.map((part, i) => [...part, writes[i]]));
    }
    return this.cachedControls[runIndex];
  }
}

/**
 * Returns true if control variates apply to a point: it has a single Poisson arrival stream and no faults.
 */
export function supportsControlVariates({ system, workload, duration, isSpread }: PointPlan): boolean {
  const { arrivals, roles = [] } = workload;
  return (
    hasClients(workload) &&
    arrivals.process === "poisson" &&
    roles.length < 2 &&
    duration === undefined &&
    !isSpread &&
    (system.faults ?? []).length === 0
  );
}

/**
 * The reference queue: one server with the combined speed of all servers, or one queue per server if requests
 * are routed at random.
 */
interface Queue {
  readonly rate: number;
  /** Service time of one request on one server. */
  readonly law: Distribution;
  /** Number of servers pooled into one fast server. */
  readonly together: number;
  /** Number of parallel queues. */
  readonly apart: number;
  /**
   * Returns a run's random streams for service times and server choice. A stream is absent if that value is
   * not random.
   */
  readonly draws: (streams: RandomStreams) => {
    readonly random?: RandomStream;
    readonly choice?: RandomStream;
  };
  /** Exact mean waiting time in seconds, or NaN if the queue is idle or saturated. */
  readonly meanWait: number;
}

/**
 * Builds the reference queue. The service time is the protocol's own distribution if it has one, and
 * otherwise the measured service demand at the bottleneck.
 */
function referenceQueue({ system, workload, protocol }: PointPlan, summaries: readonly RunSummary[]): Queue {
  const { arrivals } = workload;
  const rate = arrivals.process === "poisson" ? arrivals.rate : Number.NaN;
  const draws = (streams: RandomStreams) =>
    protocolNamed(protocol).brings?.(system.settings, streams) ?? null;
  const sampled = draws(randomStreams(0));
  const law = sampled?.law ?? deterministic(serviceDemand(summaries));
  const servers = sampled?.servers ?? 1;
  const [together, apart] = sampled?.choice === undefined ? [servers, 1] : [1, servers];
  const load = (rate * law.mean) / servers;
  const square = (law.variance + law.mean ** 2) / together ** 2;
  const meanWait =
    load > 0 && load < MAX_UTILIZATION ? ((rate / apart) * square) / (2 * (1 - load)) : Number.NaN;
  return { rate, law, together, apart, draws: (streams) => draws(streams) ?? {}, meanWait };
}

/**
 * Returns the service demand per operation at the busiest CPU or link, in seconds. Rounding to three digits
 * removes most of the sampling noise.
 */
function serviceDemand(summaries: readonly RunSummary[]): number {
  const each = summaries.map(
    ({ scalars }) => Math.max(scalars.cpuUtilisationMax, scalars.egressUtilisationMax) / scalars.throughput,
  );
  return Number(Moments.of(each).mean.toPrecision(3));
}

/**
 * Replays the reference queue. Returns, for each batch of measured operations, the relative deviations of the
 * mean wait, interarrival time, and service time.
 */
function replayQueue(
  arrivals: ReturnType<typeof arrivalProcess>,
  operations: number,
  warmUp: number,
  queue: Queue,
  streams: RandomStreams,
): number[][] {
  const { rate, law, together, apart, meanWait } = queue;
  const { random, choice } = queue.draws(streams);
  const [waits, gaps, works] = [0, 1, 2].map(() => new Float64Array(operations));
  const sums = Array.from({ length: BATCHES }, () => ({ count: 0, wait: 0, gap: 0, work: 0 }));
  let completed = 0;
  const complete = (request: number): void => {
    const part = sums[Math.floor((BATCHES * completed++) / operations)];
    part.count++;
    part.wait += waits[request];
    part.gap += gaps[request];
    part.work += works[request];
  };
  // Batches are formed in completion order, which differs from arrival order with parallel queues.
  const departures = new EventQueue();
  /** Time at which each queue next becomes idle. */
  const idle = new Float64Array(apart);
  let now = 0;
  for (let i = -warmUp; arrivals !== null && i < operations; i++) {
    const gap = arrivals.gap();
    now += gap;
    const work = random === undefined ? law.mean : law.sample(random);
    const server = choice === undefined ? 0 : choice.integer(apart);
    const begins = Math.max(now, idle[server]);
    idle[server] = begins + work / together;
    if (i < 0) continue;
    waits[i] = begins - now;
    gaps[i] = gap;
    works[i] = work;
    if (apart === 1) complete(i);
    else departures.push(idle[server], i);
    while (departures.peekTime() < now) complete(departures.pop());
  }
  while (departures.size > 0) complete(departures.pop());
  return sums.map((part) => [
    part.wait / part.count / meanWait - 1,
    (part.gap / part.count) * rate - 1,
    part.work / part.count / law.mean - 1,
  ]);
}

/** The writes to one node's disk during a run. */
interface DiskWrites {
  readonly node: number;
  readonly law: Distribution;
  /** Approximate number of writes per batch. */
  readonly count: number;
}

/**
 * Estimates each disk's number of writes from the utilization of the busiest disk. Omits disks whose write
 * time has zero or infinite variance.
 */
function writesOf({ system, operations }: PointPlan, summaries: readonly RunSummary[]): DiskWrites[] {
  const seconds = Moments.of(
    summaries.map(({ scalars }) => (scalars.diskUtilisationMax * operations) / scalars.throughput),
  ).mean;
  return diskSpecs(system).flatMap((spec, node) => {
    if (spec === null) return [];
    const law = distributionFrom(spec.fsync);
    const count = Math.round(Math.min(operations, seconds / law.mean) / BATCHES);
    return law.variance > 0 && law.variance < Number.POSITIVE_INFINITY && count > 0
      ? [{ node, law, count }]
      : [];
  });
}

/**
 * Replays the disk writes. Returns, for each batch, the relative deviation of the mean squared write time.
 */
function replayDisks(disks: readonly DiskWrites[], warmUp: number, streams: RandomStreams): number[] {
  const parts = Array.from({ length: BATCHES }, () => 0);
  for (const { node, law, count } of disks) {
    const random = streams.stream(`disk ${node}`);
    for (let i = Math.round(warmUp * BATCHES * count); i > 0; i--) law.sample(random);
    const all = disks.length * count * (law.variance + law.mean ** 2);
    for (let part = 0; part < BATCHES; part++)
      for (let i = 0; i < count; i++) parts[part] += law.sample(random) ** 2 / all;
  }
  return parts.map((square) => (disks.length === 0 ? 0 : square - 1));
}

/**
 * Estimates how many operations a point needs in order to sample the rare events that affect its latency:
 * slow requests, slow disk writes, large payloads, and random faults.
 *
 * A few runs that miss all such events agree closely with each other, so a stopping rule based on the
 * confidence interval alone would stop too early. The distributions are known in advance, so the required
 * length can be computed.
 */

import { Memo } from "../../core/collections/memo.ts";
import {
  type Distribution,
  type DistributionSpec,
  deterministic,
  distributionFrom,
  meanOf,
  scaled,
} from "../../core/distributions.ts";
import { normalQuantile } from "../../core/math/special.ts";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { serviceDistribution, serviceOf } from "../../core/spec/service-distribution.ts";
import { slowestSiteLink } from "../../core/spec/site-links.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { LATENCY_NAMES, type MeasureReference, quantileOfLabel } from "../metrics/metrics.ts";
import { isPermanent } from "../planning/fault-cycles.ts";
import type { PointPlan } from "../planning/plan.ts";
import { queuesOf } from "../planning/run-lengths.ts";
import { intervalOf } from "./estimates.ts";
import type { RunSummary } from "./task.ts";

/**
 * Runs must be long enough that each rare event that affects the latency is expected to occur this many
 * times.
 */
export const MIN_TAIL_EVENTS = 10;
/** Resolution of the grid of tail probabilities. The grid ends at `RAREST`, which no run would reach. */
const STEPS_PER_DECADE = 10;
const RAREST = 1e-9;
/**
 * Tolerance for ignoring very rare delays when estimating a quantile. Such delays may go unsampled if they
 * account for at most this fraction of the operations that are slower than the quantile.
 */
const QUANTILE_SLACK = 0.25;
/**
 * If a fault occurs in a run with at least this probability, the variance between runs already reflects the
 * fault's effect.
 */
const COMMON_FAULT_PROBABILITY = 0.9;

/** A source of delay for operations. */
export interface Delay {
  /** Distribution of the delay, in seconds. */
  readonly law: DistributionSpec;
  /** Probability that an operation incurs the delay. */
  readonly chance: number;
  /**
   * Number of operations per second that queue up behind a delayed operation, or 0 if none do. The field
   * `most` limits how many operations can queue up in total.
   */
  readonly arriving: number;
  readonly most: number;
  /** Whether an operation incurs the full delay. False for faults, which a system may partly mask. */
  readonly isExact: boolean;
}

/** The latency statistic to estimate: a mean or a quantile. */
export interface LatencyStatistic {
  /** The current estimate of the statistic, in seconds. */
  readonly value: number;
  /** Absent for the mean. */
  readonly quantile?: number;
  /** Relative precision of a mean. */
  readonly precision: number;
  readonly level: number;
}

/**
 * Cache of discretized distributions, rarest slice first. A sweep uses the same distributions at every point.
 */
const tailCache = new Memo<readonly Tail[]>(1000);

/** A slice of a distribution between two exceedance probabilities. */
interface Tail {
  readonly value: number;
  readonly share: number;
  /** Probability of this value or a larger one. For a point mass, this includes the whole mass. */
  readonly probability: number;
}

const tailsOf = (spec: DistributionSpec): readonly Tail[] =>
  tailCache.get(canonicalJson(spec), () => sliceTails(spec));

/** Pareto shape below which the delays beyond the grid can affect a mean. */
const POWER_LAW = 2.9;

/** Returns the shape of a distribution's far tail if that is a heavy power law, and otherwise null. */
export function powerOf(law: Distribution): number | null {
  const shape = 1 / Math.log10(law.quantile(1 - RAREST) / law.quantile(1 - 10 * RAREST));
  return shape > 0 && shape < POWER_LAW ? shape : null;
}

function sliceTails(spec: DistributionSpec): readonly Tail[] {
  const law: Distribution = distributionFrom(spec);
  const ratio = 10 ** (-1 / STEPS_PER_DECADE);
  const tails: Tail[] = [];
  let inner = 0;
  for (let step = Math.round(-Math.log10(RAREST) * STEPS_PER_DECADE); step >= 0; step--) {
    const outer = ratio ** step;
    const value = law.quantile(1 - Math.sqrt(outer * Math.max(inner, outer * ratio)));
    const probability = Math.max(outer, law.survival(value * (1 - 1e-9)));
    tails.push({ value, share: outer - inner, probability });
    inner = outer;
  }
  // The rarest slice stands for the whole second moment beyond the grid.
  const shape = powerOf(law) ?? 0;
  if (shape > 2) tails[0] = { ...tails[0], value: tails[0].value * Math.sqrt(shape / (shape - 2)) };
  return tails;
}

/**
 * Returns the impact of one delay of `x` seconds on a statistic. For a mean, this is the increase in the sum
 * of all latencies. For a quantile, it is the number of additional operations that are slower than the
 * quantile.
 */
function costOf(x: number, { arriving, most }: Delay, { value, quantile }: LatencyStatistic): number {
  if (quantile === undefined) return x + (Math.min(arriving * x, most) * x) / 2;
  return x > value ? 1 + Math.min(arriving * (x - value), most) : 0;
}

/**
 * Returns the number of operations needed to sample the tail of a delay's distribution. After that many, the
 * rarest delay that still affects the statistic is expected to have occurred ten times. Returns 0 if no rare
 * delay affects the statistic.
 *
 * For a mean, the result is also at least the sample size that the precision requires. Otherwise, the
 * stopping rule would favor samples with too few tail events, because their confidence intervals are narrow.
 */
export function operationsToSee(delay: Delay, statistic: LatencyStatistic): number {
  const { law, chance, arriving, isExact } = delay;
  const { quantile, value, precision, level } = statistic;
  // Values that occur with total probability p can shift a distribution's mean by at most √p standard
  // deviations.
  const isEven = arriving === 0 && chance === 1 && quantile === undefined;
  if (isEven && distributionFrom(law).variance <= (precision * value) ** 2) return 0;
  const tails = tailsOf(law);
  const costs = tails.map((tail) => costOf(tail.value, delay, statistic));
  const mean = tails.reduce((sum, { share }, i) => sum + share * costs[i], 0) * chance;
  if (!(mean > 0)) return 0;
  const whole = quantile === undefined ? Math.max(mean, value) : 1 - quantile;
  const slack = quantile === undefined ? precision : QUANTILE_SLACK;
  let missing = 0;
  let squares = 0;
  let rarest: number | undefined;
  for (const [i, { share, probability }] of tails.entries()) {
    missing += chance * share * costs[i];
    squares += chance * share * costs[i] ** 2;
    if (rarest === undefined && missing - chance * probability * mean > slack * whole)
      rarest = chance * probability;
  }
  if (rarest === undefined || rarest >= 1) return 0;
  const least = (normalQuantile((1 + level) / 2) * (1 + 1 / precision)) ** 2;
  const forPrecision = isExact && quantile === undefined ? (least * (squares - mean ** 2)) / whole ** 2 : 0;
  return Math.max(MIN_TAIL_EVENTS / rarest, forPrecision);
}

/**
 * Lists a system's sources of delay: service times, CPU times, disk writes, propagation, and transmission.
 */
export function* delaysOf(
  system: SystemSpec,
  { arrivals, reads, payload }: WorkloadSpec,
  rate: number,
): Generator<Delay> {
  const { cpu, disk, machines = [], settings, network } = system;
  const { serviceTime, readTime = 0, serviceScv = 0 } = settings;
  const most = arrivals.process === "closed" ? arrivals.clients : Number.POSITIVE_INFINITY;
  const exact = { chance: 1, arriving: rate, most, isExact: true };
  if (serviceTime !== undefined) yield { ...exact, law: serviceOf(settings).spec };
  if (Number(readTime) > 0)
    yield { ...exact, law: serviceDistribution(Number(readTime), Number(serviceScv)).spec };
  const withoutQueueing = { ...exact, arriving: 0 };
  for (const one of [cpu, ...machines.flatMap((machine) => machine.cpu ?? [])]) {
    for (const law of [one.receive, one.send, one.request, one.reply]) if (law) yield { ...exact, law };
    for (const law of [one.delay, one.requestDelay, one.readDelay])
      if (law) yield { ...withoutQueueing, law };
  }
  if (cpu.stalls !== undefined)
    yield { ...exact, law: cpu.stalls.lasts, chance: Math.min(1, 1 / (cpu.stalls.every * rate)) };
  for (const { fsync } of [disk, ...machines.map((machine) => machine.disk)].flatMap((one) => one ?? []))
    yield { ...exact, law: fsync, chance: 1 - reads, arriving: rate * (1 - reads) };
  for (const law of network.oneWay.flat()) yield { ...withoutQueueing, law };
  const bandwidths = [network.egress, network.ingress, slowestSiteLink(network), disk?.bandwidth].flatMap(
    (one) => one ?? [],
  );
  const perByte = cpu.perByte + 8 / Math.min(...bandwidths);
  if (perByte > 0) yield { ...exact, law: scaled(payload, perByte).spec };
}

/** Lists the delays that faults cause: random outages, and messages that are occasionally lost or delayed. */
function* delaysByFaults(
  { system, workload, operations }: Pick<PointPlan, "system" | "workload" | "operations">,
  rate: number,
): Generator<Delay> {
  const { arrivals, retry, timeout } = workload;
  const most = arrivals.process === "closed" ? arrivals.clients : Number.POSITIVE_INFINITY;
  for (const fault of system.faults ?? []) {
    const { when } = fault;
    if (when.times === "random") {
      const first = distributionFrom(when.mttf).cdf(operations / rate);
      if (first >= COMMON_FAULT_PROBABILITY) continue;
      const nodes =
        "node" in fault && fault.node === "each"
          ? (fault.nodes?.length ?? system.network.placement.length)
          : 1;
      const chance = Math.min(1, nodes / (meanOf(when.mttf) + meanOf(when.mttr)) / rate);
      yield { law: when.mttr, chance, arriving: rate, most, isExact: false };
    } else if (isPermanent(fault)) {
      const held = messageDelay(fault, retry ?? timeout);
      if (held !== null) yield { ...held, arriving: 0, most, isExact: false };
    }
  }
}

/**
 * Returns the delay that a per-message fault adds to an operation, with its probability. Returns null for
 * other faults, and for message loss if clients neither retry nor time out.
 */
function messageDelay(fault: FaultSpec, timeout: number | null): Pick<Delay, "law" | "chance"> | null {
  if (fault.fault === "reordering") return { law: fault.extra, chance: fault.probability };
  if (fault.fault === "delay") return { law: fault.extra, chance: 1 };
  if (fault.fault !== "loss" || timeout === null) return null;
  return { law: deterministic(timeout).spec, chance: fault.probability };
}

/**
 * Returns the statistic to estimate for a metric, or null if the metric is not a latency or has no estimate
 * yet.
 */
function statisticOf(
  summaries: readonly RunSummary[],
  reference: MeasureReference,
  precision: number,
  level: number,
): LatencyStatistic | null {
  const { measure, statistic } = reference;
  if (!(LATENCY_NAMES as string[]).includes(measure)) return null;
  const value = intervalOf(summaries, reference, level)?.mean;
  if (value === undefined || !(value > 0)) return null;
  const quantile = statistic === "mean" ? undefined : quantileOfLabel(statistic);
  return { value, precision, level, ...(quantile === undefined ? {} : { quantile }) };
}

/**
 * Returns the number of operations after which every rare event that affects the metrics is expected to have
 * occurred ten times.
 *
 * @param replications the point's runs so far, which give the magnitude of its latencies
 * @param precision the relative precision of the means
 * @param onlyToSee whether the events only need to occur, and need not average out to that precision
 */
export function operationsForTails(
  plan: Pick<PointPlan, "system" | "workload" | "operations">,
  summaries: readonly RunSummary[],
  measures: readonly MeasureReference[],
  precision: number,
  level: number,
  onlyToSee = false,
): number {
  const { system, workload } = plan;
  const statistics = measures.flatMap((one) => statisticOf(summaries, one, precision, level) ?? []);
  if (!hasClients(workload) || statistics.length === 0) return 0;
  const { arrivals } = workload;
  const totalThroughput = summaries.reduce((sum, { scalars }) => sum + scalars.throughput, 0);
  const rate = arrivals.process === "closed" ? totalThroughput / summaries.length : arrivals.rate;
  const delays = new Map<string, Delay>();
  for (const delay of [...delaysOf(system, workload, rate / queuesOf(system)), ...delaysByFaults(plan, rate)])
    if (delay.law.distribution !== "deterministic" || delay.chance < 1)
      delays.set(canonicalJson(delay), onlyToSee ? { ...delay, isExact: false } : delay);
  return Math.max(
    0,
    ...[...delays.values()].flatMap((delay) =>
      statistics.map((statistic) => operationsToSee(delay, statistic)),
    ),
  );
}

/** The runs that a recovery time should get, and the events that they may take together. */
const RECOVERY_RUNS = 100;
const RECOVERY_EVENTS = 1e7;

/**
 * Returns the number of runs needed to see the slow recoveries, such as those with a split vote. Their distribution is
 * unknown, and a run gives only one value. If five runs could suffice, only 80% of some 95% intervals would cover.
 */
export const runsForRecovery = (eventsPerRun: number): number =>
  Math.min(RECOVERY_RUNS, Math.floor(RECOVERY_EVENTS / eventsPerRun));

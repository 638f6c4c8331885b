/**
 * Computes the quality of service of heartbeat failure detectors by integrating over the delay distribution.
 *
 * Heartbeats are sent every η seconds. Each is lost with probability p_L or arrives after an independent
 * delay D. The detectors fall into two classes. The first class checks for a recent heartbeat at deadlines
 * that follow the sender's schedule, called freshness points (Chen, Toueg, and Aguilera 2002, Theorem 5). The
 * second class suspects a node a fixed time after its latest heartbeat arrived.
 */
import type { Distribution } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { integratePieces } from "../consensus/quorums/gauss-legendre.ts";

/**
 * A stream of heartbeats: the sending interval in seconds, the loss probability, and the delay distribution.
 */
export interface Heartbeats {
  readonly interval: number;
  readonly loss: number;
  readonly delay: Distribution;
}

/** Mean quality-of-service metrics. Times are in seconds, and rates are per second. */
export interface DetectorQuality {
  readonly detectionTime: number;
  readonly mistakeRate: number;
  /** Fraction of time that a live node is suspected. */
  readonly suspected: number;
}

/** Sums are truncated once the remaining probability is below this value. */
const NEGLIGIBLE = 1e-18;
/** Quantile levels at which integrals are split, so that each piece is smooth enough for quadrature. */
const LEVELS = [
  0,
  1e-6,
  1e-3,
  0.05,
  0.3,
  0.6,
  0.85,
  0.96,
  0.99,
  0.999,
  0.9999,
  1 - 1e-6,
  1 - 1e-9,
  1 - 1e-12,
];
const POINTS = 24;

/** Returns the probability that a heartbeat has not arrived `age` seconds after it was sent. */
const missing = ({ loss, delay }: Heartbeats, age: number): number =>
  age < 0 ? 1 : loss + (1 - loss) * delay.survival(age);

/**
 * Averages f over one heartbeat interval. `f` may have a kink wherever its argument equals a quantile of the
 * delay shifted by one of `offsets`, so the integral is split at those points.
 */
function meanOverInterval(
  beats: Heartbeats,
  offsets: readonly number[],
  f: (since: number) => number,
): number {
  const { interval, delay } = beats;
  const edges = [...LEVELS.map((level) => delay.quantile(level)), 0].filter(Number.isFinite);
  const cuts = offsets.flatMap((offset) =>
    edges.map((edge) => {
      const at = (edge + offset) % interval;
      return at < 0 ? at + interval : at;
    }),
  );
  return integratePieces(f, 0, interval, cuts, POINTS) / interval;
}

/**
 * Caches the delay's quantiles at the quadrature points, because one evaluation of a model computes thousands
 * of integrals over the same points.
 */
const quantiles = new WeakMap<Distribution, Map<number, number>>();

/** Returns E[f(D)] for the delay D. */
function meanOverDelay({ delay }: Heartbeats, f: (delay: number) => number): number {
  if (delay.variance === 0) return f(delay.mean);
  const known = quantiles.get(delay) ?? new Map<number, number>();
  quantiles.set(delay, known);
  const at = (level: number): number => {
    const value = known.get(level);
    if (value !== undefined) return value;
    const found = delay.quantile(level);
    known.set(level, found);
    return found;
  };
  return integratePieces((level) => f(at(level)), 0, 1, LEVELS, POINTS);
}

/**
 * Sums `term(j)` over heartbeats, from the newest (j = 0) to older ones, until the remaining probability
 * `left(j)` is negligible.
 */
function sumFromNewest(term: (j: number) => number, left: (j: number) => number): number {
  let sum = 0;
  for (let j = 0; j < 1e6; j++) {
    sum += term(j);
    if (left(j) < NEGLIGIBLE) break;
  }
  return sum;
}

/**
 * Consider a heartbeat sent `age` seconds ago, and number it 0. Returns the probability that no heartbeat
 * numbered `first` or higher has arrived.
 */
function noneArrived(beats: Heartbeats, age: number, first: number): number {
  let probability = 1;
  for (let k = first; k * beats.interval <= age && probability > 0; k++)
    probability *= missing(beats, age - k * beats.interval);
  return probability;
}

/**
 * Statistics of the heartbeats that arrive in order. A detector discards any heartbeat that a later heartbeat
 * has overtaken, so overtaken heartbeats do not affect the detector's estimates.
 */
export interface ArrivalStatistics {
  /** Mean and standard deviation of the time between arrivals. */
  readonly interval: number;
  readonly deviation: number;
  /** Mean delay of in-order heartbeats, which is at most the mean over all heartbeats. */
  readonly delay: number;
}

/** Heartbeat reordering is ignored if its probability is below this value. */
const NEGLIGIBLE_REORDERING = 1e-12;

/** Beyond both this loss and this deviation of the delay, in intervals, the sums have too many terms to finish. */
const HEAVY_LOSS = 0.99;
const WIDE_DELAY = 1000;

/** Returns the arrival statistics of the heartbeats that are neither lost nor overtaken. */
export function arrivalStatistics(beats: Heartbeats): ArrivalStatistics {
  const { interval, loss, delay } = beats;
  if (loss > HEAVY_LOSS && Math.sqrt(delay.variance) > WIDE_DELAY * interval)
    throw new DomainError(
      `failure detector: loss must be <= ${HEAVY_LOSS} if the delay varies by over ${WIDE_DELAY} heartbeat intervals, got ${loss}`,
    );
  const inOrder = meanOverDelay(beats, (late) => noneArrived(beats, late, 1));
  const mean = interval / ((1 - loss) * inOrder);
  if (1 - inOrder < NEGLIGIBLE_REORDERING)
    return { interval: mean, deviation: Math.sqrt(loss * mean ** 2 + 2 * delay.variance), delay: delay.mean };
  const edges = LEVELS.map((level) => delay.quantile(level)).filter(Number.isFinite);
  // Let X be the time between arrivals. At a random instant, the mean time since the last arrival is
  // E[X²]/(2·E[X]). Compute that mean, and derive the variance of X from it.
  const sinceLast = meanOverInterval(beats, [0], (since) => {
    let newer = 1;
    let from = 0;
    let filled = 0;
    return sumFromNewest(
      (j) => {
        const age = since + j * interval;
        filled +=
          delay.survival(from) < NEGLIGIBLE
            ? age - from
            : integratePieces((time) => delay.cdf(time), from, age, edges, POINTS);
        from = age;
        const term = newer * (1 - loss) * filled;
        newer *= missing(beats, age);
        return term;
      },
      () => newer,
    );
  });
  return {
    interval: mean,
    deviation: Math.sqrt(Math.max(0, 2 * sinceLast * mean - mean ** 2)),
    delay: meanOverDelay(beats, (late) => late * noneArrived(beats, late, 1)) / inOrder,
  };
}

/**
 * Returns the quality of service of a detector that sets a deadline (freshness point) for each heartbeat,
 * `shift` seconds after the heartbeat is sent. This covers the NFD-S detector of Chen et al., and also their
 * NFD-E detector if `shift` includes the mean delay.
 */
export function freshnessQuality(beats: Heartbeats, shift: number): DetectorQuality {
  const { interval, loss, delay } = beats;
  const inTime = (1 - loss) * delay.cdf(shift + interval);
  // The probability that no sufficiently recent heartbeat has arrived x seconds after a deadline (freshness
  // point). Chen et al. call this u(x).
  const none = (since: number): number => noneArrived(beats, shift + since, 0);
  return {
    mistakeRate: (inTime * none(0)) / interval,
    suspected: meanOverInterval(beats, [-shift], none),
    detectionTime: meanOverInterval(beats, [shift], (since) =>
      sumFromNewest(
        (j) => inTime * (1 - inTime) ** j * Math.max(0, shift + interval - since - j * interval),
        (j) => (shift + interval - since - (j + 1) * interval <= 0 ? 0 : (1 - inTime) ** (j + 1)),
      ),
    ),
  };
}

/** Returns E[max(0, time + D)] for the delay D. */
function meanPositivePart(beats: Heartbeats, time: number): number {
  if (time >= 0) return time + beats.delay.mean;
  return beats.delay.survival(-time) < NEGLIGIBLE
    ? 0
    : meanOverDelay(beats, (late) => Math.max(0, time + late));
}

/**
 * Returns the quality of a detector that suspects a node `timeout` seconds after the latest heartbeat
 * arrived. This covers a fixed timeout, and phi accrual with a long window.
 */
export function timeoutQuality(beats: Heartbeats, timeout: number): DetectorQuality {
  const { interval, loss, delay } = beats;
  return {
    mistakeRate:
      ((1 - loss) / interval) * meanOverDelay(beats, (late) => noneArrived(beats, timeout + late, 1)),
    suspected: meanOverInterval(beats, [0, timeout], (since) => {
      let newer = 1;
      return sumFromNewest(
        (j) => {
          const age = since + j * interval;
          const stale = newer * (1 - loss) * (age < timeout ? 0 : delay.cdf(age - timeout));
          newer *= missing(beats, age);
          return stale;
        },
        () => newer,
      );
    }),
    detectionTime: meanOverInterval(beats, [timeout], (since) =>
      sumFromNewest(
        (j) => loss ** j * (1 - loss) * meanPositivePart(beats, timeout - since - j * interval),
        (j) => loss ** (j + 1),
      ),
    ),
  };
}

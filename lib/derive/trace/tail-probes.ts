/** Measures percentiles of the latency near the swept points. */
import { linearRegression, quantile } from "simple-statistics";
import { md1WaitQuantile } from "../../core/math/md1-wait.ts";
import { randomStreams } from "../../core/random/random.ts";
import type { Screened } from "./screening.ts";
import { type Point, turnsAt } from "./subject.ts";
import { type Expected, idealWaits, probeUnderLoad } from "./under-load.ts";

/** The fewest requests of a probe that lie above the percentile. */
const ABOVE = 30;
/** Requests in a probe of an idle queue. Queues forget their past in proportion to (1 − ρ)². */
const AT_IDLE = 800;
/** Messages after which a probe gets no longer for the sake of precision, and the most that it may have. */
const USUAL_MESSAGES = 2.5e5;
const MAX_MESSAGES = 1.5e6;
const WARM_UP = 0.1;

/** Returns the requests in a probe of the percentile p, or null if it would be too long. */
export function requestsForTail(
  { idleLatency, fullRate, messages }: Expected,
  rate: number,
  p: number,
): number | null {
  const least = Math.max(ABOVE / (1 - p), (2 * rate * idleLatency) / WARM_UP);
  const precise = Math.min(AT_IDLE / (1 - rate / fullRate) ** 2, USUAL_MESSAGES / (messages + 1));
  return least * (messages + 1) > MAX_MESSAGES ? null : Math.ceil(Math.max(least, precise));
}

/**
 * Estimates a quantile of some latencies. The same arrivals give `waits` in an ideal queue, whose quantile is `known`.
 * The estimate drops their sampling noise, as far as the latencies follow them.
 */
export function controlledQuantile(
  latencies: readonly number[],
  waits: readonly number[],
  p: number,
  known: number,
): number {
  const { m } = linearRegression(waits.map((wait, i) => [wait, latencies[i]]));
  const slope = Math.max(0, m || 0);
  return quantile([...latencies], p) - slope * (quantile([...waits], p) - known);
}

/** The measured requests of a probe. */
export interface TailSample {
  readonly latencies: readonly number[];
  readonly clientLatencies: readonly number[];
  /** The waits of the same arrivals in an ideal queue. */
  readonly waits: readonly number[];
  /** That queue's service time and utilization. */
  readonly service: number;
  readonly utilization: number;
}

/** Gives the quantile of the commit latency, or of the client's. */
export type Quantiles = (p: number, isAtClient: boolean) => number;

export const quantilesOf =
  ({ latencies, clientLatencies, waits, service, utilization }: TailSample): Quantiles =>
  (p, isAtClient) =>
    controlledQuantile(
      isAtClient ? clientLatencies : latencies,
      waits,
      p,
      service * md1WaitQuantile(utilization, p),
    );

/**
 * Sends requests as a Poisson stream.
 *
 * @param highest the highest percentile that will be read
 * @returns null if the probe would be too long, or if a request failed
 */
function sampleAt(
  screened: Screened,
  point: Point,
  rate: number,
  expected: Expected,
  run: number,
  highest: number,
): TailSample | null {
  const count = requestsForTail(expected, rate, highest);
  if (count === null) return null;
  const random = randomStreams(screened.subject.seed).child(run).stream("tails");
  // The first requests warm the system up, and the last ones keep the load on.
  const margin = Math.ceil(WARM_UP * count);
  const gaps = Array.from({ length: count + 2 * margin }, () => random.exponential() / rate);
  const turns = turnsAt(screened.subject, point);
  const places = turns > 1 ? gaps.map(() => random.integer(turns)) : [];
  const probed = probeUnderLoad(screened, point, expected, { gaps, places, run });
  if (probed === null || probed.clientLatencies.some(Number.isNaN)) return null;
  const service = 1 / expected.fullRate;
  const measured = (all: readonly number[]): number[] => all.slice(margin, -margin);
  return {
    latencies: measured(probed.latencies),
    clientLatencies: measured(probed.clientLatencies),
    waits: measured(idealWaits(gaps, service)),
    service,
    utilization: rate * service,
  };
}

export const TAIL_JOB = { name: "tail", run: sampleAt };

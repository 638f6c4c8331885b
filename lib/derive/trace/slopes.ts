/**
 * Counts how often each cost occurs in an observed time, by changing one cost at a time.
 *
 * With constant costs, every time in a run is a sum of costs. A small change of one cost therefore changes it
 * by an exact multiple. Probes use tiny costs, so that timers rarely fire, and round them to a binary
 * fraction, so that adding them has no rounding error that could reorder simultaneous events.
 */

import { mean, median, sampleStandardDeviation } from "simple-statistics";
import { type Atom, type Cost, FIXED_DELAY } from "./costs.ts";
import type { Measured } from "./measured.ts";
import type { Point, Subject } from "./subject.ts";

/** For each atom, its number of occurrences in each observed value. */
export type Slopes = Readonly<Record<Atom, readonly number[]>>;

/** Every cost of a probe is a multiple of this many seconds. Sums are exact during the first 8 s of a run. */
const QUANTUM = 2 ** -50;
/** The smallest time that a cost contributes in a probe. */
const SMALLEST = 2 ** -36;
/** Number of bits between the smallest and the largest cost of a probe. */
const RANGE = 24;
/** A cost that is this many bits smaller than the largest has no visible effect. */
const NEGLIGIBLE_BITS = 15;

const quantized = (seconds: number): number => Math.max(1, Math.round(seconds / QUANTUM)) * QUANTUM;
const powerOfTwoAbove = (value: number): number => 2 ** Math.ceil(Math.log2(value));

/** Returns the time that a cost contributes to one message. */
export const weightOf = ({ header }: Subject, { costs, payload }: Point, { name, perByte }: Cost): number =>
  costs[name] * (perByte ? payload + header : 1);

export const variableCosts = ({ costs }: Subject): Cost[] => costs.filter(({ name }) => name !== FIXED_DELAY);

export const byWeight = (subject: Subject, point: Point): Cost[] =>
  variableCosts(subject).sort((a, b) => weightOf(subject, point, b) - weightOf(subject, point, a));

export const probePayload = (payload: number): number => Math.min(4096, Math.max(256, payload));

/** Scales all costs by one factor, so that the smallest one is tiny. Costs of 0 become negligible. */
export function shrunk(subject: Subject, point: Point): Point {
  const costs = variableCosts(subject);
  const weights = costs.map((cost) => weightOf(subject, point, cost));
  const largest = Math.max(...weights);
  const floor = largest * 2 ** -NEGLIGIBLE_BITS;
  const bytes = point.payload + subject.header;
  // A cost per byte is about a thousandth of its weight, or less with large payloads.
  const sizes = costs.map(
    ({ perByte }, i) => Math.max(floor, weights[i]) / (perByte ? Math.max(1, bytes / 1024) : 1),
  );
  const factor = SMALLEST / Math.min(...sizes);
  const values = costs.map(({ name, perByte }, i) => [
    name,
    quantized((Math.max(floor, weights[i]) * factor) / (perByte ? bytes : 1)),
  ]);
  return { ...point, costs: { ...point.costs, ...Object.fromEntries(values) } };
}

/**
 * Returns a point at which each cost in `order` is far larger than the next. The same path is then critical at
 * every cluster size.
 */
export function separated(subject: Subject, point: Point, order: readonly Cost[]): Point {
  const payload = probePayload(point.payload);
  const bits = Math.min(5.5, RANGE / Math.max(1, order.length - 1));
  const values = order.map(({ name, perByte }, rank) => {
    // The second factor keeps one cost from being an exact multiple of another.
    const level = SMALLEST * 2 ** (bits * (order.length - 1 - rank)) * (1 + rank / 37);
    return [name, quantized(level / (perByte ? payload + subject.header : 1))];
  });
  return { ...point, payload, costs: { ...point.costs, ...Object.fromEntries(values) } };
}

/** Returns a gap after which all work of the previous request has ended. */
export function quietGap(subject: Subject, point: Point): number {
  const sum = variableCosts(subject).reduce((total, cost) => total + weightOf(subject, point, cost), 0);
  // The odd factor keeps requests from arriving in step with a heartbeat.
  return powerOfTwoAbove(8 * (point.shape.nodes + 2) * sum) * (1061 / 1024);
}

const withCost = (point: Point, name: string, value: number): Point => ({
  ...point,
  costs: { ...point.costs, [name]: value },
});

/** The observed values at a point whose payload has some extra bytes. */
interface PayloadChange {
  readonly extra: number;
  readonly at: Point;
  readonly values: readonly number[];
}

/** The numbers of payloads and of headers in each observed value. */
interface ByteCounts {
  readonly payloads: number[];
  readonly headers: number[];
}

/** A count below this is negative, and not only a rounding error. */
const LEAST_COUNT = -0.01;

const isPossible = ({ headers }: ByteCounts): boolean => !headers.some((count) => count < LEAST_COUNT);

/** Returns the observed values at a point, and how often each atom occurs in each of them. */
export function slopesAt(
  subject: Subject,
  point: Point,
  observe: (point: Point) => readonly number[],
): { readonly values: readonly number[]; readonly slopes: Slopes } {
  const slopeOf = (at: Point, base: readonly number[], name: string): number[] => {
    const step = quantized(at.costs[name] / 256);
    return observe(withCost(at, name, at.costs[name] + step)).map((value, i) => (value - base[i]) / step);
  };
  const values = observe(point);
  const changedBy = (extra: number): PayloadChange => {
    const at = { ...point, payload: point.payload + extra };
    return { extra, at, values: observe(at) };
  };
  const larger = changedBy(Math.max(1, Math.round(point.payload / 256)));
  const slopes: Record<Atom, number[]> = {};
  for (const { name, perByte } of variableCosts(subject)) {
    const slope = slopeOf(point, values, name);
    if (!perByte) {
      slopes[name] = slope;
      continue;
    }
    // The slope is a number of bytes. The part that grows with the payload counts payloads.
    const splitBy = (change: PayloadChange): ByteCounts => {
      const changed = slopeOf(change.at, change.values, name);
      const payloads = changed.map((bytes, i) => (bytes - slope[i]) / change.extra);
      const headers = slope.map((bytes, i) => (bytes - payloads[i] * point.payload) / subject.header);
      return { payloads, headers };
    };
    const upward = splitBy(larger);
    // If a batch is exactly full, a larger payload needs more messages, and a smaller one does not.
    const mayStepDown = !isPossible(upward) && point.payload > larger.extra;
    const downward = mayStepDown ? splitBy(changedBy(-larger.extra)) : upward;
    const { payloads, headers } = isPossible(downward) ? downward : upward;
    slopes[`${name}:payload`] = payloads;
    slopes[`${name}:header`] = headers;
  }
  return { values, slopes };
}

/**
 * Summarizes a count over several requests. If all requests take the same path, the median discards the few
 * that collided with a timer.
 */
export function summarized(values: readonly number[], pathsVary: boolean): Measured {
  const known = values.filter(Number.isFinite);
  if (known.length === 0) return { value: 0, error: 0 };
  if (!pathsVary || known.length === 1) return { value: median(known), error: 0 };
  return { value: mean(known), error: sampleStandardDeviation(known) / Math.sqrt(known.length) };
}

/**
 * Splits the calls to untraced services into network time and work. A client span covers both, but only the
 * work occupies the service.
 */

import { DataError } from "../../core/errors.ts";
import { parseQuantity } from "../../core/units.ts";
import type { Facts } from "./facts.ts";
import type { Span } from "./spans.ts";
import { answersOf, isLeaf } from "./trees.ts";

/** Fraction of the most frequent route's calls that a route needs for its gaps to count. */
const ENOUGH_CALLS = 0.1;
/** The quantile by which the fastest calls of two routes are compared. */
const FAST = 0.1;

export interface RoundTrips {
  /** Returns the microseconds of network time in a call, or 0 if it is unknown. */
  readonly of: (client: Span) => number;
  /** The untraced services whose work includes an unknown round trip. */
  readonly unknown: ReadonlySet<string>;
}

const routeOf = ({ service, peer }: Span): string => `${service}\n${peer}`;
const quantile = (sorted: Float64Array, p: number): number => sorted[Math.floor(p * sorted.length)];

/** Returns the sorted gaps between client and server spans on the route where their median is smallest. */
function shortestGaps(calls: readonly Span[]): Float64Array | undefined {
  const answered = calls.filter((call) => answersOf(call).length === 1);
  const routes = [
    ...Map.groupBy(answered, (call) => `${call.service}\n${answersOf(call)[0].service}`).values(),
  ];
  const most = routes.reduce((count, { length }) => Math.max(count, length), 0);
  const gapOf = (call: Span): number =>
    Math.max(0, call.duration - call.waited - answersOf(call)[0].duration);
  return routes
    .filter(({ length }) => length >= ENOUGH_CALLS * most)
    .map((own) => Float64Array.from(own, gapOf).sort((a, b) => a - b))
    .sort((a, b) => quantile(a, 0.5) - quantile(b, 0.5))[0];
}

/**
 * Returns the limit for which min(duration, limit) has the mean `roundTrip`, or null if the calls are too short
 * for that. Subtracting `roundTrip` itself would leave too much work if jitter makes some calls shorter than it.
 */
function limitFor(sorted: Float64Array, roundTrip: number): number | null {
  let left = roundTrip * sorted.length;
  for (const [i, duration] of sorted.entries()) {
    if (left / (sorted.length - i) < duration) return left / (sorted.length - i);
    left -= duration;
  }
  return null;
}

/**
 * Finds the round trip of each route to an untraced service. Unless the facts state it, it is the shortest
 * typical gap between client and server spans. A route whose calls are faster than those gaps stays unknown.
 *
 * @throws DataError if a stated round trip is as long as the calls
 */
export function roundTripsOf(
  where: string,
  calls: readonly Span[],
  traced: ReadonlySet<string>,
  facts: Facts,
): RoundTrips {
  const gaps = shortestGaps(calls);
  const limits = new Map<string, number>();
  const unknown = new Set<string>();
  const untraced = calls.filter(
    (call) => call.database !== "connect" && isLeaf(call) && !traced.has(call.peer),
  );
  for (const [route, own] of Map.groupBy(untraced, routeOf)) {
    const [{ service, peer }] = own;
    const durations = Float64Array.from(own, ({ duration, waited }) => duration - waited).sort(
      (a, b) => a - b,
    );
    const stated = facts.get(peer)?.roundTrip;
    let limit: number | null = null;
    if (stated !== undefined) {
      limit = limitFor(durations, 1e6 * parseQuantity(where, stated, "time"));
      if (limit === null)
        throw new DataError(
          `${where}: ${peer}.roundTrip must be shorter than the mean call from ${service}, got ${stated}`,
        );
    } else if (gaps !== undefined && quantile(gaps, FAST) <= quantile(durations, FAST))
      limit = limitFor(durations, quantile(gaps, 0.5));
    if (limit === null) unknown.add(peer);
    else limits.set(route, limit);
  }
  return { of: (call) => Math.min(call.duration - call.waited, limits.get(routeOf(call)) ?? 0), unknown };
}

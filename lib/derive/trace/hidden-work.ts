/** Looks for work that no setting declares, or that only some requests cause. */

import { mean, median } from "simple-statistics";
import { Memo } from "../../core/collections/memo.ts";
import { mapValues } from "../../core/collections/records.ts";
import { greatestDivisor } from "../../core/math/divisor.ts";
import { HANDLER_PER_BYTE, HANDLER_TIME, type HandlerCost, withHandlerTimes } from "./handler-time.ts";
import { evenGaps, probe, succeeded } from "./probe.ts";
import { quietGap, shrunk } from "./slopes.ts";
import type { Point, Subject } from "./subject.ts";

/** Number of requests to watch. Work that is rarer than this goes unnoticed. */
const REQUESTS = 1200;

/** Returns the durations that each node's handlers spend, without spending them. */
function durationsAt(subject: Subject, point: Point, gap: number, requests: number): number[][] {
  const durations = Array.from({ length: point.shape.nodes }, (): number[] => []);
  const protocol = withHandlerTimes(subject.protocol, (seconds, node) => {
    if (seconds > 0) durations[node].push(seconds);
    return 0;
  });
  probe({ ...subject, protocol }, point, { gaps: evenGaps(requests, gap), latency: gap });
  return durations;
}

/** Returns the durations of each node that stay the same when the protocol's settings change. */
function fixedDurations(subject: Subject, point: Point, gap: number, requests: number): number[][] {
  const durations = durationsAt(subject, point, gap, requests);
  const settings = subject.costs.flatMap(({ name, setting }) => (setting === undefined ? [] : [name]));
  if (settings.length === 0) return durations;
  const costs = mapValues(point.costs, (value, name) =>
    settings.includes(name) ? value * Math.SQRT2 : value,
  );
  const others = new Set(durationsAt(subject, { ...point, costs }, gap, requests).flat());
  return durations.map((own) => own.filter((seconds) => others.has(seconds)));
}

/** Completes a cost that scales only some durations. The code may compute them from the cluster size, a count, or the payload. */
export function withScaledDurations(cost: HandlerCost): HandlerCost {
  if (cost.fixed === undefined) return cost;
  const { durations, point, gap, requests } = cost.fixed;
  const known = new Memo<Set<number>>(256);
  const only: HandlerCost["only"] = (own, { shape, payload }) =>
    known.get(JSON.stringify([shape, payload]), () => {
      const there = fixedDurations({ ...own, handler: null }, { ...point, shape, payload }, gap, requests);
      return new Set([...durations, ...there.flat()]);
    });
  return { ...cost, only };
}

/** Up to this many different durations count as constants of the code. */
const FEW_DURATIONS = 8;
/** The longest of them has at most this many units. */
const MAX_UNITS = 20;

/** Returns a time of which each constant is a small multiple, or else the longest constant. */
function unitOf(durations: readonly number[]): number {
  const longest = Math.max(...durations);
  const unit = durations.reduce((a, b) => greatestDivisor(a, b, longest * 1e-9), 0);
  return unit >= longest / MAX_UNITS ? longest / Math.round(longest / unit) : longest;
}

/**
 * Returns the CPU time that the protocol's code fixes, or null if there is none. Its value is the unit of
 * the calls' durations if they are few, and otherwise the busiest node's mean time per request.
 */
export function handlerCostOf(subject: Subject, point: Point, latency: number): HandlerCost | null {
  const hasSettings = subject.costs.some(({ setting }) => setting !== undefined);
  const requests = hasSettings ? 24 : REQUESTS;
  // A setting may decide how rare the work is, so its count must not be a part of the cost.
  const hasCounts =
    subject.protocol.isUserDefined &&
    Object.values(subject.protocol.parameters).some((one) => "dimension" in one && one.dimension === "one");
  const unitAt = (payload: number): [unit: number, durations: Set<number>] => {
    const byNode = fixedDurations(subject, { ...point, payload }, latency / 4, requests);
    const all = byNode.flat();
    const distinct = new Set(all);
    const busiest = Math.max(...byNode.map((own) => own.reduce((sum, seconds) => sum + seconds, 0)));
    return [
      distinct.size <= FEW_DURATIONS && all.length > 0 && (hasCounts || all.length >= requests / 4)
        ? unitOf([...distinct])
        : busiest / requests,
      distinct,
    ];
  };
  const [value, durations] = unitAt(point.payload);
  if (value === 0) return null;
  const fixed = { durations: [...durations], point, gap: latency / 4, requests };
  if (hasSettings) return withScaledDurations({ name: HANDLER_TIME, value, only: null, fixed });
  const isPerByte = point.payload > 0 && Math.abs(unitAt(2 * point.payload)[0] / value - 2) < 0.01;
  return isPerByte
    ? { name: HANDLER_PER_BYTE, value: value / point.payload, only: null }
    : { name: HANDLER_TIME, value, only: null };
}

/**
 * Returns what a few requests change notably, although most requests are alike: the mean latency, as cache
 * misses do, or only the load, as background snapshots do.
 */
export function rareEffect(subject: Subject, typical: Point): "latency" | "load" | null {
  const point = shrunk(subject, typical);
  const gap = quietGap(subject, point);
  const size = 4;
  const readAt = Array.from({ length: REQUESTS / size }, (_, i) => ((i + 1) * size + 0.98) * gap);
  const { readings, latencies } = probe(subject, point, {
    gaps: evenGaps(REQUESTS, gap),
    readAt,
    latency: gap,
  });
  const served = succeeded(subject, latencies);
  if (Math.abs(mean(served) / median(served) - 1) > 0.02) return "latency";
  const isUneven = (["cpu", "worker", "egress"] as const).some((resource) =>
    readings[0].nodes.some((_, node) => {
      const work = readings
        .slice(1)
        .map(({ nodes }, i) => nodes[node][resource] - readings[i].nodes[node][resource]);
      return mean(work) > 1.03 * median(work);
    }),
  );
  return isUneven ? "load" : null;
}

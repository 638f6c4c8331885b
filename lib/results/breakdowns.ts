/** Estimates where the time of processes goes, from the breakdowns of their runs. */
import { sum } from "../core/math/sum.ts";
import type { RunBreakdown } from "../simulation/processes/critical-paths.ts";
import { type Interval, replicationInterval } from "../statistics/interval.ts";

/** The part of one resource, channel, or kind of wait, per request and in seconds. */
export interface BreakdownPart {
  /** The time in its queue and in service, on the path that decided the request. */
  readonly waiting: Interval;
  readonly service: Interval;
  /** The visits, and the time for which they held a slot, on any path. Absent if it has no slots. */
  readonly visits?: Interval;
  readonly demand?: Interval;
}

export interface Breakdown {
  /** The mean of the time, to which the waiting and the service of all parts add up. */
  readonly total: Interval;
  readonly parts: Readonly<Record<string, BreakdownPart>>;
}

/** Estimates the ratio of two sums over runs, so that each sample has the same weight. */
function ratioOf(amounts: readonly number[], counts: readonly number[], level: number): Interval {
  const ratio = sum(amounts) / sum(counts);
  const usual = sum(counts) / counts.length;
  const interval = replicationInterval(
    amounts.map((amount, i) => ratio + (amount - ratio * counts[i]) / usual),
    level,
  );
  return { ...interval, low: Math.max(0, interval.low) };
}

function breakdownOf(runs: readonly RunBreakdown[], name: string, level: number): Breakdown {
  const places = runs.map(({ times }) => times[name]?.places ?? {});
  const samples = runs.map(({ times }) => times[name]?.count ?? 0);
  const uses = runs.map((run) => run.uses);
  const requests = runs.map((run, i) => run.requests || samples[i]);
  const partOf = (place: string): BreakdownPart => {
    const pair = (all: typeof uses, counts: readonly number[]): Interval[] =>
      [0, 1].map((at) =>
        ratioOf(
          all.map((one) => one[place]?.[at] ?? 0),
          counts,
          level,
        ),
      );
    const [waiting, service] = pair(places, samples);
    const [visits, demand] = pair(uses, requests);
    return { waiting, service, ...(visits.mean > 0 && { visits, demand }) };
  };
  const names = new Set([...uses, ...places].flatMap(Object.keys));
  return {
    total: ratioOf(
      places.map((one) => sum(Object.values(one).flat())),
      samples,
      level,
    ),
    parts: Object.fromEntries([...names].map((place) => [place, partOf(place)])),
  };
}

/** Returns the field `breakdowns` of a row, if its runs have any. */
export function breakdownsOf(
  summaries: readonly { readonly breakdown?: RunBreakdown }[],
  level: number,
): { readonly breakdowns?: Record<string, Breakdown> } {
  const runs = summaries.flatMap(({ breakdown }) => breakdown ?? []);
  const names = [...new Set(runs.flatMap(({ times }) => Object.keys(times)))];
  return runs.length < 2
    ? {}
    : { breakdowns: Object.fromEntries(names.map((name) => [name, breakdownOf(runs, name, level)])) };
}

/** Returns the times that add up to the total, under names such as `servers wait` and `servers`. */
export const timesIn = ({ parts, total }: Breakdown): Record<string, Interval> =>
  Object.fromEntries(
    Object.entries(parts)
      .flatMap(([place, { waiting, service }]) => [
        [`${place} wait`, waiting] as const,
        [place, service] as const,
      ])
      .filter(([, { mean }]) => mean > 1e-9 * total.mean),
  );

/** Whether a row has a breakdown of either kind. */
export const isTraced = (row: {
  readonly attribution: object | null;
  readonly breakdowns?: object;
}): boolean => row.attribution !== null || Object.keys(row.breakdowns ?? {}).length > 0;

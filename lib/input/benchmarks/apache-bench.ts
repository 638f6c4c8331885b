/** Reads the latencies of ApacheBench, which rounds all but their mean to whole milliseconds. */
import { type Entry, summaryOf } from "../latency/statistics-by-name.ts";
import type { LatencySummary } from "../latency/summary.ts";

/** The shortest percentile that is kept, in milliseconds. Its rounding is at most an eighth of it. */
const SHORTEST = 4;

function percentilesIn(text: string): (readonly [percent: number, milliseconds: number])[] {
  const table = text.split(/^.*requests served within a certain time \(ms\).*$/m)[1] ?? "";
  return [...table.matchAll(/^\s*(\d+)%\s+(\d+)/gm)].map(([, percent, time]) => [
    Number(percent),
    Number(time),
  ]);
}

const meanIn = (text: string): number =>
  Number(/^\s*Time per request:\s+([\d.]+) \[ms\] \(mean\)/m.exec(text)?.[1]) / 1000;

const coarseIn = (text: string): number[] =>
  percentilesIn(text).flatMap(([percent, time]) => (time < SHORTEST ? [percent] : []));

/** Returns the statistics that the report supports, or undefined for any other text. */
export function apacheBenchSummary(text: string): LatencySummary | undefined {
  const percentiles = percentilesIn(text);
  const count = Number(/Complete requests:\s+(\d+)/.exec(text)?.[1]);
  if (percentiles.length === 0 || count === 0) return undefined;
  const mean = meanIn(text);
  const entries = percentiles
    .filter(([, time]) => time >= SHORTEST)
    .map(([percent, time]): Entry => [`${percent}%`, time / 1000]);
  const others = { ...(count > 0 && { count }), ...(mean > 0 && { mean }) };
  return { quantiles: [], ...summaryOf(entries), ...others };
}

/** Returns the mean in seconds, if the report has one and its median is too coarse. */
export const coarseMean = (text: string): number | undefined =>
  (coarseIn(text).includes(50) && meanIn(text)) || undefined;

/** Returns a note on the percentiles that are left out. */
export function roundingNotes(text: string): string[] {
  const coarse = coarseIn(text);
  if (coarse.length === 0) return [];
  const which = `those up to ${coarse.at(-1)}% are under ${SHORTEST} ms`;
  return [
    `ApacheBench rounds its percentiles to milliseconds, and ${which}, so they are left out; -e FILE writes exact ones`,
  ];
}

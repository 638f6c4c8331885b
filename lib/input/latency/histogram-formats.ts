/**
 * Reads HdrHistogram interval logs and percentile tables, including the percentile tables that wrk2 prints.
 */

import { createRequire } from "node:module";
import type * as hdr from "hdr-histogram-js";
import { DataError, show } from "../../core/errors.ts";
import { quoted } from "../../core/shell-word.ts";
import { formatQuantity } from "../../core/units.ts";
import { unitIn } from "../tables/column-names.ts";
import { type Format, numbered, type Recorded } from "./output.ts";
import type { LatencySummary } from "./summary.ts";

const MS = 1000;

interface Interval {
  readonly line: number;
  readonly tag: string;
  readonly start: number;
  readonly length: number;
  readonly code: string;
}

/** Reads an interval log, which has one histogram per line: `Tag=A,1.0,1.0,8.294,HISTFAAAA…`. */
export const histogramLog: Format = (path, text, unit) => {
  if (!/^"?(?:Tag=[^,;]*[,;])?[\d.]+[,;][\d.]+[,;][\d.]+[,;]"?HIST/m.test(text)) return undefined;
  const intervals = text.split(/\r\n|\r|\n/).flatMap((line, i): Interval[] => {
    const cells = line.split(/[,;]/).map((cell) => cell.replaceAll('"', "").trim());
    const code = cells.find((cell) => cell.startsWith("HIST"));
    if (code === undefined) return [];
    const tag = cells[0].startsWith("Tag=") ? cells[0].slice(4) : "";
    const [start, length] = cells.slice(cells[0].startsWith("Tag=") ? 1 : 0).map(Number);
    return [{ line: i + 1, tag, start, length, code }];
  });
  const tags = [...new Set(intervals.map(({ tag }) => tag))];
  const measurements = tags.map((tag) => ({
    name: tag,
    read: () =>
      mergeIntervals(
        path,
        intervals.filter((interval) => interval.tag === tag),
        unit,
      ),
  }));
  return { tool: "HdrHistogram log", kind: "tag", measurements };
};

/** Merges the histograms of one tag. */
function mergeIntervals(path: string, intervals: readonly Interval[], given: number | undefined): Recorded {
  // Load the library lazily, because loading it takes longer than many simulations do.
  const library = createRequire(import.meta.url)("hdr-histogram-js") as typeof hdr;
  const counts = new Map<number, number>();
  for (const { line, code } of intervals) {
    const histogram = decoded(library, path, line, code);
    for (const { valueIteratedTo, countAtValueIteratedTo: count } of recordedValues(histogram)) {
      const value = histogram.medianEquivalentValue(valueIteratedTo);
      counts.set(value, (counts.get(value) ?? 0) + count);
    }
  }
  if (counts.size === 0)
    throw new DataError(`${path}: histograms must contain at least one latency, got none`);
  const greatest = [...counts.keys()].reduce((a, b) => Math.max(a, b));
  const unit = given ?? inferUnit(path, greatest, intervals);
  const notes =
    given === undefined
      ? ["times in ns, because if read as microseconds, the highest latency would exceed the log's duration"]
      : [];
  return { values: [...counts.keys()].map((value) => value / unit), weights: [...counts.values()], notes };
}

/**
 * Infers the unit of the recorded values, or throws if the unit is ambiguous.
 *
 * The log does not state the unit. The maximum printed in the log is no help, because the Java writer always
 * divides the maximum by a million and the C library never does. Only one case can be decided: if the highest
 * latency, read as microseconds, would exceed the log's duration, the unit must be nanoseconds.
 */
function inferUnit(path: string, greatest: number, intervals: readonly Interval[]): number {
  const ns = 1e9;
  const us = 1e6;
  const end = Math.max(...intervals.map(({ start, length }) => start + length));
  // Interval times are relative either to the start of the log or to the Unix epoch.
  const begin = end < 1e8 ? 0 : Math.min(...intervals.map(({ start }) => start));
  if (greatest / us > end - begin) return ns;
  const [inUs, inNs] = [us, ns].map((unit) => formatQuantity(greatest / unit, "time"));
  throw new DataError(
    `${path}: unit must be given because the log does not state one: use ${quoted(path)}#us for microseconds (YCSB; highest latency ${inUs}) or #ns for nanoseconds (jHiccup; ${inNs})`,
  );
}

function decoded(library: typeof hdr, path: string, line: number, code: string): hdr.JsHistogram {
  try {
    return library.decodeFromCompressedBase64(code, 64) as hdr.JsHistogram;
  } catch {
    throw new DataError(`${path}:${line}: histogram is truncated or corrupt, got ${show(code)}`);
  }
}

function* recordedValues(histogram: hdr.JsHistogram): Generator<{
  readonly valueIteratedTo: number;
  readonly countAtValueIteratedTo: number;
}> {
  const iterator = histogram.recordedValuesIterator;
  iterator.reset();
  while (iterator.hasNext()) yield iterator.next();
}

const HEADER = /^\W*Value(?:\W{1,2}(\p{L}+)\W)?\W+Percentile\W+TotalCount.*$/gmu;

/** The title that wrk2 gives to the latencies that are corrected for coordinated omission. */
const CORRECTED = "Recorded Latency";

/**
 * Reads a `Value Percentile TotalCount 1/(1-Percentile)` table from HdrHistogram, wrk2, or vegeta. Columns
 * may be separated by spaces or commas.
 */
export const percentileTable: Format = (_path, given, unit) => {
  // Java formats numbers by locale, so they may have decimal commas.
  const text = /\d\s+[01],\d{6,}\s/.test(given) ? given.replaceAll(",", ".") : given;
  const headers = [...text.matchAll(HEADER)];
  const tables = headers.flatMap((header, i) => {
    const above = text.slice(headers[i - 1]?.index ?? 0, header.index);
    const title = [...above.matchAll(/HdrHistogram - ([\w ]+\w)/g)].at(-1)?.[1] ?? "";
    const recorded = tableOf(
      text.slice(header.index, headers[i + 1]?.index),
      unitIn([header[1] ?? ""]) ?? unit,
    );
    return recorded === undefined ? [] : [{ title, recorded }];
  });
  if (tables.length === 0) return undefined;
  const names = numbered(tables.map(({ title }) => title));
  return {
    tool: "HdrHistogram percentiles",
    kind: "table",
    measurements: tables.map(({ recorded }, i) => ({ name: names[i], read: () => recorded })),
    ...(names.includes(CORRECTED) ? { usual: CORRECTED } : {}),
  };
};

function tableOf(text: string, unit: number | undefined): Recorded | undefined {
  const rows = [...text.matchAll(/^\W*([\d.]+)["\s,;|]+([01]\.\d+)["\s,;|]+(\d+)/gm)].map((row) =>
    row.slice(1).map(Number),
  );
  if (rows.length < 2) return undefined;
  const time = (value: number): number => value / (unit ?? MS);
  const mean = /Mean\s*=\s*(\d+(?:\.\d+)?)/.exec(text);
  const summary: LatencySummary = {
    quantiles: rows.map(([value, p]) => [p, time(value)]),
    count: rows[rows.length - 1][2],
    ...(mean === null ? {} : { mean: time(Number(mean[1])) }),
    least: time(rows[0][0]),
    most: time(rows[rows.length - 1][0]),
  };
  return { summary, notes: unit === undefined ? ["times in ms"] : [] };
}

/** Infers a column's content and unit from its name. */

import { show, UsageError } from "../../core/errors.ts";
import { PER_SECOND } from "../../core/time-words.ts";

/** Matches names that join their words without a separator, such as `avgrtt` and `latencyms`. */
const JOINED_WORDS =
  /(?<![a-z])(avg|mean|median|min|max)?(rtt|latency|lat|ping|delay)(avg|mean|median|min|max)?(ms|us|ns)?(?![a-z])/g;

/**
 * Splits a name into lowercase words, so that `Latency (MS)`, `latencyMs`, and `latency_ms` are equivalent.
 */
export function wordsOf(name: string): string[] {
  return tidy(name)
    .replace(/['’]s\b/g, "")
    .replace(/(\p{Ll})(\p{Lu})/gu, "$1 $2")
    .toLowerCase()
    .replace(JOINED_WORDS, (_, ...parts: unknown[]) => parts.slice(0, 4).filter(Boolean).join(" "))
    .split(/[^\p{L}\p{N}]+/u)
    .filter((word) => word !== "");
}

/** Words that show that "us" is part of a region, as in `us-east-1`, `us-central1`, or `West US 2`. */
const US_REGION_WORDS = /^(?:gov|iso\w?|(?:north|south|east|west|central)\w*)$/;

/** Returns the last time unit among the words, as units per second, or undefined if there is none. */
export function unitIn(words: readonly string[]): number | undefined {
  const isRegion = words.includes("us") && words.some((word) => US_REGION_WORDS.test(word));
  const unit = [...words]
    .reverse()
    .find((word) => Object.hasOwn(PER_SECOND, word) && !(isRegion && word === "us"));
  return unit === undefined ? undefined : PER_SECOND[unit];
}

/** Strips a trailing unit from a name such as `p99_ms`, `p99 (ms)`, or `latency [us]`. */
export const bareName = (name: string): string =>
  name.replace(
    /(?:[\s_.-]+[([]?|[([]|(?<=\d))\s*(?:ns|us|µs|μs|ms|msec|s|sec|secs|seconds|milliseconds|microseconds)\s*[)\]]?$/iu,
    "",
  );

/** Converts a unit name from the caller to units per second. Throws a `UsageError` if it is unknown. */
export function unitNamed(where: string, name: string): number {
  const unit = unitIn([name.toLowerCase()]);
  if (unit === undefined) throw new UsageError(`${where}: unit must be s, ms, us or ns, got ${show(name)}`);
  return unit;
}

/** Words that mark a column as something other than the typical latency, such as its maximum or a count. */
const OTHER_STATISTICS =
  /^(?:min|minimum|max|maximum|p(?!50$)\d+|stdev|stddev|std|sd|dev|mdev|var|variance|jitter|loss|lost|count|samples|n|error|ci|low|high|lower|upper|percent|throughput|distance|km|[kmgt]?(?:bits?|bytes?|bps))$/;

/** Groups of words that suggest a latency column, most reliable first. */
const LATENCY_WORDS: readonly (readonly string[])[] = [
  ["rtt", "rtts", "roundtrip", "round", "ping"],
  // In JMeter, `elapsed` is the response time, whereas `Latency` is the time to first byte.
  ["elapsed"],
  ["latency", "latencies", "lat", "latenz", "delay", "lag", "duration", "response", "took", "rt"],
  ["dauer", "laufzeit", "antwortzeit"],
  ["mean", "avg", "average", "mittel"],
  ["median", "p50"],
  ["time", "value", "wert", "zeit"],
  Object.keys(PER_SECOND),
];

/**
 * Returns the columns most likely to hold a latency. Returns several columns if their names suggest a latency
 * equally strongly.
 */
export function timeColumns(names: readonly string[]): number[] {
  const words = names.map(wordsOf);
  const usual = words.map((list) => list.length > 0 && !list.some((word) => OTHER_STATISTICS.test(word)));
  const holding = (some: readonly string[], among: readonly number[]): number[] =>
    among.filter((i) => words[i].some((word) => some.includes(word)));
  const all = words.flatMap((_, i) => (usual[i] ? [i] : []));
  const found = LATENCY_WORDS.map((some) => holding(some, all)).find((columns) => columns.length > 0) ?? [];
  if (found.length < 2) return found;
  // Break ties in favor of the mean, then the median: `rtt_avg_ms` wins over `rtt_median_ms`.
  const mean = LATENCY_WORDS.slice(4, 6).map((some) => holding(some, found));
  return mean.find((columns) => columns.length > 0) ?? found;
}

/** Pairs of words that name the source and destination columns. */
const ENDPOINT_WORDS: readonly (readonly [from: readonly string[], to: readonly string[]])[] = [
  [["from"], ["to"]],
  [
    ["source", "src", "origin", "start"],
    ["destination", "dest", "dst", "target", "end"],
  ],
  [["client"], ["server"]],
  [
    ["sending", "sender"],
    ["receiving", "receiver"],
  ],
  [["von"], ["nach"]],
  [["a"], ["b"]],
  [["1"], ["2"]],
];

/**
 * Returns the pairs of columns that hold a source site and a destination site. There can be several pairs,
 * for example one with site names and one with site codes.
 */
export function endColumns(names: readonly string[]): readonly (readonly [from: number, to: number])[] {
  // A header longer than 40 characters is a comment, not a name.
  const words = names.map((name) =>
    name.length > 40 ? [] : wordsOf(name.replace(/(\p{L})([12])$/u, "$1 $2")),
  );
  for (const [from, to] of ENDPOINT_WORDS) {
    const [starts, ends] = [from, to].map((some) => {
      const columns = words.flatMap((list, i) => (list.some((word) => some.includes(word)) ? [i] : []));
      const alone = columns.filter((i) => words[i].length === 1);
      return alone.length > 0 ? alone : columns;
    });
    const pairs = starts.flatMap((start, i) =>
      i < ends.length && start !== ends[i] ? [[start, ends[i]] as const] : [],
    );
    if (pairs.length > 0) return pairs;
  }
  return [];
}

/** Maximum number of cells listed in a message. */
const MAX_CELLS_LISTED = 8;

/** Formats cells for an error message. */
export function cellsText(cells: readonly string[]): string {
  const more = cells.length > MAX_CELLS_LISTED ? `, and ${cells.length - MAX_CELLS_LISTED} more` : "";
  return `${cells.slice(0, MAX_CELLS_LISTED).map(show).join(", ")}${more}`;
}

/** Normalizes whitespace, accents, and invisible characters, so that strings that look equal are equal. */
export function tidy(text: string): string {
  return /^[!-~]*(?: [!-~]+)*$/.test(text)
    ? text
    : text
        .normalize("NFC")
        .replaceAll("\0", "")
        .replace(/[\u00ad\u200b\u200e\u200f\u2060\ufeff]/g, "")
        // Convert full-width characters to ASCII.
        .replace(/[\uff01-\uff5e]/g, (wide) => String.fromCharCode(wide.charCodeAt(0) - 0xfee0))
        .replace(/\s+/g, " ")
        .trim();
}

/** Extracts latency quantiles from the JSON output of benchmark tools, at any nesting depth. */

import { type Fields, isFields } from "../../core/collections/records.ts";
import { DataError, show } from "../../core/errors.ts";
import { rejectDeepJson } from "../../core/limits.ts";
import { quoted } from "../../core/shell-word.ts";
import { type Format, numbered } from "../latency/output.ts";
import {
  type Entry,
  nameOfStatistic,
  shortNames,
  statisticsOf,
  summaryOf,
} from "../latency/statistics-by-name.ts";
import type { LatencySummary } from "../latency/summary.ts";
import { unitIn, wordsOf } from "../tables/column-names.ts";
import { jsonValue } from "../tables/json-records.ts";
import { failuresInJson } from "./failed-requests.ts";
import { requestMetric } from "./tool-texts.ts";

/**
 * A benchmark tool whose JSON output is recognized by its distinctive `fields`. Knowing the tool gives the
 * time unit, which the JSON does not state.
 */
interface Tool {
  readonly name: string;
  readonly fields: readonly string[];
  /** The tool's time unit, as units per second. */
  readonly unit: number;
  readonly kind: string;
  /** Picks the measurement to use by default when the tool's output contains several. */
  readonly usual?: (names: readonly string[]) => string | undefined;
  /** The option that makes the tool output quantiles. */
  readonly help: string;
  /** An assumption to report with the result. */
  readonly note?: string;
  /** The top-level fields that hold latencies, if others hold quantiles of something else. */
  readonly only?: RegExp;
}

const totals = (names: readonly string[]): string | undefined => names.find((name) => name === "Totals");

const GATLING = {
  name: "Gatling",
  unit: 1e3,
  kind: "request",
  help: "its default settings",
  usual: (names: readonly string[]): string | undefined => names[0],
  note: "assumed Gatling's default percentiles: 50, 75, 95, and 99",
};

const TOOLS: readonly Tool[] = [
  // oha comes before k6, because newer versions also have a field `metrics`.
  {
    name: "oha",
    fields: ["latencyPercentiles"],
    unit: 1,
    kind: "measurement",
    help: "--json",
    only: /^(?:latency|firstByte)Percentiles/,
    usual: () => "latencyPercentiles",
  },
  {
    name: "fio",
    fields: ["fio version", "jobs"],
    unit: 1e6,
    kind: "measurement",
    help: "clat_percentiles=1",
  },
  {
    name: "vegeta",
    fields: ["latencies", "status_codes"],
    unit: 1e9,
    kind: "run",
    help: "report -type=json",
  },
  {
    name: "k6",
    fields: ["metrics"],
    unit: 1e3,
    kind: "metric",
    usual: requestMetric,
    help: "--summary-export",
  },
  {
    name: "memtier",
    fields: ["ALL STATS"],
    unit: 1e3,
    kind: "command",
    usual: totals,
    help: "--print-percentiles",
  },
  {
    name: "memtier",
    fields: ["BEST RUN RESULTS", "WORST RUN RESULTS"],
    unit: 1e3,
    kind: "command",
    usual: totals,
    help: "--print-percentiles",
    only: /^AGGREGATED AVERAGE RESULTS/,
  },
  {
    name: "autocannon",
    fields: ["latency", "non2xx"],
    unit: 1e3,
    kind: "measurement",
    help: "--json",
    only: /^latency$/,
  },
  { ...GATLING, fields: ["numberOfRequests", "percentiles1"] },
  { ...GATLING, fields: ["stats", "contents"] },
  { name: "artillery", fields: ["aggregate", "intermediate"], unit: 1e3, kind: "metric", help: "--output" },
  { name: "bombardier", fields: ["spec", "result"], unit: 1e6, kind: "measurement", help: "--latencies" },
];

const toolOf = (value: Fields): Tool | undefined =>
  TOOLS.find(({ fields }) => fields.every((field) => Object.hasOwn(value, field)));

/** Returns the name of the load tester that wrote a JSON document, if any. */
export function loadTesterOfJson(path: string, text: string): string | undefined {
  // Most JSON is a user's table, which need not be parsed twice.
  if (!TOOLS.some(({ fields }) => fields.every((field) => text.includes(`"${field}"`)))) return undefined;
  const value = jsonIn(path, text);
  if (!isFields(value)) return undefined;
  const name = toolOf(value)?.name;
  // A user's own JSON may also have a field `metrics`, and fio tests a disk.
  if (name === "k6")
    return isFields(value.metrics) && requestMetric(Object.keys(value.metrics)) ? name : undefined;
  return name === "fio" || findQuantiles(value, []).length === 0 ? undefined : name;
}

interface Found {
  readonly path: readonly string[];
  readonly entries: readonly Entry[];
}

/** Matches the keys of nested objects that hold quantiles. */
const LISTS = /percentile|quantile|distribution/i;
const isPart = (key: string): boolean => LISTS.test(key) || key === "values";

/** Returns true if a key names a rate or a size, such as `rps` or `bytesPerSecond`, and not a latency. */
function isOtherQuantity(key: string): boolean {
  const words = wordsOf(key).join(" ");
  return (
    /\b(?:[rqt]ps|iops|bw|bandwidth|throughput|rate|bytes|size|per (?:s|sec|second))\b/.test(words) &&
    !/\b(?:c?lat|latency|latencies|duration|time)\b/.test(words)
  );
}

/**
 * Maps Gatling's names for its statistics to standard names. Gatling reports each statistic separately for
 * all, successful, and failed requests.
 */
const GATLING_NAMES: Readonly<Record<string, string>> = {
  percentiles1: "50%",
  percentiles2: "75%",
  percentiles3: "95%",
  percentiles4: "99%",
  minResponseTime: "min",
  maxResponseTime: "max",
  meanResponseTime: "mean",
  standardDeviation: "stddev",
  numberOfRequests: "count",
};

function numbersOf(value: Fields, isList: boolean): Entry[] {
  const numbers = Object.entries(value).flatMap(([key, given]): Entry[] => {
    const name = GATLING_NAMES[key] ?? key;
    const item = name !== key && isFields(given) ? given.total : given;
    const isNumber = typeof item === "number" || (typeof item === "string" && /^\d+(?:\.\d+)?$/.test(item));
    return isNumber ? [[name, Number(item)]] : [];
  });
  const statistics = statisticsOf(
    numbers.map(([name]) => name),
    isList || undefined,
  );
  return numbers.flatMap(([, number], i): Entry[] => {
    const statistic = statistics[i];
    return statistic === undefined ? [] : [[nameOfStatistic(statistic), number]];
  });
}

/** Returns every object within a value that holds quantiles, along with its path. */
function findQuantiles(value: unknown, path: readonly string[]): Found[] {
  if (Array.isArray(value))
    return value.flatMap((item, i) => {
      const name = isFields(item) ? (item.jobname ?? item.name) : undefined;
      return findQuantiles(item, [...path, typeof name === "string" ? name : String(i + 1)]);
    });
  if (!isFields(value)) return [];
  const inner = Object.entries(value).filter((entry): entry is [string, Fields] => isFields(entry[1]));
  const lists = inner.filter(([key]) => isPart(key) && !isOtherQuantity(key));
  const hasQuantiles = (entries: readonly Entry[]): boolean => entries.some(([name]) => name.endsWith("%"));
  // Several lists of quantiles in one object are separate measurements, and must not be merged.
  const isMixed = lists.filter(([key, part]) => hasQuantiles(numbersOf(part, LISTS.test(key)))).length > 1;
  const parts = isMixed ? [] : lists;
  const entries = [
    ...numbersOf(value, LISTS.test(path.at(-1) ?? "")),
    ...parts.flatMap(([key, part]) => numbersOf(part, LISTS.test(key))),
  ];
  if (hasQuantiles(entries)) return [{ path, entries }];
  return Object.entries(value).flatMap(([key, item]) =>
    /^time-?series?$/i.test(key) ? [] : findQuantiles(item, [...path, key]),
  );
}

/** Parses the quantiles in a tool's JSON output, skipping any text that precedes the JSON. */
export const toolJson: Format = (path, text, given) => {
  const value = jsonIn(path, text);
  if (!isFields(value)) return undefined;
  const tool = toolOf(value);
  const only = tool?.only;
  const found =
    only === undefined
      ? findQuantiles(value, [])
      : Object.entries(value).flatMap(([key, item]) => (only.test(key) ? findQuantiles(item, [key]) : []));
  const all = found.filter(
    ({ path: keys, entries }) =>
      entries.some(([, number]) => number > 0) && !isOtherQuantity(keys.at(-1) ?? ""),
  );
  const failures = failuresInJson(value);
  if (all.length === 0) {
    if (tool !== undefined && failures.failed > 0 && failures.failed >= failures.total)
      throw new DataError(
        `${path}: benchmark must have a successful request, got ${failures.failed} failed ones`,
      );
    if (
      found.length > 0 &&
      tool === undefined &&
      found.every((one) => isOtherQuantity(one.path.at(-1) ?? ""))
    )
      throw new DataError(
        `${path}: JSON must have quantiles of latency, got only ${show(found[0].path.join("."))}`,
      );
    if (tool === undefined || (tool.name === "k6" && value.root_group === undefined)) return undefined;
    throw new DataError(
      `${path}: JSON of ${tool.name} must have quantiles, got none; run it with ${tool.help}`,
    );
  }
  const names = numbered(shortNames(all.map((one) => one.path)));
  const usual = names.length > 1 ? tool?.usual?.(names) : undefined;
  return {
    tool: tool?.name ?? "quantiles in JSON",
    kind: tool?.kind ?? "measurement",
    failures,
    measurements: all.map(({ path: keys, entries }, i) => ({
      name: names[i],
      read: () => {
        const unit =
          unitIn(wordsOf(keys.at(-1) ?? "")) ?? tool?.unit ?? unitIn(keys.flatMap(wordsOf)) ?? given;
        if (unit === undefined)
          throw new DataError(
            `${path}: unit must be given, because ${show(keys.join("."))} does not state one: use ${quoted(path)}#ms, #us, #ns, or #s`,
          );
        return {
          summary: withCount(scaled(entries, unit), value),
          notes: tool?.note === undefined ? [] : [tool.note],
        };
      },
    })),
    ...(usual === undefined ? {} : { usual }),
  };
};

function scaled(entries: readonly Entry[], unit: number): LatencySummary {
  const seconds = entries.map(([name, number]): Entry => [name, name === "count" ? number : number / unit]);
  return summaryOf(seconds) as LatencySummary;
}

/** Fills in the count from a top-level `requests` field, which vegeta and others provide. */
const withCount = (summary: LatencySummary, { requests }: Fields): LatencySummary =>
  summary.count === undefined && typeof requests === "number" ? { ...summary, count: requests } : summary;

/** Parses the JSON object in a tool's output. Returns undefined if there is none. */
export function jsonIn(path: string, text: string): unknown {
  const start = /^\s*\{/m.exec(text);
  if (start === null) return undefined;
  rejectDeepJson(path, text.slice(start.index));
  // fio can print warnings before the JSON and a text report after it.
  const end = text.lastIndexOf("\n}");
  for (const part of [text.slice(start.index), text.slice(start.index, end + 2)])
    try {
      return jsonValue(part);
    } catch {
      // Not JSON. Try the next candidate, or leave the text to another parser.
    }
  return undefined;
}

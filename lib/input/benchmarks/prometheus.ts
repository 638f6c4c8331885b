/**
 * Reads Prometheus histograms (`le`) and summaries (`quantile`) from query responses and from scraped
 * metrics.
 */

import { DataError, show } from "../../core/errors.ts";
import { quoted } from "../../core/shell-word.ts";
import type { Format, Measurement, Recorded, ToolOutput } from "../latency/output.ts";
import { type Entry, summaryOf } from "../latency/statistics-by-name.ts";
import { unitIn, wordsOf } from "../tables/column-names.ts";
import { jsonValue } from "../tables/json-records.ts";
import type { Sheet } from "../tables/sheet.ts";
import type { TextSource } from "../text-source.ts";

interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

interface QueryResponse {
  readonly status: string;
  readonly data: {
    readonly resultType: string;
    readonly result: readonly {
      readonly metric: Readonly<Record<string, string>>;
      readonly value?: readonly [number, string];
      readonly values?: readonly (readonly [number, string])[];
      readonly histogram?: readonly [
        number,
        { readonly buckets?: readonly (readonly [number, string, string, string])[] },
      ];
    }[];
  };
}

/** Parses the JSON response to a query. Returns undefined for other text, and throws if the query failed. */
function responseIn(path: string, text: string): QueryResponse["data"] | undefined {
  const [, reason] = /^\s*\{\s*"status":\s*"error"[\s\S]*"error":\s*("(?:[^"\\]|\\.)*")/.exec(text) ?? [];
  if (reason !== undefined)
    throw new DataError(`${path}: Prometheus response must have a result, got the error ${reason}`);
  if (!/^\s*\{/.test(text) || !/"resultType"/.test(text)) return undefined;
  let response: QueryResponse;
  try {
    response = jsonValue(text) as QueryResponse;
  } catch {
    return undefined;
  }
  return Array.isArray(response.data?.result) ? response.data : undefined;
}

const noResult = (path: string): DataError =>
  new DataError(`${path}: Prometheus response must have a result, got none: no series matches the query`);

/**
 * Converts the response to a range query to a table with the columns `series`, `time`, and `value`. Each row's
 * line is its number. Returns undefined for any other text.
 */
export function rangeSheet({ path, start }: TextSource): Sheet | undefined {
  const data = responseIn(path, start);
  if (data === undefined) return undefined;
  if (data.resultType !== "matrix")
    throw new DataError(
      `${path}: Prometheus response must be a matrix, got a ${data.resultType}; use /api/v1/query_range`,
    );
  if (data.result.length === 0) throw noResult(path);
  const samples = data.result.flatMap(({ metric = {}, values = [] }) => {
    const series = Object.values(metric).join(" ");
    return values.map(([time, value]) => [series, String(time), String(value)]);
  });
  const rows = [["series", "time", "value"], ...samples].map((cells, line) => ({ line, cells }));
  const notes = ["Prometheus response, with samples counted as lines"];
  return { path, rows, every: () => rows, separator: "json", notes, omissions: [], comments: [], totals: [] };
}

/** Parses the JSON response to an instant query. */
export const prometheusResponse: Format = (path, text, unit) => {
  const data = responseIn(path, text);
  if (data === undefined) return undefined;
  const { resultType, result } = data;
  if (resultType !== "vector")
    throw new DataError(
      `${path}: Prometheus response must be an instant vector, got a ${resultType}; use /api/v1/query instead of query_range, with rate(…_bucket[1h]) to cover an hour`,
    );
  if (result.length === 0) throw noResult(path);
  const samples = result.flatMap(({ metric, value, histogram }): Sample[] => {
    if (histogram !== undefined) return nativeBuckets(metric, histogram[1].buckets ?? []);
    return value === undefined ? [] : [{ labels: metric, value: Number(value[1]) }];
  });
  const output = outputOf(path, samples, unit);
  if (output !== undefined) return output;
  throw new DataError(
    `${path}: Prometheus response must have the label le or quantile, got ${show(result[0]?.metric ?? {})}; query the buckets, as in sum by (le) (rate(http_request_duration_seconds_bucket[1h]))`,
  );
};

/** Converts the per-bucket counts of a native histogram to cumulative `le` samples. */
function nativeBuckets(
  metric: Sample["labels"],
  buckets: readonly (readonly [number, string, string, string])[],
): Sample[] {
  let sum = 0;
  return buckets.map(([, , upper, count]) => {
    sum += Number(count);
    return { labels: { ...metric, le: upper }, value: sum };
  });
}

/** Parses the text exposition format: `etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} 2`. */
export const prometheusMetrics: Format = (path, text, unit) => {
  if (!/^[\w:]+\{[^}]*\b(?:le|quantile)="[^}]*\} /m.test(text)) return undefined;
  const samples = [...text.matchAll(/^([\w:]+)\{([^}]*)\} +(\S+)/gm)].map(([, name, list, value]): Sample => {
    const labels = [...list.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(([, key, label]) => [key, label]);
    return { labels: { __name__: name, ...Object.fromEntries(labels) }, value: Number(value) };
  });
  return outputOf(path, samples, unit);
};

function outputOf(
  path: string,
  samples: readonly Sample[],
  unit: number | undefined,
): ToolOutput | undefined {
  const groups = new Map<
    string,
    { metric: string; quantiles: Entry[]; buckets: (readonly [number, number])[]; seen: Set<string> }
  >();
  for (const { labels, value } of samples) {
    const { __name__: name = "", le, quantile, ...others } = labels;
    if (le === undefined && quantile === undefined) continue;
    const metric = name.replace(/_bucket$/, "");
    const rest = Object.entries(others).map(([key, label]) => `${key}=${label}`);
    const sort = quantile === undefined ? `le ${le}` : `quantile ${quantile}`;
    let key = [metric, ...rest].filter((part) => part !== "").join(" ");
    // If the same series appears again, it comes from another server or another scrape, so start a new group
    // of samples.
    while (groups.get(key)?.seen.has(sort)) key += " again";
    const group = groups.get(key) ?? { metric, quantiles: [], buckets: [], seen: new Set() };
    group.seen.add(sort);
    if (quantile !== undefined) group.quantiles.push([`${100 * Number(quantile)}%`, value]);
    else group.buckets.push([le === "+Inf" ? Number.POSITIVE_INFINITY : Number(le), value]);
    groups.set(key, group);
  }
  const measurements = [...groups].flatMap(([name, { metric, quantiles, buckets }]): Measurement[] => {
    const most = buckets.reduce((a, [, count]) => Math.max(a, count), 0);
    if (most === 0 && !quantiles.some(([, time]) => time > 0)) return [];
    return [{ name, read: () => recordedOf(path, metric, quantiles, buckets, unit) }];
  });
  return measurements.length === 0 ? undefined : { tool: "Prometheus", kind: "metric", measurements };
}

function recordedOf(
  path: string,
  metric: string,
  quantiles: readonly Entry[],
  buckets: readonly (readonly [upper: number, count: number])[],
  given: number | undefined,
): Recorded {
  const unit = unitIn(wordsOf(metric)) ?? given;
  if (unit === undefined)
    throw new DataError(
      `${path}: unit must be given, because ${metric === "" ? "the response has no metric name" : `${show(metric)} does not state one`}: use ${quoted(path)}#s if the buckets are in seconds, or #ms for milliseconds`,
    );
  if (quantiles.length > 0) {
    const summary = summaryOf(quantiles.map(([name, time]) => [name, time / unit]));
    return summary === undefined ? { notes: [] } : { summary, notes: [] };
  }
  const sorted = [...buckets].sort(([a], [b]) => a - b);
  const total = sorted[sorted.length - 1][1];
  const finite = sorted.filter(([upper]) => Number.isFinite(upper));
  const filled = finite.findIndex(([, count]) => count > 0);
  const whole = finite.find(([, count]) => count === total);
  const beyond = 1 - (finite.at(-1)?.[1] ?? 0) / total;
  const shares = finite
    .slice(Math.max(0, filled))
    .filter(([upper]) => whole === undefined || upper < whole[0]);
  return {
    summary: {
      // An empty bucket would give two quantiles the same probability. Raise the second probability slightly,
      // so that the probabilities keep increasing.
      quantiles: shares.map(([upper, count], i) => [
        (count / total) * (shares[i - 1]?.[1] === count ? 1 + 1e-9 : 1),
        upper / unit,
      ]),
      least: Math.max(0, finite[filled - 1]?.[0] ?? 0) / unit,
      ...(whole === undefined ? {} : { most: whole[0] / unit }),
      ...(Number.isInteger(total) ? { count: total } : {}),
    },
    notes: [
      "interpolated between bucket bounds",
      ...(beyond > 0
        ? [
            `${Number((100 * beyond).toPrecision(2))}% of samples exceed the highest bucket bound, so their times are extrapolated`,
          ]
        : []),
    ],
  };
}

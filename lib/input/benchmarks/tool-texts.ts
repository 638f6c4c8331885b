/** Parses the text that one run printed, for fio, YCSB, vegeta, k6, memtier, redis-benchmark, ab, and cockroach workload. */

import { type Format, numbered, type ToolOutput } from "../latency/output.ts";
import { type Entry, shortNames, summaryOf } from "../latency/statistics-by-name.ts";
import type { LatencySummary } from "../latency/summary.ts";
import { unitIn } from "../tables/column-names.ts";
import { DURATION, secondsIn } from "../tables/durations.ts";
import { apacheBenchSummary } from "./apache-bench.ts";
import { goYcsbOperations } from "./go-ycsb.ts";

/** The statistics that a tool printed for one measurement. */
interface Found {
  readonly name: readonly string[];
  readonly entries: Entry[];
}

/** Converts parsed statistics to a `ToolOutput`. Returns undefined if they include no latencies. */
function outputOf(
  tool: string,
  kind: string,
  found: readonly Found[],
  usual?: string,
): ToolOutput | undefined {
  const summaries = found.flatMap(({ name, entries }) => {
    const summary = summaryOf(entries);
    return summary === undefined || summary.count === 0 ? [] : [{ name, summary }];
  });
  if (summaries.length === 0) return undefined;
  const names = numbered(shortNames(summaries.map(({ name }) => name)));
  return {
    tool,
    kind,
    measurements: summaries.map(({ summary }, i) => ({
      name: names[i],
      read: (): { summary: LatencySummary; notes: string[] } => ({ summary, notes: [] }),
    })),
    ...(usual !== undefined && names.includes(usual) ? { usual } : {}),
  };
}

const linesOf = (text: string): string[] => text.split(/\r\n|\r|\n/);
const perSecond = (unit: string): number => unitIn([unit.toLowerCase()]) ?? Number.NaN;

/**
 * Groups statistics by measurement name. If a statistic appears again under the same name, it must come from
 * another benchmark run, so it starts a new group.
 */
class Runs {
  readonly found: Found[] = [];

  add(name: readonly string[], entries: readonly Entry[]): void {
    const same = this.found.filter((one) => one.name.join("\n") === name.join("\n")).at(-1);
    const isAgain = same?.entries.some(([known]) => entries.some(([what]) => what === known)) ?? true;
    if (same === undefined || isAgain) this.found.push({ name, entries: [...entries] });
    else same.entries.push(...entries);
  }
}

/** Parses a number with fio's suffixes, as in `max=1233k`. */
const fioNumber = (text: string): number =>
  Number.parseFloat(text) * (/k$/i.test(text) ? 1e3 : /m$/i.test(text) ? 1e6 : 1);

/** Parses fio's report, which has statistics and percentiles for each job and I/O direction. */
const fio: Format = (_path, text) => {
  if (!/^\s*(?:clat|lat|sync) percentiles \(\w+\):|^\s*(?:c?lat) \(\w+\): *min=/m.test(text))
    return undefined;
  const runs = new Runs();
  let job = "";
  let way = "";
  let kind = "";
  let unit = 1;
  for (const line of linesOf(text)) {
    const start = /^\s*(\S.*?): \(groupid=/.exec(line);
    if (start !== null) {
      job = start[1];
      way = "";
    }
    way = /^\s*(read|write|trim|mixed)\s*:/.exec(line)?.[1] ?? (/^\s*fsync\//.test(line) ? "sync" : way);
    const title = /^\s*(clat|lat|sync)(?: percentiles)? \((\w+)\):/.exec(line);
    if (title !== null) [kind, unit] = [title[1], perSecond(title[2])];
    const quantiles = [...line.matchAll(/([\d.]+)th=\[ *([\d.]+[km]?)\]/gi)];
    const others = title === null ? [] : [...line.matchAll(/\b(min|max|avg|stdev)= *([\d.]+[km]?)/gi)];
    const entries = [
      ...quantiles.map(([, share, time]): Entry => [`${share}th`, fioNumber(time) / unit]),
      ...others.map(([, what, time]): Entry => [what, fioNumber(time) / unit]),
    ];
    if (entries.length > 0) runs.add([job, way, kind], entries);
  }
  const withQuantiles = runs.found.filter(({ entries }) => entries.some(([name]) => name.endsWith("th")));
  return outputOf("fio", "measurement", withQuantiles.length > 0 ? withQuantiles : runs.found);
};

/** YCSB sections that do not describe successful operations. */
const NO_OPERATION = /^(?:OVERALL|CLEANUP|TOTAL.*|.*[-_](?:FAILED|ERROR|NOT_FOUND))$/;

/**
 * Parses YCSB's text (`[READ], 99thPercentileLatency(us), 875`) and JSON output, and go-ycsb's (`READ -
 * Takes(s): …, 99th(us): 875`).
 */
const ycsb: Format = (_path, text) => {
  const runs = new Runs();
  const entryOf = (name: string, value: string | number): Entry[] => {
    const [, what, unit] = /^([^(]*)(?:\((\w+)\))?$/.exec(name) ?? [];
    return what === undefined ? [] : [[what, Number(value) / (unit === undefined ? 1 : perSecond(unit))]];
  };
  const lines = /\[([\w-]+)\],\s*(\w[^,\n]*),\s*([\d.]+(?:E\d+)?)/gi;
  const json =
    /"metric"\s*:\s*"([^"]+)"\s*,\s*"measurement"\s*:\s*"([^"]+)"\s*,\s*"value"\s*:\s*"?([\d.E+]+)/gi;
  // Keep only the latencies and the operation count.
  for (const pattern of [lines, json])
    for (const [, operation, name, value] of text.matchAll(pattern))
      if (/Latency\(\w+\)$|^Operations$/.test(name) && !NO_OPERATION.test(operation))
        runs.add([operation], entryOf(name, value));
  for (const [operation, statistics] of goYcsbOperations(text)) {
    const entries = [...statistics].flatMap(([name, value]) => entryOf(name, value));
    if (!NO_OPERATION.test(operation)) runs.add([operation], entries);
  }
  return outputOf("YCSB", "operation", runs.found);
};

/**
 * Parses vegeta's report, which lists statistic names in brackets and then their values in the same order.
 */
const vegeta: Format = (_path, text) => {
  const [, names, times] = /^\W*Latencies\s+\[([^\]]*)\]\s+(.*)$/m.exec(text) ?? [];
  if (names === undefined) return undefined;
  const values = times.split(/,\s*/).map(secondsIn);
  const count = Number(/^\W*Requests\s+\[total.*?\]\s+(\d+)/m.exec(text)?.[1]);
  const entries = names
    .split(/,\s*/)
    .map((name, at): Entry => [/^\d/.test(name) ? `${name}th` : name, values[at] ?? Number.NaN]);
  return outputOf("vegeta", "run", [{ name: [""], entries: [...entries, ["count", count]] }]);
};

/** The k6 metrics that measure a request's total duration. */
const REQUESTS = ["http_req_duration", "grpc_req_duration"];

/** Returns k6's request-duration metric, if exactly one is among the names. */
export const requestMetric = (names: readonly string[]): string | undefined => {
  const known = REQUESTS.filter((name) => names.includes(name));
  return known.length === 1 ? known[0] : undefined;
};

/**
 * Parses k6's summary, such as `http_req_duration...: avg=1.17ms min=264.58µs med=798µs p(95)=3ms`, including
 * sub-metrics.
 */
const k6: Format = (_path, text) => {
  const found: Found[] = [];
  let metric = "";
  for (const line of linesOf(text)) {
    const start = /^[^\w{]*(\w+|\{.*?\})\s*\.*\s*: +(?=\w+(?:\(.*?\))?=)/.exec(line);
    if (start === null) continue;
    if (!start[1].startsWith("{")) metric = start[1];
    const pairs = new RegExp(`([a-z]+(?:\\([\\d.]+\\))?)=(${DURATION})`, "g");
    const entries = [...line.matchAll(pairs)].map(
      ([, name, time]): Entry => [name, secondsIn(time) ?? Number.NaN],
    );
    const name = start[1].startsWith("{") ? `${metric}${start[1]}` : metric;
    const count =
      metric === REQUESTS[0] && name === metric ? /\bhttp_reqs\.*: +(\d+)/.exec(text)?.[1] : undefined;
    found.push({ name: [name], entries: [...entries, ["count", Number(count ?? Number.NaN)]] });
  }
  return outputOf("k6", "metric", found, requestMetric(found.map(({ name }) => name[0])));
};

/** Parses memtier_benchmark's table, which has one row per command, with latencies in milliseconds. */
const memtier: Format = (_path, text) => {
  const lines = linesOf(text);
  const found: Found[] = [];
  let header: readonly string[] | undefined;
  for (const line of lines) {
    const cells = line.trim().split(/\s{2,}/);
    if (/^\W*Type\s+Ops\/sec/.test(line)) header = cells;
    else if (cells.length === header?.length)
      found.push({
        name: [cells[0]],
        entries: header.flatMap((name, i): Entry[] =>
          /Latency$/.test(name) ? [[name, Number(cells[i]) / 1000]] : [],
        ),
      });
  }
  return outputOf("memtier", "command", found, "Totals");
};

/** Parses one command's median, its summary table, or its lines such as `50.00% <= 2 milliseconds`. */
function redisEntries(section: string): Entry[] {
  const median = /requests per second, p50=([\d.]+) msec/.exec(section);
  if (median !== null) return [["p50", Number(median[1]) / 1000]];
  const table = /latency summary \(msec\):\s*\n(.*)\n(.*)/.exec(section.replaceAll("\r", ""));
  if (table !== null) {
    const [names, times] = table.slice(1).map((line) => line.trim().split(/\s+/));
    return names.map((name, i) => [name, Number(times[i]) / 1000]);
  }
  // Rounded percentages repeat. The last line with 100% has the maximum, so it must come first.
  return [...section.matchAll(/^[ \t]*([\d.]+%) <= ([\d.]+) milliseconds/gm)]
    .map(([, percent, time]): Entry => [percent, Number(time) / 1000])
    .reverse();
}

/** Matches the one line that `redis-benchmark -q` prints for a command. Before Redis 6.2, it has no median. */
export const REDIS_QUIET =
  /^[^#\r\n].*: \d+\.\d\d requests per second, p50=[\d.]+ msec|^ *[A-Z_]{3}.*: \d+\.\d\d requests per second *$/m;

/** Returns the command of a run of redis-benchmark. Progress lines may precede it, if a copy lost their carriage returns. */
export function redisCommand(text: string): string | undefined {
  const line = REDIS_QUIET.exec(text)?.[0];
  if (line === undefined) return /====== (.*?) ======/.exec(text)?.[1];
  return line
    .replace(/: [\d.]+ requests per second.*/, "")
    .replace(/^.*\(overall: [^)]*\)/, "")
    .trim();
}

/** Parses redis-benchmark's report, or an excerpt without the command's title. */
const redisBenchmark: Format = (_path, text) => {
  const count = Number(/(?<!\d)(\d+) requests completed/.exec(text)?.[1]);
  const name = redisCommand(text) ?? "";
  return outputOf("redis-benchmark", "command", [
    { name: [name], entries: [...redisEntries(text), ["count", count]] },
  ]);
};

/** Parses ApacheBench's report. Its mean counts even if no percentile does. */
const apacheBench: Format = (_path, text) => {
  const summary = apacheBenchSummary(text);
  if (summary === undefined) return undefined;
  const read = (): { summary: LatencySummary; notes: string[] } => ({ summary, notes: [] });
  return { tool: "ApacheBench", kind: "run", measurements: [{ name: "", read }] };
};

/** Parses the totals of `cockroach workload`, whose header separates the column names by underscores. */
const cockroach: Format = (_path, text) => {
  const totals = [...text.matchAll(/^_elapsed_+errors_+ops\(total\).*\r?\n(.*)/gm)].map(
    ([lines, row]): Found => {
      const names = lines.split(/\s/)[0].split(/_+/).slice(1);
      const cells = row.trim().split(/\s+/);
      const times = names.flatMap((name, i): Entry[] =>
        name.endsWith("(ms)") ? [[name.slice(0, -4).replace("pMax", "max"), Number(cells[i]) / 1000]] : [],
      );
      const name = cells[names.length - 1] ?? names[names.length - 1];
      return { name: [name], entries: [...times, ["count", Number(cells[2])]] };
    },
  );
  return outputOf("cockroach workload", "operation", totals, "result");
};

/** The parsers in this module, in the order tried. */
export const namedQuantiles: readonly Format[] = [
  fio,
  ycsb,
  vegeta,
  k6,
  memtier,
  redisBenchmark,
  apacheBench,
  cockroach,
];

/** Extracts a single number, such as throughput or median latency, from the output of a benchmark tool. */

import { DataError } from "../../core/errors.ts";
import { choicesIn, readFileText, withChoice } from "../file-text.ts";
import { measuredLatency } from "../latency/file.ts";
import { runNotes, toolOutput } from "../latency/formats.ts";
import { measurementNamed } from "../latency/output.ts";
import { coarseMean } from "./apache-bench.ts";
import { type Failures, failureNotes, failuresInJson, failuresInText } from "./failed-requests.ts";
import { goYcsbOperations, goYcsbTotal } from "./go-ycsb.ts";
import { scheduleLag } from "./offered-rate.ts";
import { runsOf } from "./runs.ts";
import { jsonIn } from "./tool-json.ts";
import { wrkRunOf } from "./wrk-run.ts";

const NUMBER = String.raw`(\d[\d.]*(?:e[+-]?\d+)?)`;

/** Patterns that capture the throughput in each tool's output. */
const THROUGHPUT_PATTERNS: readonly RegExp[] = [
  new RegExp(`\\b${NUMBER} requests per second`, "g"), // redis-benchmark
  new RegExp(`^tps = ${NUMBER}(?![\\d.]| \\(including)`, "gm"), // pgbench, which also included connecting until 13
  new RegExp(`Requests/sec:\\s*${NUMBER}`, "g"), // hey, wrk, wrk2, oha, etcd's benchmark
  new RegExp(`Requests per second:\\s*${NUMBER}`, "g"), // ab
  new RegExp(`Reqs/sec\\s+${NUMBER}`, "g"), // bombardier
  new RegExp(`"requestsPerSec":\\s*${NUMBER}`, "g"), // oha's JSON
  new RegExp(`http_reqs[. ]*:\\s*\\d+\\s+${NUMBER}/s`, "g"), // k6
  new RegExp(`"http_reqs":\\s*\\{[^}]*?"rate":\\s*${NUMBER}`, "g"), // k6's JSON summary
  new RegExp(`^"?(?!test\\b)[A-Z][^",\\n]*"?,"${NUMBER}"`, "gm"), // redis-benchmark --csv
  new RegExp(`\\[total, rate, throughput\\]\\s+\\d+, [\\d.]+, ${NUMBER}`, "g"), // vegeta
  new RegExp(`"rate":\\s*[\\d.e+]+,\\s*"throughput":\\s*${NUMBER}`, "g"), // vegeta's JSON
  new RegExp(`Throughput\\(ops/sec\\)(?:, |",\\s*"value"\\s*:\\s*"?)${NUMBER}`, "gi"), // YCSB
  new RegExp(`^Totals +${NUMBER} `, "gm"), // memtier
  new RegExp(`records sent, ${NUMBER} records/sec.* 50th`, "g"), // kafka-producer-perf-test
];

/** Returns the throughputs that a text states. */
export function throughputsIn(text: string): number[] {
  if (goYcsbOperations(text).size > 0) return [goYcsbTotal(text, "OPS", "successful")];
  return THROUGHPUT_PATTERNS.flatMap((pattern) =>
    [...text.matchAll(pattern)].map(([, value]) => Number(value)),
  );
}

/** Patterns that capture the number of clients. */
const CLIENT_PATTERNS: readonly RegExp[] = [
  /(\d+) parallel clients/, // redis-benchmark
  /^number of clients: (\d+)/m, // pgbench
  /^Concurrency Level:\s*(\d+)/m, // ab
  /using (\d+) connection\(s\)/, // bombardier
];

/** Returns the number of clients that a run states. */
export const clientsIn = (text: string): number | undefined =>
  wrkRunOf(text)?.connections ??
  CLIENT_PATTERNS.flatMap((pattern) => pattern.exec(text)?.[1] ?? []).map(Number)[0];

/** Counts the failures of one run, in text or in JSON. */
export function failuresOfRun(path: string, text: string): Failures {
  const json = jsonIn(path, text);
  return json === undefined ? failuresInText(text) : failuresInJson(json);
}

/** For the tools that round latencies coarsely: a pattern that identifies the tool, and its step in seconds. */
const RESOLUTIONS: readonly (readonly [RegExp, number])[] = [
  [/^\s*50(?:\.0+)?%+ in \d+\.\d{4} secs/m, 1e-4], // hey, oha, etcd's benchmark
  [/^response-time,/m, 1e-4], // hey -o csv
  [/^Percentage of the requests served/m, 1e-3], // ab
  [/parallel clients|"p50_latency_ms"/, 8e-6], // redis-benchmark
];

/** Returns the text of the run that a path selects, or else of each run. */
function chosenRuns(path: string): string[] {
  const [file, { column }] = withChoice(path, {});
  const text = readFileText(file);
  const runs = runsOf(file, text).map((run) => run.text);
  if (column === undefined || runs.length === 1) return runs;
  const output = toolOutput(file, text);
  const run = output && measurementNamed(file, output, column).run;
  return run === undefined ? runs : [runs[run - 1]];
}

const chosenText = (path: string): string => chosenRuns(path).join("");

/** What a benchmark's output says about how it was run. Each field is undefined if the output does not say. */
export interface BenchmarkSetup {
  readonly clients: number | undefined;
  /** Typical number of requests in flight: the throughput times the median latency (Little's law). */
  readonly inFlight: number | undefined;
  /** Size of each value, in bytes. */
  readonly bytes: number | undefined;
  /** The step to which the tool rounds latencies, in seconds. */
  readonly resolution: number | undefined;
}

/** Reads how a benchmark was run, so that the caller can check that it is the benchmark that was asked for. */
export function benchmarkSetup(path: string): BenchmarkSetup {
  const text = chosenText(path);
  const throughputs = throughputsIn(text);
  let inFlight: number | undefined;
  try {
    if (throughputs.length === 1) inFlight = throughputs[0] * typicalLatency(path);
  } catch (error) {
    // A throughput benchmark does not have to report latencies.
    if (!(error instanceof DataError)) throw error;
  }
  return {
    clients: clientsIn(text),
    inFlight,
    bytes: /(\d+) bytes payload/.exec(text)?.slice(1).map(Number)[0],
    resolution: RESOLUTIONS.find(([pattern]) => pattern.test(text))?.[1],
  };
}

/** Largest fraction of failed requests in a benchmark that calibrates a product. */
const MAX_FAILED_FRACTION = 0.01;

/**
 * Returns notes about the failed requests of a benchmark, and about numbers that are not read as printed.
 *
 * @throws DataError if so many failed that its throughput and latency are misleading
 */
export function benchmarkFailures(path: string): string[] {
  const [file] = choicesIn(path);
  return chosenRuns(path).flatMap((text) => [
    ...failureNotes(path, failuresOfRun(file, text), MAX_FAILED_FRACTION),
    ...runNotes(text),
  ]);
}

/**
 * Reads the throughput of one benchmark run, in requests per second.
 *
 * Supports redis-benchmark, pgbench, hey, wrk, wrk2, oha, ab, bombardier, k6, vegeta, YCSB, memtier,
 * kafka-producer-perf-test, and etcd's benchmark.
 *
 * @throws DataError unless the file reports exactly one positive throughput, and few failed requests
 */
export function measuredThroughput(path: string): number {
  benchmarkFailures(path);
  const found = chosenRuns(path).flatMap(throughputsIn);
  if (found.length === 1 && found[0] > 0) return found[0];
  throw new DataError(
    found.length === 1
      ? `${path}: requests per second must be > 0, got ${found[0]}`
      : `${path}: file must contain the requests per second of exactly one benchmark run, got ${found.length || "none"}`,
  );
}

/**
 * Reads the median latency, in seconds, from any file that `measuredLatency` accepts. For pgbench, which
 * prints no percentiles, returns the mean without the time that requests waited in a rate-limited client.
 * It also returns the mean for a run of wrk whose percentiles are inflated, or of ab whose median is too coarse.
 *
 * @throws DataError if the file has no latencies, or too many requests failed
 */
export function typicalLatency(path: string): number {
  benchmarkFailures(path);
  const text = chosenText(path);
  const wrk = chosenRuns(path).length === 1 ? wrkRunOf(text) : undefined;
  if (wrk?.flaw !== undefined && wrk.mean !== undefined) return wrk.mean;
  const mean = /^latency average = ([\d.]+) ms/m.exec(text)?.[1];
  if (mean !== undefined) return (Number(mean) - (scheduleLag(text) || 0)) / 1000;
  return coarseMean(text) ?? measuredLatency(path).distribution.quantile(0.5);
}

/**
 * Like `typicalLatency`, for disk writes. If fio reports both write and sync latency, uses the sync latency.
 */
export function typicalWrite(path: string): number {
  const [file, choices] = choicesIn(path);
  const hasBoth = choices.length === 0 && /^\s*sync percentiles/m.test(readFileText(file));
  return typicalLatency(hasBoth ? `${path}#sync sync` : path);
}

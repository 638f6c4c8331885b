/** Extracts a single number, such as throughput or median latency, from the output of a benchmark tool. */
import { DataError } from "../core/errors.ts";
import { failureNotes, failuresInJson, failuresInText } from "./failed-requests.ts";
import { choicesIn, readFileText } from "./file-text.ts";
import { measuredLatency } from "./latency-file.ts";
import { jsonIn } from "./tool-json.ts";

const NUMBER = String.raw`(\d[\d.]*(?:e[+-]?\d+)?)`;

/** Patterns that capture the throughput in each tool's output. */
const THROUGHPUT_PATTERNS: readonly RegExp[] = [
  new RegExp(`\\b${NUMBER} requests per second`, "g"), // redis-benchmark
  new RegExp(`^tps = ${NUMBER}`, "gm"), // pgbench
  new RegExp(`Requests/sec:\\s*${NUMBER}`, "g"), // hey, wrk, wrk2, oha, etcd's benchmark
  new RegExp(`Requests per second:\\s*${NUMBER}`, "g"), // ab
  new RegExp(`Reqs/sec\\s+${NUMBER}`, "g"), // bombardier
  new RegExp(`"requestsPerSec":\\s*${NUMBER}`, "g"), // oha's JSON
  new RegExp(`http_reqs[. ]*:\\s*\\d+\\s+${NUMBER}/s`, "g"), // k6
];

/** Largest fraction of failed requests in a benchmark that calibrates a product. */
const MAX_FAILED_FRACTION = 0.01;

/**
 * Returns a note about the failed requests of a benchmark, if there are any.
 *
 * @throws DataError if so many failed that its throughput and latency are misleading
 */
export function benchmarkFailures(path: string): string[] {
  const [file] = choicesIn(path);
  const text = readFileText(file);
  const json = jsonIn(file, text);
  return failureNotes(
    path,
    json === undefined ? failuresInText(text) : failuresInJson(json),
    MAX_FAILED_FRACTION,
  );
}

/**
 * Reads the throughput of one benchmark run, in requests per second.
 *
 * Supports redis-benchmark, pgbench, hey, wrk, wrk2, oha, ab, bombardier, k6, and etcd's benchmark.
 *
 * @throws DataError unless the file reports exactly one positive throughput, and few failed requests
 */
export function measuredThroughput(path: string): number {
  benchmarkFailures(path);
  const text = readFileText(choicesIn(path)[0]);
  const found = THROUGHPUT_PATTERNS.flatMap((pattern) =>
    [...text.matchAll(pattern)].map(([, value]) => Number(value)),
  );
  if (found.length === 1 && found[0] > 0) return found[0];
  throw new DataError(
    found.length === 1
      ? `${path}: requests per second must be > 0, got ${found[0]}`
      : `${path}: file must contain the requests per second of exactly one benchmark run, got ${found.length || "none"}`,
  );
}

/**
 * Reads the median latency, in seconds, from any file that `measuredLatency` accepts. For pgbench, which
 * prints no percentiles, returns the mean.
 *
 * @throws DataError if the file has no latencies, or too many requests failed
 */
export function typicalLatency(path: string): number {
  benchmarkFailures(path);
  const mean = /^latency average = ([\d.]+) ms$/m.exec(readFileText(choicesIn(path)[0]));
  return mean === null ? measuredLatency(path).distribution.quantile(0.5) : Number(mean[1]) / 1000;
}

/**
 * Like `typicalLatency`, for disk writes. If fio reports both write and sync latency, uses the sync latency.
 */
export function typicalWrite(path: string): number {
  const [file, choices] = choicesIn(path);
  const hasBoth = choices.length === 0 && /^\s*sync percentiles/m.test(readFileText(file));
  return typicalLatency(hasBoth ? `${path}#sync sync` : path);
}

import assert from "node:assert/strict";
import { test } from "node:test";
import type { MeasuredScope } from "./measurement-columns.ts";
import { isRepetition, meaningOf, nameAndUnit, synonymOf } from "./measurement-names.ts";

const SCOPE = {
  swept: new Map<string, unknown[]>([
    ["nodes", [3]],
    ["batchMax", [1]],
    ["arrivals", ["closed:8"]],
    ["load", [1]],
  ]),
  metrics: ["commitLatency", "clientLatency", "throughput", "capacity"],
  main: [{ measure: "commitLatency", statistic: "mean" }],
  protocols: ["raft"],
  cases: new Map(),
} as unknown as MeasuredScope;

test("a header splits into a name and a unit", () => {
  const headers = [
    "latency (msec)",
    "p99_us",
    "latencyMs",
    "ktps",
    "ops",
    "latency min",
    "_ms",
    "results.size in bytes",
  ];
  assert.deepEqual(
    headers.map((header) => nameAndUnit(header).join("|").replace(/ +\|/, "|")),
    ["latency|ms", "p99|us", "latency|ms", "throughput|ktps", "ops", "latency min", "_ms", "size|B"],
  );
});

test("a header names a metric with its statistic, and a bare latency is the study's", () => {
  const expected = {
    latency: "commitLatency",
    median: "commitLatency.p50",
    p999: "commitLatency.p99.9",
    "90th percentile": "commitLatency.p90",
    "avg e2e latency": "clientLatency",
    "client latency p99": "clientLatency.p99",
    "average QPS": "throughput",
    "peak throughput": "capacity",
    capacity: "capacity",
    "throughput (MB/s)": undefined,
    "throughput p99": undefined,
    comment: undefined,
  };
  for (const [header, metric] of Object.entries(expected))
    assert.equal(meaningOf(SCOPE, header)?.metrics.join(), metric, header);
});

test("a header names a parameter in any spelling, or a spread with its unit", () => {
  assert.deepEqual(
    ["nodes", "batch_max"].map((header) => meaningOf(SCOPE, header)?.parameter),
    ["nodes", "batchMax"],
  );
  assert.deepEqual(meaningOf(SCOPE, "latency_ms_stddev"), {
    spread: "stddev",
    metrics: ["commitLatency"],
    unit: "ms",
  });
  assert.deepEqual(meaningOf(SCOPE, "runs"), { spread: "count", metrics: [], unit: undefined });
  assert.deepEqual(
    ["error (ms)", "error (%)", "error"].map((header) => meaningOf(SCOPE, header)?.spread),
    ["halfWidth", undefined, undefined],
  );
  assert.deepEqual(["trial id", "trials"].map(isRepetition), [true, false]);
});

test("a parameter's most specific synonym wins", () => {
  const headers = ["num replicas", "threads", "concurrency", "request rate"];
  assert.deepEqual(
    ["nodes", "arrivals", "load", "batchMax"].map((name) => synonymOf(SCOPE, name, headers)),
    [0, 2, 3, -1],
  );
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { sampleFiles } from "../sample-files.fixture.ts";
import { measuredLatency } from "./file.ts";
import { fromSummary } from "./summary.ts";

const write = sampleFiles();
const quantilesOf = (path: string): number[] =>
  [0.5, 0.99].map((p) => measuredLatency(path).distribution.quantile(p));

slow("a summary without a median keeps its mean and its percentiles", () => {
  const quantiles = [
    [0.99, 1.5],
    [0.999, 2.5],
  ] as const;
  for (const ends of [{ least: 0.007, most: 3 }, {}]) {
    const found =
      fromSummary({ quantiles, mean: 0.1, count: 40_000, ...ends }) ?? assert.fail("no distribution");
    assert.ok(Math.abs(found.mean - 0.1) < 1e-4, String(found.mean));
    assert.deepEqual([found.quantile(0.99), found.quantile(0.999)], [1.5, 2.5]);
  }
});

test("percentiles are found among many other rows of a table", () => {
  const others = ["TOTAL-SECONDS", "TOTAL-REQUEST", "AVG-THROUGHPUT", "MIN-THROUGHPUT", "SERVER-MEMORY"];
  const rows = [
    "| | store-a | store-b |",
    ...others.map((name) => `| ${name} | 12,000 | 40 |`),
    "| Latency p50 | 22.0 ms | 10.0 ms |",
    "| Latency p99 | 74.0 ms | 270.0 ms |",
  ];
  const path = write(rows.join("\n"));
  assert.deepEqual(
    [quantilesOf(`${path}#store-a`), quantilesOf(`${path}#store-b`)],
    [
      [0.022, 0.074],
      [0.01, 0.27],
    ],
  );
});

test("a percentile may be followed by words that say what was timed", () => {
  const lines = [
    "Time:",
    "\t50%\ttime for call:\t7.5ms",
    "\t90%\ttime for call:\t19.0ms",
    "\t99%\ttime for call:\t34.0ms",
  ];
  assert.deepEqual(
    quantilesOf(write(["Summary:", "\tAverage time per call:\t9.5ms", ...lines].join("\n"))),
    [0.0075, 0.034],
  );
});

slow("a mean that lies in the tail is kept, with or without a median", () => {
  const tail = [
    [0.95, 0.021],
    [0.99, 0.04],
  ] as const;
  for (const [quantiles, mean] of [
    [tail, 0.00265],
    [[[0.5, 0.001], ...tail], 0.003],
    [[[0.5, 0.001], ...tail], 0.008],
  ] as const) {
    const found =
      fromSummary({ quantiles, mean, least: 0.0004, most: 0.098, count: 100_000 }) ?? assert.fail();
    assert.ok(Math.abs(found.mean / mean - 1) < 1e-3, `${found.mean} for ${mean}`);
    assert.deepEqual(
      quantiles.map(([p]) => found.quantile(p)),
      quantiles.map(([, time]) => time),
    );
  }
});

slow("a mean that the quantiles rule out does not distort them", () => {
  const summary = {
    quantiles: [
      [0.5, 0.01],
      [0.99, 0.04],
    ],
    least: 0.005,
    most: 0.1,
  } as const;
  assert.equal(fromSummary({ ...summary, mean: 0.001 })?.mean, fromSummary(summary)?.mean);
});

test("progress lines do not replace the totals of Kafka's producer test", () => {
  const lines = [
    "900 records sent, 180.0 records/sec (0.17 MB/sec), 350.5 ms avg latency, 700.0 ms max latency.",
    "9000 records sent, 1800.0 records/sec (1.72 MB/sec), 3.0 ms avg latency, 25.0 ms max latency.",
    "90000 records sent, 1790.0 records/sec (1.71 MB/sec), 7.50 ms avg latency, 700.00 ms max latency, 4 ms 50th, 10 ms 95th, 60 ms 99th, 500 ms 99.9th.",
  ];
  const { distribution, notes } = measuredLatency(write(lines.join("\n")));
  assert.match(notes.join(), /reported 7\.5 ms/);
  assert.ok(Math.abs(distribution.mean / 0.0075 - 1) <= 0.02, String(distribution.mean));
});

slow("the totals of cockroach workload are read, for all requests or for one kind", () => {
  const header =
    "_elapsed___errors_____ops(total)___ops/sec(cum)__avg(ms)__p50(ms)__p95(ms)__p99(ms)_pMax(ms)__";
  const lines = [
    "_elapsed___errors__ops/sec(inst)___ops/sec(cum)__p50(ms)__p95(ms)__p99(ms)_pMax(ms)",
    "    1.0s        0          900.0          900.0     30.0     60.0     90.0    120.0 write",
    `\n${header}total`,
    "   30.0s        0          30000         1000.0      6.0      5.0     12.0     20.0    120.0  write",
    `\n${header}result`,
    "   30.0s        0          60000         2000.0      4.0      3.0      9.0     16.0    120.0",
  ];
  const path = write(lines.join("\r\n"));
  assert.deepEqual(
    [quantilesOf(path), quantilesOf(`${path}#write`)],
    [
      [0.003, 0.016],
      [0.005, 0.02],
    ],
  );
  assert.equal(measuredLatency(path).count, 60_000);
  assert.match(measuredLatency(path).notes.join(), /reported 4 ms/);
});

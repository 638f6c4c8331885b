/** Tests that the numbers of a load tester are read as its source defines them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { measuredLatency } from "../latency/file.ts";
import { sampleFiles } from "../sample-files.fixture.ts";
import { readLiteralTable } from "../tables/literal-table.ts";
import { measuredThroughput, typicalLatency } from "./benchmark-output.ts";

const write = sampleFiles();

/** Returns a report's columns under short names, and its notes. */
function read(text: string): { columns: Record<string, readonly unknown[]>; notes: string } {
  const { columns, notes } = readLiteralTable(write(text));
  const short = (heading: string): string =>
    heading.replace(/ \(.*/, "").replace(/client latency ?/, "") || "mean";
  return {
    columns: Object.fromEntries(columns.map(({ heading, values }) => [short(heading), values])),
    notes: notes.slice(1).join("\n"),
  };
}

const wrk = ({ threads = 2, connections = 10, mean = 19, timeouts = 0, extra = "" }): string =>
  `Running 10s test @ http://app.example/
  ${threads} threads and ${connections} connections
${extra}  Thread Stats   Avg      Stdev     Max   +/- Stdev
    Latency    ${mean}ms    6.00ms  300.00ms   80.00%
  Latency Distribution
     50%   15.00ms
     75%   18.00ms
     90%   90.00ms
     99%  250.00ms
  5000 requests in 10.00s, 1.00MB read
${timeouts > 0 ? `  Socket errors: connect 0, read 0, write 0, timeout ${timeouts}\n` : ""}Requests/sec:    500.00
`;

test("a mean of wrk that its connections cannot give is replaced, and its percentiles are left out", () => {
  const { columns, notes } = read(wrk({ mean: 45 }) + wrk({ mean: 20.9 }));
  assert.deepEqual(
    [columns.mean, columns.p90],
    [
      [20, 20.9],
      [Number.NaN, 90],
    ],
  );
  assert.match(notes, /^run 1: wrk's mean of 45 ms exceeds connections ÷ throughput, 20 ms.*pipelines/);
  const path = write(wrk({ mean: 45 }));
  assert.throws(() => measuredLatency(path), /coordinated omission; .*#with-errors/);
  assert.match(measuredLatency(`${path}#with-errors`).notes.join(), /coordinated omission/);
  assert.equal(typicalLatency(path), 0.02);
});

test("wrk2's latencies count from the intended start, and may exceed that quotient", () => {
  const extra = "  Thread calibration: mean lat.: 40.000ms, rate sampling interval: 10ms\n";
  const { columns, notes } = read(wrk({ mean: 45, extra, timeouts: 3 }));
  assert.deepEqual([columns.mean, columns.p99, columns.failed], [[45], [250], [0]]);
  assert.match(notes, /^wrk2 counted 3 timeouts/);
});

test("wrk gives each thread the same number of connections", () => {
  const { columns, notes } = read(
    [14, 24, 55].map((connections) => wrk({ threads: 12, connections })).join(""),
  );
  assert.deepEqual(columns.clients, [12, 24, 48]);
  assert.match(notes, /^run 1: wrk opened 12 of the 14 connections.*\nrun 3: wrk opened 48 of the 55/);
});

test("wrk's timeouts are slow replies that its latencies lack", () => {
  const slow = wrk({ mean: 12, timeouts: 200 });
  const { columns, notes } = read(slow);
  assert.deepEqual([columns.throughput, columns.failed, columns.p50, columns.p75], [[500], [0], [15], [18]]);
  assert.deepEqual([columns.mean, columns.p90, columns.p99], [undefined, undefined, undefined]);
  assert.match(notes, /lack the slowest 4% of the replies \(200 of 5000\).*left out$/);
  assert.throws(() => measuredLatency(write(slow)), /lack the slowest 4%/);
  const rare = read(wrk({ mean: 19.5, timeouts: 1 }));
  assert.deepEqual([rare.columns.mean, rare.columns.p99], [[19.5], [250]]);
  assert.match(rare.notes, /lack the slowest 0.02% .*--timeout$/);
});

test("vegeta's rate is the one that it was asked for", () => {
  const runs = [
    [1000, 50.05, 50],
    [1000, 50.06, 50],
    [25, 5.21, 5],
    [19, 20.06, 19],
    [37_560, 1252.04, 1252],
    [150_000, 4999.4, 5000],
    [9000, 293.41, 293.4],
    [100, 10, 10],
  ];
  const text = ([requests, rate]: number[]): string =>
    `Requests [total, rate, throughput] ${requests}, ${rate}, ${rate}\nLatencies [mean, 50, 99, max] 2ms, 2ms, 4ms, 9ms\n`;
  const json = ([requests, rate]: number[]): string =>
    `${JSON.stringify({ latencies: { "50th": 2e6, "99th": 4e6 }, requests, rate, throughput: rate, status_codes: {} })}\n`;
  for (const format of [text, json])
    assert.deepEqual(
      read(runs.map(format).join("")).columns.rate,
      runs.map(([, , asked]) => asked),
    );
});

test("the throughput of etcd's benchmark counts only successes, unlike hey's", () => {
  const report = (counts: string): string => `Summary:
  Total:\t10.0 secs.
  Requests/sec:\t300

${counts}

Error distribution:
  [1000]\tunavailable
`;
  const etcd = read(report("Response time histogram:\n  0.002 [3000]\t|")).columns;
  assert.deepEqual([etcd.throughput, etcd.requests], [[300], [4000]]);
  assert.deepEqual(
    read(report("Status code distribution:\n  [200]\t2000 responses")).columns.throughput,
    [200],
  );
});

test("go-ycsb's errors are failures, and its progress lines are no results", () => {
  const line = (name: string, count: number, mean: number): string =>
    `${name} - Takes(s): 10.0, Count: ${count}, OPS: ${count / 10}, Avg(us): ${mean}, 99th(us): ${3 * mean}\n`;
  const summary =
    line("READ", 3000, 1000) +
    line("READ_ERROR", 500, 50) +
    line("TOTAL", 4000, 2000) +
    line("UPDATE", 1000, 5000);
  const { columns } = read(`${line("READ", 10, 70)}Run finished, takes 10s\n${summary}`.repeat(2));
  assert.deepEqual(
    [columns.mean, columns.throughput, columns.failed, columns.requests],
    [
      [2, 2],
      [400, 400],
      [500, 500],
      [4500, 4500],
    ],
  );
  assert.doesNotMatch(Object.keys(columns).join(), /error/);
});

test("ApacheBench's replies of another length failed if they had no body", () => {
  const report = (bytes: number): string => `Document Length:        50 bytes
Concurrency Level:      2
Complete requests:      400
Failed requests:        40
   (Connect: 0, Receive: 0, Length: 40, Exceptions: 0)
HTML transferred:       ${bytes} bytes
Requests per second:    200.00 [#/sec] (mean)
`;
  const dropped = read(report(360 * 50));
  assert.deepEqual([dropped.columns.failed, dropped.columns.throughput, dropped.notes], [[40], [180], ""]);
  const varying = read(report(360 * 50 + 40 * 51));
  assert.deepEqual([varying.columns.failed, varying.columns.throughput], [[0], [200]]);
  assert.match(varying.notes, /^40 replies differ in length/);
});

test("k6's scenarios and groups are parts of one run", () => {
  const section = (title: string, mean: number, rate: number): string => `  █ ${title}

    http_req_duration....: avg=${mean}ms min=1ms med=${mean}ms max=90ms p(90)=50ms p(95)=60ms
    http_reqs............: ${10 * rate} ${rate}/s

`;
  const run =
    section("TOTAL RESULTS", 12, 70) + section("GROUP: login", 30, 5) + section("SCENARIO: shop", 10, 65);
  const { columns, notes } = read(run + run);
  assert.deepEqual(
    [columns.throughput, columns.mean],
    [
      [70, 70],
      [12, 12],
    ],
  );
  assert.match(notes, /^read k6's total results/);
  assert.equal(measuredLatency(write(run)).distribution.quantile(0.5), 0.012);
});

test("memtier's best and worst runs are parts of its aggregate", () => {
  const section = (title: string, rate: number, median: number): string => `${title}
Type     Ops/sec  Hits/sec  Avg. Latency  p50 Latency  p99 Latency
Totals   ${rate}  0.00  ${median}  ${median}  9.0

`;
  const titles = ["BEST RUN RESULTS", "WORST RUN RESULTS", "AGGREGATED AVERAGE RESULTS (5 runs)"];
  const text = titles.map((title, i) => section(title, [900, 500, 800][i], i + 1)).join("");
  assert.deepEqual([read(text).columns.throughput, read(text).columns.p50], [[800], [3]]);
  assert.equal(measuredThroughput(write(text)), 800);
  const json = titles.map((title, i) => [
    title,
    { Totals: { "Percentile Latencies": { "p50.00": i + 1, "p99.00": 9 } } },
  ]);
  assert.deepEqual(read(JSON.stringify(Object.fromEntries(json))).columns.p50, [3]);
});

test("Kafka's steady state replaces the total that includes the warm-up", () => {
  const line = (records: string, rate: number, mean: number): string =>
    `${records} records sent, ${rate} records/sec (1.00 MB/sec), ${mean} ms avg latency, 90.00 ms max latency, 2 ms 50th, 8 ms 95th, 9 ms 99th.\n`;
  const { columns } = read(
    line("9000", 880, 15) + line("8000 steady state", 900, 2.5) + line("7000", 700, 4),
  );
  assert.deepEqual(
    [columns.throughput, columns.mean],
    [
      [900, 700],
      [2.5, 4],
    ],
  );
});

test("redis-benchmark -q has one run per command", () => {
  const progress = (name: string): string =>
    ` \r${name}: rps=10.0 (overall: 12.0) avg_msec=0.900 (overall: 0.900)\r    \r`;
  const text = `${progress("SET")}SET: 8100.50 requests per second, p50=0.250 msec\n${progress("GET")}GET: 9200.25 requests per second, p50=0.125 msec\n`;
  for (const saved of [text, text.replaceAll("\r", ""), text.replaceAll("\n", "\r\n")]) {
    const { columns } = read(saved);
    assert.deepEqual(
      [columns.operation, columns.throughput, columns.p50],
      [
        ["SET", "GET"],
        [8100.5, 9200.25],
        [0.25, 0.125],
      ],
    );
  }
  const old = read(
    "SET: 7000.00\rSET: 8100.50 requests per second\nGET: 9200.25 requests per second\n",
  ).columns;
  assert.deepEqual(
    [old.operation, old.throughput],
    [
      ["SET", "GET"],
      [8100.5, 9200.25],
    ],
  );
});

test("connections that wrk could not open are neither clients nor failed requests", () => {
  const errors = "  Socket errors: connect 4, read 0, write 0, timeout 0\n";
  // 500 requests per second of 12 ms keep 6 connections busy, and those of 19 ms nearly all 10.
  const { columns, notes } = read(wrk({ mean: 12 }) + errors + wrk({ mean: 19 }) + errors);
  assert.deepEqual(
    [columns.clients, columns.failed],
    [
      [6, 10],
      [0, 4],
    ],
  );
  assert.match(notes, /run 1: wrk opened 6 of the 10 connections, because 4 could not connect/);
});

test("ApacheBench's percentiles count only if their rounding is small", () => {
  const report = (p90: number, p99: number): string => `This is ApacheBench, Version 2.3
Concurrency Level:      2
Complete requests:      10000
Requests per second:    10000.00 [#/sec] (mean)
Time per request:       0.200 [ms] (mean)

Percentage of the requests served within a certain time (ms)
  50%      0
  90%      ${p90}
  99%      ${p99}
`;
  const { columns, notes } = read(report(3, 4));
  assert.deepEqual([columns.mean, columns.p50, columns.p90, columns.p99], [[0.2], undefined, undefined, [4]]);
  assert.match(notes, /those up to 90% are under 4 ms/);
  assert.equal(typicalLatency(write(report(0, 1))), 0.0002);
  assert.throws(() => measuredLatency(write(report(0, 1))), /rounds its percentiles to milliseconds/);
});

test("pgbench with a rate limit is an open loop, unless its clients cannot keep up", () => {
  const report = (mean: number, lag: number): string => `pgbench (15.4)
transaction type: <builtin: TPC-B (sort of)>
number of clients: 16
number of transactions actually processed: 30090
latency average = ${mean} ms
rate limit schedule lag: avg ${lag} (max 9000.000) ms
tps = 501.500000 (without initial connection time)
`;
  const { columns } = read(report(3.1, 0.4) + report(4031.5, 4000));
  assert.deepEqual(columns.rate, [500, Number.NaN]);
  assert.deepEqual(columns.clients, [Number.NaN, 16]);
  assert.deepEqual(columns.mean, [3.1, 31.5]);
  assert.deepEqual(read(report(3.1, 0.4).replace("501.5", "75.2")).columns.rate, [75]);
});

test("an inflated run of wrk names its missing replies only if it has some", () => {
  assert.match(read(wrk({ mean: 45, timeouts: 50 })).notes, /lack the slowest 1% of the replies/);
  assert.doesNotMatch(read(wrk({ mean: 45 })).notes, /lack the slowest/);
});

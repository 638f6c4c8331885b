/** Tests that each run in a load tester's file keeps its own latencies, throughput, and failures. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { measuredLatency } from "../latency/file.ts";
import { sampleFiles } from "../sample-files.fixture.ts";
import { readHeadedTable } from "../tables/headed-table.ts";
import { measuredThroughput } from "./benchmark-output.ts";
import { runsOf } from "./runs.ts";

const write = sampleFiles();

const k6 = (median: number, failed: number, requests: number): string => `
     data_received......: 1 MB   100 kB/s
     http_req_duration..: avg=${median}ms min=0.5ms med=${median}ms max=80ms p(90)=30ms p(95)=40ms
     http_req_failed....: ${(100 * failed) / requests}% ${failed} out of ${requests}
     http_reqs..........: ${requests}    ${requests / 10}/s
     vus................: 16 min=16 max=16
`;
const vegeta = (
  median: number,
  success: number,
): string => `Requests [total, rate, throughput] 1000, 100.00, ${success}
Latencies [min, mean, 50, 99, max]  10ms, ${median}ms, ${median}ms, 990ms, 999ms
Success [ratio] ${success}%
Error Set:
`;
const WRK = `Running 10s test @ http://app.example/
  2 threads and 16 connections
    Latency    22.00ms    6.67ms   80.00ms   75.00%
     50%   20.00ms
     99%   60.00ms
  1000 requests in 10.00s, 1.00MB read
Requests/sec:    100.00
`;

function tableOf(text: string): string[] {
  const { header, rows } = readHeadedTable(write(text), () => false);
  return [header, ...rows()].map(({ cells }) => cells.join().replaceAll("client latency", "L"));
}

test("a run ends where its tool starts again, or another tool starts", () => {
  const runs = runsOf("file", `a title\n${WRK}${WRK}${vegeta(20, 100)}`);
  assert.deepEqual(
    runs.map(({ tool, line }) => `${tool} ${line}`),
    ["wrk 2", "wrk 9", "vegeta 16"],
  );
  for (const table of [
    "# Running 10s test @ http://a\nn,ms\n1,2\n",
    '{"metrics":{"p50":1}}\n{"metrics":{"p50":2}}\n',
  ])
    assert.deepEqual(runsOf("file", table), [{ text: table, line: 1 }]);
});

slow("failures count only in their own run", () => {
  const three = write(k6(20, 0, 9000) + k6(1, 990, 1000) + k6(22, 0, 8000));
  assert.throws(() => measuredLatency(`${three}#2`), /got 990 of 1000 requests \(99%\)/);
  assert.deepEqual([measuredLatency(`${three}#3`).count, measuredThroughput(`${three}#3`)], [8000, 800]);
  const { distribution, notes } = measuredLatency(`${write(vegeta(20, 100) + vegeta(900, 20))}#1`);
  assert.equal(distribution.quantile(0.5), 0.02);
  assert.doesNotMatch(notes.join(), /failed/);
});

test("a run without latencies keeps its number", () => {
  const path = write(`${vegeta(20, 0).replace(/Latencies.*\n/, "")}${vegeta(30, 100)}`);
  assert.throws(() => measuredLatency(`${path}#1`), /:1: run 1 must have latencies, got none/);
  assert.equal(measuredThroughput(`${path}#2`), 100);
});

test("a report is a table with one row per run", () => {
  assert.deepEqual(tableOf(WRK), [
    "run,target,clients,throughput (req/s),L (ms),L p50 (ms),L p99 (ms),requests,failed",
    "1,http://app.example/,16,100,22,20,60,1000,0",
  ]);
  assert.deepEqual(tableOf(k6(20, 0, 9000) + k6(1, 990, 1000)).slice(1), [
    "1,16,900,20,20,30,40,9000,0",
    "2,16,1,1,1,30,40,1000,990",
  ]);
});

test("each operation of a run has its own columns, beside their common mean", () => {
  const operation = (name: string, count: number, mean: number): string =>
    `[${name}], Operations, ${count}\n[${name}], AverageLatency(us), ${mean}\n[${name}], 99thPercentileLatency(us), ${2 * mean}\n`;
  assert.deepEqual(tableOf(operation("READ", 300, 1000) + operation("UPDATE", 100, 5000)), [
    "run,L (ms),read L (ms),read L p99 (ms),update L (ms),update L p99 (ms),requests",
    "1,2,1,2,5,10,400",
  ]);
});

test("a column of averages gets a note on its tail", () => {
  const notes = (name: string): string => measuredLatency(write(`n,${name}\n1,20\n2,22\n`)).notes.join();
  assert.match(notes("avg_latency_ms"), /the tail of single requests is unknown/);
  assert.doesNotMatch(notes("latency_ms"), /tail/);
});

test("a run in which nothing completed has no latency", () => {
  const stalled = `Running 10s test @ http://app.example/
  2 threads and 80 connections
  Thread Stats   Avg      Stdev     Max   +/- Stdev
    Latency     0.00us    0.00us   0.00us    -nan%
  0 requests in 10.00s, 0.00B read
Requests/sec:      0.00
`;
  const { header, rows } = readHeadedTable(write(WRK + stalled), () => false);
  const latencies = [...rows()].map(({ cells }) => cells[header.cells.indexOf("client latency (ms)")]);
  assert.deepEqual(latencies, ["22", ""]);
});

test("pgbench's rate already leaves out its failed transactions", () => {
  const report = `pgbench (15.18)
transaction type: <builtin: TPC-B (sort of)>
number of clients: 2
number of transactions actually processed: 4000
number of failed transactions: 1000 (20.000%)
latency average = 0.8 ms (including failures)
tps = 2000.000000 (without initial connection time)
`;
  const { header, rows } = readHeadedTable(write(report), () => false);
  assert.equal([...rows()][0].cells[header.cells.indexOf("throughput (req/s)")], "2000");
});

/** Tests reading throughput and latency from the output of benchmark tools. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { measuredThroughput, typicalLatency, typicalWrite } from "./benchmark-output.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-benchmark-"));
const path = join(folder, "output.txt");
test.after(() => rmSync(folder, { recursive: true }));

function read<T>(text: string, by: (path: string) => T): T {
  writeFileSync(path, text);
  return by(path);
}

test("throughput is read from each tool's output", () => {
  const printed = {
    "redis-benchmark": "  throughput summary: 81234.5 requests per second\n  latency summary (msec):\n",
    pgbench: "latency average = 1.4 ms\ntps = 81234.5 (without initial connection time)\n",
    hey: "Summary:\n  Total:\t2.0 secs\n  Requests/sec:\t81234.5\n",
    wrk: "  100 requests in 1.00s, 1MB read\nRequests/sec:  81234.5\nTransfer/sec: 1MB\n",
    ab: "Requests per second:    81234.5 [#/sec] (mean)\n",
    bombardier: "Statistics        Avg      Stdev        Max\n  Reqs/sec     81234.5   1000.1   90000.2\n",
    k6: "     http_reqs......................: 812345 81234.5/s\n",
  };
  for (const [tool, text] of Object.entries(printed))
    assert.equal(read(text, measuredThroughput), 81234.5, tool);
});

test("a file with no run or with two runs is rejected", () => {
  const message = (got: string) =>
    `${path}: file must contain the requests per second of exactly one benchmark run, got ${got}`;
  const refuses = (text: string, expected: string): void =>
    assert.throws(() => read(text, measuredThroughput), { name: "DataError", message: expected });
  refuses("nothing\n", message("none"));
  refuses("tps = 5 (a)\ntps = 6 (b)\n", message("2"));
  refuses("tps = 0 (a)\n", `${path}: requests per second must be > 0, got 0`);
});

test("pgbench gives its mean latency, and fio its sync latency", () => {
  assert.equal(read("latency average = 0.937 ms\ntps = 1067 (a)\n", typicalLatency), 0.000937);
  const quantiles = (times: string) => `     |  1.00th=[   11], 50.00th=[${times}], 99.00th=[ 9000]\n`;
  const fio = `log: (groupid=0, jobs=1): err= 0: pid=1: now
  write: IOPS=268, BW=2147KiB/s
    clat percentiles (usec):
${quantiles("   20")}  fsync/fdatasync/sync_file_range:
    sync percentiles (usec):
${quantiles(" 3195")}`;
  assert.ok(Math.abs(read(fio, typicalWrite) - 0.003195) < 1e-9);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { workload } from "../../core/spec/workloads.ts";
import { burstyThroughput } from "./closed-loop.ts";
import { endsAt, type RunParts, runs, startsAt } from "./runs.fixture.ts";

/** With 300 ms to think and 200 ms of latency, 200 clients send 400 requests per second. */
const clients = { workload: workload.closed(200, { think: 0.3 }) };
const tooHigh = (excess: number): RunParts => ({ scalars: { throughput: 400 * (1 + excess) } });

test("a throughput over 1% above Little's law, including think time, is reported", () => {
  startsAt(0.01, (excess) => burstyThroughput(runs([excess, 0.015].map(tooHigh), clients)));
  assert.match(
    String(burstyThroughput(runs([0.04, 0.06].map(tooHigh), clients))),
    /about 5% too high.*measure 40000 operations$/,
  );
  assert.deepEqual(burstyThroughput(runs(tooHigh(-0.1), clients)), null);
});

test("excesses that differ by more than a factor of two are noise", () => {
  endsAt(0.08, (excess) => burstyThroughput(runs([0.04, excess].map(tooHigh), clients)));
});

test("runs of at least 100 requests per client are long enough", () => {
  assert.ok(burstyThroughput(runs(tooHigh(0.1), { ...clients, operations: 19_999 })));
  assert.deepEqual(burstyThroughput(runs(tooHigh(0.1), { ...clients, operations: 20_000 })), null);
});

test("open loops and runs that lose requests are not checked", () => {
  assert.deepEqual(burstyThroughput(runs(tooHigh(0.1))), null);
  for (const loss of [{ failed: 1 }, { unknown: 1 }, { halves: null }])
    assert.deepEqual(burstyThroughput(runs([tooHigh(0.1), { ...tooHigh(0.1), ...loss }], clients)), null);
});

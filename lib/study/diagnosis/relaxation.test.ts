import assert from "node:assert/strict";
import { test } from "node:test";
import { readSystem } from "../../scenario/systems.ts";
import { unsettledBatches } from "./batches.ts";
import { fewRelaxations } from "./relaxation.ts";
import { run, runs, use } from "./runs.fixture.ts";
import type { Runs } from "./state.ts";

/** Builds one run with batches, whose latencies show no trouble at all. */
function oneRun(words: string, busy: number, ok: number): Runs {
  const [name, ...settings] = words.split(" ");
  const { system, workload } = readSystem("x", name, settings);
  return runs({ resources: [use("CPU", busy)] }, { system, workload, wholes: [run({ ok })] });
}

const BURSTY = "station serviceTime=1ms serviceScv=25 rate=700/s";
const warns = (...given: Parameters<typeof oneRun>): boolean => fewRelaxations(oneRun(...given)).length > 0;

test("a run must span 400 relaxation times, even if it measured a low utilization", () => {
  // 400 × (1 + 1)/(1 − 0.95)² is 320,000.
  const busy = "station serviceTime=1ms serviceScv=1 rate=950/s";
  assert.deepEqual([warns(busy, 0.9, 319_000), warns(busy, 0.9, 321_000)], [true, false]);
  assert.match(fewRelaxations(oneRun(busy, 0.95, 25_000))[0].message, /about 320000 operations/);
  assert.equal(unsettledBatches({ ...oneRun(busy, 0.95, 25_000), canLengthen: true })?.state, "unsettled");
});

test("a heavy tail needs a run that meets its rare requests", () => {
  assert.deepEqual([warns(BURSTY, 0.7, 300_000), warns(BURSTY, 0.7, 1e9)], [true, false]);
});

test("a light load, or a queue that adds little to long paths, needs no longer run", () => {
  assert.equal(warns("station serviceTime=1ms serviceScv=1 rate=700/s", 0.7, 25_000), false);
  assert.equal(warns("raft rate=32000/s", 0.96, 25_000), true);
  assert.equal(warns("raft rtt=100ms rate=32000/s", 0.96, 25_000), false);
});

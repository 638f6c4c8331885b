import assert from "node:assert/strict";
import { test } from "node:test";
import type { LogProgress } from "../../protocol-inspection.ts";
import { DelayMeter } from "./delay-meter.ts";
import { LagMeter } from "./lag-meter.ts";

type Step = readonly [time: number, node: number, progress: LogProgress | number | null | "crash" | "open"];

/** Feeds three nodes with empty logs, and gives up at 100 s. The measuring begins at once, unless a step opens it. */
function after(...steps: Step[]) {
  const samples: Record<string, number[]> = { all: [], last: [] };
  const delays = new DelayMeter({ all: "all", byNode: { 2: "last" } }, (name, value) =>
    samples[name].push(value),
  );
  const meter = new LagMeter([], delays);
  if (!steps.some(([, , at]) => at === "open")) delays.open();
  for (const [time, node, at] of [[0, 0, 0], [0, 1, 0], [0, 2, 0], ...steps] as const) {
    if (at === "open") delays.open();
    else if (at === "crash") meter.crash(time, node);
    else {
      const progress = typeof at === "number" ? { applied: at } : at;
      if (progress !== null) meter.commit(time, node, progress);
      meter.execute(time, node, progress);
    }
  }
  delays.close();
  const lacking = meter.running.filter((node) => delays.lacks(node));
  for (const node of meter.running) delays.giveUp(100, node);
  return { all: samples.all, last: samples.last, lacking, results: delays.results() };
}

test("each replica but the committer samples each write once", () => {
  const { all, last, lacking, results } = after(
    [1, 0, 1],
    [2, 0, 2],
    [4, 1, 1],
    [6, 2, 2],
    [9, 1, 2],
    [10, 1, 2],
  );
  assert.deepEqual([all, last, lacking], [[3, 5, 4, 7], [5, 4], []]);
  assert.deepEqual(results.all, { longest: [5, 7], lacking: 0 });
  assert.deepEqual(after([1, 2, 1], [3, 0, 1], [4, 1, 1]).last, []);
});

test("a replica that executes a write before its commit has no delay", () => {
  const early = { applied: 1, committed: 0 };
  assert.deepEqual(after([1, 1, early], [3, 0, 1], [5, 2, early]).all, [0, 2]);
});

test("a write of the warm-up has no samples, however late it arrives", () => {
  assert.deepEqual(after([1, 0, 1], [2, 0, "open"], [3, 0, 2], [7, 1, 2], [8, 2, 2]).all, [4, 5]);
  assert.deepEqual(after([1, 0, 1], [2, 0, "open"]).lacking, []);
});

test("a running replica that lacks a write counts its age, and one that is down counts nothing", () => {
  const { all, lacking, results } = after([1, 0, 1], [2, 1, "crash"]);
  assert.deepEqual([all, lacking, results.last.lacking], [[99], [2], 1]);
  assert.deepEqual(after([1, 2, "crash"], [2, 0, 1], [3, 1, 1], [8, 2, 0], [9, 2, 1]).last, [7]);
});

test("a restarted replica that replays its log gives no second sample", () => {
  assert.deepEqual(after([1, 0, 1], [2, 2, 1], [3, 2, "crash"], [4, 2, 0], [5, 2, 1]).last, [1]);
});

test("a node has no samples of the writes from before it was a replica", () => {
  const pair = { applied: 1, members: [0, 1] };
  const all = { applied: 2, members: [0, 1, 2] };
  assert.deepEqual(after([1, 0, pair], [5, 0, all], [7, 2, 2]).last, [2]);
  assert.deepEqual(after([0, 2, null], [1, 0, 1], [4, 2, 0], [5, 0, 2], [7, 2, 2]).last, [2]);
  assert.deepEqual(after([1, 0, pair], [2, 1, 1]).lacking, []);
});

test("a write that a failover drops has no further samples", () => {
  const promoted = (applied: number): LogProgress => ({ applied, epoch: 1 });
  const { last, lacking } = after(
    [1, 0, 3],
    [2, 1, 1],
    [2, 2, 2],
    [3, 0, "crash"],
    [4, 1, promoted(1)],
    [6, 1, promoted(2)],
    [9, 2, promoted(2)],
  );
  assert.deepEqual([last, lacking], [[1, 1, 3], []]);
});

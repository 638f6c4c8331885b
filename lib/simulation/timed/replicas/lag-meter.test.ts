import assert from "node:assert/strict";
import { test } from "node:test";
import type { LogProgress } from "../../protocol-inspection.ts";
import { joinedLag, LagMeter } from "./lag-meter.ts";

type Step = readonly [time: number, node: number, progress: LogProgress | number | null];

/** Feeds a meter that also follows node 1. Two nodes start with empty logs. */
function meterAfter(steps: readonly Step[], meter = new LagMeter([1])): LagMeter {
  for (const [time, node, at] of [[0, 0, 0], [0, 1, 0], ...steps] as const) {
    const progress = typeof at === "number" ? { applied: at } : at;
    if (progress === null) meter.crash(time, node);
    else {
      meter.commit(time, node, progress);
      meter.execute(time, node, progress);
    }
  }
  return meter;
}

/** Returns the area and the peak of the lag until 10 s. */
function lagOf(...steps: Step[]): number[] {
  const { area, peak } = meterAfter(steps).cut(10);
  return [area, peak];
}

test("the lag is the age of the oldest write that a replica lacks", () => {
  assert.deepEqual(lagOf([1, 0, 1], [2, 0, 2], [4, 1, 1], [6, 1, 2]), [4.5 + 6, 4]);
  assert.deepEqual(lagOf([8, 0, 1]), [2, 2]);
});

test("a write counts from its commit, and not from its first copy", () => {
  assert.deepEqual(lagOf([1, 0, { applied: 1, committed: 0 }], [8, 0, 1]), [2, 2]);
});

test("a crashed replica does not count, and keeps its position when it restarts", () => {
  assert.deepEqual(lagOf([1, 0, 1], [1, 1, 1], [2, 1, null], [3, 0, 2], [5, 1, 0], [7, 1, 2]), [6, 4]);
});

test("only members count, as named by the node that is furthest ahead", () => {
  assert.deepEqual(
    lagOf([1, 0, { applied: 1, members: [0] }], [2, 1, { applied: 0, members: [0, 1] }]),
    [0, 0],
  );
});

test("writes that a failover loses stop counting, and the old primary lacks those that replace them", () => {
  const failover: Step[] = [
    [1, 0, 3],
    [1, 1, 1],
    [3, 1, { applied: 1, epoch: 1 }],
    [4, 0, 4],
  ];
  assert.deepEqual(lagOf(...failover), [2, 2]);
  const next: Step[] = [...failover, [6, 1, { applied: 2, epoch: 1 }]];
  assert.deepEqual(lagOf(...next), [2 + 8, 4]);
  assert.deepEqual(
    lagOf(...next, [7, 0, { applied: 1, epoch: 1 }], [8, 0, { applied: 2, epoch: 1 }]),
    [4, 2],
  );
});

test("the lag stays until the last of several replicas has the write", () => {
  assert.deepEqual(lagOf([0, 2, 0], [0, 3, 0], [1, 0, 1], [2, 2, 1], [3, 1, 1], [5, 3, 1]), [8, 4]);
});

test("a single replica has its own lag, over the time for which it runs", () => {
  const steps: Step[] = [
    [0, 2, 0],
    [1, 0, 1],
    [3, 1, 1],
    [6, 1, null],
  ];
  const { byNode, ...all } = meterAfter(steps).cut(10);
  assert.deepEqual(all, { seconds: 10, area: 40.5, peak: 9, last: 9 });
  assert.deepEqual(byNode, { 1: { seconds: 6, area: 2, peak: 2, last: 0 } });
});

test("periods combine by their lengths", () => {
  const periods = [
    { seconds: 1, area: 1, peak: 5, last: 5 },
    { seconds: 3, area: 7, peak: 4, last: 2 },
  ];
  assert.deepEqual(joinedLag(periods), { seconds: 4, area: 8, peak: 5, last: 2 });
});

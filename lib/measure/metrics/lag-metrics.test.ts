import assert from "node:assert/strict";
import { test } from "node:test";
import { RING, WORKLOAD } from "../../derive/structures.fixture.ts";
import { lagMetric } from "./lag-metrics.ts";
import type { MeasuredPoint, Metric, Period } from "./metric.ts";

const metric = (name: string): Metric => lagMetric(name) ?? assert.fail(name);

/** Returns a period with parts of half a second, each with a constant lag. Node 1 has half of that lag. */
function periodWith(lags: number[], delays?: { longest: number[]; lacking: number }): Period {
  const partOf = (lag: number): object => ({ seconds: 0.5, area: lag / 2, peak: lag, last: lag });
  const lag = lags.map((one) => ({ ...partOf(one), byNode: { 1: partOf(one / 2) } }));
  return { lag, replication: delays && { replicationDelay: delays } } as unknown as Period;
}

test("the lag is averaged over time, for all replicas or for one", () => {
  const names = ["replicaLag", "replicaLag.max", "replicaLag(node=1)", "replicaLag.max(node=1)"];
  assert.deepEqual(
    names.map((name) => metric(name).of?.(periodWith([6, 2]))),
    [4, 6, 2, 3],
  );
  assert.deepEqual(
    [metric("replicaLag").of?.(periodWith([2])), metric("replicaLag").of?.(periodWith([]))],
    [2, Number.NaN],
  );
  assert.deepEqual(
    [metric(names[0]).title, metric(names[2]).title],
    ["replica lag", "replica lag of node 1"],
  );
  assert.equal(lagMetric("throughput"), undefined);
});

test("a course has the first half of a run, its third quarter, and its last quarter", () => {
  const { course } = metric("replicaLag");
  assert.deepEqual(course?.(periodWith([1, 2, 3, 4, 5, 6, 8, 7])), {
    means: [2.5, 5.5, 7.5],
    peaks: [4, 6, 8],
    last: 7,
  });
  assert.deepEqual(course?.(periodWith([0, 2, 3]))?.means, [0, 2, 3]);
  assert.equal(course?.(periodWith([1, 2])), undefined);
});

test("the course of the delays needs 20 writes, and is that of the lag if a write never arrived", () => {
  const { course, censored } = metric("replicationDelay");
  const after = (writes: number, lacking: number): Period =>
    periodWith([1, 2, 3], { longest: Array.from({ length: writes }, (_, i) => i), lacking });
  assert.deepEqual(course?.(after(20, 0)), { means: [4.5, 12, 17], peaks: [9, 14, 19], last: 19 });
  assert.equal(course?.(after(19, 0)), undefined);
  assert.deepEqual(course?.(after(20, 1))?.means, [1, 2, 3]);
  assert.deepEqual([censored?.(after(20, 1)), censored?.(periodWith([]))], [1, 0]);
});

test("a lag needs a point with a replicated log", () => {
  const check = (protocol: string): void =>
    metric("replicaLag").check?.("study", [{ protocol, system: RING, workload: WORKLOAD } as MeasuredPoint]);
  assert.doesNotThrow(() => check("raft"));
  assert.throws(() => check(RING.protocol), /exactly one replicated log/);
});

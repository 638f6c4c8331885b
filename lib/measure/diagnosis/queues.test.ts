import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { workload } from "../../core/spec/workloads.ts";
import type { ResourceUse } from "../../simulation/timed/load-watch.ts";
import { diagnose } from "./diagnose.ts";
import { evidenceOf } from "./evidence.ts";
import { queuesIn } from "./queues.ts";
import * as relaxation from "./rules/relaxation.ts";
import { message } from "./rules.fixture.ts";
import {
  CLOSED,
  copies,
  endsAt,
  type RunParts,
  runs,
  SCHEDULED,
  spread,
  startsAt,
  use,
  withFaults,
} from "./runs.fixture.ts";
import type { Runs } from "./state.ts";

/** Gives the runs the times that their numbers of requests take at 80 per second. */
function timed(given: Runs): Runs {
  const from = given.warmUp / 80;
  const to = (given.warmUp + given.operations) / 80;
  return {
    ...given,
    summaries: given.summaries.map((one) => ({ ...one, load: one.load ? { ...one.load, from, to } : null })),
  };
}
const unfilledPool = (given: Runs) => message(relaxation.coldQueue)(timed(given));
const peersIn = (given: Runs): number =>
  Math.max(1, ...queuesIn(evidenceOf(given)).map(({ peers }) => peers));

/** At 80 requests per second, 100 workers at 80% take 1 s for each. As M/M/1 queues, they wait for 4 s. */
const workers = (more: Partial<ResourceUse> = {}): ResourceUse =>
  use("workers", 0.8, { pool: { size: 100, utilization: 0.8 }, ...more });
const OPEN = { workload: workload.poisson(80) };
const pooled = (parts: RunParts = {}, more: Partial<Runs> = {}): Runs =>
  runs({ resources: [workers()], ...parts }, { ...OPEN, ...more });

test("resources are no parallel queues if they batch, are full, or may all see each request", () => {
  const sizeOf = (parts: RunParts, more?: Partial<Runs>): number =>
    peersIn(pooled({ values: [0, 10], ...parts }, more));
  const sending = (messagesPerOperation: number): number => sizeOf({ scalars: { messagesPerOperation } });
  assert.deepEqual([99, 100].map(sending), [100, 1]);
  assert.equal(sizeOf({ resources: [workers({ batches: true })] }), 1);
  assert.equal(sizeOf({ resources: [workers({ pool: { size: 100, utilization: 1 } })] }), 1);
  assert.equal(sizeOf({}, CLOSED), 1);
});

test("a pool counts only if most runs found it", () => {
  const foundBy = (count: number): number => {
    const parts = [0, 1, 2, 3].map((at) => ({
      values: [0, 10],
      resources: [at < count ? workers() : use("workers", 0.8)],
    }));
    return peersIn(runs(parts, OPEN));
  };
  assert.deepEqual([2, 3].map(foundBy), [1, 100]);
});

/** Latencies of the M/M/1 queues above. They forget their start over 2 × 4 s / (1 − 0.8), which is 3,200 requests. */
const FILLED = { values: [0, 10] };

test("a warm-up is too short if the missing waits exceed a fifth of the precision", () => {
  // A run of 3,200 requests lacks 4 s × (1 − 1/e) / 2 without a warm-up, and 1% of the latency is 0.05 s.
  const enough = 3200 * Math.log((2 * (1 - 1 / Math.E)) / 0.05);
  endsAt(enough, (warmUp) => unfilledPool(pooled(FILLED, { warmUp, operations: 3200 })));
});

test("the advised warm-up suffices even for a very short run", () => {
  // 3,200 × ln(50) is 12,518.
  assert.match(String(unfilledPool(pooled(FILLED))), /a warm-up of 13000 requests/);
  assert.equal(unfilledPool(pooled(FILLED, { warmUp: 13_000, operations: 3200 })), null);
});

test("a bias within half of the interval's half-width does not matter", () => {
  const around = (halfWidth: number): string | null => {
    const parts = spread(20, halfWidth).map((mean) => ({ values: [0, 2 * mean], resources: [workers()] }));
    return unfilledPool(runs(parts, { ...OPEN, warmUp: 0, operations: 3200 }));
  };
  endsAt(4 * (1 - 1 / Math.E), around);
});

test("a pool in which requests hardly wait needs no warm-up", () => {
  // The fastest request takes 1 s, the work adds 1 s, and a wait of W lacks 400 W² / 10,000 on average.
  const waiting = (wait: number): string | null =>
    unfilledPool(pooled({ values: [1, 3 + 2 * wait] }, { warmUp: 0, precision: 0.2 / 3 }));
  assert.equal(waiting(-0.5), null);
  startsAt(1, waiting);
});

const paused = (every?: number): Partial<Runs> =>
  withFaults(fault.pause({ node: 0, at: 1, lasts: 1, ...(every && { every }) }));
const WAITING = { values: [0, ...copies(8, 5), 10], trend: copies(8, 5) };

test("a pool that has not filled gets longer runs if its faults recur, and otherwise a warning", () => {
  const found = (more: Partial<Runs>): string[] => {
    const { state, warnings } = diagnose(timed(pooled(WAITING, { canLengthen: true, ...more })));
    return [state, ...warnings.flatMap(({ code, message }) => (code === "too-short" ? message : []))];
  };
  const advice =
    "many parallel queues start empty, and may need a warm-up of 13000 requests to fill; measure more operations after a longer warm-up";
  assert.deepEqual(found(paused(10)), ["unsettled"]);
  assert.deepEqual(found({ ...paused(10), canLengthen: false }), ["steady", advice]);
  assert.deepEqual(found(paused()), ["steady", `${advice}, and schedule the faults after that`]);
  assert.deepEqual(found({ ...paused(10), warmUp: 13_000 }), ["steady"]);
  assert.equal(unfilledPool(pooled(WAITING, SCHEDULED)), null);
});

test("latency that a fault adds to a part of the run, or to a few requests, is no wait in a pool", () => {
  for (const parts of [{ trend: [1, ...copies(7, 5)] }, { values: [0, ...copies(8, 0.5), 46] }]) {
    const isUnfilled = (more: Partial<Runs>): boolean =>
      unfilledPool(pooled({ ...WAITING, ...parts }, more)) !== null;
    assert.deepEqual([{}, paused()].map(isUnfilled), ["trend" in parts, false]);
  }
});

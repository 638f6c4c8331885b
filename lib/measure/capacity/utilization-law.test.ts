import assert from "node:assert/strict";
import { test } from "node:test";
import type { Saturation } from "./saturation.ts";
import type { Subject, Trial } from "./trials.ts";
import { byLaw, isFarBelow, isLevel, isNearlyFull } from "./utilization-law.ts";

function trial(utilization: number, throughput: number, more = {}): Trial {
  const { clients, failed, batches, events } = {
    clients: 256,
    failed: 0,
    batches: false,
    events: 1000,
    ...more,
  };
  const result = {
    throughput,
    events,
    operations: { failed },
    load: { resources: [{ utilization, batches }] },
  };
  return { run: { workload: { arrivals: { process: "closed", clients } } }, result } as unknown as Trial;
}

const FOR_LOAD = { isForLoad: true } as Subject;
const BEFORE = trial(0.25, 250).result;

test("the law needs two runs whose work per request agrees within 3%", () => {
  const levels = [1029, 1032, 972, 970].map((rate) => isLevel(FOR_LOAD, trial(1, rate), BEFORE));
  assert.deepEqual(levels, [true, false, true, false]);
});

test("few users, failures, and a resource that batches rule out the law", () => {
  for (const more of [{ clients: 64 }, { failed: 1 }, { batches: true }])
    assert.equal(isLevel(FOR_LOAD, trial(1, 1000, more), BEFORE), false, JSON.stringify(more));
});

test("a metric, rare visits, a slow event, and pauses need the whole search", () => {
  for (const more of [{ isForLoad: undefined }, { scale: 2 }, { slow: {} }, { pauses: true }])
    assert.equal(isLevel({ ...FOR_LOAD, ...more } as Subject, trial(1, 1000), BEFORE), false);
});

test("an open run replaces further users only below 25% utilization, and while the throughput doubles", () => {
  const before = trial(0.06, 100).result;
  const runs = [trial(0.24, 201), trial(0.25, 400), trial(0.12, 200)];
  assert.deepEqual(
    runs.map(({ result }) => isFarBelow(result, before)),
    [true, false, false],
  );
});

test("the law divides the throughput by the utilization, and only a costly run spares other seeds", () => {
  const cheap = byLaw(trial(0.98, 490, { events: 250_000 }));
  const costly = byLaw(trial(0.98, 490, { events: 250_001 }));
  assert.ok(Math.abs(cheap.capacity - 500) < 1e-9);
  assert.deepEqual([cheap.run.isByLaw, cheap.isAgreed, costly.isAgreed], [true, undefined, true]);
});

test("two open runs may agree too", () => {
  const open = { ...trial(0.98, 980), run: { workload: { arrivals: { process: "deterministic" } } } };
  assert.equal(isLevel(FOR_LOAD, open as Trial, BEFORE), true);
});

test("a resource that is 97% busy rules out a higher capacity, unless it batches", () => {
  const limitedBy = (limit: object | null): boolean => isNearlyFull({ limit } as Saturation);
  assert.equal(limitedBy({ utilization: 0.97 }), true);
  assert.equal(limitedBy({ utilization: 0.969 }), false);
  assert.equal(limitedBy({ utilization: 1, batches: true }), false);
  assert.equal(limitedBy(null), false);
});

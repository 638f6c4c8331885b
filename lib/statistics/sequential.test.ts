import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../cases.fixture.ts";
import { randomStreams } from "../core/random/random.ts";
import { slow } from "../slow.fixture.ts";
import { criticalValue } from "./critical-value.ts";
import { type Interval, replicationInterval } from "./interval.ts";
import { levelAfterStopping, type PrecisionPlan, precisionPlan } from "./sequential.ts";

/**
 * Follows a plan to completion on an endless sequence of values, and records the number of runs at each
 * check.
 */
function runPlan(plan: PrecisionPlan, value: (i: number) => number) {
  const values: number[] = [];
  const looks: number[] = [];
  for (;;) {
    const decision = plan.decide(values);
    if (decision.done) return { values, looks, reason: decision.reason };
    assert.ok(Number.isInteger(decision.next) && decision.next >= 1);
    for (let i = 0; i < decision.next; i++) values.push(value(values.length));
    looks.push(values.length);
  }
}

test("stops at the first check at which the interval meets the precision", () => {
  const stream = randomStreams(61).stream("sequential");
  const plan = precisionPlan({ precision: 0.05, maxReplications: 10_000 });
  const list = Array.from({ length: 10_000 }, () => 10 + 2 * stream.normal());
  const { values, looks, reason } = runPlan(plan, (i) => list[i]);
  assert.equal(reason, "precision reached");
  const within = (n: number) => {
    const { mean, halfWidth } = replicationInterval(values.slice(0, n), levelAfterStopping(0.95, n, 5));
    return halfWidth / mean <= 0.05 / 1.05;
  };
  assert.ok(within(values.length));
  for (const n of looks.slice(0, -1)) assert.ok(!within(n), `continued past ${n} runs, which were enough`);
  // With a known variance, (1.96 · 0.2 · 1.05/0.05)² = 68 runs would be needed.
  assert.ok(values.length >= 40 && values.length <= 120, `${values.length} runs`);
});

test("checkpoints form a fixed sequence 25% apart and at most double the runs, from any starting count", async () => {
  const plan = precisionPlan({ precision: 0.01, maxReplications: 1_000_000 });
  const ladder = [5];
  while (ladder[ladder.length - 1] < 4000) {
    const last = ladder[ladder.length - 1];
    ladder.push(last + Math.ceil(last / 4));
  }
  assert.deepEqual(ladder.slice(0, 7), [5, 7, 9, 12, 15, 19, 24]);
  await fc.assert(
    fc.property(
      fc.integer({ min: 5, max: 1000 }),
      fc.double({ min: 0.01, max: 3, noNaN: true }),
      (n, scale) => {
        const values = Array.from({ length: n }, (_, i) => 10 + (i % 2 === 0 ? scale : -scale));
        const { done, next } = plan.decide(values);
        if (done) return;
        assert.ok(ladder.includes(n + next), `${n} + ${next} is not a checkpoint`);
        const first = ladder.find((total) => total > n) ?? 0;
        assert.ok(n + next === first || n + next <= 2 * n, `${n} + ${next}`);
      },
    ),
    { seed: 7, numRuns: cases(300) },
  );
});

test("skips checkpoints that the variance shows to be too early", () => {
  const plan = precisionPlan({ precision: 0.05, maxReplications: 1000 });
  // With s = 0.79, the half-width is 9.8% and about 13 runs are needed. The last checkpoint up to twice 5 is
  // 9.
  assert.deepEqual(plan.decide([9, 10, 11, 9.5, 10.5]), {
    done: false,
    next: 4,
    reason: "more replications",
  });
  // Seven runs still have four degrees of freedom, and t(4)·s/√7 is within the allowed 0.476 up to s = 0.454.
  assert.equal(plan.decide([9.36, 10, 10.64, 10, 10]).next, 2);
  assert.equal(plan.decide([9.35, 10, 10.65, 10, 10]).next, 4);
  assert.deepEqual(plan.decide([1, 1]), { done: false, next: 3, reason: "more replications" });
});

test("added runs halve the degrees of freedom, down to those of the first runs", () => {
  const critical = (n: number, first: number): string =>
    criticalValue(levelAfterStopping(0.95, n, first), n - 1).toFixed(3);
  // These are t(4), t(4), t(6), t(20), and t(19).
  assert.deepEqual(
    [critical(7, 5), critical(9, 5), critical(13, 5), critical(41, 5), critical(25, 20)],
    ["2.776", "2.776", "2.447", "2.086", "2.093"],
  );
  assert.deepEqual([levelAfterStopping(0.95, 5, 5), levelAfterStopping(0.9, 200, 200)], [0.95, 0.9]);
});

test("stops at maxReplications and reports that reason", () => {
  const plan = precisionPlan({ precision: 0.001, maxReplications: 13 });
  const { values, reason } = runPlan(plan, (i) => (i % 2 === 0 ? 1 : 3));
  assert.equal(values.length, 13);
  assert.equal(reason, "limit");
  assert.equal(plan.decide(Array.from({ length: 20 }, (_, i) => i)).reason, "limit");
});

test("a mean of 0 needs an absolute precision", () => {
  const relative = precisionPlan({ precision: 0.05, maxReplications: 40 });
  assert.equal(runPlan(relative, () => 0).reason, "limit");
  assert.equal(runPlan(relative, (i) => (i % 2 === 0 ? 1 : -1)).reason, "limit");
  const absolute = precisionPlan({ precision: 0.05, absolute: 0.5, maxReplications: 40 });
  assert.deepEqual(runPlan(absolute, () => 0).looks, [5]);
  const { values, reason } = runPlan(absolute, (i) => (i % 2 === 0 ? 1 : -1));
  assert.equal(reason, "precision reached");
  assert.ok(replicationInterval(values).halfWidth <= 0.5);
});

test("with several metrics, the least precise one decides", () => {
  const plan = precisionPlan({ precision: 0.05, maxReplications: 1000 });
  const wide = [9, 10, 11, 9.5, 10.5];
  const narrow = [10, 10.01, 9.99, 10, 10];
  const a = replicationInterval(wide);
  const b = replicationInterval(narrow);
  assert.equal(plan.decideAll([b]).reason, "precision reached");
  assert.deepEqual(plan.decideAll([b, a]), plan.decide(wide));
  assert.deepEqual(plan.decideAll([a, b]), plan.decide(wide));
});

slow("coverage at the stopping point is close to nominal, and the error is within the precision", () => {
  // Run values are normal, with a relative standard deviation of 0.3 (about 150 runs needed) or 0.08 (about
  // 12).
  for (const [deviation, minReplications, least] of [
    [0.3, 5, 0.935],
    [0.08, 5, 0.935],
    [0.08, 10, 0.935],
  ]) {
    const stream = randomStreams(62).stream(`coverage ${deviation}`);
    const plan = precisionPlan({ precision: 0.05, minReplications, maxReplications: 10_000 });
    const experiments = 5000;
    let covered = 0;
    let close = 0;
    for (let e = 0; e < experiments; e++) {
      const { values } = runPlan(plan, () => 1 + deviation * stream.normal());
      const level = levelAfterStopping(0.95, values.length, minReplications);
      const { low, high, mean } = replicationInterval(values, level);
      covered += low <= 1 && 1 <= high ? 1 : 0;
      close += Math.abs(mean - 1) <= 0.05 ? 1 : 0;
    }
    assert.ok(
      covered / experiments > least && covered / experiments < 0.97,
      `covered ${covered / experiments}`,
    );
    assert.ok(close / experiments > 0.935, `close ${close / experiments}`);
  }
});

test("rejects invalid input", () => {
  const throws = (given: object, message: string, name = "DomainError") =>
    assert.throws(() => precisionPlan({ precision: 0.05, maxReplications: 50, ...given }), { name, message });
  throws({ precision: 0 }, "precisionPlan: precision must be > 0 and < 1, got 0");
  throws({ precision: 5 }, "precisionPlan: precision must be > 0 and < 1, got 5");
  throws({ absolute: 0 }, "precisionPlan: absolute must be > 0, got 0");
  throws({ level: 1 }, "precisionPlan: level must be > 0 and < 1, got 1");
  throws({ minReplications: 2 }, "precisionPlan: minReplications must be an integer >= 5, got 2");
  throws({ maxReplications: 1 }, "precisionPlan: maxReplications must be an integer >= 5, got 1");
  throws({ minReplications: 60 }, "precisionPlan: minReplications 60 must be <= maxReplications 50");
  throws({ maxReplications: undefined }, "precisionPlan: maxReplications is missing", "UsageError");
  throws(
    { maxReplication: 3 },
    'precisionPlan: unknown option "maxReplication" (known: precision, absolute, level, minReplications, maxReplications; did you mean maxReplications?)',
    "UsageError",
  );
  const plan = precisionPlan({ precision: 0.05, maxReplications: 50 });
  assert.throws(() => plan.decide([1, 2, 3, 4, Number.NaN]), {
    message: "replicationInterval: values[4] must be finite, got NaN",
  });
  assert.throws(() => plan.decideAll([]), {
    message: "precisionPlan.decideAll: needs at least 1 interval, got 0",
  });
  const interval: Interval = { mean: 1, low: 0, high: 2, halfWidth: 1, level: 0.95, n: 6 };
  assert.throws(() => plan.decideAll([interval, { ...interval, n: 7 }]), {
    message:
      "precisionPlan.decideAll: all intervals must have n = 6 and level 0.95, got n = 7 and level 0.95",
  });
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential, pareto } from "../../core/distributions.ts";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import { fault } from "../../core/spec/faults.ts";
import { cpu } from "../../core/spec/machines.ts";
import { workload } from "../../core/spec/workloads.ts";
import * as cycles from "./cycles.ts";
import { evidenceOf } from "./evidence.ts";
import { findings } from "./rules.fixture.ts";
import { endsAt, RECOVERY, run, runs, SCHEDULED, startsAt, stub, withFaults } from "./runs.fixture.ts";
import type { Runs } from "./state.ts";

const unrepresentedCycles = findings(...cycles.cycleRules);
const coversCycles = (given: Runs): boolean => cycles.coversCycles(evidenceOf(given));

const warningsOf = (one: FaultSpec, more: Partial<Runs> = {}) =>
  unrepresentedCycles(runs({}, { ...withFaults(one), ...more }));
const periodic = (at: number, lasts: number, every: number) => fault.pause({ node: 1, at, lasts, every });
const random = (period: number, lasts: number, node: 1 | "each" = 1) =>
  fault.crash({ node, mttf: exponential(period - lasts), mttr: lasts });

test("a scheduled fault must cover its long-run fraction of the time to within 15%", () => {
  // The 100 s contain one pause, so the measured fraction is every / 100 times the expected one.
  startsAt(115, (every) => warningsOf(periodic(50, 5, every)));
  endsAt(85, (every) => warningsOf(periodic(50, 5, every)));
});

test("only the parts of a fault that fall in the measured time count", () => {
  // The pauses cover 10 to 25 s and 85 to 105 s.
  assert.match(
    warningsOf(periodic(5, 20, 80))[0].message,
    /covers 35% .* instead of 25%.* a multiple of 80 s, which takes about 8,000 requests/,
  );
  assert.match(warningsOf(periodic(106, 20, 80))[0].message, /covers 4% /);
});

test("a memoryless fault needs ten occurrences over all runs and nodes, and runs of five times its length", () => {
  startsAt(20, (period) => warningsOf(random(period, 1)));
  startsAt(60, (period) => warningsOf(random(period, 1, "each")));
  startsAt(20, (lasts) => warningsOf(random(50, lasts, "each")));
  assert.deepEqual(warningsOf(random(60, 20, "each")), []);
  assert.match(warningsOf(random(200, 1))[0].message, /duration to at least 1,?000 s/);
});

test("any other random fault needs runs of one and a half periods", () => {
  const withMean = (mean: number) => pareto({ minimum: 0.75 * mean, shape: 4 });
  startsAt(100 / 1.5, (period) => warningsOf(fault.crash({ node: 1, mttf: withMean(period - 1), mttr: 1 })));
});

test("only runs that measure a steady state are checked", () => {
  for (const more of [SCHEDULED, RECOVERY, { operations: 9 }, { summaries: [run({ load: null })] }])
    assert.deepEqual(warningsOf(random(200, 1), more), []);
  assert.deepEqual(warningsOf(random(200, 1), { operations: 10 }).length, 1);
});

test("stalls must occur as often as a memoryless fault", () => {
  const stalling = (every: number) =>
    stub({}, { cpu: cpu({ receive: 1e-6, stalls: { lasts: 0.1, every } }) });
  startsAt(60, (every) => unrepresentedCycles(runs({}, { system: stalling(every) })));
  assert.equal(
    cycles.unrepresentedCycles(evidenceOf(runs({}, { system: stalling(600) })))[0].code,
    "unseen-stalls",
  );
});

test("a protocol's cycle and a repeating schedule must be measured whole, to within 15%", () => {
  const system = stub({ cycle: () => 30 });
  const steps = [
    { at: 0, rate: 0 },
    { at: 15, rate: 200 },
  ];
  for (const more of [{ system }, { workload: workload.schedule(steps, { every: 30 }) }]) {
    endsAt(30 / 1.15, (duration) => unrepresentedCycles(runs({}, { ...more, duration })));
    startsAt(30 / 0.85, (duration) => unrepresentedCycles(runs({}, { ...more, duration })));
  }
  const covered = [14, 30, 45, 60].map((duration) => coversCycles(runs({}, { system, duration })));
  assert.deepEqual([...covered, coversCycles(runs({}))], [false, true, false, true, false]);
});

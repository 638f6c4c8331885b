import assert from "node:assert/strict";
import { test } from "node:test";
import type { SlowWait } from "../../simulation/timed/long-waits.ts";
import { canAfford, covering, observedCycle } from "./observed-cycle.ts";

const WAIT: SlowWait = {
  what: "a sleep",
  longest: 58,
  seconds: 50,
  period: 0,
  isPending: true,
  mayBeIdle: false,
};
const cycleOf = (periods: readonly number[], more: Partial<SlowWait> = {}) =>
  observedCycle(
    periods.map((period) => ({ ...WAIT, period, ...more })),
    10,
    1000,
  );

test("a wait has a period if the runs agree on it within a fifth, and otherwise only a length", () => {
  assert.deepEqual(
    [
      [81, 119],
      [79, 121],
      [0, 0],
    ].map((periods) => cycleOf(periods)?.period),
    [100, 50, 50],
  );
  assert.equal(observedCycle([{ ...WAIT, period: 60 }, undefined], 10, 1)?.isRegular, false);
});

test("a wait that is over for good, or short, is no cycle", () => {
  assert.deepEqual(
    [cycleOf([0, 0], { isPending: false }), cycleOf([9, 9]), cycleOf([])],
    [undefined, undefined, undefined],
  );
  assert.ok(cycleOf([60, 60], { isPending: false }));
});

test("runs measure a multiple of four periods, within a budget that is smaller for a timeout", () => {
  const cycle = cycleOf([60, 60]) ?? assert.fail();
  assert.deepEqual(covering(cycle, 5, 10), { warmUpUntil: 60, duration: 240, operations: 2400 });
  assert.deepEqual(
    [250, 300].map((seconds) => covering(cycle, seconds, 1).duration),
    [240, 480],
  );
  assert.deepEqual(
    [6000, 6500].map((rate) => canAfford(covering(cycle, 1, rate))),
    [true, false],
  );
  const idle = (seconds: number, runsOut = false) =>
    cycleOf([0, 0], { mayBeIdle: true, runsOut, seconds, otherwise: { ...WAIT, seconds: 20 } })?.period;
  assert.deepEqual([idle(49), idle(51), idle(374, true), idle(376, true)], [49, 20, 374, 20]);
});

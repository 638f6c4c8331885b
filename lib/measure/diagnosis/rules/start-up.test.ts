import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { diagnose } from "../diagnose.ts";
import { runs, stub } from "../runs.fixture.ts";
import type { Runs } from "../state.ts";

const missesEvents = (given: Runs) => diagnose(given).missesEvents;
const shortWarmUp = (given: Runs) =>
  diagnose(given).warnings.find(({ code }) => code === "short-warm-up") ?? null;

function warningOf(warmUp: number, requestsToFill: number, secondsToSettle: number): string | null {
  const system = stub({
    fills: () => [{ warmUp: requestsToFill, cycle: 0 }],
    adapts: { seconds: () => secondsToSettle, to: () => ({}) },
  });
  return shortWarmUp(runs({}, { system, warmUp }))?.message ?? null;
}

test("a warm-up must last half as long as the caches or the autoscaler need, whichever is slower", () => {
  assert.match(String(warningOf(399, 799.2, 3)), /the caches to fill; set warmUp to 800 /);
  assert.match(String(warningOf(449, 800, 9)), /the autoscaler to settle; set warmUp to 900 /);
  assert.deepEqual([warningOf(400, 800, 3), warningOf(450, 800, 9)], [null, null]);
});

test("runs miss a fault after their end, and a cycle that they do not cover", () => {
  const crashAt = (at: number) =>
    runs({ seconds: 10 }, { system: stub({}, { faults: [fault.crash({ node: 1, at })] }) });
  assert.deepEqual([9, 11].map(crashAt).map(missesEvents), [false, true]);
  const lasting = (duration: number) => runs({}, { system: stub({ cycle: () => 30 }), duration });
  assert.deepEqual([14, 30, 45, 60].map(lasting).map(missesEvents), [true, false, true, false]);
});

test("at most a fifth of a run may lie in the protocol's first cycle", () => {
  // The runs measure from 10 s to 110 s.
  const warningAt = (period: number) => shortWarmUp(runs({}, { system: stub({ cycle: () => period }) }));
  assert.equal(warningAt(25), null);
  assert.match(String(warningAt(100 / 3)?.message), /within the first cycle of 33.*; set duration/);
  const once = stub({ cycle: () => 100 / 3 }, { faults: [fault.crash({ node: 1, at: 50 })] });
  assert.match(String(shortWarmUp(runs({}, { system: once }))?.message), /; set warmUp to 3400,/);
});

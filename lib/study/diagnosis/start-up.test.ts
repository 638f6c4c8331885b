import assert from "node:assert/strict";
import { test } from "node:test";
import { runs, stub } from "./runs.fixture.ts";
import { shortWarmUp } from "./start-up.ts";

function warningOf(warmUp: number, requestsToFill: number, secondsToSettle: number): string | null {
  const system = stub({
    fills: () => [{ warmUp: requestsToFill, cycle: 0 }],
    adapts: { seconds: () => secondsToSettle, to: () => ({}) },
  });
  return shortWarmUp(runs({}, { system, warmUp }));
}

test("a warm-up must last half as long as the caches or the autoscaler need, whichever is slower", () => {
  assert.match(String(warningOf(399, 799.2, 3)), /the caches to fill; set warmUp to 800 /);
  assert.match(String(warningOf(449, 800, 9)), /the autoscaler to settle; set warmUp to 900 /);
  assert.deepEqual([warningOf(400, 800, 3), warningOf(450, 800, 9)], [null, null]);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../queueing/checks.fixture.ts";
import { windowWait } from "./tcp-delays.ts";

test("on an idle connection, a message waits only for the round trips of its own further windows", () => {
  const waits = [40, 100, 250].map((bytes) => windowWait(0, bytes, 0.01, 100));
  assert.deepEqual(waits, [0, 0, 0.02]);
});

test("with a window of one message, the wait is within 3% of that in an M/D/1 queue", () => {
  // Pollaczek–Khinchine gives ρD/(2(1 − ρ)). With D = 10 ms, that is 5 ms at ρ = 0.5 and 20 ms at ρ = 0.8.
  near(windowWait(50, 100, 0.01, 100), 0.005, 0.03);
  near(windowWait(80, 100, 0.01, 100), 0.02, 0.03);
});

test("near its limit, a window of one message still has the wait of an M/D/1 queue", () => {
  near(windowWait(90, 100, 0.01, 100), 0.045, 0.02);
  near(windowWait(95, 100, 0.01, 100), 0.095, 0.02);
});

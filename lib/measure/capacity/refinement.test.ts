import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolNamed } from "../../protocols/index.ts";
import { readSystem } from "../../scenario/systems.ts";
import { lengtheningOf, needsAnotherRun, type Repeats, refined, servingRun } from "./refinement.ts";
import type { Saturation } from "./saturation.ts";
import { attempt, closedLoop, saturationIn } from "./trials.ts";

const FOUND = { capacity: 1000, run: { operations: 4000 } } as Saturation;

/** Returns runs that lie alternately above and below 1000/s. With an even number, their deviation is `offset`. */
const repeats = (runs: number, offset: number, events = 1000): Repeats => ({
  capacities: Array.from({ length: runs }, (_, i) => 1000 + (-1) ** i * offset),
  events,
});

test("runs are added until the standard error is 0.4%, and fewer than five must agree more closely", () => {
  assert.equal(needsAnotherRun(FOUND, repeats(8, 11.9), 1), false);
  assert.equal(needsAnotherRun(FOUND, repeats(8, 12.1), 1), true);
  assert.equal(needsAnotherRun(FOUND, repeats(8, 29.9), 2.5), false);
  // Two runs must reach 0.16%.
  assert.equal(needsAnotherRun(FOUND, repeats(2, 2.7), 1), false);
  assert.equal(needsAnotherRun(FOUND, repeats(2, 2.8), 1), true);
});

test("runs end after 24, or two million events, but rare visits need five", () => {
  assert.equal(needsAnotherRun(FOUND, repeats(23, 100, 1_999_999), 1), true);
  assert.equal(needsAnotherRun(FOUND, repeats(24, 100), 1), false);
  assert.equal(needsAnotherRun(FOUND, repeats(2, 100, 2e6), 1), false);
  assert.equal(needsAnotherRun({ ...FOUND, isRare: true }, repeats(4, 0, 2e6), 1), true);
  assert.equal(needsAnotherRun({ ...FOUND, isRare: true }, repeats(5, 0), 1), false);
});

test("noisy runs grow until their relative variance is 0.1%, within the limits on requests and events", () => {
  assert.equal(lengtheningOf(FOUND, repeats(8, 101), 1), 10);
  assert.equal(lengtheningOf(FOUND, repeats(8, 101), 2.5), 4);
  assert.equal(lengtheningOf(FOUND, repeats(8, 500), 1), 100);
  assert.equal(lengtheningOf(FOUND, repeats(8, 500, 800_000), 1), 4);
});

test("a seed that needs six times the usual events is given up, and leaves the capacity as it was found", () => {
  const { system, workload } = readSystem("x", "station", ["serviceTime=1 ms"]);
  const subject = { protocol: protocolNamed("station"), system, workload };
  const run = closedLoop(subject, 2, 0);
  const found = saturationIn({ run, result: attempt(subject, run) ?? assert.fail() });
  const usual = Number(found.eventsPerRequest);
  assert.notEqual(servingRun(subject, run, 1, usual / 5), null);
  assert.equal(servingRun(subject, run, 1, usual / 7), null);
  const collapsing = { ...found, eventsPerRequest: usual / 7 };
  assert.equal(refined(subject, collapsing), collapsing);
});

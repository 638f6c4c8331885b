import assert from "node:assert/strict";
import { test } from "node:test";
import { type RunParts, runs, T_OF_TWO_RUNS } from "../diagnosis/runs.fixture.ts";
import { stoppingFactor, stoppingInterval } from "./stopping-interval.ts";

const MEAN = { measure: "clientLatency", statistic: "mean" };
const UP = [1, 1, 3, 3, 1, 1, 3, 3];
const DOWN = [...UP].reverse();

const point = (parts: RunParts[]) => ({ ...runs(parts), regime: "constant" as const });
/** Builds runs with equal means, whose parts differ from run to run. */
const agreeing = (length: number) =>
  point(Array.from({ length }, (_, i) => ({ eighths: i % 2 === 0 ? UP : DOWN })));

test("equal runs count as imprecise while they are few, and their parts differ", () => {
  const isWide = (count: number, allowed = 100, more = {}): boolean =>
    Number(stoppingInterval({ ...agreeing(count), ...more }, MEAN, allowed)?.halfWidth) > 0.1;
  assert.deepEqual([isWide(11), isWide(12), isWide(5, 6), isWide(5, 5)], [true, false, true, false]);
  assert.equal(isWide(5, 100, { regime: "recurring" }), false);
});

test("the spread of each part across the runs gives the standard error", () => {
  // Each part has the variance 2, and there are 16 parts.
  const found = stoppingInterval(agreeing(2), MEAN, 100);
  assert.equal(found?.halfWidth.toFixed(6), (T_OF_TWO_RUNS * Math.sqrt(2 / 16)).toFixed(6));
  const whole = { measure: "throughput", statistic: "mean" };
  assert.equal(stoppingInterval(agreeing(2), whole, 100)?.halfWidth, 0);
});

test("a course that all runs share asks for no more runs", () => {
  assert.equal(stoppingInterval(point([{ eighths: UP }, { eighths: UP }]), MEAN, 100)?.halfWidth, 0);
});

test("a comparison is as cautious as its points together, and ignores rounding", () => {
  // The means 1 and 1.5 have the standard error 1/4.
  const noisy = point([
    { values: [1], eighths: UP },
    { values: [1.5], eighths: DOWN },
  ]);
  const exact = point([UP, UP.map((part) => part + 1e-15)].map((eighths) => ({ values: [2], eighths })));
  for (const points of [[noisy], [noisy, exact]])
    assert.equal(stoppingFactor(points, MEAN, 100).toFixed(4), Math.SQRT2.toFixed(4));
  assert.equal(stoppingFactor([exact], MEAN, 100).toFixed(4), "1.0000");
});

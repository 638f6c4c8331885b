import assert from "node:assert/strict";
import { test } from "node:test";
import type { Course } from "../../metrics/metric.ts";
import { copies, endsAt, startsAt } from "../runs.fixture.ts";
import { keepsRising } from "./courses.ts";

const RUNS = { from: 0, seconds: 10, regime: "constant", level: 0.95 } as const;
const LEVEL: Course = { means: [0.5, 0.5, 0.5], peaks: [1, 1, 1], last: 0.5 };
const endingAt = (last: number, peak = last): Course => ({ ...LEVEL, peaks: [0.9, 1, peak], last });

test("a value rises if most runs end clearly above their earlier peak, and near their last one", () => {
  startsAt(1.1, (last) => keepsRising([endingAt(last), endingAt(last), LEVEL], RUNS));
  endsAt(2 / 0.9, (peak) => keepsRising([endingAt(2, peak)], RUNS));
  assert.equal(keepsRising([endingAt(5), LEVEL], RUNS), false);
});

test("after a long warm-up, a smaller rise counts", () => {
  startsAt(1 + 0.1 / 8, (last) => keepsRising([endingAt(last)], { ...RUNS, from: 90 }));
});

test("under a fault, one run that ends far above its earlier peak decides", () => {
  for (const regime of ["degraded", "disturbed"] as const)
    startsAt(2, (last) => keepsRising([endingAt(last), LEVEL, LEVEL], { ...RUNS, regime }));
  assert.equal(keepsRising([endingAt(5), LEVEL, LEVEL], { ...RUNS, regime: "recurring" }), false);
});

test("an even rise of the means counts if the runs end above the peak of their first half", () => {
  const rising = (rise: number, last: number): Course[] =>
    copies(2, { means: [1, 1 + rise / 2, 1 + rise], peaks: [2, 3, 3], last });
  startsAt(0.25, (rise) => keepsRising(rising(rise, 2.5), RUNS));
  startsAt(2, (last) => keepsRising(rising(1, last), RUNS));
});

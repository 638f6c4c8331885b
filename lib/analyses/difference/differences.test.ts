import assert from "node:assert/strict";
import { test } from "node:test";
import { copies, run } from "../../measure/diagnosis/runs.fixture.ts";
import type { PointOutcome } from "../../measure/execution/point-run.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { differenceOf } from "./differences.ts";

const withoutFailures = (ok: number): PointOutcome =>
  ({ summaries: copies(2, run({ ok })), control: null }) as unknown as PointOutcome;

test("if no run saw a failure, each point's own upper bound limits the difference on one side", () => {
  const reference = { measure: "failedShare", statistic: "mean" };
  const { mean, low, high } =
    differenceOf(withoutFailures(500), withoutFailures(50), reference, 0.95) ?? assert.fail("no difference");
  // With no failure in n requests, the upper bound p solves (1 − p)^n = 0.025, and the lower bound is 0.
  const upperBound = (requests: number): number => 1 - 0.025 ** (1 / requests);
  assert.equal(mean, 0);
  near(low, -upperBound(1000));
  near(high, upperBound(100));
});

test("a paired difference loses degrees of freedom to the runs that the stopping rule added", () => {
  const pointOf = (step: number): PointOutcome => {
    const summaries = Array.from({ length: 9 }, (_, i) =>
      run({ values: [1 + step * i], ...(i >= 5 && { isAdded: true }) }),
    );
    return { summaries, control: null } as unknown as PointOutcome;
  };
  const found = differenceOf(pointOf(1), pointOf(2), { measure: "clientLatency", statistic: "mean" }, 0.95);
  // The differences 0 to 8 have the variance 7.5, and t(4) is 2.776445.
  near(Number(found?.halfWidth), 2.776445 * Math.sqrt(7.5 / 9), 1e-6);
  assert.equal(found?.level, 0.95);
});

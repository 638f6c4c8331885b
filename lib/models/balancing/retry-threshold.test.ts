/** Checks `retryThreshold` against a published example and against `retryRecovery`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { retryRecovery } from "./retry-recovery.ts";
import { retryThreshold } from "./retry-threshold.ts";

test("4 attempts in each of 3 layers give 64 (Beyer et al. 2016, ch. 22), and without retries the threshold is 1", () => {
  assert.equal(retryThreshold({ retries: 3, layers: 3 }).attempts, 64);
  assert.equal(retryThreshold({ retries: 0 }).threshold, 1);
  assert.equal(retryThreshold({ retries: 3, budget: 0.25 }).threshold, 0.8);
});

test("after a long outage, the fluid model recovers below the threshold but not above it", async () => {
  const budgets = fc.double({ min: 0.05, max: 4, noNaN: true });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 5 }), budgets, (retries, budget) => {
      const { threshold } = retryThreshold({ retries, budget });
      const after = (load: number) =>
        retryRecovery.evaluate({
          arrivalRate: load,
          serviceTime: 1,
          timeout: 10,
          retries,
          budget,
          stop: 1e5,
        });
      assert.equal(after(0.99 * threshold).stable, true);
      assert.equal(after(Math.min(0.9999, 1.01 * threshold)).stable, 1.01 * threshold >= 1 && budget < 0.01);
    }),
    { numRuns: cases(500), seed: 7 },
  );
});

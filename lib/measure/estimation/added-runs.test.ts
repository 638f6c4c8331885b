import assert from "node:assert/strict";
import { test } from "node:test";
import { runs } from "../diagnosis/runs.fixture.ts";
import { estimate, intervalOf, pickEstimate } from "./estimates.ts";
import type { RunSummary } from "./task.ts";

/** The ratio of t(6) to t(12), for 13 runs of which 8 were added. */
const WIDER = 2.446912 / 2.178813;

const FIXED = runs(
  Array.from({ length: 13 }, (_, run) => {
    const values = Array.from({ length: 1000 }, (_, i) => 10 * run + i);
    return {
      values,
      ok: 9000 - 100 * run,
      failed: 1000 + 100 * run,
      scalars: { messagesPerOperation: 10 + run },
      own: { plain: 10 + run, aborts: 0.1, timeUntilRecovered: 10 + run },
      tallies: { aborts: { events: 1000 + 10 * run, among: 10_000, isShare: true } },
    };
  }),
).summaries;
const STOPPED: RunSummary[] = FIXED.map((run, i) => (i < 5 ? run : { ...run, isAdded: true }));

for (const [measure, statistic = "mean"] of [
  ["clientLatency"],
  ["clientLatency", "p50"],
  ["messagesPerOperation"],
  ["failedShare"],
  ["plain"],
  ["aborts"],
  ["timeUntilRecovered"],
])
  test(`added runs widen the confidence interval of the ${statistic} of ${measure}, and keep its level`, () => {
    const reference = { measure, statistic };
    const [fixed, stopped] = [FIXED, STOPPED].map((all) => intervalOf(all, reference, 0.95) ?? assert.fail());
    assert.deepEqual([stopped.mean, stopped.level, stopped.n], [fixed.mean, 0.95, 13]);
    const ratio = stopped.halfWidth / fixed.halfWidth;
    assert.ok(Math.abs(ratio / WIDER - 1) < (statistic === "mean" ? 0.01 : 0.05), String(ratio));
    const shown = pickEstimate(estimate(STOPPED, [0.5], 0.95), reference);
    assert.deepEqual([shown?.halfWidth, shown?.level], [stopped.halfWidth, 0.95]);
  });

test("batches halve the degrees of freedom of a mean latency, but not those of a quantile", () => {
  const batches = FIXED.map((run): RunSummary => ({ ...run, isBatch: true }));
  const widening = (statistic: string): number => {
    const metric = { measure: "clientLatency", statistic };
    const ofBatches = intervalOf(batches, metric, 0.95);
    const ofRuns = intervalOf(FIXED, metric, 0.95);
    assert.equal(ofBatches?.level, 0.95);
    return Number(ofBatches?.halfWidth) / Number(ofRuns?.halfWidth);
  };
  assert.ok(Math.abs(widening("mean") - WIDER) < 1e-4);
  assert.equal(widening("p50"), 1);
});

/**
 * Tests interval coverage with default study settings: a few seeds here, and thousands in the committed table.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../lib/cases.fixture.ts";
import { packagePath } from "../../../lib/files/package-paths.ts";
import { inThisThread } from "../../../lib/runs/executor.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { type Coverage, measureCoverage, readCoverage, studiesIn } from "./interval-coverage.ts";

slow("at load 0.9, the intervals of a few studies contain the true mean and quantiles", async () => {
  const seeds = cases(10);
  const rows = await measureCoverage({
    loads: [0.9],
    seeds,
    executor: inThisThread,
    signal: new AbortController().signal,
    progress: () => {},
  });
  assert.deepEqual(
    rows.map(({ statistic, intervals }) => [statistic, intervals]),
    ["mean", "p50", "p95", "p99"].map((statistic) => [statistic, seeds]),
  );
  for (const { statistic, covered } of rows)
    assert.ok(covered >= 0.9 * seeds, `${statistic}: ${covered} of ${seeds}`);
});

slow("a resumed measurement equals one that ran at once, and keeps the other loads", async () => {
  const options = {
    loads: [0.5],
    executor: inThisThread,
    signal: new AbortController().signal,
    progress() {},
  };
  const whole = await measureCoverage({ ...options, seeds: 3 });
  const others = whole.map((row) => ({ ...row, load: 0.9 }));
  const earlier = [...others, ...(await measureCoverage({ ...options, seeds: 2 }))];
  const resumed = await measureCoverage({ ...options, seeds: 3, earlier });
  const rounded = (row: Coverage) => ({ ...row, halfWidth: row.halfWidth.toFixed(12) });
  assert.deepEqual(resumed.map(rounded), [...whole, ...others].map(rounded));
  // Each study tries one short run of 200 + 1,000 requests, and then has at least five of 1,000 + 5,000.
  const runs = (whole[0].requests - 3 * 1200) / 6000;
  assert.ok(Number.isInteger(runs) && runs >= 15, `${runs} runs`);
});

test("the committed table shows 92% to 98% coverage, and 94% over 2,000 studies at 50%, 70%, and 85% load", () => {
  const rows = readCoverage(packagePath("data/golden/coverage.csv"));
  const usual = rows.filter(({ load }) => [0.5, 0.7, 0.85].includes(load));
  assert.equal(usual.length, 12);
  for (const row of rows) {
    const [studies, least] = usual.includes(row) ? [2000, 0.94] : [400, 0.92];
    const share = row.covered / row.intervals;
    assert.ok(studiesIn(row) >= studies && share >= least && share <= 0.98, JSON.stringify(row));
  }
});

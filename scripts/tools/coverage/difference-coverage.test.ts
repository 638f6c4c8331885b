/** Tests the coverage of differences: a few seeds here, and hundreds in the committed table. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../lib/cases.fixture.ts";
import { packagePath } from "../../../lib/files/package-paths.ts";
import { readDataFile } from "../../../lib/input/data-file.ts";
import { inThisThread } from "../../../lib/runs/executor.ts";
import { costly } from "../../../lib/slow.fixture.ts";
import { CHANGES, measureDifferenceCoverage } from "./difference-coverage.ts";

costly("the intervals of a few differences contain the exact value", async () => {
  const seeds = cases(100);
  const options = { seeds, executor: inThisThread, signal: new AbortController().signal, progress() {} };
  const [{ truth, intervals, covered }] = await measureDifferenceCoverage(options, CHANGES.slice(0, 1));
  assert.ok(Math.abs(truth + 2 / 3) < 1e-12);
  // Of 10 intervals, over 2 miss with a probability of 1%.
  assert.ok(intervals === seeds && covered >= 0.8 * seeds, `${covered} of ${intervals}`);
});

test("the committed table shows at least 90% coverage over 200 differences for each change", () => {
  const path = packagePath("data/golden/coverage-differences.csv");
  const { columns, rows } = readDataFile(path, ["intervals", "covered"]);
  assert.equal(rows.length, CHANGES.length);
  for (const { cells } of rows) {
    const [intervals, covered] = ["intervals", "covered"].map((name) => Number(cells[columns.indexOf(name)]));
    assert.ok(intervals >= 200 && covered >= 0.9 * intervals, cells.join());
  }
});

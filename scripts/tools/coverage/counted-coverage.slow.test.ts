/** Tests the confidence intervals of event fractions and rates, using two metrics and a few seeds. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { packagePath } from "../../../lib/files/package-paths.ts";
import { readDataFile } from "../../../lib/input/data-file.ts";
import { inThisThread } from "../../../lib/runs/executor.ts";
import { costly } from "../../../lib/slow.fixture.ts";
import { LEVELS } from "./counted-cases.ts";
import { measureCountedCoverage } from "./counted-coverage.ts";

const run = (seeds: number, signal = new AbortController().signal) =>
  measureCountedCoverage({
    measures: ["refusedShare", "mistakeRate"],
    seeds,
    executor: inThisThread,
    signal,
    progress: () => {},
  });

costly(
  "intervals contain the exact value for rare and common events, and results are deterministic",
  async () => {
    const rows = await run(8);
    assert.deepEqual(
      rows.map(({ level }) => level),
      [...LEVELS, ...LEVELS],
    );
    // 95% of 64 is 61. The probability of fewer than 55 is 1 in 400.
    const covered = rows.reduce((sum, row) => sum + row.covered, 0);
    assert.ok(covered >= 55, `${covered} of 64`);
    assert.deepEqual(await run(1), await run(1));
  },
);

test("the committed table shows at least 92% coverage over 200 studies, for six metrics from rare to common", () => {
  const path = packagePath("data/golden/coverage-counted.csv");
  const { columns, rows } = readDataFile(path, ["measure", "level", "intervals", "covered"]);
  const cell = (cells: readonly string[], name: string): string => cells[columns.indexOf(name)];
  assert.ok(new Set(rows.map(({ cells }) => cell(cells, "measure"))).size >= 6);
  for (const { cells } of rows) {
    assert.equal(cell(cells, "intervals"), "200");
    const covered = Number(cell(cells, "covered"));
    assert.ok(covered >= 184 && covered <= 200, cells.join());
  }
});

test("returns no rows if aborted before the first case", async () => {
  assert.deepEqual(await run(1, AbortSignal.abort()), []);
});

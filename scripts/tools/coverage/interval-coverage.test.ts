/**
 * Tests interval coverage with default study settings: a few seeds here, and hundreds in the committed table.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../lib/cases.fixture.ts";
import { packagePath } from "../../../lib/files/package-paths.ts";
import { readDataFile } from "../../../lib/input/data-file.ts";
import { inThisThread } from "../../../lib/runs/executor.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { LOADS, measureCoverage } from "./interval-coverage.ts";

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

test("the committed table shows 92% to 98% coverage over at least 400 studies at each load", () => {
  const path = packagePath("data/golden/coverage.csv");
  const { columns, rows } = readDataFile(path, ["load", "statistic", "intervals", "without", "covered"]);
  const number = (cells: readonly string[], name: string): number => Number(cells[columns.indexOf(name)]);
  assert.equal(rows.length, 4 * LOADS.length);
  for (const { cells } of rows) {
    const share = number(cells, "covered") / number(cells, "intervals");
    assert.ok(number(cells, "intervals") + number(cells, "without") >= 400, cells.join());
    assert.ok(share >= 0.92 && share <= 0.98, cells.join());
  }
});

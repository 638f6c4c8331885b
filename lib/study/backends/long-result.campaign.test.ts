/** Exports a sweep of 100,000 points in every format within a memory limit. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { parquetReadObjects } from "hyparquet";
import { type Estimate, estimateOf } from "../../measure/estimation/estimates.ts";
import type { Interval } from "../../statistics/interval.ts";
import { mm1Study } from "../study.fixture.ts";
import { StudyResult } from "../study-result.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab long "));
after(() => rmSync(folder, { recursive: true }));

// With memory to spare, V8 lets garbage grow beyond the size of the live data. Limit it, so that the test
// measures what the export needs.
setFlagsFromString("--heap-growing-percent=10");

const POINTS = 100_000;
/** Includes about 190 MB for the TypeScript loader and V8's young generation. */
const MOST_MEGABYTES = 800;

const shifted = ({ mean, low, high, halfWidth, level, n }: Interval, by: number): Interval => ({
  mean: mean + by,
  low: low + by,
  high: high + by,
  halfWidth: halfWidth + by / 3,
  level,
  n,
});

/** Returns an estimate with distinct numbers, because identical ones would share memory. */
function another(estimate: Estimate, by: number): Estimate {
  const quantiles = Object.entries(estimate.quantiles);
  if (quantiles.length === 0) return estimateOf(shifted(estimate, by));
  return estimateOf(
    shifted(estimate, by),
    Object.fromEntries(quantiles.map(([label, interval]) => [label, shifted(interval, by)])),
  );
}

test("100,000 points are exported in less than 800 MB, including the rows", async () => {
  process.env["PROTOLAB_BROWSER"] = "none";
  const { study, facts, rows } = await mm1Study([300]).run({ seed: 1, operations: 500, progress: false });
  const [row] = rows;
  const many = Array.from({ length: POINTS }, (_, i) => ({
    ...row,
    point: { rate: i + 1 },
    key: `{"rate":${i + 1}}`,
    measures: Object.fromEntries(
      Object.entries(row.measures).map(([name, estimate]) => [name, estimate && another(estimate, i + 1)]),
    ) as typeof row.measures,
    workload: structuredClone(row.workload),
  }));
  const result = new StudyResult(study, many, { ...facts, points: POINTS });
  const { files } = await result.export(folder, { warn: () => {} });
  const megabytes = process.resourceUsage().maxRSS / 1000;
  assert.ok(megabytes < MOST_MEGABYTES, `${Math.round(megabytes)} MB`);
  for (const file of files) assert.ok(statSync(file).size > 0, file);
  const { buffer } = new Uint8Array(readFileSync(join(folder, "rows.parquet")));
  const [last] = await parquetReadObjects({ file: buffer, rowStart: POINTS - 1, rowEnd: POINTS });
  const { clientLatency } = many[POINTS - 1].measures;
  assert.deepEqual([last["rate"], last["clientLatency_mean"]], [POINTS, clientLatency?.mean]);
});

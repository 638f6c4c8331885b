/** Exports a sweep of many points into a folder, and prints what a test needs to check it. */
import { type Estimate, estimateOf } from "../../measure/estimation/estimates.ts";
import type { Interval } from "../../statistics/interval.ts";
import { mm1Study } from "../study.fixture.ts";
import { StudyResult } from "../study-result.ts";

const [folder, count] = process.argv.slice(2);
const POINTS = Number(count);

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
console.log(JSON.stringify({ files, megabytes, lastLatency: many[POINTS - 1].measures.clientLatency?.mean }));

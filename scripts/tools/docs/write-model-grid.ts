/**
 * Simulates the points of the model grid that its file lacks, and evaluates the models again at all points. Arguments
 * limit both to some systems or testbeds, or to the points with `cpuExecute`. To simulate a point again, delete its line. With `--models`, nothing is
 * simulated.
 */
import { existsSync, writeFileSync } from "node:fs";
import { isRejection } from "../../../lib/core/errors.ts";
import { referenceText } from "../../../lib/measure/metrics/metrics.ts";
import { simulatedAt } from "../../../lib/results/row-estimates.ts";
import { type Cells, readCells } from "./cells.ts";
import { GRID_FILE, gridPoints, predictionAt, studyAt } from "./model-grid.ts";

const KEY = ["system", "testbed", "size", "bandwidth", "load", "cpuExecute"];
const COLUMNS = [...KEY, "rate", "metric", "state", "simulated", "low", "high", "model", "predicted"];
const HEADER = [
  "# source: Protolab's simulator and default models, written by scripts/tools/docs/write-model-grid.ts with seed 1",
  "# units: SI; low and high bound the 95% confidence interval",
  COLUMNS.join(),
];

async function simulate(point: Cells): Promise<Cells> {
  try {
    const options = {
      seed: 1,
      progress: false,
      workers: 1,
      histories: false,
      ...(point.load ? { maxRuns: 20 } : {}),
    };
    const { rows, mainMeasure } = await studyAt(point).run(options);
    const [{ rate = "", state }] = rows;
    const estimate = simulatedAt(rows[0], mainMeasure);
    const [simulated, low, high] = [estimate?.mean, estimate?.low, estimate?.high].map(
      (x) => x?.toPrecision(5) ?? "",
    );
    return { ...point, rate: String(rate), metric: referenceText(mainMeasure), state, simulated, low, high };
  } catch (error) {
    if (!isRejection(error)) throw error;
    console.error(error.message);
    return { ...point, metric: "", state: "rejected" };
  }
}

const lineOf = (cells: Cells, columns = COLUMNS): string => columns.map((name) => cells[name] ?? "").join();
const wanted = process.argv.slice(2).filter((word) => word !== "--models");
const points = gridPoints();
const known = new Map(
  (existsSync(GRID_FILE) ? readCells(GRID_FILE) : []).map((one) => [lineOf(one, KEY), one]),
);
for (const point of points) {
  const names = [point.system, point.testbed, point.cpuExecute && "cpuExecute"];
  if (wanted.length > 0 && !names.some((name) => wanted.includes(name))) continue;
  const key = lineOf(point, KEY);
  if (process.argv.includes("--models") && !known.has(key)) continue;
  const cells = known.get(key) ?? (await simulate(point));
  const judged = { ...cells, ...predictionAt(cells) };
  known.set(key, judged);
  console.log(lineOf(judged));
  const lines = points.flatMap<Cells>((one) => known.get(lineOf(one, KEY)) ?? []).map((one) => lineOf(one));
  writeFileSync(GRID_FILE, `${[...HEADER, ...lines].join("\n")}\n`);
}

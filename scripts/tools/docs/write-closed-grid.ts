/**
 * Derives and judges the closed forms of the systems in the arguments, or else of those that the grid's file lacks.
 * `--testbed none` or `--testbed lan` updates only those rows. `--formulas` keeps the recorded simulations, which
 * is several times quicker, and right if only the models or the derivation have changed.
 */
import { existsSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { isRejection } from "../../../lib/core/errors.ts";
import { type Cells, readCells } from "./cells.ts";
import { axesOnLan, CLOSED_FILE, closedGrid, judged, TOKEN_RUNS } from "./closed-grid.ts";

const COLUMNS = [
  "system",
  "testbed",
  "point",
  "metric",
  "state",
  "simulated",
  "low",
  "high",
  "default",
  "derived",
  "equations",
];
const HEADER = [
  "# source: Protolab's simulator, default models, and closed forms, written by scripts/tools/docs/write-closed-grid.ts with seed 1",
  "# units: SI; low and high bound the 95% confidence interval; a default model of the latency counts only if it is short",
  COLUMNS.join(),
];

const recorded = (): Cells[] => (existsSync(CLOSED_FILE) ? readCells(CLOSED_FILE) : []);
const TESTBEDS = ["none", "lan"];
const { values, positionals } = parseArgs({
  options: { testbed: { type: "string" }, formulas: { type: "boolean" } },
  allowPositionals: true,
});
const grid = closedGrid();
const rowsOf = (all: readonly Cells[], name: string, on: string): Cells[] =>
  all.filter(({ system, testbed }) => system === name && testbed === on);

type Axes = Parameters<typeof axesOnLan>[0];

function noRows(error: unknown): Cells[] {
  if (!isRejection(error)) throw error;
  console.log(error.message);
  return [];
}

async function updated(name: string, testbed: string, axes: Axes): Promise<Cells[]> {
  if (!values.formulas) return judged(name, testbed, axes);
  const known = rowsOf(recorded(), name, testbed);
  const fresh = await judged(name, testbed, axes, TOKEN_RUNS).catch(noRows);
  const merged = fresh.flatMap((cells) =>
    known
      .filter(({ point, metric }) => point === cells.point && metric === cells.metric)
      .map((same) => ({
        ...same,
        default: cells.default,
        derived: cells.derived,
        equations: cells.equations,
      })),
  );
  // The grid's points may have changed, or such short runs may have been rejected.
  return merged.length > 0 && merged.length === fresh.length ? merged : judged(name, testbed, axes);
}

async function onLan(name: string, axes: Axes): Promise<Cells[]> {
  // A system without any formula counts as a miss on the LAN too, where the search for its capacity can take an hour.
  if (!rowsOf(recorded(), name, "none").some(({ derived }) => derived)) return [];
  return updated(name, "lan", axesOnLan(axes)).catch(noRows);
}

for (const [name, axes] of grid) {
  if (positionals.length > 0 ? !positionals.includes(name) : rowsOf(recorded(), name, "none").length > 0)
    continue;
  for (const testbed of TESTBEDS.filter((one) => one === (values.testbed ?? one))) {
    const own = await (testbed === "lan" ? onLan(name, axes) : updated(name, testbed, axes));
    const others = recorded();
    const points = [...grid.keys()].flatMap((one) =>
      TESTBEDS.flatMap((on) => (one === name && on === testbed ? own : rowsOf(others, one, on))),
    );
    const lines = points.map((cells) => COLUMNS.map((column) => cells[column]).join());
    writeFileSync(CLOSED_FILE, `${[...HEADER, ...lines].join("\n")}\n`);
    console.log(`${name}, testbed ${testbed}: ${own.length} rows`);
  }
}

/** The grid on which the closed forms of every system are judged, and the table of their results in the manual. */

import { MAX_EQUATIONS } from "../../../lib/analyses/derive/closed/written-form.ts";
import { isRejection } from "../../../lib/core/errors.ts";
import { readEquation } from "../../../lib/formula/equation.ts";
import { symbolsOf } from "../../../lib/formula/expression.ts";
import type { AnyModel } from "../../../lib/formula/model-types.ts";
import { DEFAULT_TOLERANCE, predict } from "../../../lib/measure/comparison/comparison.ts";
import { referenceText } from "../../../lib/measure/metrics/metrics.ts";
import type { RunOptions } from "../../../lib/measure/planning/options.ts";
import type { StudyRow } from "../../../lib/results/row.ts";
import { defaultModels } from "../../../lib/scenario/default-models.ts";
import { scenario } from "../../../lib/scenario/scenario.ts";
import { study } from "../../../lib/study/study.ts";
import { type Cells, readCells } from "./cells.ts";
import { table } from "./markdown.ts";
import { GRID_FILE } from "./model-grid.ts";

export const CLOSED_FILE = "data/golden/closed-forms.csv";

/** The rates, as fractions of the lowest capacity among a system's sizes and bandwidths. */
const LOADS = [0.2, 0.6];

/** Returns the axes of each system that takes a rate. Sizes, bandwidths, and capacities are those of the default models' grid. */
export function closedGrid(): Map<string, Record<string, (string | number)[]>> {
  const points = readCells(GRID_FILE).filter(
    ({ testbed, cpuExecute, load, rate }) => testbed === "none" && !cpuExecute && load === "10%" && rate,
  );
  const axesOf = (own: readonly Cells[]): Record<string, (string | number)[]> => {
    const values = (column: string): string[] =>
      [...new Set(own.map((cells) => cells[column]))].filter(Boolean);
    const capacity = 10 * Math.min(...values("rate").map(Number));
    return {
      [own[0].size.split("=")[0]]: values("size").map((size) => Number(size.split("=")[1])),
      ...(own[0].bandwidth && { bandwidth: values("bandwidth") }),
      rate: LOADS.map((load) => Number((load * capacity).toPrecision(2))),
    };
  };
  const systems = [...new Set(points.map(({ system }) => system))].sort((a, b) => (a < b ? -1 : 1));
  return new Map(systems.map((name) => [name, axesOf(points.filter(({ system }) => system === name))]));
}

/** Returns the axes of a system on `testbed=lan`: the same sizes, at fractions of each one's own capacity. */
export function axesOnLan(axes: Record<string, (string | number)[]>): Record<string, (string | number)[]> {
  const [[size, values]] = Object.entries(axes);
  return { [size]: values, load: LOADS };
}

/** Returns the equations on which an output depends. */
function equationsFor({ equations }: AnyModel, output: string): string[] {
  const rights = Object.fromEntries(equations.map((text) => text.split(/ = (.*)/s)));
  const needed = new Set([output]);
  for (const name of needed)
    if (name in rights) symbolsOf(readEquation("model", `${name} = ${rights[name]}`).expression, needed);
  return [...needed].flatMap((name) => rights[name] ?? []);
}

/** Returns the default model's prediction. For a latency, the model must have few equations and no routine. */
function defaultAt(row: StudyRow, metric: string): string {
  for (const spec of defaultModels([row], [metric])) {
    const output = spec.map.find(({ reference }) => referenceText(reference) === metric)?.output;
    if (output === undefined) continue;
    const model = spec.model as AnyModel;
    const own = equationsFor(model, output);
    const callsRoutine = Object.keys(model.functions ?? {}).some((name) =>
      own.some((text) => text.includes(`${name}(`)),
    );
    if (metric !== "utilization" && (callsRoutine || own.length > MAX_EQUATIONS)) return "";
    return predict(spec, row).outputs?.[output]?.toPrecision(5) ?? "";
  }
  return "";
}

/** Long enough to tell an error of 10%. */
const RUNS: Partial<RunOptions> = { precision: 0.03, maxRuns: 10 };
/** Enough if only the formulas are wanted, which depend on no run of the sweep. */
export const TOKEN_RUNS = { runs: 2, operations: 50, warmUp: 0 };

/** Derives the closed forms of a system, and returns the cells of each point and metric. */
export async function judged(
  system: string,
  testbed: string,
  axes: Record<string, (string | number)[]>,
  runs = RUNS,
  more: Cells = {},
): Promise<Cells[]> {
  const plain = study(
    scenario(system, {
      ...(system === "station" && { serviceTime: "1 ms" }),
      ...(testbed !== "none" && { testbed }),
      ...more,
    }),
  ).sweep(axes);
  const options = { progress: false, workers: 1, histories: false, ...runs, seed: 1 };
  const result = await plain
    .compareWith("derived")
    .run(options)
    .catch((error: unknown) => {
      if (!isRejection(error)) throw error;
      return plain.run({ ...options, measure: ["commitLatency", "utilization"] });
    });
  return result.facts.measures.flatMap(({ measure: metric }) =>
    result.rows.map((row) => {
      const derived = row.comparisons.find(
        (one) => one.measure === metric && one.model.startsWith("derived") && one.prediction,
      );
      const model = result.study.compared.find((spec) => spec.model.id === derived?.model)?.model;
      const { mean, low, high } = row.measures[metric] ?? {};
      const [simulated, ...bounds] = [mean, low, high].map((value) => value?.toPrecision(5) ?? "");
      return {
        system,
        testbed,
        point: Object.entries(row.point)
          .map((pair) => pair.join("="))
          .join(" "),
        metric,
        state: row.state,
        simulated,
        low: bounds[0],
        high: bounds[1],
        default: defaultAt(row, metric),
        derived: derived?.prediction?.toPrecision(5) ?? "",
        equations: model ? String(equationsFor(model as AnyModel, metric).length) : "",
      };
    }),
  );
}

/** Returns the largest error of a column's predictions, which is NaN if a point lacks a value. */
export function largestError(points: readonly Cells[], column: string): number {
  const errors = points.map(
    (cells) => Number.parseFloat(cells.simulated) / Number.parseFloat(cells[column]) - 1,
  );
  return errors.reduce(
    (a, b) => (Number.isNaN(b) || Math.abs(b) > Math.abs(a) ? b : a),
    points.length > 0 ? 0 : Number.NaN,
  );
}

const holds = (error: number): boolean => Math.abs(error) <= DEFAULT_TOLERANCE;

function errorText(error: number): string {
  if (!Number.isFinite(error)) return "none";
  const size = Math.abs(100 * error).toFixed(0);
  const text = `${size === "0" ? "" : error < 0 ? "−" : "+"}${size}%`;
  return holds(error) ? text : `**${text}**`;
}

/** Tabulates the largest errors of each system's formulas. */
export function closedFormsGrid(): string {
  const points = readCells(CLOSED_FILE);
  const scores = [...closedGrid().keys()].map((name) => {
    const pointsOn = (testbed: string, isLoad: boolean): Cells[] =>
      points.filter(
        (one) => one.system === name && one.testbed === testbed && (one.metric === "utilization") === isLoad,
      );
    const errors = [true, false].flatMap((isLoad) =>
      ["default", "derived"].map((column) => largestError(pointsOn("none", isLoad), column)),
    );
    const onLan = [true, false].map((isLoad) => largestError(pointsOn("lan", isLoad), "derived"));
    return { name, errors, onLan, equations: pointsOn("none", false)[0]?.equations ?? "" };
  });
  const count = (from: number): number =>
    scores.filter(({ errors }) => errors.slice(from, from + 2).some(holds)).length;
  const lanLoads = scores.filter(({ onLan }) => holds(onLan[0])).length;
  const lanLatencies = scores.filter(({ onLan }) => holds(onLan[1])).length;
  return [
    `Of ${scores.length} systems, ${count(0)} have a load formula within 10% at every point, and ${count(2)} have a short latency formula within 10%.\n` +
      `On \`testbed=lan\`, the derived formulas alone reach ${lanLoads} for the load and ${lanLatencies} for the latency.`,
    table(
      [
        "system",
        ">load, default",
        ">load, derived",
        ">latency, default",
        ">latency, derived",
        ">equations",
        ">`lan`: load, latency",
      ],
      scores.map(({ name, errors, onLan, equations }) => [
        `\`${name}\``,
        ...errors.map(errorText),
        equations,
        onLan.map(errorText).join(", "),
      ]),
    ),
  ].join("\n\n");
}

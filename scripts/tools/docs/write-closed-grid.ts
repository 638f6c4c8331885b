/** Derives and judges the closed forms of the systems in the arguments, or else of those that the grid's file lacks. */
import { existsSync, writeFileSync } from "node:fs";
import { MAX_EQUATIONS } from "../../../lib/analyses/derive/closed/written-form.ts";
import { isRejection } from "../../../lib/core/errors.ts";
import { neededFor } from "../../../lib/derive/definition.ts";
import type { AnyModel } from "../../../lib/formula/model-types.ts";
import { predict } from "../../../lib/measure/comparison/comparison.ts";
import { referenceText } from "../../../lib/measure/metrics/metrics.ts";
import type { StudyRow } from "../../../lib/results/row.ts";
import { defaultModels } from "../../../lib/scenario/default-models.ts";
import { scenario } from "../../../lib/scenario/scenario.ts";
import { study } from "../../../lib/study/study.ts";
import { type Cells, readCells } from "./cells.ts";
import { axesOnLan, CLOSED_FILE, closedGrid } from "./closed-grid.ts";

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

/** Returns the equations on which an output depends. */
function equationsFor({ equations }: AnyModel, output: string): string[] {
  const rights = Object.fromEntries(equations.map((text) => text.split(/ = (.*)/s)));
  return [...neededFor(rights, [output])].flatMap((name) => rights[name] ?? []);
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

async function judged(
  system: string,
  testbed: string,
  axes: Record<string, (string | number)[]>,
): Promise<Cells[]> {
  const plain = study(
    scenario(system, {
      ...(system === "station" && { serviceTime: "1 ms" }),
      ...(testbed !== "none" && { testbed }),
    }),
  ).sweep(axes);
  const options = { seed: 1, progress: false, workers: 1, histories: false, maxRuns: 20 };
  const result = await plain
    .compareWith("derived")
    .run(options)
    .catch((error: unknown) => {
      if (!isRejection(error)) throw error;
      console.log(error.message);
      return plain.run({ ...options, measure: ["commitLatency", "utilization"] });
    });
  console.log(String(result.closedForms));
  return result.facts.measures.flatMap(({ measure: metric }) =>
    result.rows.map((row) => {
      const derived = row.comparisons.find(
        (one) => one.measure === metric && one.model.startsWith("derived") && one.verdict,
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

const recorded = (): Cells[] => (existsSync(CLOSED_FILE) ? readCells(CLOSED_FILE) : []);
const wanted = process.argv.slice(2);
const grid = closedGrid();
for (const [name, axes] of grid) {
  if (wanted.length > 0 ? !wanted.includes(name) : recorded().some(({ system }) => system === name)) continue;
  const plain = await judged(name, "none", axes);
  // A system without any formula counts as a miss on the LAN too, where the search for its capacity can take an hour.
  const onLan = plain.some(({ derived }) => derived)
    ? await judged(name, "lan", axesOnLan(axes)).catch((error: unknown) => {
        if (!isRejection(error)) throw error;
        console.log(error.message);
        return [];
      })
    : [];
  const own = [...plain, ...onLan];
  const others = recorded();
  const points = [...grid.keys()].flatMap((one) =>
    one === name ? own : others.filter(({ system }) => system === one),
  );
  const lines = points.map((cells) => COLUMNS.map((column) => cells[column]).join());
  writeFileSync(CLOSED_FILE, `${[...HEADER, ...lines].join("\n")}\n`);
}

/** Writes the one note below a table for print. */

import type { CompareSpec, Comparison } from "../../measure/comparison/comparison.ts";
import { STATE_CAUSES } from "../../measure/diagnosis/caveats.ts";
import { noteConcerns, shownStatistics } from "../../measure/diagnosis/relevance.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { referenceText } from "../../measure/metrics/metrics.ts";
import type { PointValue } from "../../measure/planning/points.ts";
import { calibrationNotes } from "../../results/calibration.ts";
import { faultNotes, unsafeNotes } from "../../results/fault-text.ts";
import { loadNotes } from "../../results/load-notes.ts";
import { originNotes } from "../../results/origin-notes.ts";
import { rowsBeside } from "../../results/row-warnings.ts";
import { range, samplesText } from "../../results/run-length-text.ts";
import { briefSetupNotes } from "../../results/setup.ts";
import type { Tolerance } from "../../statistics/verdict.ts";
import { captionWarnings, minorNotes, pointLabel, stallNotes, statedNotes } from "../plots/figure-text.ts";
import { varyingIn } from "../plots/source.ts";
import { ignoredSettingNotes } from "../plots/study-source.ts";
import { applying, capitalized, type MetricBlock, type Part, type PrintContext } from "./print-columns.ts";
import { type Parameter, valueTitle } from "./print-parameters.ts";
import type { Line } from "./table-lines.ts";
import { levelText } from "./table-notes.ts";
import { digits, roundedUp } from "./text-table.ts";

/** The contents of a table. */
export interface Shown {
  readonly blocks: readonly MetricBlock[];
  readonly metrics: readonly string[];
  readonly parameters: readonly Parameter[];
  /** The parameters that have one value and no column. */
  readonly constants: readonly Parameter[];
  readonly cells: readonly (readonly string[])[];
}

const has = ({ columns }: MetricBlock, part: Part): boolean => columns.some((column) => column.part === part);

/** Describes the runs and the intervals. */
function runNotes({ result, lines, intervals }: PrintContext, { blocks }: Shown): string[] {
  const measured = blocks.some((block) => has(block, "measured"))
    ? lines.flatMap((line) => line.measured)
    : [];
  const rows = lines.flatMap(({ row }) => row ?? []);
  const counts = measured.map(({ count }) => count).filter((count) => count > 1);
  const runs = [
    ...(rows.length > 0 ? [samplesText(rows, "simulated ")] : []),
    ...(counts.length > 0 ? [`${range(counts)} measured runs`] : []),
  ];
  const level = `${levelText(result)} confidence intervals`;
  const widest = Math.max(0, ...blocks.map(({ uncertainty }) => uncertainty));
  const notes =
    runs.length === 0 ? [] : [`Estimates${intervals ? ` with ${level}` : ""} from ${runs.join(" and ")}`];
  if (!intervals && widest > 0)
    notes.push(`All ${level} are within ${roundedUp(100 * widest)}% of their estimates`);
  if (intervals && measured.some(({ count, low }) => count === 1 && low !== null))
    notes.push("Measured intervals are as stated in the data");
  return notes;
}

/** Says what the errors are relative to. */
function errorNotes({ lines }: PrintContext, { blocks, metrics }: Shown): string[] {
  const isMeasured = (metric: string): boolean =>
    lines.some((line) => line.measured.some((one) => one.metric === metric));
  const kinds = new Set(metrics.filter((_, i) => has(blocks[i], "error")).map(isMeasured));
  if (kinds.size === 2)
    return ["Errors of a measured metric are relative to the measurement, and the others to the model"];
  return [...kinds].map((measured) =>
    measured
      ? "Errors are relative to the measurement"
      : "Errors are those of the simulation relative to the model",
  );
}

const toleranceText = (tolerance: Tolerance): string =>
  typeof tolerance === "number" ? `${digits(100 * tolerance)}%` : "its tolerance";

/** Describes a model: its title, the points to which it applies, and its verdicts. */
function modelNote(
  { lines, modelNames, headings }: PrintContext,
  shown: Shown,
  { model, map }: CompareSpec,
): string[] {
  const found = (line: Line): Comparison[] =>
    shown.metrics.flatMap((metric) => applying(line, metric)).filter((one) => one.model === model.id);
  const own = lines.filter((line) => found(line).length > 0);
  if (own.length === 0) return [];
  const scope = shown.parameters.flatMap((parameter) => {
    const valuesIn = (some: readonly Line[]): PointValue[] => [
      ...new Set(some.map(({ point }) => point[parameter.name])),
    ];
    const values = valuesIn(own);
    const isLimited = values.length <= 3 && values.length < valuesIn(lines.filter(({ row }) => row)).length;
    return isLimited ? [values.map((value) => valueTitle(parameter, value)).join(", ")] : [];
  });
  const all = own.flatMap(found);
  // If neither the model nor the simulation has a steady state, there are no numbers to be within a tolerance.
  const verdicts = all.flatMap(({ verdict, unstable }) =>
    verdict === "agrees" && unstable !== null ? [] : [verdict],
  );
  const unstable = all.length - verdicts.length;
  const count = (verdict: string): number => verdicts.filter((one) => one === verdict).length;
  const others = ["differs", "undecided"].filter(count).map((verdict) => `${verdict} in ${count(verdict)}`);
  const entries = map.filter(({ reference }) => shown.metrics.includes(referenceText(reference)));
  const tolerances = [...new Set(entries.map(({ tolerance }) => toleranceText(tolerance)))].join(" or ");
  const heading = modelNames?.get(model.id);
  const name = heading === undefined || heading === model.title ? "Model" : heading;
  const title = (heading === undefined && headings[model.id]) || model.title;
  const cases = (n: number): string => (n === 1 ? "case" : "cases");
  const subject = `${name}${scope.length === 0 ? "" : ` for ${scope.join(" and ")}`}: ${title}`;
  const agreement = `, which agrees with the simulation within ${tolerances} in ${count("agrees")} of ${verdicts.length} ${cases(verdicts.length)}${others.length === 0 ? "" : ` (${others.join(", ")})`}`;
  const isCompared = verdicts.length > 0;
  return [
    isCompared ? `${subject}${agreement}` : subject,
    ...ignoredSettingNotes(own.flatMap(({ row }) => (row ? [[row, model.id] as const] : []))).map(
      ({ text }) => text,
    ),
    ...(unstable === 0
      ? []
      : [
          `In ${unstable} ${isCompared ? "more " : ""}${cases(unstable)}, both the model and the simulation are unstable`,
        ]),
  ];
}

/** Returns the caveats that a reader needs for the printed numbers. */
function caveats({ result, lines, references }: PrintContext, { cells }: Shown): string[] {
  const rows = rowsBeside(
    lines.flatMap(({ row }) => row ?? []),
    references,
  );
  const shown = shownStatistics(references, rows);
  // A point without a mean has its state in its cell.
  const valued = rows.filter(({ state }) => hasMeans(state));
  const varying = varyingIn(valued);
  const points = valued.map(({ point, warnings = [] }) => ({
    label: warnings.length === 0 ? "" : pointLabel(result.study, point, varying),
    warnings,
  }));
  return [
    ...Object.entries(STATE_CAUSES).flatMap(([state, meaning]) =>
      cells.some((row) => row.includes(state)) ? [`${capitalized(state)}: ${meaning}`] : [],
    ),
    ...calibrationNotes(result).map(({ text }) => text),
    ...loadNotes(rows).flatMap(({ code, text }) => (noteConcerns(code, shown) ? text : [])),
    ...originNotes(rows).map(({ text }) => capitalized(text)),
    ...faultNotes(rows),
    ...unsafeNotes(rows).map(capitalized),
    ...captionWarnings(points).map(({ message }) => `Warning: ${message}`),
    ...minorNotes(points),
    ...stallNotes(rows),
    ...(result.complete
      ? []
      : [`Stopped early: ${result.rows.length} of ${result.facts.points} points finished`]),
  ];
}

/** States the user's settings and those of single systems. The comments of a LaTeX table have the defaults too. */
function setupOf({ facts: { setup = [] } }: PrintContext["result"]): string[] {
  const stated = statedNotes(setup).map(({ text }) => text);
  return [
    ...stated,
    ...briefSetupNotes(
      stated.length > 0
        ? setup.filter(({ system, isComputed }) => system !== undefined || isComputed)
        : setup,
    ),
  ];
}

/** Returns the note: the constant parameters, the method, the models, and the caveats. */
export function printNote(context: PrintContext, shown: Shown): string {
  const { blocks, constants } = shown;
  const values = constants.map(
    (one) => `${typeof one.values[0] === "string" ? `${one.title} = ` : ""}${valueTitle(one, one.values[0])}`,
  );
  const sentences = [
    ...(values.length > 0 ? [values.join(", ")] : []),
    ...runNotes(context, shown),
    ...errorNotes(context, shown),
    ...context.result.study.compared.flatMap((spec) => modelNote(context, shown, spec)),
    ...blocks.flatMap(({ notes }) => notes),
    ...caveats(context, shown),
    ...(context.result.facts.notes ?? []).flatMap(({ code, text, metric }) =>
      code === "hidden-model" || context.references.some(({ measure }) => measure === metric) ? text : [],
    ),
    ...setupOf(context.result),
  ];
  return sentences.map((sentence) => `${sentence}.`).join(" ");
}

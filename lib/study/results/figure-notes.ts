/** The sentences of a caption that explain a chart's marks, its models, and its missing points. */
import { shortened } from "../../charts/axis.ts";
import { limitsOf, type ModelPoint, type SeriesInput } from "../../charts/series-input.ts";
import { tickText } from "../../charts/ticks.ts";
import { type Dimension, formatQuantity } from "../../core/units.ts";
import { hasMeans } from "../diagnosis/state.ts";
import type { StudyRow } from "./row.ts";

/** Returns the sentence that explains the stars, given the names of their experiments. */
export function starNotes(experiments: readonly string[]): string[] {
  const names = [...new Set(experiments)].filter((name) => name !== "measured");
  const which = names.length === 0 ? "" : ` (${names.join(", ")})`;
  return experiments.length === 0 ? [] : [`Stars are measurements of a real system${which}`];
}

/** Returns the sentences that explain the points and the stars. */
export const markNotes = (lines: readonly SeriesInput[]): string[] => [
  ...(lines.some(({ simulated = [] }) => simulated.length > 0) ? ["Points are simulated"] : []),
  ...starNotes(
    lines.flatMap(({ measured = [], measuredName = "measured" }) => measured.map(() => measuredName)),
  ),
];

/** A model's line. `label` names its series, and is empty if the chart has only one. */
export interface ModelLine {
  readonly title: string;
  readonly label: string;
  readonly model: readonly ModelPoint[];
}

/** Returns a sentence for each model. It gives the model's series and its saturation points on the x axis. */
export function modelNotes(lines: readonly ModelLine[], dimension: Dimension): string[] {
  const limitText = (at: number): string =>
    dimension === "rate" ? `${tickText(shortened(at))}/s` : formatQuantity(shortened(at), dimension);
  return [...new Set(lines.map(({ title }) => title))].map((title) => {
    const own = [
      ...new Map(lines.filter((one) => one.title === title).map((one) => [one.label, one])).values(),
    ];
    const labels = own.map(({ label }) => label);
    const whose = labels[0] === "" ? "" : ` for ${labels.join(labels[0].includes(", ") ? "; " : ", ")}`;
    const limits = own.flatMap(({ label, model }) =>
      limitsOf(model).map((at) => limitText(at) + (own.length > 1 ? ` (${label})` : "")),
    );
    const saturation = limits.length === 0 ? "" : `, which saturates at ${limits.join(", ")}`;
    return `Lines${whose} show the model “${title}”${saturation}`;
  });
}

/** Returns a note that counts the points without a steady state, by state. */
export function unsteadyNotes(rows: readonly StudyRow[], shown: boolean): string[] {
  const unsteady = rows.filter((row) => !hasMeans(row.state));
  if (unsteady.length === 0) return [];
  const states = [...new Set(unsteady.map((row) => row.state))].map(
    (state) => `${unsteady.filter((row) => row.state === state).length} ${state}`,
  );
  return [
    `No steady state at ${unsteady.length} of ${rows.length} points (${states.join(", ")})${shown ? "" : ", so their simulated values are not shown"}`,
  ];
}

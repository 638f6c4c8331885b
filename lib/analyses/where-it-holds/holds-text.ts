/** States in sentences where a model holds. */

import type { Dimension } from "../../core/units.ts";
import { percent } from "../../core/words.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { Tolerance } from "../../statistics/verdict.ts";
import type { Checked, ValidityRow } from "./agreement.ts";
import { type Axis, bracketText, quantityText } from "./axis.ts";
import { type MissedComponent, missedText } from "./missed-component.ts";
import { type Edge, edgesOf, type Line, regionsOf } from "./regions.ts";

export function toleranceText(tolerance: Tolerance, dimension: Dimension): string {
  const { relative, absolute } =
    typeof tolerance === "number" ? { relative: tolerance, absolute: 0 } : tolerance;
  const texts = [
    ...(relative ? [percent(relative)] : []),
    ...(absolute ? [quantityText(absolute, dimension)] : []),
  ];
  return texts.join(" or ") || "0%";
}

const valueIn = ({ name }: Axis, { row }: Checked): number => row.point[name] as number;

const valueText = (axis: Axis, one: Checked): string => quantityText(valueIn(axis, one), axis.dimension);

export const settingsText = (axes: readonly Axis[], point: PointShape): string =>
  axes.map(({ name, dimension }) => `${name} = ${quantityText(point[name] as number, dimension)}`).join(", ");

function utilizationText({ bottleneck }: ValidityRow): string | null {
  const busy = bottleneck?.utilization?.mean;
  if (busy === undefined) return null;
  return `${Number((100 * busy).toPrecision(2))}% utilization of the ${bottleneck?.resource}`;
}

/** Describes the last point of a region. Along the rate, the utilization comes first. */
function endText(axis: Axis, one: Checked, note: string | null): string {
  const value = settingsText([axis], one.row.point);
  const busy = utilizationText(one.row);
  const [first, ...others] = [...(axis.name === "rate" ? [busy, value] : [value, busy]), note].filter(
    Boolean,
  );
  return others.length === 0 ? `${first}` : `${first} (${others.join("; ")})`;
}

function edgeText(axis: Axis, { holds, inside: [, inside], beyond }: Edge): string {
  if (beyond === null)
    return endText(axis, inside, `undecided ${holds === "below" ? "above" : "below"} that`);
  const bracket = bracketText(valueIn(axis, inside), valueIn(axis, beyond[1]), axis.dimension);
  return endText(axis, inside, `the boundary lies ${bracket}`);
}

/** Describes where the model holds along one parameter, such as "up to 72% utilization of the …". */
export function lineText(line: Line): string {
  const { axis, samples } = line;
  const [, first] = samples[0];
  const [, last] = samples[samples.length - 1];
  const regions = regionsOf(line).map(({ from, to }) => {
    if (to !== null)
      return `${from === null ? "" : `from ${edgeText(axis, from)} `}up to ${edgeText(axis, to)}`;
    if (from !== null)
      return `from ${edgeText(axis, from)} up to the end of the range, ${valueText(axis, last)}`;
    return `over the whole range, from ${settingsText([axis], first.row.point)} to ${endText(axis, last, null)}`;
  });
  if (regions.length > 0) return regions.join(", and again ");
  const open = samples.filter(([, { row }]) => row.verdict === "undecided").length;
  return open === 0
    ? `nowhere ${rangeText(line)}`
    : `at no decided point ${rangeText(line)} (${open} of ${samples.length} points are undecided)`;
}

export const rangeText = ({ axis, samples }: Line): string =>
  `from ${settingsText([axis], samples[0][1].row.point)} to ${valueText(axis, samples[samples.length - 1][1])}`;

/** Says what goes wrong at a point outside the region. */
function failureText(axes: readonly Axis[], row: ValidityRow, missed: MissedComponent | undefined): string {
  const at = `At ${settingsText(axes, row.point)}`;
  if (row.verdict === "overloaded") return `${at}, the system is overloaded, as the model predicts.`;
  if (row.verdict === "inapplicable") return `${at}, the model does not apply: ${row.reason}.`;
  if (row.error === null) return `${at}, ${row.reason}.`;
  const error = `the simulation is ${percent(Math.abs(row.error))} ${row.error > 0 ? "above" : "below"} the model`;
  return `${at}, ${error}.${missed === undefined ? "" : ` ${missedText(missed)}`}`;
}

/** Explains the failure beyond each boundary of one parameter, and at every traced point. */
export function failureTexts(
  axes: readonly Axis[],
  lines: readonly Line[],
  missed: readonly MissedComponent[],
): string[] {
  const rows = [...new Set(lines.flatMap(({ samples }) => samples.map(([, { row }]) => row)))];
  const missedAt = ({ point }: ValidityRow): MissedComponent | undefined =>
    missed.find((one) => one.point === point);
  const beyond = lines.flatMap(edgesOf).flatMap((edge) => edge.beyond?.[1].row ?? []);
  const chosen = rows.filter((row) => missedAt(row) || (axes.length === 1 && beyond.includes(row)));
  const fallback = beyond[0] ?? rows.find(({ verdict }) => verdict !== "inside" && verdict !== "undecided");
  return (chosen.length > 0 ? chosen : fallback ? [fallback] : []).map((row) =>
    failureText(axes, row, missedAt(row)),
  );
}

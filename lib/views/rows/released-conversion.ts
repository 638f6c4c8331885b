/** The guesses about units that remain, because correct programs of released versions rely on them. Do not add any. */
import { carriedBy, type Meaning } from "../../core/cell-units.ts";
import { sharedRow } from "../../core/settings/shared-settings.ts";
import { type Dimension, dimensionOfText, SI_UNIT } from "../../core/units.ts";
import { splitHeading, unitInLabel } from "../../input/tables/written-unit.ts";
import { isLoad, metricInfo } from "../../measure/metrics/metrics.ts";
import { originOf } from "../../results/record-origin.ts";
import { numbersIn, type Row } from "./columns.ts";

/** Whether that version took a column's nonzero values for SI units. */
const SEEMED_SI: Readonly<Partial<Record<Dimension, (values: readonly number[]) => boolean>>> = {
  time: (values) => values.some((one) => one < 0.1) && values.every((one) => one < 10),
  bandwidth: (values) => values.every((one) => one >= 1e5),
  size: (values) => values.some((one) => one >= 1000),
  rate: () => true,
};

/** Returns the dimension of the shared setting or the metric that a column is named after. */
function dimensionByName(name: string): Dimension {
  const metric = name.replace(/[._](?:mean|p[\d.]+)$/, "").replace("responseTime", "commitLatency");
  return (sharedRow(name) ?? (isLoad(metric) ? undefined : metricInfo(metric, [])))?.dimension ?? "one";
}

/** Returns a test for the numbers that could cause a column's conversion. Those of a file must say that they are plain. */
export function mayBeConverted(name: string): (value: number) => boolean {
  const seemedSi = SEEMED_SI[dimensionByName(name)];
  return (value) => value !== 0 && seemedSi?.([value]) === true;
}

/**
 * Returns the dimension of columns that were made in code and are named after a shared setting or a metric, if the
 * caller's label has another unit of it. It warns of that conversion.
 */
export function releasedDimension(
  rows: readonly Row[],
  names: readonly string[],
  label: string,
): Dimension | undefined {
  const { dimension = "one", factor, text } = { ...unitInLabel(label) };
  const isConverted = (name: string): boolean =>
    dimensionByName(name) === dimension &&
    !rows.some((row) => carriedBy(row, name) ?? originOf(row)?.has(name)) &&
    SEEMED_SI[dimension]?.(numbersIn(rows, name).filter(Boolean)) === true;
  if (
    factor !== 1 &&
    dimension !== "one" &&
    names.includes("estimate") &&
    rows[0]["unit"] === SI_UNIT[dimension]
  )
    console.error(
      `plot: Warning: estimate was changed, so it is drawn as it is; if it is still in ${SI_UNIT[dimension]}, pass yUnit: "${text}", and otherwise change the rows' unit`,
    );
  if (factor === 1 || !names.some(isConverted)) return undefined;
  const [name] = names;
  const base = SI_UNIT[dimension];
  console.error(
    `plot: Warning: ${name} is converted from ${base} to ${text}, which is a guess; name the column "${name} (${base})" to confirm it, or "${name} (${text})" to draw it as it is`,
  );
  return dimension;
}

/**
 * Whether columns are taken for plain numbers, and scaled to a label such as `Busy (%)` or `Requests (k)`, although
 * nothing states that. It warns of that conversion.
 */
export function isReleasedMultiple(columns: Readonly<Record<string, Meaning>>, label: string): boolean {
  const { text = "", dimension, factor } = { ...unitInLabel(label) };
  const [name] = Object.keys(columns);
  const isStated = (one: Meaning): boolean => one.dimension !== undefined || one.unit?.dimension === "one";
  // An axis does not know a spelling such as `percent`.
  const scales = dimension === "one" && factor !== 1 && dimensionOfText(`1 ${text}`) === "one";
  if (!scales || name === undefined || Object.values(columns).some(isStated)) return false;
  const { words } = splitHeading(name);
  console.error(
    `plot: Warning: ${name} is converted from a plain number to ${text}, which is a guess; name the column "${words} (1)" to confirm it, or "${words} (${text})" to draw it as it is`,
  );
  return true;
}

/** Keeps a caller's curves on the rows, whatever units the axes have. A function takes and returns the columns' own units. */
import type { Meaning } from "../../core/cell-units.ts";
import { mapValues } from "../../core/collections/records.ts";
import { DomainError, orElse, UnstableError } from "../../core/errors.ts";
import { splitHeading } from "../../input/tables/written-unit.ts";
import type { FormulaCurve } from "../plots/curves.ts";
import { formulaAt, isFormula, outputFor, type PointCurve, plainName } from "../plots/curves.ts";
import type { AnyPoint, SweepPlotOptions } from "../plots/sweep-options.ts";
import { isQuantity, namesOf, numberIn, type Row, valuesIn } from "./columns.ts";
import { meaningOf } from "./meanings.ts";

/** The rows of a chart, before and after they were converted to the units of its axes. */
export interface ConvertedRows {
  readonly given: readonly Row[];
  readonly rows: readonly Row[];
  /** The meanings of the converted columns. */
  readonly meanings: Readonly<Record<string, Meaning>>;
  /** The columns that identify a point. */
  readonly keys: readonly string[];
  /** The rows of each series, in a scatter plot. A curve joins them, so it may depend only on x there. */
  readonly scattered?: readonly (readonly Row[])[];
  readonly x: string;
  readonly y: string;
}

/** A curve within this ratio of its rows lies on them, and one beyond its square misses them. */
const NEAR = 2;

/** Returns the size of a column's own unit in SI units. A number without a written unit is in SI units. */
const ownFactor = ({ given }: ConvertedRows, name: string): number =>
  (isQuantity(given, name) && meaningOf(given, name).unit?.factor) || 1;

const axisFactor = (chart: ConvertedRows, name: string): number =>
  chart.meanings[name]?.unit?.factor ?? ownFactor(chart, name);

/** Returns the number that converts a column from the unit of its axis to its own. */
const toOwn = (chart: ConvertedRows, name: string): number =>
  axisFactor(chart, name) / ownFactor(chart, name);

/** Adds the other columns to a point: those of its row, or between the rows those that never change. */
function completer({ rows, keys }: ConvertedRows): (point: AnyPoint) => AnyPoint {
  const keyOf = (point: AnyPoint): string =>
    JSON.stringify(keys.map((name) => numberIn(point, name) ?? point[name]));
  const cellsOf = (row: Row, names: readonly string[]): AnyPoint =>
    Object.fromEntries(names.map((name) => [name, numberIn(row, name) ?? row[name]]));
  const names = namesOf(rows);
  const byKey = new Map(rows.map((row) => [keyOf(row), row]));
  const fixed = cellsOf(
    rows[0],
    names.filter((name) => valuesIn(rows, name).length === 1),
  );
  return (point) => {
    const row = byKey.get(keyOf(point));
    return { ...(row ? cellsOf(row, names) : fixed), ...point };
  };
}

const scaled = (value: unknown, factor: number): unknown =>
  typeof value === "number" && factor !== 1 ? Number((value * factor).toPrecision(15)) : value;

function ofFormula(where: string, formula: FormulaCurve, chart: ConvertedRows): PointCurve {
  const { meanings, y } = chart;
  const wordsOf = (name: string): string => splitHeading(name).words;
  const output = outputFor(
    where,
    formula,
    wordsOf(y),
    meanings[y]?.unit?.dimension ?? meanings[y]?.dimension,
  );
  const columns = new Map(namesOf(chart.rows).map((name) => [plainName(wordsOf(name)), name]));
  const factors = new Map([...columns.values(), y].map((name) => [name, axisFactor(chart, name)]));
  const curve = (point: AnyPoint): number | undefined => {
    const inputs = Object.keys(formula.inputs).map((name) => columns.get(plainName(name)));
    // Between the rows, a column that is not on the axis has no value.
    if (inputs.some((column) => column !== undefined && !(column in point))) return undefined;
    const read = (name: string): unknown => {
      const column = columns.get(plainName(name));
      return column && scaled(point[column], Number(factors.get(column)));
    };
    return formulaAt(where, formula, output, read) / Number(factors.get(y));
  };
  return curve;
}

/** Returns the typical factor by which a curve misses the rows, which is at least 1. */
function missOf(
  curve: PointCurve,
  { rows, y }: ConvertedRows,
  complete: (point: AnyPoint) => AnyPoint,
): number {
  const misses = [rows[0], rows[rows.length >> 1], rows[rows.length - 1]].map((row) => {
    const value = orElse([DomainError, UnstableError], undefined, () => curve(complete(row)));
    return Math.abs(Math.log(Number(value) / Number(numberIn(row, y))));
  });
  return Math.exp(misses.filter(Number.isFinite).sort((a, b) => a - b)[misses.length >> 1]);
}

/** Most rows at which a curve is tried. */
const MAX_TRIED = 50;

/** Whether a curve's value at one x depends on the other cells of a row. */
function readsOthers(curve: PointCurve, { rows, x }: ConvertedRows): boolean {
  const stride = Math.ceil(rows.length / MAX_TRIED);
  const values = rows
    .filter((_, i) => i % stride === 0 || i === rows.length - 1)
    .map((row) => {
      const cells = Object.fromEntries(
        namesOf([row]).map((name) => [name, numberIn(row, name) ?? row[name]]),
      );
      return orElse([DomainError], undefined, () => curve({ ...cells, [x]: numberIn(rows[0], x) }));
    });
  return new Set(values.filter(Number.isFinite)).size > 1;
}

/** Returns the options `curves` and `model`, as functions of a point in the units of the axes. */
export function curvesOnAxes(
  where: string,
  { curves, model, transform }: SweepPlotOptions,
  chart: ConvertedRows,
): Pick<SweepPlotOptions, "curves" | "model"> {
  if (curves === undefined && model === undefined) return {};
  const complete = completer(chart);
  const factors = new Map(namesOf(chart.given).map((name) => [name, toOwn(chart, name)]));
  // A transform has its own unit, in which curves are drawn as they are.
  const ofValue = transform ? 1 : 1 / Number(factors.get(chart.y));
  const converted =
    (curve: (point: AnyPoint, metric: string) => unknown) =>
    (point: AnyPoint, metric = chart.y): number | undefined => {
      const own = mapValues(complete(point), (value, name) => scaled(value, factors.get(name) ?? 1));
      return scaled(curve(own, metric), ofValue) as number | undefined;
    };
  const checked = (label: string, curve: (point: AnyPoint, metric: string) => unknown): PointCurve => {
    const asGiven = ((point) => curve(point, chart.y)) as PointCurve;
    const isConverted = [...factors.values()].some((factor) => factor !== 1);
    if (
      isConverted &&
      missOf(converted(curve), chart, complete) > NEAR ** 2 &&
      missOf(asGiven, chart, complete) < NEAR
    )
      console.error(
        `${where}: Warning: ${label} misses the rows by the conversion of an axis; a function takes and returns the columns' own units, so remove its factor`,
      );
    return converted(curve);
  };
  const onAxes = (curve: NonNullable<typeof curves>[string], label: string): typeof curve => {
    if (typeof curve !== "function") return curve;
    const ofLaw = isFormula(curve) && ofFormula(`${where}: the curve ${label}`, curve, chart);
    const drawn: PointCurve = ofLaw
      ? (point) => ofLaw(complete(point))
      : checked(`the curve ${label}`, curve as PointCurve);
    const zigzags = chart.scattered?.some((rows) => readsOthers(drawn, { ...chart, rows }));
    return Object.assign(drawn, {
      variesBySeries: readsOthers(drawn, chart),
      isOfMetric: Boolean(ofLaw),
      ...(zigzags && {
        refusal: "it reads another column that differs between the rows; name that column as series",
      }),
    });
  };
  return {
    ...(curves && { curves: mapValues(curves, onAxes) }),
    ...(typeof model === "function" && {
      model: isFormula(model) ? (onAxes(model, "model") as PointCurve) : checked("model", model),
    }),
  };
}

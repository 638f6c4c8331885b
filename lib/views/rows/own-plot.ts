/** Charts rows that have no whole result behind them. */

import type { Chart } from "../../charts/chart.ts";
import { withUnitTexts } from "../../core/cell-units.ts";
import { isFields, mapValues } from "../../core/collections/records.ts";
import { UsageError } from "../../core/errors.ts";
import { withOriginOf } from "../../results/record-origin.ts";
import type { PlotRow, PlotSource } from "../plots/source.ts";
import type { SweepPlotOptions } from "../plots/sweep-options.ts";
import { type DerivedAxis, sweepPlot } from "../plots/sweep-plot.ts";
import { inOneUnit, inSeveralUnits, limitOn, type ReadAxis, readAxis } from "./axis-units.ts";
import { isQuantity, isTimestamp, namesOf, numberIn, type Row, withElapsedTime } from "./columns.ts";
import { curvesOnAxes } from "./own-curves.ts";
import { MAX_PANELS, panelsFor } from "./panels.ts";
import { Roles } from "./roles.ts";
import { rowSource } from "./row-source.ts";

const WHERE = "plot";
/** The key that tells rows apart if nothing else does. */
const ROW = "row number";

/** The roles that a call gives to columns. */
export interface Call {
  readonly y: readonly string[];
  /** The columns of the series, the panels, and the selections. */
  readonly named: readonly string[];
  readonly isScatter: boolean;
  /** False if no other column may split the rows. */
  readonly splits: boolean;
}

/** Reads the unit of each column that the options put on an axis or select from. Returns the options in those units. */
function withUnits(
  given: readonly Row[],
  x: string,
  y: readonly string[],
  options: SweepPlotOptions,
): Pick<ReadAxis, "meanings" | "notes"> & {
  readonly rows: readonly Row[];
  readonly options: SweepPlotOptions;
} {
  const {
    yUnit,
    yDimension,
    headings = {},
    xRange = [],
    yRange = [],
    knees = [],
    target,
    transform,
    baseline,
  } = options;
  const at = withUnitTexts(options.at ?? {});
  const { xLabel = headings[x], yLabel = headings[y[0]] } = options;
  // A baseline makes ratios, so the label's unit is no longer that of the column.
  const label = baseline === undefined ? yLabel : undefined;
  const request = { label, unit: yUnit, dimension: yDimension, limits: [yRange, target?.y].flat() };
  const values = readAxis(given, y, { ...request, isTransformed: transform !== undefined });
  const axes = mapValues({ [x]: [], ...baseline, ...at }, (selected, name) => {
    const own = name === x && {
      label: xLabel,
      limits: [selected, xRange, knees.map((knee) => knee.x)].flat(),
    };
    return readAxis(
      given,
      [name].filter(() => isQuantity(given, name)),
      { limits: [selected].flat(), ...own },
    );
  });
  const all = [values, ...Object.values(axes)];
  const limits = {
    at: mapValues(at, (selected, name) => limitOn(axes[name], selected)),
    ...(isFields(baseline) && { baseline: mapValues(baseline, (value, name) => limitOn(axes[name], value)) }),
    xRange: limitOn(axes[x], options.xRange),
    knees: options.knees?.map((knee) => ({ ...knee, x: limitOn(axes[x], knee.x) })),
    ...(values.unit &&
      !transform && {
        yRange: limitOn(values, options.yRange),
        target: target && { ...target, y: limitOn(values, target.y) },
        yUnit: undefined,
        yDimension: undefined,
      }),
  };
  return {
    rows: given.map(
      (row, i): Row =>
        withOriginOf(row, Object.assign({ ...row, [ROW]: i + 1 }, ...all.map(({ cells }) => cells[i]))),
    ),
    meanings: Object.assign({}, ...all.map(({ meanings }) => meanings)),
    notes: all.flatMap(({ notes }) => notes),
    options: { ...options, ...limits } as SweepPlotOptions,
  };
}

/** Returns an x axis that shows a column which is not a key. */
function columnAxis(source: PlotSource, name: string): DerivedAxis {
  const { title, dimension } = source.metric(WHERE, name);
  const position = (row: PlotRow): number | undefined => row.estimate(name)?.mean;
  return { axis: { name: title, dimension }, simulated: position, predicted: position };
}

export function plotOwn(
  given: readonly Row[],
  { y, named, isScatter, splits }: Call,
  asked: SweepPlotOptions,
): Chart {
  if (asked.quantiles ?? asked.whisker)
    throw new UsageError(
      `${WHERE}: rows give only means; compute each percentile first, or call the plot of a result`,
    );
  const dated = inOneUnit(given, inSeveralUnits(given));
  // A list of values in `at`, or a baseline, leaves its column free for the axis.
  const taken = named.filter((name) => !(name in { ...asked.baseline }) && !Array.isArray(asked.at?.[name]));
  const unused = namesOf(dated).filter((name) => ![...y, ...taken].includes(name));
  const usual = (): string | undefined =>
    isScatter
      ? unused.find((name) => isQuantity(dated, name) || isTimestamp(dated, name))
      : new Roles(dated, y, taken).defaultX();
  const { x = usual() ?? unused[0] ?? ROW } = asked;
  const usesX =
    asked.xRange ?? asked.xLabel ?? asked.curves ?? asked.model ?? asked.at?.[x] ?? asked.baseline?.[x];
  const [timed, elapsed] = withElapsedTime(dated, x, usesX !== undefined);
  const isNumeric = isQuantity(timed, x);
  if (isScatter && !isNumeric)
    throw new UsageError(`${WHERE}: scatter needs a column of numbers for x, got ${x}`);
  const placed = timed.filter((row) => !isNumeric || numberIn(row, x) !== undefined);
  // A curve connects the points of a scatter plot in the order of the rows.
  if (isScatter && (asked.curves || asked.model))
    placed.sort((a, b) => Number(numberIn(a, x)) - Number(numberIn(b, x)));
  const roles = new Roles(placed, y, named);
  const along = isScatter ? ROW : (splits && !asked.bars && roles.driverOf(x)) || x;
  const hasSeries = asked.series !== undefined;
  const lines = !splits
    ? []
    : isScatter
      ? roles.categories().slice(0, Number(!hasSeries))
      : roles.splitting(along, hasSeries, Object.keys(asked.at ?? {}));
  const { rows, meanings, notes, options } = withUnits(placed, x, y, asked);
  const lacking = timed.length - placed.length;
  const keys = namesOf(rows).filter((name) => [along, ...named, ...lines].includes(name));
  const seriesOf = (row: Row): string => JSON.stringify(keys.map((name) => name !== ROW && row[name]));
  const scattered = isScatter && { scattered: [...Map.groupBy(rows, seriesOf).values()] };
  const curves = curvesOnAxes(WHERE, asked, {
    given: placed,
    rows,
    meanings,
    keys,
    x,
    y: y[0],
    ...scattered,
  });
  const source = rowSource(rows, {
    keys,
    y,
    meanings: { ...meanings, ...elapsed },
    others: roles.varying.filter((name) => name !== x),
    notes: [
      ...notes,
      ...roles.changingAlong(along, lines).map((name) => `Points of one line also differ in ${name}`),
      ...(lacking > 0 ? [`${lacking} of ${timed.length} rows have no ${x}, and are left out`] : []),
    ],
  });
  const isCategory = along === "node" && source.rows.length <= MAX_PANELS && options.panels === undefined;
  const chosen = { ...(isCategory && { bars: true }), ...options, ...curves, x: along, y };
  const layout = { ...panelsFor(source, chosen), ...chosen };
  const isUnknown = (name: string): boolean => (elapsed[name] ?? meanings[name])?.dimension === undefined;
  const isLiteral = { x: isUnknown(x), y: y.every(isUnknown) && options.yDimension === undefined };
  return along === x
    ? sweepPlot(WHERE, { ...source, isLiteral }, layout)
    : sweepPlot(
        WHERE,
        { ...source, isLiteral, isScatter },
        { ...layout, along: "swept" },
        columnAxis(source, x),
      );
}

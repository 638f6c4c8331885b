/** Turns the rows of one panel into lines: a simulated line and a model's curve for each series and metric. */
import {
  type EstimatePoint,
  hasPrediction,
  limitsOf,
  type ModelPoint,
  type SeriesInput,
  type Support,
} from "../../charts/figures/series-input.ts";
import { orElse, show, UnstableError } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import { inputAt } from "../../measure/comparison/bound-inputs.ts";
import { judgedState } from "../../measure/comparison/verdicts.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { beyondSweep } from "../beyond-sweep.ts";
import { type Curve, formulaAt, isFormula, outputFor } from "./curves.ts";
import { pointLabel, valueLabel } from "./figure-text.ts";
import { curveOf, denseSamples, type Sample } from "./model-curve.ts";
import { type Witness, withoutRefutedLimits } from "./refuted-limits.ts";
import { type Rival, rowsFor } from "./rival-models.ts";
import {
  groupRows,
  type ModelValue,
  type PlotMetric,
  type PlotRow,
  selectRows,
  varyingIn,
} from "./source.ts";
import { outlastsOverload } from "./study-source.ts";
import { CLUSTER_SIZES } from "./sweep-layout.ts";
import { metricLabel } from "./sweep-legend.ts";
import type { SweepContext } from "./sweep-plot.ts";
import { estimatePoint, gapsOf } from "./sweep-points.ts";

/** A line of the chart, and the facts that its caption and its axes need. */
export interface Line {
  readonly input: SeriesInput;
  /** The name of the series in the caption, such as `n = 3`. */
  readonly label?: string;
  /** The title of the line's model, or of each category's model if they differ in a dot plot. */
  readonly titles?: readonly { readonly title: string; readonly category?: string }[];
  /** The model's values at the swept points. The values between them may diverge. */
  readonly swept: readonly number[];
  /** The name of a caller's curve, and the reason for its first missing value. */
  readonly curve?: { readonly name: string; readonly failure: string | undefined };
}

/** Returns the parameter that heads the legend, if every series is one of its values. */
export const legendParameter = ({ source, series, options }: SweepContext): string | undefined =>
  source.hasLegendHeading && series.length === 1 && options.curves === undefined ? series[0] : undefined;

/** Calls a user's function. Calling a model that has no steady state throws, which counts as unstable. */
function valueOrUnstable(evaluate: () => number | null | undefined): ModelValue {
  return orElse([UnstableError], "unstable", () => {
    const value = evaluate();
    return typeof value === "number" && Number.isFinite(value) ? value : undefined;
  });
}

function unstableReason(value: ModelValue): string | null {
  if (typeof value !== "string" || value === "inapplicable") return null;
  return value === "unstable" ? "no steady state" : value;
}

const isSimulated = ({ experiment }: PlotRow): boolean => experiment === undefined;

/** Builds the lines of one panel from its simulated and measured rows. */
export function linesOf(context: SweepContext, rows: readonly PlotRow[]): Line[] {
  const each = groupRows(rows, context.series).flatMap((group) =>
    context.metrics.flatMap((metric) => metricLines(context, group, metric)),
  );
  const own = context.categories === null ? withSharedModels(each, context.rows[0]) : each;
  const curves = Object.entries(context.options.curves ?? {}).flatMap(([name, curve]) =>
    curveLines(context, rows.filter(isSimulated), name, curve, own[0].input.measure ?? ""),
  );
  return [...own, ...curves];
}

/** Builds the line of a caller's curve, or a line for each series if its values differ between them. */
function curveLines(
  context: SweepContext,
  rows: readonly PlotRow[],
  name: string,
  curve: Curve,
  measure: string,
): Line[] {
  const where = `plot: the curve ${name}`;
  const [{ key, dimension }] = context.metrics;
  if (!isFormula(curve) && curve.refusal)
    return [{ input: { name, measure }, swept: [], curve: { name, failure: curve.refusal } }];
  const { baseline, transform } = context.options;
  const plainAt = ({ point, study }: PlotRow, changes: PointShape): unknown => {
    const at = { ...point, ...changes };
    if (!isFormula(curve)) return curve(at);
    const read = (input: string, unit?: Dimension): unknown => {
      if (input === "rate" && study?.row.workload.load && "load" in changes)
        return Number(at["load"]) * study.row.workload.load.capacity;
      return at[input] ?? (study && unit && inputAt(study.row, input, unit));
    };
    const output = outputFor(where, curve, key, baseline ? undefined : dimension);
    return formulaAt(where, curve, output, read, study && outlastsOverload(key, [study.row.system.protocol]));
  };
  const [base] = baseline ? selectRows(where, context.source, baseline, "baseline") : [];
  const ofBase = Object.fromEntries(Object.keys(baseline ?? {}).map((one) => [one, base.point[one]]));
  const valueAt = (row: PlotRow, changes: PointShape): unknown => {
    const value = plainAt(row, changes);
    if (typeof value !== "number" || !(isFormula(curve) || curve.isOfMetric)) return value;
    const relative = base ? value / Number(plainAt(row, { ...changes, ...ofBase })) : value;
    return transform ? transform(relative, { ...row.point, ...changes }) : relative;
  };
  const atFirstX = groupRows(rows, context.series).map(([row]) =>
    valueOrUnstable(() => valueAt(row, { [context.x]: rows[0].point[context.x] }) as number),
  );
  const varies = (isFormula(curve) ? undefined : curve.variesBySeries) ?? new Set(atFirstX).size > 1;
  const isOfSeries = context.series.length > 0 && varies;
  return groupRows(rows, isOfSeries ? context.series : []).map((group): Line => {
    let failure: string | undefined;
    const evaluate = (row: PlotRow, changes: PointShape): ModelValue =>
      valueOrUnstable(() => {
        const value = valueAt(row, changes);
        if (!Number.isFinite(value))
          failure ??= `it returned ${show(value)} at ${pointLabel(context.source, row.point, [context.x])}`;
        return value as number;
      });
    const perValue = groupRows(group, [context.x]).map(([row]) => row);
    const { swept, ...model } = modelOf(context, perValue, evaluate, true);
    const names = isOfSeries
      ? { name: seriesName(context, group[0].point), measure: `${measure} ${name}`.trim() }
      : { name, measure };
    return { input: { ...names, ...model }, swept, curve: { name, failure } };
  });
}

function seriesName(context: SweepContext, point: PointShape): string {
  const heading = legendParameter(context);
  return heading === undefined
    ? pointLabel(context.source, point, context.series)
    : valueLabel(context.source, heading, point[heading]);
}

/** Builds the line of one series and metric. Each model and experiment after the first gets a separate line. */
function metricLines(context: SweepContext, group: readonly PlotRow[], metric: PlotMetric): Line[] {
  const { source, options, metrics } = context;
  const { model, transform = (value: number): number => value } = options;
  const evaluate = (row: PlotRow, changes: PointShape): ModelValue => {
    const point = { ...row.point, ...changes };
    if (model !== undefined) return valueOrUnstable(() => model(point, metric.key));
    const value = options.models === false ? undefined : row.predict?.(metric.key, changes);
    return typeof value === "number" ? valueOrUnstable(() => transform(value, point)) : value;
  };
  // On a derived axis, a curve may bend back, so its points are connected in the order of the swept values.
  const swept = ({ point }: PlotRow): number => Number(point[context.x]);
  const inOrder = context.derived ? [...group].sort((a, b) => swept(a) - swept(b)) : group;
  const predictedAt = (row: PlotRow): { predicted?: number } => {
    const predicted = context.derived && isSimulated(row) ? evaluate(row, {}) : undefined;
    return typeof predicted === "number" ? { predicted } : {};
  };
  const pointsOf = (name?: string): EstimatePoint[] =>
    inOrder
      .filter((row) => row.experiment === name)
      .flatMap((row) =>
        estimatePoint(context, row, metric).map((one) =>
          row.isFitted ? { ...one, fitted: true } : { ...one, ...predictedAt(row) },
        ),
      );
  const [first, ...further] = [...new Set(group.flatMap(({ experiment }) => experiment ?? []))]
    .map((measuredName) => ({ measuredName, measured: pointsOf(measuredName) }))
    .filter(({ measured }) => measured.length > 0);
  const [{ point }] = group;
  const label = pointLabel(source, point, context.series);
  const series = seriesName(context, point);
  const measure = metricLabel(metric, metrics);
  const withModel = (input: SeriesInput, rival?: Rival): Line => {
    const { swept, ...curve } = modelOf(context, rival ? rowsFor(rival, group) : group, evaluate);
    const titles = rival ? [rival] : modelTitles(context, group, metric);
    const verdicts = (rival ? rowsFor(rival, group) : group).map(
      (row) => !model && row.verdict?.(metric.key),
    );
    const doubt = verdicts.some((verdict) => verdict && verdict !== "agrees") && { agrees: false };
    const support = supportOf(context, rival ? rowsFor(rival, group) : group, curve.model, metric);
    return {
      input: { name: series, ...input, ...curve, ...(input.simulated && doubt), ...(support && { support }) },
      label,
      titles: model ? [] : titles,
      swept,
    };
  };
  const [primary, ...others] = context.rivals.get(metric.key) ?? [];
  return [
    withModel(
      {
        measure,
        simulated: pointsOf(),
        keepsOrder: context.derived !== undefined,
        isScatter: source.isScatter === true,
        ...gapsOf(context, group, metric),
        ...first,
        ...(primary && { modelName: primary.title }),
      },
      primary,
    ),
    ...others.map((rival) => withModel({ measure: `${measure} ${rival.title}`.trim() }, rival)),
    ...further.map((one) => ({
      input: { name: series, measure: `${measure} ${one.measuredName}`.trim(), ...one },
      swept: [],
    })),
  ];
}

/** The parameters that only change the waits, which a request that is alone cannot confirm. */
const LOADS = ["rate", "load", "users", "think"];

/** Checks the part of a model's curve that `along` draws beyond the simulated points. */
function supportOf(
  { x, options, derived }: SweepContext,
  group: readonly PlotRow[],
  model: readonly ModelPoint[],
  { key }: PlotMetric,
): Support | undefined {
  const rows = group.filter((row) => isSimulated(row) && row.study);
  if (typeof options.along !== "object" || derived || rows.length === 0) return undefined;
  const base = options.model || LOADS.includes(x) ? undefined : rows.find((row) => row.modelTitle?.(key));
  return beyondSweep(
    rows.map(({ point }) => Number(point[x])),
    model.flatMap((point) => ("y" in point ? point.x : [])),
    (value) => base?.trace?.(key, { [x]: value }),
  );
}

function modelTitles(
  { source, categories, x }: SweepContext,
  group: readonly PlotRow[],
  { key }: PlotMetric,
): NonNullable<Line["titles"]> {
  const each = group.flatMap((row) => {
    const title = row.modelTitle?.(key);
    return title === undefined ? [] : [{ title, category: pointLabel(source, row.point, [x]) }];
  });
  const distinct = [...new Set(each.map(({ title }) => title))];
  if (categories !== null && distinct.length > 1) return each;
  return distinct.length === 0 ? [] : [{ title: distinct.join("” or “") }];
}

/** Describes a row at the position `at` on the axis of `x`, if its runs have decided whether it is overloaded. */
function witnessOf({ study }: PlotRow, x: string, at: number): Witness[] {
  if (study === undefined) return [];
  const state = judgedState(study.row);
  const served = x === "rate" ? study.row.measures["throughput"]?.mean : undefined;
  return state === "steady" || state === "unstable"
    ? [{ x: at, isOverloaded: state === "unstable", served }]
    : [];
}

/**
 * Samples the model of one line. It is evaluated between the swept values only if no other parameter changes
 * along the line, because the values of that parameter would be unknown there.
 */
function modelOf(
  context: SweepContext,
  group: readonly PlotRow[],
  evaluate: (row: PlotRow, changes: PointShape) => ModelValue,
  dependsOnXOnly = false,
): ReturnType<typeof curveOf> & Pick<Line, "swept"> {
  const { x, categories, derived, options, source } = context;
  const { along } = options;
  const positionOf = ({ point }: PlotRow): number => categories?.indexOf(point[x]) ?? (point[x] as number);
  const rows = group.filter(isSimulated);
  if (rows.length === 0) return { model: [], modelGaps: [], swept: [] };
  const byValue = new Map(rows.map((row) => [positionOf(row), row]));
  const base = rows.find((row) => context.metrics.some(({ key }) => row.modelTitle?.(key))) ?? rows[0];
  const pointAt = (at: number): [PlotRow, PointShape] => {
    const row = byValue.get(at);
    return row === undefined ? [base, { [x]: at }] : [row, {}];
  };
  const sampleAt = (at: number): Sample[] => {
    const y = evaluate(...pointAt(at));
    const prediction = {
      outputs: typeof y === "number" ? { y } : null,
      unstable: unstableReason(y),
    };
    return y === undefined ? [] : [{ x: at, prediction }];
  };
  const given = [...(typeof along === "object" ? along : byValue.keys())]
    .sort((a, b) => a - b)
    .flatMap(sampleAt);
  const isFree = categories === null && (dependsOnXOnly || varyingIn(rows).every((name) => name === x));
  const reach = group.filter((row) => !isSimulated(row)).map(positionOf);
  const axis = {
    dimension: source.unitOf(x),
    log: context.xScale === "log",
    reach,
    isClusterSize: CLUSTER_SIZES.includes(x),
  };
  const whole = curveOf(isFree && along === undefined ? denseSamples(given, axis, sampleAt) : given, "y");
  const witnesses = dependsOnXOnly ? [] : rows.flatMap((row) => witnessOf(row, x, positionOf(row)));
  const curve = { ...whole, model: withoutRefutedLimits(whole.model, witnesses, [...byValue.keys()]) };
  const swept = given.flatMap(({ prediction }) => prediction.outputs?.y ?? []);
  // A model that applies to only one point of a line would be a stray dash.
  if (categories === null && curve.model.length === 1 && curve.modelGaps.length > 1)
    return { model: [], modelGaps: [], swept: [] };
  if (derived === undefined) return { ...curve, swept };
  const position = (at: number): number[] =>
    [derived.predicted(...pointAt(at))].filter((to): to is number => typeof to === "number");
  // A load beyond the saturation point is never achieved, so it must not stretch the axis.
  const limits = limitsOf(curve.model);
  const reached = curve.model.filter((point) => "y" in point || limits.includes(point.x));
  return {
    model: reached.flatMap((point) => position(point.x).map((x): ModelPoint => ({ ...point, x }))),
    modelGaps: curve.modelGaps.flatMap(position),
    swept,
  };
}

/** Longest title of a model that still serves as the label of its line. */
const MAX_LABEL = 24;

/** Replaces a model that predicts the same for all series with one line, which belongs to none of them. */
function withSharedModels(lines: readonly Line[], { study }: PlotRow): Line[] {
  const series = new Set(lines.map(({ input }) => input.name)).size;
  const keyOf = ({ input: { measure }, titles, swept }: Line): string =>
    JSON.stringify([measure, titles?.[0]?.title, swept]);
  const modeled = lines.filter(({ input }) => hasPrediction(input));
  const alike = (line: Line): Line[] => modeled.filter((other) => keyOf(other) === keyOf(line));
  const hasPoints = lines.some(({ input }) => input.simulated?.length);
  const shared = hasPoints && series > 1 ? modeled.filter((line) => alike(line).length === series) : [];
  const single = shared
    .filter((line) => line === alike(line)[0])
    .map((line): Line => {
      const { model = [], modelGaps = [], measure = "", simulated, support } = line.input;
      const title = line.titles?.[0]?.title ?? "model";
      const isDefault = study?.result.study.compared.some(
        (spec) => spec.protocols && spec.model.title === title,
      );
      const name = isDefault || (title.length > MAX_LABEL && shared.length === series) ? "model" : title;
      const input = {
        name,
        measure: simulated ? measure : (lines[0].input.measure ?? ""),
        model,
        modelGaps,
        ...(support && { support }),
        isShared: true,
      };
      return { ...line, label: "", input };
    });
  const rest = lines.map((line) =>
    shared.includes(line) ? { ...line, input: { ...line.input, model: [], modelGaps: [] } } : line,
  );
  return [...rest, ...single];
}

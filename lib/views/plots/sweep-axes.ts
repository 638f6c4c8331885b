/** Chooses the scales and units of a sweep's axes. */
import { type AxisInput, nameAndUnit } from "../../charts/axis.ts";
import { type AxisUse, type Coordinated, FOR_COORDINATES } from "../../charts/coordinates.ts";
import type { SeriesInput } from "../../charts/figures/series-input.ts";
import { extent } from "../../charts/ticks.ts";
import type { Dimension } from "../../core/units.ts";
import { type AxisUnit, axisUnit } from "./figure-notes.ts";
import { axisName, headingOf, isFraction, protocolTitle, scaleOf } from "./figure-text.ts";
import { rangeOf, unitIn } from "./finishing.ts";
import { nameAsLabel } from "./source.ts";
import { axisTitle } from "./sweep-legend.ts";
import type { SweepPlotOptions } from "./sweep-options.ts";
import type { SweepContext } from "./sweep-plot.ts";

/** Ratio between the ends of a line from which a log axis visibly bends it. */
const STEEP = 5;
/** Ratio between values from which the smaller ones cannot be read on a linear axis. */
const WIDE = 15;

/** Returns the unit of an axis of fractions, unless the caller has named or changed the axis. */
function inPercent(values: readonly number[], options: SweepPlotOptions, axis: "x" | "y"): { unit?: string } {
  const isChanged = options[`${axis}Label`] !== undefined || `${axis}axis` in (options.layout ?? {});
  const fits = values.every((value) => value === 0 || (value >= 1e-5 && value <= 1));
  return fits && !isChanged ? { unit: "%" } : {};
}

/** Whether a line spans most of all values, and is closer to straight on a linear axis than on a logarithmic one. */
function risesSteadily(line: readonly number[], all: readonly number[]): boolean {
  const sorted = [...line].sort((a, b) => a - b);
  const [low, middle, high] = [0, sorted.length >> 1, sorted.length - 1].map((i) => sorted[i]);
  const isTall = line.length > 2 && high > STEEP * low && STEEP * high > all[all.length - 1];
  return isTall && middle ** 2 > (Math.sqrt(low * high) * (low + high)) / 2;
}

/** Chooses the scale of a swept axis. Evenly spaced values stay linear, however far they reach. */
export function parameterScale(
  values: readonly number[],
  dimension: Dimension,
  { layout }: SweepPlotOptions,
): "linear" | "log" {
  const sorted = [...new Set(values)].sort((a, b) => a - b);
  const [low, high] = extent(sorted);
  const isEven =
    sorted.length > 3 && Math.abs(sorted[sorted.length >> 1] - (low + high) / 2) < (high - low) / 5;
  return isEven && layout === undefined ? "linear" : scaleOf(values, dimension);
}

/** Whether `yLabel` titles the metric. Rows of categories have it on their x axis. */
const labelsMetricAsY = ({ categories, options, source }: SweepContext): boolean =>
  categories === null || options.bars === "vertical" || source.labelsColumns === true;

export type MetricAxis = AxisInput & { readonly scale: "linear" | "log" };

/**
 * Describes the axis of the metrics, given the values that decide its scale and those of each line.
 *
 * @param uses the uses of this axis by a layout
 */
export function metricAxis(
  where: string,
  context: SweepContext,
  heights: number[],
  lines: readonly number[][],
  uses: readonly AxisUse[] = [],
): MetricAxis {
  const { source, metrics, options, categories, panels, xScale } = context;
  const dimension = options.yDimension ?? metrics[0].dimension;
  // A log axis keeps several lines apart, but over a linear x, it would make a steady rise look like a plateau.
  const rises = lines.some((line) => extent(line)[1] > STEEP * extent(line)[0]);
  const prefersLinear = dimension === "rate" || (rises && xScale === "linear");
  // One value near zero does not call for a log axis, which would flatten the others.
  const sorted = [...heights].sort((a, b) => a - b);
  const scaled = prefersLinear && lines.length === 1 && sorted.length > 3 ? sorted.slice(1) : heights;
  // Bars, and panels on one axis, vanish beside much larger ones. A range in a layout is written for the usual scale.
  const isFree = !options.bars && options.layout === undefined && dimension !== "rate" && sorted[0] > 0;
  const isWide =
    isFree &&
    (categories !== null || (panels.length > 0 && !prefersLinear)) &&
    (sorted.at(-1) ?? 0) > WIDE * sorted[sorted.length > 3 ? 1 : 0];
  const isBent = isFree && xScale === "linear" && lines.some((line) => risesSteadily(line, sorted));
  // Over a logarithmic x, a linear y would make a steady rise look explosive.
  const isPowerLaw =
    !options.bars && options.layout === undefined && sorted[0] > 0 && xScale === "log" && rises;
  // A load grows in proportion to the rate, which a log axis would bend.
  const isProportional = isFree && xScale === "linear" && metrics.every(({ isUtilization }) => isUtilization);
  const usual =
    (isWide || isPowerLaw) && !isProportional && !uses.some(({ needsScale }) => needsScale)
      ? "log"
      : categories === null && !isBent && !isProportional
        ? scaleOf(scaled, dimension, prefersLinear)
        : "linear";
  const isPlain = dimension === "one" && !options.transform && !options.baseline;
  const isPercent =
    (!source.isOwn && isFraction(metrics[0].key)) ||
    (uses.length === 0 && metrics.every(({ isShare, isUtilization }) => isShare || isUtilization));
  const name = axisTitle(metrics);
  const limits = rangeOf(`${where}: yRange`, options.yRange, dimension, heights);
  const label = labelsMetricAsY(context) ? options.yLabel : options.xLabel;
  return {
    name,
    dimension,
    scale: options.yScale ?? (limits.range && limits.range[0] <= 0 ? "linear" : usual),
    ...(isPlain && isPercent && inPercent(heights, options, "y")),
    ...(!source.isLiteral?.y &&
      unitIn(
        metrics.map((metric) => label ?? metric.label),
        dimension,
      )),
    ...(options.yUnit && { unit: options.yUnit }),
    ...limits,
  };
}

/**
 * Lets the coordinates of a layout restore the metric's plain axis, on which a number is a value. It says so once.
 *
 * @param letters the axes that may show the metric
 * @param inputWith returns the parts of the builder's input that depend on that axis
 */
export function plainForCoordinates(
  letters: readonly string[],
  axisFor: (uses?: readonly AxisUse[]) => MetricAxis,
  inputWith: (axis: MetricAxis) => object,
): Coordinated {
  let isNoted = false;
  return {
    [FOR_COORDINATES](uses) {
      const usual = axisFor();
      const plain = axisFor(uses.filter(({ letter }) => letters.includes(letter)));
      if (plain.scale === usual.scale && plain.unit === usual.unit) return undefined;
      const [kind, option] =
        plain.scale === usual.scale ? ["in fractions", 'yUnit: "%"'] : ["linear", 'yScale: "log"'];
      if (!isNoted)
        console.error(
          `Note: the axis of ${plain.name} is now ${kind}, because the layout refers to its values; to prevent that, plot with ${option}`,
        );
      isNoted = true;
      return inputWith(plain);
    },
  };
}

/** Describes the axis of the swept parameter, or of the quantity that takes its place. */
export function parameterAxis(
  where: string,
  { source, x, rows, options, categories, derived, xScale }: SweepContext,
  { name, dimension = "one" }: AxisInput,
  drawn: readonly SeriesInput[],
): AxisInput & AxisUnit {
  const swept = rows.map(({ point }) => point[x] as number);
  const [low, high] = extent(swept);
  const beyond = typeof options.along === "object" ? options.along.filter((at) => at < low || at > high) : [];
  const heading = derived ? undefined : (headingOf(options, x) ?? nameAsLabel(x, dimension));
  const positions = drawn.flatMap(({ simulated = [], model = [] }) =>
    [...simulated, ...model].map((one) => one.x),
  );
  return {
    name:
      headingOf(source, x) === name || (derived && nameAndUnit(name)[1]) ? name : axisName(name, dimension),
    scale: xScale,
    ...axisUnit(dimension, xScale, drawn, swept),
    ...(!derived && !source.isOwn && isFraction(x) && inPercent(swept, options, "x")),
    ...(categories === null && !source.isLiteral?.x && unitIn([options.xLabel ?? heading], dimension)),
    ...rangeOf(`${where}: xRange`, options.xRange, dimension, positions),
    ...(xScale === "log" && !derived && { ticks: [...swept, ...beyond] }),
  };
}

const MAX_BARS = 40;

/** Whether categories get bars. A bar needs a simulated value and an axis from zero. */
export const suitsBars = (
  { scale }: AxisInput,
  categories: number,
  series: readonly SeriesInput[],
): boolean =>
  scale === "linear" &&
  categories * series.length <= MAX_BARS &&
  series.some(({ simulated }) => simulated?.length);

/** The parameters of a scenario whose values need no axis title, unlike those of its settings. */
const SELF_EXPLANATORY = ["system", "design", "placement", "variant", "site", "kind", "tag", "role"];

/** Whether a parameter is a scenario's setting, whose values need its name even if they are words. */
export const needsName = ({ rows }: SweepContext, parameter: string): boolean =>
  !SELF_EXPLANATORY.includes(parameter) && rows.every(({ study }) => study?.result.facts.setup);

/** Says what a chart shows, such as `latency by nodes`. */
export function subjectOfAxes(context: SweepContext, parameter: string, metric: string): string {
  const { xLabel, yLabel } = context.options;
  const [by, of] = labelsMetricAsY(context) ? [xLabel, yLabel] : [yLabel, xLabel];
  return `${of ?? metric} by ${by ?? titleOfX(context, parameter)}`;
}

/** Names the x parameter in a title. Several setups of one protocol are its variants. */
function titleOfX({ x, rows }: SweepContext, name: string): string {
  const [protocol, ...more] = new Set(rows.map(({ study }) => study?.row.system.protocol));
  return x === "system" && protocol && more.length === 0 ? `variant of ${protocolTitle(protocol)}` : name;
}

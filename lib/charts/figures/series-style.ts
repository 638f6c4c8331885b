/** Assigns colors, markers, and dash patterns to the lines of a chart. */
import { DomainError, show } from "../../core/errors.ts";
import { DASHES_MODELS, type FrameText, NAMES_SERIES, OF_ANY_ORIGIN } from "../figure-text.ts";
import { isBareValue, isNarrow } from "../narrow.ts";
import { DASHES, INK, type SeriesStyle } from "../palette.ts";
import { namedStyles } from "../series-colors.ts";
import { isCovered, type SeriesLine } from "./series-input.ts";

/**
 * The styles of a chart's lines. Color encodes the series, and marker fill encodes the metric. With a single
 * series, color encodes the metric instead.
 */
export interface Styling {
  readonly colours: ReadonlyMap<string, SeriesStyle>;
  readonly fills: ReadonlyMap<string, string>;
  /**
   * Dash pattern of each metric that has a model but no simulated points. These patterns apply only if other
   * metrics in the chart are simulated.
   */
  readonly extraDashes: ReadonlyMap<string, string>;
  /** Dash pattern of each series that has only a model, unless it is solid. */
  readonly dashes: ReadonlyMap<string, string>;
  readonly bySeries: boolean;
  /** The parameter that varies between series. */
  readonly parameter: string;
  /** Whether a label needs that parameter, as in `n = 3`. */
  readonly needsParameter: boolean;
  /** The heading of a legend below the plot, or an empty string if its entries name the parameter. */
  readonly legendTitle: string;
  /**
   * True if every series has a model that passes through all its points. The models are then the solid lines.
   * Otherwise, solid lines join the simulated points, and the models are dashed.
   */
  readonly followsModels: boolean;
  /** Whether the points are a user's own rows, which may be simulated or measured. */
  readonly isOfAnyOrigin: boolean;
  /** Whether solid lines join the simulated points. */
  readonly joinsPoints: boolean;
  /** The names of the models that all series share. */
  readonly shared: readonly string[];
}

/** Plotly symbol suffixes for the first, second, and third metric: filled, open, and open with a dot. */
const MARKER_FILLS = ["", "-open", "-open-dot"];

/** Dash patterns of the further models, in charts that compare several. */
export const EXTRA_DASHES = [DASHES[0], DASHES[2], DASHES[3]];

/** Length up to which the name of a parameter, such as `n`, is repeated in each entry of a narrow legend. */
const MAX_SYMBOL = 2;

const NEUTRAL: SeriesStyle = { color: INK.text, symbol: "circle" };

export const hasPoints = ({ simulated, measured, overloaded, missing, bounds }: SeriesLine): boolean =>
  simulated.length + bounds.length + measured.length + overloaded.length + missing.length > 0;

/**
 * Assigns a style to each series and metric.
 *
 * @throws DomainError if there are more than 8 series, or several series with more than 3 metrics
 */
export function styleLines(
  where: string,
  lines: readonly SeriesLine[],
  text: FrameText & { readonly seriesName?: string },
): Styling {
  const { colors, labelRoom, seriesName = "" } = text;
  const series = [...new Set(lines.map((line) => line.series))];
  const measures = [...new Set(lines.map((line) => line.measure))];
  const simulated = measures.filter((measure) =>
    lines.some(
      (line) =>
        line.measure === measure && line.simulated.length + line.bounds.length + line.measured.length > 0,
    ),
  );
  // Named models are told apart by their dashes, as in a chart with several series, if there are enough.
  const hasRivals =
    lines.some(({ modelName }) => modelName !== "") &&
    simulated.length > 0 &&
    simulated.length <= MARKER_FILLS.length &&
    measures.length > simulated.length &&
    measures.length <= simulated.length + EXTRA_DASHES.length;
  const bySeries = series.length > 1 || measures.length === 1 || hasRivals;
  const further =
    bySeries && simulated.length > 0 ? measures.filter((measure) => !simulated.includes(measure)) : [];
  const filled = measures.filter((measure) => !further.includes(measure));
  for (const [most, list] of [
    [MARKER_FILLS.length, filled] as const,
    [EXTRA_DASHES.length, further] as const,
  ])
    if (bySeries && list.length > most)
      throw new DomainError(
        `${where}: a chart with several series can show at most ${most} metrics, got ${show(list)}`,
      );
  const named = bySeries ? series : measures;
  const shared = [...new Set(lines.flatMap((line) => (line.isShared ? line.series : [])))];
  const colored = named.filter((name) => !shared.includes(name));
  const styles = namedStyles(where, colored, colors);
  const fills = bySeries ? filled : [""];
  const bare = named.filter(
    (name) => !lines.some((line) => (bySeries ? line.series : line.measure) === name && hasPoints(line)),
  );
  // Beside points, a bare curve is a reference line. Among curves, dashes are needed only to read a legend in gray.
  const dashed = bare.length < named.length ? bare : labelRoom === undefined ? bare.slice(1) : [];
  const areValues = colored.every(
    (name) => (text[NAMES_SERIES] || isBareValue(name)) && !name.endsWith(` ${seriesName}`),
  );
  const needsParameter = bySeries && seriesName !== "" && areValues;
  const isHeaded =
    needsParameter && isNarrow(text.width) && !text.floatingLegend && seriesName.length > MAX_SYMBOL;
  const followsModels = !text[DASHES_MODELS] && lines.every(isCovered);
  return {
    bySeries,
    needsParameter,
    legendTitle: isHeaded ? seriesName : "",
    parameter: seriesName,
    dashes: new Map(dashed.map((name, i) => [name, DASHES[i]])),
    followsModels,
    isOfAnyOrigin: text[OF_ANY_ORIGIN] === true,
    joinsPoints: !followsModels,
    shared,
    colours: new Map(named.map((name) => [name, styles[colored.indexOf(name)] ?? NEUTRAL])),
    fills: new Map(fills.map((name, i) => [name, MARKER_FILLS[i]])),
    extraDashes: new Map(further.map((name, i) => [name, EXTRA_DASHES[i]])),
  };
}

export const hasSeveralSeries = (styling: Styling): boolean => styling.bySeries && styling.colours.size > 1;

/** Returns a series' label. Bare values read `n = 3`, and names such as `Raft` stand alone. */
export const labelOf = (name: string, { needsParameter, parameter, shared }: Styling): string =>
  needsParameter && !shared.includes(name) ? `${parameter} = ${name}` : name;

/** Returns a line's legend group, style, and marker fill. */
export function styleOf(
  styling: Styling,
  line: SeriesLine,
): { name: string; style: SeriesStyle; fill: string } {
  const name = styling.bySeries ? line.series : line.measure;
  const style = styling.colours.get(name);
  if (style === undefined) throw new Error(`charts: no style for ${name}`);
  return { name, style, fill: styling.fills.get(line.measure) ?? "" };
}

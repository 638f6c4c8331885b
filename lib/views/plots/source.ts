/** The form in which every kind of result hands its numbers to the charts: points with estimates of metrics. */

import type { FigureText } from "../../charts/figure-text.ts";
import type { PanelInput } from "../../charts/figures/series-input.ts";
import { show, UsageError, unknownName } from "../../core/errors.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import type { Dimension, WrittenUnit } from "../../core/units.ts";
import { type Note, notesOn, type Warning } from "../../core/warning.ts";
import type { CompareSpec, Traced } from "../../measure/comparison/comparison.ts";
import { isAboutStalls, isMinor } from "../../measure/diagnosis/caveats.ts";
import { concerns } from "../../measure/diagnosis/relevance.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { metricIn } from "../../measure/metrics/metrics.ts";
import { readSelector } from "../../measure/planning/point-selector.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { parameterNames } from "../tables/estimate-tables.ts";
import {
  capitalized,
  captionWarnings,
  type FigureWords,
  type FixedValues,
  generatedText,
  minorNotes,
  pointLabel,
  shortWarnings,
  stallNotes,
  warningDetails,
} from "./figure-text.ts";

/** A value in SI units, with its confidence interval if it has one. */
export interface PlotEstimate {
  readonly mean: number;
  readonly low?: number;
  readonly high?: number;
  /** Number of runs behind a measurement of a real system. */
  readonly count?: number;
  /** Extra tooltip text, such as `90% got no reply`. */
  readonly note?: string;
}

/**
 * A model's value in SI units. It is `inapplicable` where the model does not apply, which interrupts its line. It
 * is undefined if it is unknown, and the line then skips the point.
 */
export type ModelValue = number | "unstable" | `unstable: ${string}` | "inapplicable" | undefined;

/** One point of a result. */
export interface PlotRow {
  readonly point: PointShape;
  /** @param transient whether to return an estimate even without a steady state */
  estimate(metric: string, transient?: boolean): PlotEstimate | undefined;
  /** Evaluates the model at this point, after replacing the parameters in `changes`. */
  predict?(metric: string, changes: PointShape): ModelValue;
  /** Returns the title of the model that `predict` uses at this point. */
  modelTitle?(metric: string): string | undefined;
  /** Compares that model with traced requests, after replacing the parameters in `changes`. */
  trace?(metric: string, changes: PointShape): Traced | undefined;
  /** Returns the table's verdict on that model. */
  verdict?(metric: string): string | null | undefined;
  /** Whether the simulation was overloaded, for a row that does not come from a study. */
  readonly isOverloaded?: boolean;
  /** Whether the point is still being simulated. */
  readonly isPending?: boolean;
  /** This row once per compared model. Without it, a chart draws only the first model that applies. */
  readonly byModel?: readonly PlotRow[];
  /** The name of the experiment, if the row was measured on a real system. */
  readonly experiment?: string;
  /** Whether the simulation was fitted to that measurement. */
  readonly isFitted?: boolean;
  /** The metrics that the experiment measured. */
  readonly metrics?: readonly string[];
  readonly warnings?: readonly Warning[];
  /** The origin of a row that comes from a study. */
  readonly study?: RowOrigin;
}

export interface RowOrigin {
  readonly result: ResultData;
  readonly row: StudyRow;
  /** The only compared model to use. By default, any of them may predict a metric. */
  readonly only?: CompareSpec;
  /** Whether only the default models may. */
  readonly usesDefaults?: boolean;
}

/** A metric as charts name it. */
export interface PlotMetric {
  /** The name that `estimate` and `predict` accept, such as `commitLatency.p99`. */
  readonly key: string;
  /** Axis title, such as `p99 commit latency`. */
  readonly title: string;
  /** Axis title without the statistic, such as `commit latency`. */
  readonly quantity: string;
  /** A statistic such as `mean` or `p99`. */
  readonly statistic: string;
  readonly dimension: Dimension;
  /** Whether the metric is a counted fraction, which tables show in percent. */
  readonly isShare?: boolean;
  readonly isUtilization?: boolean;
  /** The title as the user wrote it. A unit in its brackets becomes that of the axis. */
  readonly label?: string | undefined;
  /** The unit that ends the title, if the values are already in it. */
  readonly unit?: WrittenUnit | undefined;
}

/** The rows of one or more results, and the names and units that a chart of them needs. */
export interface PlotSource {
  readonly title: string;
  readonly rows: readonly PlotRow[];
  /** The rows before the user left some out. They decide the colors. */
  readonly all?: readonly PlotRow[];
  /** Measurements of a real system, to draw beside the rows. */
  readonly measured?: readonly PlotRow[];
  /** Warnings that concern no single row. */
  readonly warnings?: readonly Warning[];
  /** What a chart shows, for its title. Defaults to the titles of its axes. */
  readonly subject?: string;
  readonly mainMetric: string;
  /** Confidence level of the intervals, from 0 to 1. */
  readonly level: number;
  /** Whether the estimates were measured on a real system. */
  readonly isMeasured?: boolean;
  /** The parameter that distinguishes the series unless the caller picks another. */
  readonly series?: string;
  /** Whether the legend names the parameter of the series above values such as `Raft`. */
  readonly hasLegendHeading?: boolean;
  /** The caller's names for parameters, their values, metrics, and models. */
  readonly headings?: Readonly<Record<string, string>>;
  /** True if the rows are a user's own, which need not come from a simulation. */
  readonly isOwn?: boolean;
  /** Whether the numbers on each axis are drawn as they are, so that no label converts them. */
  readonly isLiteral?: { readonly x: boolean; readonly y: boolean };
  /** True if `xLabel` and `yLabel` title the columns `x` and `y`, whichever way bars are turned. */
  readonly labelsColumns?: boolean;
  /** The metrics from which the plotted columns were derived. They select the warnings. */
  readonly about?: readonly PlotMetric[];
  /** What the error bars or bands show, if they need not be confidence intervals. */
  readonly barsMeaning?: string;
  /** Whether the points stay unconnected. */
  readonly isScatter?: boolean;
  /** Whether the parameter `site` is the site of the clients. */
  readonly hasClientSites?: boolean;
  /** The band around zero, if the values are relative errors. */
  readonly tolerance?: PanelInput["tolerance"];
  /** @throws UsageError for an unknown metric */
  metric(where: string, name: string): PlotMetric;
  unitOf(parameter: string): Dimension;
  /**
   * Returns notes about the method, for a chart of these rows.
   *
   * @param modeled the metrics whose models are drawn
   * @param plotted the metrics whose estimates are drawn wherever a row has them, even without a steady state
   */
  notes(rows: readonly PlotRow[], modeled: readonly string[], plotted?: readonly string[]): (Note | string)[];
}

/** Describes a metric that has no statistic other than its mean. */
export const plainMetric = (key: string, title: string, dimension: Dimension): PlotMetric => ({
  key,
  title,
  quantity: title,
  statistic: "mean",
  dimension,
});

/** Returns a name that may choose the unit of its axis. Under `cpu (%)`, a plain number may be a percentage already. */
export const nameAsLabel = (name: string, dimension: Dimension): string | undefined =>
  dimension === "one" ? undefined : name;

/** The title and the dimension of each metric of a result. The first is its main metric. */
export type MetricTable = Readonly<Record<string, readonly [title: string, dimension: Dimension]>>;

export const metricTable = (
  names: readonly string[],
  describe: (name: string) => MetricTable[string],
): MetricTable => Object.fromEntries(names.map((name) => [name, describe(name)]));

/**
 * Builds the source of a result whose metrics have only a mean.
 *
 * @param kind what the result calls a metric, for error messages
 */
export const plainSource = (
  rows: readonly PlotRow[],
  metrics: MetricTable,
  own: Partial<PlotSource> = {},
  kind = "metric",
): PlotSource => ({
  title: "",
  rows,
  mainMetric: Object.keys(metrics)[0],
  level: 0.95,
  metric(where, name) {
    if (!Object.hasOwn(metrics, name)) throw unknownName(where, kind, name, Object.keys(metrics));
    return { ...plainMetric(name, ...metrics[name]), label: nameAsLabel(name, metrics[name][1]) };
  },
  unitOf: () => "one",
  notes: () => [],
  ...own,
});

/** Anything that has a point, such as the row of a chart or of a study. */
export type Located = Pick<PlotRow, "point">;

export const valuesOf = (rows: readonly Located[], name: string): PointValue[] => [
  ...new Set(rows.map(({ point }) => point[name])),
];

export const countValues = (rows: readonly Located[], name: string): number => valuesOf(rows, name).length;

/** Lists the parameters that have more than one value. */
export const varyingIn = (rows: readonly Located[]): string[] =>
  parameterNames(rows).filter((name) => countValues(rows, name) > 1);

export const isNumeric = (rows: readonly Located[], name: string): boolean =>
  rows.every(({ point }) => typeof point[name] === "number");

export function checkParameter(where: string, rows: readonly Located[], name: string): string {
  const names = parameterNames(rows);
  if (!names.includes(name)) throw unknownName(where, "parameter", String(name), names);
  return name;
}

/** Returns the rows that match `at`, in the order of its lists. Throws if there are none. */
export function selectRows<Row extends Located>(
  where: string,
  source: { readonly rows: readonly Row[] } & Pick<PlotSource, "unitOf">,
  at: FixedValues = {},
  option = "at",
): Row[] {
  const { rows } = source;
  for (const name of Object.keys(at)) checkParameter(where, rows, name);
  const matches = readSelector(where, at, (name) => source.unitOf(name));
  const kept = rows.filter(({ point }) => Object.keys(at).every((name) => name in point) && matches(point));
  if (kept.length === 0)
    throw new UsageError(
      `${where}: the "${option}" option must match at least 1 finished point, got 0 for ${show(canonicalJson(at))}`,
    );
  const lists = Object.entries(at).filter(([, values]) => Array.isArray(values));
  const ranks = lists.map(([name, values]) => {
    const tests = [values]
      .flat()
      .map((value) => readSelector(where, { [name]: value }, (key) => source.unitOf(key)));
    return ({ point }: Row): number => tests.findIndex((test) => test(point));
  });
  return sortedBy(kept, ranks);
}

/** Sorts rows by several ranks, of which the first counts most. */
export const sortedBy = <Row>(rows: readonly Row[], ranks: readonly ((row: Row) => number)[]): Row[] =>
  [...rows].sort((a, b) => ranks.map((rank) => rank(a) - rank(b)).find(Boolean) ?? 0);

/** Returns the measurements that agree with `at`, and with the shown rows in all but the `free` parameters. */
export function selectMeasured(
  { measured = [] }: PlotSource,
  rows: readonly PlotRow[],
  free: readonly string[],
  at: FixedValues = {},
): PlotRow[] {
  const matches = ([name, value]: [string, PointValue]): boolean =>
    name in at
      ? [at[name]].flat().includes(value) || rows.some(({ point }) => point[name] === value)
      : free.includes(name) || rows.some(({ point }) => point[name] === value);
  return measured.filter(({ point }) => Object.entries(point).every(matches));
}

/** Groups rows by the values of some parameters, in order of first appearance. */
export function groupRows<Row extends Located>(rows: readonly Row[], names: readonly string[]): Row[][] {
  const groups = new Map<string, Row[]>();
  for (const row of rows) {
    const key = JSON.stringify(names.map((name) => row.point[name] ?? null));
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)?.push(row);
  }
  return [...groups.values()];
}

/** Counts the lines that rows form along a parameter. */
export const countLines = (rows: readonly Located[], x: string): number =>
  groupRows(
    rows,
    varyingIn(rows).filter((name) => name !== x),
  ).length;

/** The content of a chart, as far as its text depends on it. */
export interface Shown {
  readonly quantity: string;
  readonly rows: readonly PlotRow[];
  /** Sentences for the caption, and notes for the method. */
  readonly notes: readonly (Note | string)[];
  /** The parameters to name in the subtitle if they are fixed. Defaults to those that vary in the source. */
  readonly parameters?: readonly string[];
  /** The plotted metrics. Without them, the chart shows the warnings about every metric. */
  readonly plotted?: readonly PlotMetric[];
  /** Warnings about the chart itself. */
  readonly warnings?: readonly string[];
  /** Whether the chart circles the points that a warning concerns. */
  readonly isCircled?: boolean;
}

/** Returns a test for the warnings that a chart needs. Lost work needs one only if the chart does not show it already. */
function relevanceOf(
  plotted: readonly PlotMetric[],
  rows: readonly PlotRow[],
): (warning: Warning) => boolean {
  const isClosed = rows.some(({ study }) => !study || "clients" in study.row.workload.arrivals);
  const shown = plotted.map(({ key, statistic, dimension }) => ({
    measure: metricIn(key),
    statistic,
    dimension,
    isClosed,
  }));
  return (warning) => concerns(warning, shown) !== (warning.code === "lost-work");
}

/** Returns the rows that a chart circles: those with a warning about a plotted metric that not all rows share. */
export function warnedRows(rows: readonly PlotRow[], plotted: readonly PlotMetric[]): Set<PlotRow> {
  const isRelevant = relevanceOf(plotted, rows);
  const causes = rows.map(({ warnings = [] }) =>
    warnings
      .filter((warning) => isRelevant(warning) && !isMinor(warning) && !isAboutStalls(warning))
      .map(({ code, message }) => code ?? message),
  );
  const valued = causes.filter((_, i) => plotted.some(({ key }) => rows[i].estimate(key)));
  const warned = rows.filter((_, i) => causes[i].some((cause) => valued.some((own) => !own.includes(cause))));
  // Rings around most points would only hide them.
  return new Set(2 * warned.length > rows.length ? [] : warned);
}

/** Builds a chart's title, subtitle, note, and warnings, and applies the caller's overrides. */
export function textOf(
  source: PlotSource,
  given: FigureWords & { readonly unequal?: boolean },
  shown: Shown,
): FigureText {
  const { quantity, rows, notes, parameters = varyingIn(source.rows) } = shown;
  const fixed = parameters.filter((name) => countValues(rows, name) === 1);
  const varying = varyingIn(rows);
  const isRelevant = shown.plotted ? relevanceOf(shown.plotted, rows) : () => true;
  // A point without a mean is not drawn, and has its own note.
  const labeled = rows
    .filter(({ study, warnings }) => !study || hasMeans(study.row.state) || warnings?.length)
    .map(({ point, warnings = [] }) => ({
      label: pointLabel(source, point, varying),
      warnings: warnings.filter(isRelevant),
    }));
  // A loss of the whole result stays, because no row shows it.
  const general = (source.warnings ?? []).filter(
    (warning) => warning.kind === "losses" || isRelevant(warning),
  );
  const all = captionWarnings(labeled, general, { isCircled: shown.isCircled });
  const alarms = all.filter(({ code }) => code === "unsafe");
  const intended = all.filter(({ code, at }) => given.unequal && code === "unequal-guarantees" && !at);
  const differences = intended.map(({ message }) => capitalized(message));
  // The caller's label keeps its spelling, as in `etcd latency`.
  const alone = given.yLabel && quantity.startsWith(given.yLabel) ? quantity : capitalized(quantity);
  return generatedText(given, {
    title: source.title === "" ? alone : `${source.title}: ${quantity}`,
    fixed: pointLabel(source, rows[0].point, fixed),
    notes: [
      ...notes,
      ...warningDetails(labeled, general),
      ...notesOn("unequal", given.note ? differences : []),
    ],
    shortForms: shortWarnings(labeled, general, shown.isCircled),
    alarms: alarms.map(({ message }) => message),
    caveats: [
      ...(given.note ? [] : differences),
      ...stallNotes([{ warnings: general }, ...labeled]),
      ...minorNotes(labeled, general),
    ],
    warnings: [
      ...all.flatMap((one) => ([...intended, ...alarms].includes(one) ? [] : one.message)),
      ...(shown.warnings ?? []),
    ],
  });
}

/** Returns the confidence level in percent. */
export const percentOf = ({ level }: PlotSource): number => Number((100 * level).toPrecision(4));

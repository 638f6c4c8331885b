/** The form in which every kind of result hands its numbers to the charts: points with estimates of metrics. */
import type { FigureText } from "../../charts/figure-text.ts";
import { withOverrides } from "../../charts/figure-text.ts";
import { show, UsageError, unknownName } from "../../core/errors.ts";
import { canonicalJson } from "../../core/system.ts";
import { type Dimension, formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { mergeWarnings, warningMessages } from "../diagnosis/warning-text.ts";
import type { PointShape } from "../points.ts";
import { type FigureWords, type FixedValues, WORD_KEYS } from "../results/figure-text.ts";
import type { StudyResult } from "../results/result.ts";
import type { StudyRow } from "../results/row.ts";

/** A value in SI units, with its confidence interval if it has one. */
export interface PlotEstimate {
  readonly mean: number;
  readonly low?: number;
  readonly high?: number;
}

/** A model's value in SI units. It is undefined if no model predicts the metric at the point. */
export type ModelValue = number | "unstable" | undefined;

/** One point of a result. */
export interface PlotRow {
  readonly point: PointShape;
  estimate(metric: string): PlotEstimate | undefined;
  /** Evaluates the model at this point, after replacing the parameters in `changes`. */
  predict?(metric: string, changes: PointShape): ModelValue;
  readonly warnings?: readonly Warning[];
  /** The origin of a row that comes from a study. */
  readonly study?: { readonly result: StudyResult; readonly row: StudyRow };
}

/** A metric as charts name it. */
export interface PlotMetric {
  /** The name that `estimate` and `predict` accept, such as `commitLatency.p99`. */
  readonly key: string;
  /** Axis title, such as `99th percentile of commit latency`. */
  readonly title: string;
  /** Axis title without the statistic, such as `commit latency`. */
  readonly quantity: string;
  /** A statistic such as `mean` or `p99`. */
  readonly statistic: string;
  readonly dimension: Dimension;
}

/** The rows of one or more results, and the names and units that a chart of them needs. */
export interface PlotSource {
  readonly title: string;
  readonly rows: readonly PlotRow[];
  /** Warnings that concern no single row. */
  readonly warnings?: readonly Warning[];
  readonly mainMetric: string;
  /** Confidence level of the intervals, from 0 to 1. */
  readonly level: number;
  /** Whether the estimates were measured on a real system. */
  readonly isMeasured?: boolean;
  /** The parameter that distinguishes the series unless the caller picks another. */
  readonly series?: string;
  /** @throws UsageError for an unknown metric */
  metric(where: string, name: string): PlotMetric;
  unitOf(parameter: string): Dimension;
  /** Returns sentences about the method, for a chart of these rows and metrics. */
  notes(rows: readonly PlotRow[], metrics: readonly string[]): string[];
}

/** Describes a metric that has no statistic other than its mean. */
export const plainMetric = (key: string, title: string, dimension: Dimension): PlotMetric => ({
  key,
  title,
  quantity: title,
  statistic: "mean",
  dimension,
});

/** Turns an identifier such as `slowTasks` or `down_after` into words. */
export const wordsOf = (name: string): string =>
  name.replace(/([a-z])([A-Z])(?=[a-z])/g, (_, a, b) => `${a} ${b.toLowerCase()}`).replaceAll("_", " ");

export const parametersOf = (rows: readonly PlotRow[]): string[] => [
  ...new Set(rows.flatMap(({ point }) => Object.keys(point))),
];

export const countValues = (rows: readonly PlotRow[], name: string): number =>
  new Set(rows.map(({ point }) => point[name])).size;

/** Lists the parameters that have more than one value. */
export const varyingIn = (rows: readonly PlotRow[]): string[] =>
  parametersOf(rows).filter((name) => countValues(rows, name) > 1);

export const isNumeric = (rows: readonly PlotRow[], name: string): boolean =>
  rows.every(({ point }) => typeof point[name] === "number");

export function checkParameter(where: string, rows: readonly PlotRow[], name: string): string {
  const names = parametersOf(rows);
  if (!names.includes(name)) throw unknownName(where, "parameter", String(name), names);
  return name;
}

/** Returns the rows that match `at`. Throws if there are none. */
export function selectRows(where: string, { rows }: PlotSource, at: FixedValues = {}): PlotRow[] {
  for (const name of Object.keys(at)) checkParameter(where, rows, name);
  const kept = rows.filter(({ point }) =>
    Object.entries(at).every(([name, values]) => [values].flat().includes(point[name])),
  );
  if (kept.length === 0)
    throw new UsageError(
      `${where}: the "at" option must match at least 1 finished point, got 0 for ${show(canonicalJson(at))}`,
    );
  return kept;
}

/** Groups rows by the values of some parameters, in order of first appearance. */
export function groupRows(rows: readonly PlotRow[], names: readonly string[]): PlotRow[][] {
  const groups = new Map<string, PlotRow[]>();
  for (const row of rows) {
    const key = JSON.stringify(names.map((name) => row.point[name] ?? null));
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)?.push(row);
  }
  return [...groups.values()];
}

/** Labels a point for a legend or a panel, such as `Raft, nodes = 3`. */
export function labelOf(source: PlotSource, point: PointShape, names: readonly string[]): string {
  const label = (name: string): string => {
    const value = point[name];
    if (typeof value === "string") return value;
    const dimension = source.unitOf(name);
    const isQuantity = typeof value === "number" && dimension !== "one";
    return `${wordsOf(name)} = ${isQuantity ? formatQuantity(value, dimension).replace(" 1/s", "/s") : value}`;
  };
  return names
    .filter((name) => point[name] !== undefined)
    .map(label)
    .join(", ");
}

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** The content of a chart, as far as its text depends on it. */
export interface Shown {
  readonly quantity: string;
  readonly rows: readonly PlotRow[];
  readonly notes: readonly string[];
}

/** Builds a chart's title, subtitle, note, and warnings, and applies the caller's overrides. */
export function textOf(source: PlotSource, given: FigureWords, { quantity, rows, notes }: Shown): FigureText {
  const fixed = varyingIn(source.rows).filter((name) => countValues(rows, name) === 1);
  const varying = varyingIn(rows);
  const warning = warningMessages([
    ...(source.warnings ?? []),
    ...mergeWarnings(
      rows.map(({ point, warnings = [] }) => ({ label: labelOf(source, point, varying), warnings })),
    ),
  ]);
  const own: FigureText = {
    title: source.title === "" ? capitalized(quantity) : `${source.title}: ${quantity}`,
    subtitle: labelOf(source, rows[0].point, fixed),
    note: notes.map(capitalized).join(". "),
    ...(warning.length === 0 ? {} : { warning }),
  };
  const words = Object.entries(given).filter(
    ([key, value]) => WORD_KEYS.includes(key) && value !== undefined,
  );
  return withOverrides(own, Object.fromEntries(words));
}

/** Returns the confidence level in percent. */
export const percentOf = ({ level }: PlotSource): number => Number((100 * level).toPrecision(4));

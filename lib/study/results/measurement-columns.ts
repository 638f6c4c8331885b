/** Matches the columns of a table of measurements to a study's parameters and metrics, by name. */
import { DataError, nearest, show, UsageError } from "../../core/errors.ts";
import { type Dimension, parseQuantity, SI_UNIT } from "../../core/units.ts";
import { roleLatencies } from "../../simulation/role-names.ts";
import {
  COSTS,
  GENERAL_NAMES,
  hasQuantiles,
  LATENCY_NAMES,
  type MeasureReference,
  metricTitle,
  ownMetricsOf,
  protocolsOf,
  quantileOfLabel,
  referenceText,
  shownReference,
} from "../metrics/metrics.ts";
import type { PointPlan } from "../planning/plan.ts";
import type { PointValue } from "../planning/points.ts";
import type { RunFacts } from "./result-data.ts";

/** The parameters and metrics of a study that measurements can refer to. They are known before it runs. */
export interface MeasuredScope {
  /** The swept values of each parameter. */
  readonly swept: ReadonlyMap<string, readonly PointValue[]>;
  readonly unitOf: (parameter: string) => Dimension;
  readonly protocols: readonly string[];
  readonly metrics: readonly string[];
  /** The study's main metrics. */
  readonly main: readonly MeasureReference[];
  readonly level: number;
}

/** Returns the scope of a study's planned or finished points. */
export function measuredScope(
  study: { unitOf(parameter: string): Dimension },
  points: readonly Pick<PointPlan, "point" | "system" | "workload">[],
  { measures, settings }: Pick<RunFacts, "measures" | "settings">,
): MeasuredScope {
  if (points.length === 0) throw new UsageError("withMeasurements needs at least 1 finished point, got 0");
  const protocols = protocolsOf(points);
  const own = [...protocols.flatMap(ownMetricsOf), ...roleLatencies(points[0].workload.roles)];
  return {
    swept: new Map(
      Object.keys(points[0].point).map((name) => [
        name,
        [...new Set(points.map(({ point }) => point[name]))],
      ]),
    ),
    unitOf: (parameter) => study.unitOf(parameter),
    protocols,
    metrics: [
      ...new Set([
        ...GENERAL_NAMES,
        ...Object.keys(COSTS),
        ...own,
        ...measures.map(({ measure }) => measure),
      ]),
    ],
    main: measures,
    level: settings.level,
  };
}

/** The columns that describe a measurement's uncertainty, with the words that name them. */
const SPREADS = {
  low: /\b(?:ci(?: ?95)? )?(?:low|lower|lo)(?: bound)?(?: ci)?\b/,
  high: /\b(?:ci(?: ?95)? )?(?:high|upper|hi)(?: bound)?(?: ci)?\b/,
  stderr: /\b(?:std ?err(?:or)?|standard error|sem?)\b/,
  stddev: /\b(?:std ?dev|stdev|standard deviation|std|sd)\b/,
  halfWidth: /±|\b(?:(?:95 )?ci(?: ?95)?|half ?width|margin)\b|(?<=\S )err(?:or)?$/,
  count: /\b(?:n|count|runs|samples|trials|repetitions)$/,
} as const;
export type Spread = keyof typeof SPREADS;

/** Names of a column that only numbers the repetitions of a point. */
const REPETITION = /^(?:run|trial|rep|repeat|repetition|iteration|seed)(?: (?:id|no|number))?$/;

/** A column's position, its header as written, and the unit in that header. */
export interface Source {
  readonly index: number;
  readonly header: string;
  readonly unit: string | undefined;
}

/** The columns of one metric: its values and their uncertainty. */
export interface MetricColumns {
  readonly metric: string;
  readonly value: Source;
  readonly spreads: Partial<Record<Spread, Source>>;
}

/** The meaning of a table's columns. */
export interface MeasurementColumns {
  readonly parameters: ReadonlyMap<string, Source>;
  readonly metrics: readonly MetricColumns[];
  /** The columns that only number the runs or the rows. */
  readonly numbering: readonly Source[];
}

const UNIT_SPELLINGS: readonly (readonly [RegExp, string])[] = [
  [/^(?:s|secs?|seconds?)$/i, "s"],
  [/^(?:ms|msecs?|millis|milliseconds?)$/i, "ms"],
  [/^(?:[uµμ]s|usecs?|micros|microseconds?)$/i, "us"],
  [/^(?:ns|nsecs?|nanos|nanoseconds?)$/i, "ns"],
  [/^(?:(?:ops?|reqs?|requests|txns?)?(?:\/|[ _]?per[ _]?)(?:s|sec|second)|ops|[rqt]ps)$/i, "1/s"],
  [/^k(?:ops?|reqs?)(?:\/s(?:ec)?)?$/i, "kop/s"],
  [/^M(?:ops?|reqs?)(?:\/s(?:ec)?)?$/, "Mop/s"],
  [/^bytes?$/i, "B"],
  [/^(?:percent|pct)$/i, "%"],
];

/** Returns Protolab's spelling of a unit, such as `ms` for `msec`. */
export const unitSpelled = (text: string): string =>
  UNIT_SPELLINGS.find(([pattern]) => pattern.test(text))?.[1] ?? text;

function isUnit(text: string): boolean {
  return (Object.keys(SI_UNIT) as Dimension[]).some((dimension) => {
    try {
      return parseQuantity("", `1 ${unitSpelled(text)}`, dimension) > 0;
    } catch {
      return false;
    }
  });
}

/** Splits a header such as `latency (ms)`, `p99_ms`, or `latencyMs` into a name and a unit. */
function nameAndUnit(header: string): readonly [name: string, unit?: string] {
  const bracketed = [...header.matchAll(/[([]\s*(?:in )?([^()[\]]+?)\s*[)\]]/g)].find(([, unit]) =>
    isUnit(unit),
  );
  if (bracketed !== undefined) return [header.replace(bracketed[0], " "), unitSpelled(bracketed[1])];
  for (const { 0: gap, index = 0 } of header.matchAll(/[\s_-]+(?:in[\s_]+)?|(?<=[a-z\d])(?=[A-Z])/g)) {
    const unit = header.slice(index + gap.length);
    // `min` names a minimum more often than minutes.
    if (index > 0 && /^(?!min$)[^\d]/.test(unit) && isUnit(unit))
      return [header.slice(0, index), unitSpelled(unit)];
  }
  return [header];
}

/** Normalizes a name to lowercase words, so that `commitLatency.p99` equals `Commit latency p99`. */
const words = (name: string): string =>
  name
    .replace(/\+\/?-|±/g, " ± ")
    .replace(/(\p{Ll})(\p{Lu})/gu, "$1 $2")
    .toLowerCase()
    .replace(/utilisation/g, "utilization")
    .replace(/(?<=p\d\d)_(?=\d)/g, ".")
    .replace(/(?<!\d)\.|\.(?!\d)|[^\p{L}\p{N}.±]/gu, " ")
    .replace(/\s+/g, " ")
    .trim();

const key = (name: string): string => words(name).replaceAll(" ", "");

/** Splits normalized words into a metric's name and the statistic that they mention, if any. */
function nameAndStatistic(text: string): readonly [name: string, statistic?: string] {
  const found =
    /\b(?:(mean|avg|average)|(median)|p ?([\d.]+)|([\d.]+)(?:th|st|nd|rd)(?: percentile)?)(?: of)?\b/.exec(
      text,
    );
  if (found === null) return [text];
  // `p999` is the usual short form of p99.9.
  const percent = (found[3] ?? found[4] ?? "50").replace(/^99(?=9+$)/, "99.");
  return [text.replace(found[0], " "), found[1] === undefined ? `p${Number(percent)}` : "mean"];
}

/** Returns the metrics that a name can mean. `latency`, or a percentile alone, means the study's latency. */
function metricsNamed(scope: MeasuredScope, text: string): string[] {
  const [name, statistic = "mean"] = nameAndStatistic(text);
  const { protocols, metrics: known } = scope;
  const spellings = (measure: string): string[] => [
    measure,
    shownReference({ measure, statistic: "mean" }, protocols),
    metricTitle(measure, protocols),
  ];
  let found = known.filter((measure) => spellings(measure).some((spelling) => key(spelling) === key(name)));
  if (found.length === 0 && text !== "" && /^(?:latency|lat)?$/.test(key(name))) {
    const studied = LATENCY_NAMES.filter((one) => scope.main.some(({ measure }) => measure === one));
    found = studied.length > 0 ? studied : LATENCY_NAMES;
  }
  return found
    .filter(
      (measure) =>
        statistic === "mean" || (hasQuantiles(measure) && quantileOfLabel(statistic) !== undefined),
    )
    .map((measure) => referenceText({ measure, statistic }));
}

type Meaning =
  | { readonly parameter: string }
  | { readonly metric: string; readonly spread?: undefined }
  | { readonly metric?: string; readonly spread: Spread };

/** Returns a column's meaning and unit, or null for a column that numbers the repetitions. */
function meaningOf(
  where: string,
  scope: MeasuredScope,
  header: string,
): readonly [meaning: Meaning, unit: string | undefined] | null {
  const parameters = [...scope.swept.keys()];
  const one = (metrics: readonly string[]): string => {
    if (metrics.length === 1) return metrics[0];
    throw new DataError(
      `${where} may mean ${metrics.join(" or ")}; rename it, or map it with the columns option`,
    );
  };
  if (parameters.includes(header)) return [{ parameter: header }, undefined];
  for (const [name, unit] of [nameAndUnit(header), [header]]) {
    const parameter = parameters.find((p) => p === name) ?? parameters.find((p) => key(p) === key(name));
    if (parameter !== undefined) return [{ parameter }, unit];
    const metrics = metricsNamed(scope, words(name));
    if (metrics.length > 0) return [{ metric: one(metrics) }, unit];
  }
  const [name, unit] = nameAndUnit(header);
  const text = words(name);
  if (REPETITION.test(text)) return null;
  // Without a unit, `error` could also count failed requests.
  if (unit !== undefined && unit !== "%" && /^err(?:or)?$/.test(text)) return [{ spread: "halfWidth" }, unit];
  for (const [spread, pattern] of Object.entries(SPREADS) as [Spread, RegExp][]) {
    if (!pattern.test(text)) continue;
    const rest = text.replace(pattern, " ").trim();
    if (rest === "") return [{ spread }, unit];
    // The unit can also precede the spread, as in `latency_ms_stddev`.
    const [inner, innerUnit] = nameAndUnit(rest);
    const metrics = metricsNamed(scope, inner);
    if (metrics.length > 0) return [{ spread, metric: one(metrics) }, unit ?? innerUnit];
  }
  const known = [...new Set([...parameters, ...scope.main.map(referenceText), "throughput"])];
  const near = nearest(name.trim(), [...known, ...scope.metrics]);
  throw new DataError(
    `${where} must name a swept parameter or a metric (such as ${known.join(", ")}${near === undefined ? "" : `; did you mean ${near}?`}); rename it, or map or skip it with the columns option`,
  );
}

/**
 * Interprets a header row. A column of uncertainties that names no metric belongs to the only metric on its left that lacks one,
 * and a count that names no metric belongs to all metrics.
 *
 * @param where the file and line of the header
 * @param renamed replacement headers. Null skips a column.
 * @throws DataError for an unknown, ambiguous, or repeated column
 */
export function readMeasurementColumns(
  where: string,
  scope: MeasuredScope,
  headers: readonly string[],
  renamed: Readonly<Record<string, string | null>>,
): MeasurementColumns {
  const sources = new Map<string, Source>();
  const parameters = new Map<string, Source>();
  const metrics: MetricColumns[] = [];
  const numbering: Source[] = [];
  const spreads: (readonly [metric: string | undefined, spread: Spread, source: Source])[] = [];
  for (const [index, header] of headers.entries()) {
    const name = Object.hasOwn(renamed, header) ? renamed[header] : header;
    const column = `${where}: column ${show(header)}${name === header ? "" : `, read as ${show(name)},`}`;
    // pandas and R write row numbers into a first column without a name.
    const found = name === null || (index === 0 && name === "") ? null : meaningOf(column, scope, name);
    if (found === null && name !== null) numbering.push({ index, header, unit: undefined });
    if (found === null) continue;
    const [meaning, unit] = found;
    const source = { index, header, unit: unit ?? (name === header ? undefined : nameAndUnit(header)[1]) };
    let subject: string;
    if ("parameter" in meaning) {
      subject = meaning.parameter;
      parameters.set(subject, source);
    } else if (meaning.spread === undefined) {
      subject = meaning.metric;
      metrics.push({ metric: subject, value: source, spreads: {} });
    } else {
      const { spread } = meaning;
      const metric = meaning.metric ?? (spread === "count" ? undefined : (metrics.at(-1)?.metric ?? ""));
      const open = metrics.filter(
        (one) => !spreads.some(([owner, kind]) => owner === one.metric && kind === spread),
      );
      if (meaning.metric === undefined && spread !== "count" && open.length > 1)
        throw new DataError(
          `${column} may belong to ${open.map((one) => one.metric).join(" or ")}; name its metric, as in ${show(`${open[0].metric} ${name}`)}`,
        );
      subject = `the ${meaning.spread} of ${metric || "the measurement"}`;
      spreads.push([metric, meaning.spread, source]);
    }
    const earlier = sources.get(subject);
    if (earlier !== undefined)
      throw new DataError(
        `${column} and column ${show(earlier.header)} both mean ${subject}; keep one of them`,
      );
    sources.set(subject, source);
  }
  if (metrics.length === 0)
    throw new DataError(
      `${where}: table must have a column for a metric, such as ${referenceText(scope.main[0])}, got none`,
    );
  for (const [metric, spread, source] of spreads) {
    const owners = metrics.filter((columns) => metric === undefined || columns.metric === metric);
    if (owners.length === 0)
      throw new DataError(
        `${where}: column ${show(source.header)} needs a column with the measured values before it`,
      );
    for (const owner of owners)
      owner.spreads[spread] = metric === undefined ? (owner.spreads[spread] ?? source) : source;
  }
  for (const columns of metrics) checkSpreads(where, columns);
  return { parameters, metrics, numbering };
}

/** Checks that a metric's columns of uncertainties determine exactly one interval. */
function checkSpreads(where: string, { metric, spreads }: MetricColumns): void {
  const { low, high, stddev, stderr, halfWidth, count } = spreads;
  const needs = (source: Source | undefined, other: Source | undefined, name: string): void => {
    if (source !== undefined && other === undefined)
      throw new DataError(
        `${where}: column ${show(source.header)} needs a column ${name} to give an interval`,
      );
  };
  needs(low, high, '"high"');
  needs(high, low, '"low"');
  needs(stddev ?? stderr, count, '"n" with the number of runs');
  const given = [low, halfWidth, stddev, stderr].flatMap((source) =>
    source === undefined ? [] : show(source.header),
  );
  if (given.length > 1)
    throw new DataError(
      `${where}: columns ${given.join(" and ")} both give the interval of ${metric}; skip one with the columns option`,
    );
}

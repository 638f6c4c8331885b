/** Matches the columns of a table of measurements to a study's parameters and metrics, by name. */

import { DataError, nearest, show, UsageError } from "../../core/errors.ts";
import { rateHeading } from "../../core/rates.ts";
import type { Grouping } from "../../core/spec/system.ts";
import type { Dimension } from "../../core/units.ts";
import { cellsText } from "../../input/tables/column-names.ts";
import type { Case } from "../../measure/comparison/bound-inputs.ts";
import {
  CAPACITY_HINT,
  COSTS,
  GENERAL_NAMES,
  LATENCY_NAMES,
  type MeasureReference,
  metricIn,
  ownMetricsOf,
  protocolsOf,
  referenceText,
} from "../../measure/metrics/metrics.ts";
import { type PointValue, pointKey } from "../../measure/planning/points.ts";
import { groupsOf } from "../../simulation/request-groups.ts";
import { roleLatencies } from "../../simulation/role-names.ts";
import type { RunFacts } from "../result-data.ts";
import {
  GROUPINGS,
  type Group,
  groupingOf,
  groupMeaning,
  isLatency,
  wordyMeaning,
} from "./measurement-groups.ts";
import {
  isPeak,
  isRepetition,
  LOADS,
  type Meaning,
  meaningOf,
  nameAndUnit,
  resemblesThroughput,
  type Spread,
  synonymOf,
  words,
} from "./measurement-names.ts";
import { type MeasurementOptions, remedy, skipping } from "./measurement-options.ts";

/** The parameters and metrics of a study that measurements can refer to. They are known before it runs. */
export interface MeasuredScope {
  /** The swept values of each parameter. */
  readonly swept: ReadonlyMap<string, readonly PointValue[]>;
  readonly unitOf: (parameter: string) => Dimension;
  readonly protocols: readonly string[];
  readonly metrics: readonly string[];
  /** The study's main metrics. */
  readonly main: readonly MeasureReference[];
  /** The metric that a plain `latency` means if no column says. Absent if the user must choose. */
  readonly plainLatency?: string;
  readonly level: number;
  /** The system and workload of each point, by its key. */
  readonly cases: ReadonlyMap<string, Case>;
  readonly setup: RunFacts["setup"];
  /** The groupings by which the study splits its latencies. */
  readonly by: readonly Grouping[];
  /** The values of every grouping, even if the study does not split by it. */
  readonly groups: Readonly<Record<Grouping, readonly string[]>>;
}

/** Returns the scope of a study's planned or finished points. */
export function measuredScope(
  study: { unitOf(parameter: string): Dimension },
  points: readonly Case[],
  { measures, settings, setup }: Pick<RunFacts, "measures" | "settings" | "setup">,
): MeasuredScope {
  if (points.length === 0) throw new UsageError("withMeasurements needs at least 1 finished point, got 0");
  const protocols = protocolsOf(points);
  const own = [...protocols.flatMap(ownMetricsOf), ...roleLatencies(points[0].workload.roles)];
  // These studies have both latencies among their main metrics even if the user chose neither.
  const leadsAtClient = protocols.length > 1 || points.some(({ system }) => system.faults?.length);
  const groups = GROUPINGS.map((grouping) => {
    const all = points.flatMap(({ system, workload }) => groupsOf(system, { ...workload, by: [grouping] }));
    return [grouping, [...new Set(all.map(({ label }) => label))].filter(Boolean)];
  });
  return {
    ...(leadsAtClient && measures[0].measure === "clientLatency" && { plainLatency: "clientLatency" }),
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
    cases: new Map(points.map((one) => [pointKey(one.point), one])),
    setup,
    by: settings.by ?? [],
    groups: Object.fromEntries(groups),
  };
}

/** A column's position, its header as written, and the unit in that header. */
export interface Source {
  readonly index: number;
  readonly header: string;
  readonly unit: string | undefined;
  /** The part of a renamed header that may be a unit of rate, but is no known one. */
  readonly unknownUnit?: string | undefined;
}

/** The columns of one metric: its values and their uncertainty. */
export interface MetricColumns {
  readonly metric: string;
  /** The group that the header names. */
  readonly group?: Group | undefined;
  readonly value: Source;
  readonly spreads: Partial<Record<Spread, Source>>;
}

/** The meaning of a table's columns. */
export interface MeasurementColumns {
  readonly parameters: ReadonlyMap<string, Source>;
  readonly metrics: readonly MetricColumns[];
  /** The columns that only number the runs or the rows. */
  readonly numbering: readonly Source[];
  /** The columns that name each row's site, kind of request, role, or tag. */
  readonly groups: ReadonlyMap<Grouping, Source>;
  /** All other columns, and those of groups by which the study does not split. */
  readonly leftOut: readonly Source[];
  /** The columns of `leftOut` that the user did not skip. */
  readonly unread: readonly Source[];
  /** Notes on the columns that stand for a parameter of another name. */
  readonly notes: readonly string[];
}

/** A column with its name after renaming, which is null if it is skipped. */
interface Column extends Source {
  readonly name: string | null;
  readonly meaning: Meaning | undefined;
}

/** Returns the unit that a header passes on to a new name without one. */
function unitsKept(header: string): Pick<Source, "unit" | "unknownUnit"> {
  const { unit, unknown, remark } = rateHeading(header);
  return { unit: nameAndUnit(header)[1] ?? unit, unknownUnit: unknown ?? remark };
}

function columnsOf(scope: MeasuredScope, headers: readonly string[], options: MeasurementOptions): Column[] {
  const { columns: renamed = {}, select, at = {} } = options;
  const columns = headers.map((header, index): Column => {
    const isRenamed = Object.hasOwn(renamed, header);
    const name = isRenamed ? renamed[header] : header;
    const meaning = name === null ? undefined : (meaningOf(scope, name) ?? groupMeaning(scope, name));
    const isRead = isRenamed || meaning?.parameter !== undefined || (select?.includes(header) ?? true);
    const stated = meaning?.unit ?? (meaning === undefined && name ? nameAndUnit(name)[1] : undefined);
    const units = isRenamed && stated === undefined ? unitsKept(header) : { unit: meaning?.unit };
    return { index, header, name, ...units, meaning: isRead ? meaning : undefined };
  });
  for (const [index, column] of columns.entries()) {
    const isFree = column.meaning === undefined && (select?.includes(column.header) ?? true);
    const meaning = isFree ? wordyMeaning(scope, column.name ?? "") : undefined;
    const isNew = !columns.some((other) =>
      other.meaning?.metrics.some((one) => meaning?.metrics.includes(one)),
    );
    if (meaning !== undefined && isNew)
      columns[index] = { ...column, unit: meaning.unit ?? column.unit, meaning };
  }
  for (const parameter of scope.swept.keys()) {
    if (Object.hasOwn(at, parameter) || columns.some(({ meaning }) => meaning?.parameter === parameter))
      continue;
    const free = columns.map(({ name, meaning }) => (meaning === undefined ? (name ?? "") : ""));
    const index = synonymOf(scope, parameter, free);
    if (index < 0) continue;
    const unit = nameAndUnit(free[index])[1] ?? columns[index].unit;
    columns[index] = { ...columns[index], unit, meaning: { parameter, metrics: [], unit } };
  }
  return withPlainLatency(scope, withPeak(scope, columns));
}

/**
 * Reads a throughput as the capacity, if the study measures only that and no column gives a load. Latencies at
 * that peak are left out, because the study has those of a lighter load.
 */
function withPeak({ main }: MeasuredScope, columns: Column[]): Column[] {
  const studied = main.map(({ measure }) => measure);
  const has = (metric: string): boolean => columns.some(({ meaning }) => meaning?.metrics[0] === metric);
  const statesLoad = columns.some(({ meaning }) => LOADS.includes(meaning?.parameter ?? ""));
  if (!studied.includes("capacity") || studied.includes("throughput") || statesLoad || !has("throughput"))
    return columns;
  return columns.map((column) => {
    const { meaning, name, header } = column;
    const [metric = ""] = meaning?.metrics ?? [];
    if (meaning && metric === "throughput" && !has("capacity"))
      return { ...column, meaning: { ...meaning, metrics: ["capacity"] } };
    const isOther = metric === "throughput" || (isLatency(metric) && !studied.some(isLatency));
    return isOther && name === header ? { ...column, meaning: undefined } : column;
  });
}

/** Names a metric of a column's group, for messages. */
const subjectOf = (metric: string, group: Group = {}): string =>
  [metric, ...Object.values(group)].join(" of ");

/** Resolves the columns that may mean either latency, if the study has a default and no column names one. */
function withPlainLatency({ plainLatency }: MeasuredScope, columns: Column[]): Column[] {
  const namesOne = ({ meaning }: Column): boolean =>
    meaning?.metrics.length === 1 && (LATENCY_NAMES as string[]).includes(metricIn(meaning.metrics[0]));
  if (columns.some(namesOne)) return columns;
  return columns.map((column) => {
    const metrics = column.meaning?.metrics.filter((metric) => metricIn(metric) === plainLatency) ?? [];
    return column.meaning && metrics.length === 1
      ? { ...column, meaning: { ...column.meaning, metrics } }
      : column;
  });
}

/** Returns the metric of a column. If it may be either latency, it is the one that the other columns name. */
function metricOf(
  where: string,
  { header, meaning }: Column,
  columns: readonly Column[],
): string | undefined {
  const { metrics = [] } = meaning ?? {};
  if (metrics.length < 2) return metrics[0];
  const named = columns.flatMap((one) =>
    one.meaning?.metrics.length === 1 ? metricIn(one.meaning.metrics[0]) : [],
  );
  const fitting = metrics.filter((metric) => named.includes(metricIn(metric)));
  if (fitting.length === 1) return fitting[0];
  throw new DataError(
    `${where}: column ${show(header)} may mean ${metrics.join(" or ")}; choose one, as with ${remedy("rename", [header, metrics[metrics.length - 1]])}`,
  );
}

/** Throws a `DataError` if two columns have the same meaning. */
function rejectRepeated(
  where: string,
  meanings: readonly (readonly [subject: string, source: Source])[],
): void {
  const firstOf = (subject: string): Source | undefined => meanings.find(([other]) => other === subject)?.[1];
  const repeated = meanings.filter(([subject, source]) => firstOf(subject) !== source);
  if (repeated.length === 0) return;
  const [[subject, { header }]] = repeated;
  const earlier = firstOf(subject)?.header;
  const advice =
    earlier === header
      ? "give them different headers in the file"
      : `keep the first with ${skipping(...repeated.map(([, source]) => source.header))}`;
  throw new DataError(
    `${where}: column ${show(header)} and column ${show(earlier)} both mean ${subject}; ${advice}`,
  );
}

/**
 * Gives each column of uncertainties to its metric. One that names no metric belongs to the only metric on its
 * left that lacks one, and a count that names no metric belongs to all metrics. Columns that cannot give an
 * interval, such as a standard deviation without a count, are left out.
 */
function attachSpreads(where: string, columns: readonly Column[], metrics: readonly MetricColumns[]): void {
  const has = (spread: Spread): boolean => columns.some(({ meaning }) => meaning?.spread === spread);
  const partners = { stddev: "count", stderr: "count", low: "high", high: "low" } as const;
  const attached: (readonly [string, Source])[] = [];
  for (const column of columns) {
    const { spread } = column.meaning ?? {};
    if (spread === undefined || (spread !== "count" && spread !== "halfWidth" && !has(partners[spread])))
      continue;
    const metric = metricOf(where, column, columns);
    if (metric === undefined && spread === "count") continue;
    const owners = metrics.filter((one) =>
      metric === undefined
        ? isBefore(one.value, column, columns) && !one.spreads[spread]
        : subjectOf(one.metric, one.group) === subjectOf(metric, column.meaning?.group),
    );
    if (owners.length > 1)
      throw new DataError(
        `${where}: column ${show(column.header)} may belong to ${owners.map((one) => one.metric).join(" or ")}; name its metric, as with ${remedy("rename", [column.header, `${owners[0].metric} ${column.name}`])}`,
      );
    for (const owner of owners) {
      owner.spreads[spread] = column;
      attached.push([`the ${spread} of ${subjectOf(owner.metric, owner.group)}`, column]);
    }
  }
  const counts = columns.filter(({ meaning }) => meaning?.spread === "count" && meaning.metrics.length === 0);
  rejectRepeated(where, [...attached, ...counts.map((count) => ["the number of runs", count] as const)]);
  for (const { metric, spreads } of metrics) {
    if (counts.length > 0) spreads.count ??= counts[0];
    for (const spread of Object.keys(partners) as (keyof typeof partners)[])
      if (spreads[partners[spread]] === undefined) delete spreads[spread];
    const [first, ...more] = [spreads.low, spreads.halfWidth, spreads.stddev, spreads.stderr].flatMap(
      (source) => source?.header ?? [],
    );
    if (more.length > 0)
      throw new DataError(
        `${where}: columns ${show(first)} and ${show(more[0])} both give the interval of ${metric}; keep the first with ${skipping(...more)}`,
      );
  }
}

/** Returns true if a metric precedes a column, with no unknown quantity between them that it could describe. */
const isBefore = (metric: Source, { index }: Source, columns: readonly Column[]): boolean =>
  metric.index < index &&
  columns
    .slice(metric.index, index)
    .every(({ name, meaning }) => meaning !== undefined || name === null || /min|max/i.test(name));

/** Guesses a column's metric from the end of its name, as in `client.latency.p99`, or else from its spelling. */
function guessedMetric(scope: MeasuredScope, header: string): string | undefined {
  const [name] = nameAndUnit(header);
  const parts = words(name).split(" ");
  const [ending] = parts.flatMap((_, i) => meaningOf(scope, parts.slice(i).join(" "))?.metrics.at(-1) ?? []);
  return resemblesThroughput(header) ? "throughput" : (ending ?? nearest(name.trim(), scope.metrics));
}

/** Returns the error for a renamed or selected column that names nothing, or for a table without a metric. */
function unknownColumn(
  where: string,
  scope: MeasuredScope,
  columns: readonly Column[],
  problem: string,
): DataError {
  const known = [...new Set([...scope.main.map(referenceText), "throughput"])];
  const several = GROUPINGS.filter((grouping) => scope.groups[grouping].length > 1);
  for (const { header, name } of columns) {
    const by = Object.keys(groupMeaning(scope, name ?? "", several)?.group ?? {});
    if (by.length > 0)
      return new DataError(
        `${where}: column ${show(header)} covers only some requests; run the study with by=${by}`,
      );
    if (isPeak(nameAndUnit(name ?? "")[0]) && !scope.metrics.includes("capacity"))
      return new DataError(
        `${where}: column ${show(header)} is a peak, which the study does not measure; ${CAPACITY_HINT}, or, if its users saturate the system, use ${remedy("rename", [header, "throughput"])}`,
      );
  }
  const guesses = columns.map(({ name, meaning }) =>
    meaning ? undefined : guessedMetric(scope, name ?? ""),
  );
  const index = guesses.findIndex((guess) => guess !== undefined);
  const guess = index < 0 ? "" : ` (did you mean ${guesses[index]}?)`;
  const header = columns[index]?.header ?? (columns.length === 1 ? columns[0].header : "COLUMN");
  return new DataError(
    `${where}: ${problem}, such as ${known.join(" or ")}, got ${cellsText(columns.map(({ name, header }) => name ?? header))}${guess}; name the metric, as with ${remedy("rename", [header, guesses[index] ?? known[0]])}`,
  );
}

/**
 * Interprets a header row. Columns that name nothing in the study are left out.
 *
 * @param where the file and line of the header
 * @throws DataError for an ambiguous or repeated column, or if no column names a metric
 */
export function readMeasurementColumns(
  where: string,
  scope: MeasuredScope,
  headers: readonly string[],
  options: MeasurementOptions,
): MeasurementColumns {
  const columns = columnsOf(scope, headers, options);
  // pandas and R write row numbers into a first column without a name.
  const numbering = columns.filter(
    ({ index, name, meaning }) =>
      !meaning && name !== null && (isRepetition(name) || (index === 0 && name === "")),
  );
  const groups = new Map(
    columns.flatMap((one) => {
      const grouping = one.meaning ? undefined : groupingOf(one.name ?? "");
      return grouping === undefined ? [] : [[grouping, one] as const];
    }),
  );
  const splitting = scope.by.flatMap((grouping) => groups.get(grouping) ?? []);
  const misnamed = columns.find(
    (one) =>
      !one.meaning &&
      !splitting.includes(one) &&
      one.name !== null &&
      !numbering.includes(one) &&
      (one.name !== one.header || options.select?.includes(one.header)),
  );
  if (misnamed !== undefined)
    throw unknownColumn(
      where,
      scope,
      [misnamed],
      `column ${show(misnamed.header)} must name a swept parameter or a metric`,
    );
  const parameters = columns.flatMap((column) =>
    column.meaning?.parameter === undefined ? [] : [[column.meaning.parameter, column] as const],
  );
  const metrics = columns.flatMap((value): MetricColumns[] => {
    const metric = value.meaning?.spread === undefined ? metricOf(where, value, columns) : undefined;
    return metric === undefined ? [] : [{ metric, group: value.meaning?.group, value, spreads: {} }];
  });
  if (metrics.length === 0)
    throw unknownColumn(where, scope, columns, "table must have a column for a metric");
  const subjects = metrics.map(({ metric, group, value }) => [subjectOf(metric, group), value] as const);
  rejectRepeated(where, [...parameters, ...subjects]);
  attachSpreads(where, columns, metrics);
  const used = new Set<Source>([
    ...numbering,
    ...splitting,
    ...parameters.map(([, source]) => source),
    ...metrics.flatMap(({ value, spreads }) => [value, ...Object.values(spreads)]),
  ]);
  const leftOut = columns.filter((column) => !used.has(column));
  const peaks = metrics.flatMap(({ metric, value }) =>
    metric === "capacity" && !isPeak(nameAndUnit(value.header)[0]) ? [[metric, value] as const] : [],
  );
  const synonyms = parameters.filter(([, { name }]) => meaningOf(scope, name ?? "") === undefined);
  return {
    parameters: new Map(parameters),
    metrics,
    numbering,
    groups,
    leftOut,
    unread: leftOut.filter(({ name }) => name !== null),
    notes: [...synonyms, ...peaks].map(([name, { header }]) => `column ${show(header)} read as ${name}`),
  };
}

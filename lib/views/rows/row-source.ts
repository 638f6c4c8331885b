/** Presents a list of flat objects to the charts, in the same form as a result. */

import type { Meaning } from "../../core/cell-units.ts";
import { Memo } from "../../core/collections/memo.ts";
import { sum } from "../../core/math/sum.ts";
import type { Note } from "../../core/warning.ts";
import { listed } from "../../core/words.ts";
import { type PointShape, pointKey } from "../../measure/planning/points.ts";
import { originOf, resultsOf } from "../../results/record-origin.ts";
import { withAllModels } from "../../results/shown-models.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { countRange } from "../plots/figure-notes.ts";
import { parameterTitle } from "../plots/figure-text.ts";
import {
  groupRows,
  type PlotEstimate,
  type PlotRow,
  type PlotSource,
  type RowOrigin,
} from "../plots/source.ts";
import { studyNotes, studySource } from "../plots/study-source.ts";
import {
  areRecords,
  estimateIn,
  isBound,
  isNumber,
  namesOf,
  numberIn,
  numbersIn,
  type Row,
  valuesIn,
} from "./columns.ts";
import { meaningAt, meaningOf, metricOfRecords, metricsOfColumns } from "./meanings.ts";

/** Returns the charted point of a result behind each row that has one. */
function pointsBehind(rows: readonly Row[], sources: readonly PlotSource[]): PlotRow[][] {
  const byRow = Map.groupBy(
    sources.flatMap((source) => source.rows),
    ({ study }): unknown => withAllModels((study as RowOrigin).row),
  );
  return rows.map((row) => byRow.get(originOf(row)?.point.row) ?? []);
}

/**
 * Returns the source of the result that records came from, with only their points. Its charts have smooth models,
 * warnings, and the result's colors. Returns undefined unless all are unchanged records of one result.
 */
export function recordSource(rows: readonly Row[], used: readonly string[]): PlotSource | undefined {
  const results = resultsOf(rows);
  const isPure = rows.every((row) => "state" in row && originOf(row)?.gaveAll(row));
  if (results.length !== 1 || !isPure || !used.every((name) => name in results[0].rows[0].point))
    return undefined;
  const source = studySource(results[0], { everyModel: true });
  const kept = new Set(pointsBehind(rows, [source]).flat());
  if (kept.size * valuesIn(rows, "metric").length !== rows.length) return undefined;
  const keys = [...kept].map(({ point }) => pointKey(point));
  const { measured: all = [] } = source;
  const measured = all.filter(
    ({ point }) => kept.size === source.rows.length || keys.includes(pointKey(point)),
  );
  return {
    ...source,
    rows: [...kept],
    all: source.rows,
    measured,
    hasLegendHeading: true,
    labelsColumns: true,
  };
}

/** Returns the value of rows at one point: that of the only row, or the mean of several with its confidence interval. */
function estimateOf(group: readonly Row[], name: string): PlotEstimate | undefined {
  const valued = group.filter((row) => numberIn(row, name) !== undefined);
  if (valued.length < 2) return estimateIn({ ...valued[0] }, name);
  const mean = sum(numbersIn(valued, name)) / valued.length;
  // The rows of one simulated run are not independent, so each run counts once.
  const runs = [...Map.groupBy(valued, (row) => (originOf(row) && "run" in row ? row["run"] : row)).values()];
  const weighted = runs.map(
    (run) => mean + ((sum(numbersIn(run, name)) - run.length * mean) * runs.length) / valued.length,
  );
  return runs.length < 2 ? { mean } : { ...replicationInterval(weighted), mean };
}

/** Returns a row's point. A date becomes its text, and a gap `none`. */
const pointOf = (row: Row, keys: readonly string[]): PointShape =>
  Object.fromEntries(
    keys.map((name) => [name, numberIn(row, name) ?? JSON.parse(JSON.stringify([row[name]]))[0] ?? "none"]),
  );

/** Returns the members with which a record draws its model's value. */
function modelIn({ prediction, verdict }: Row): Partial<PlotRow> {
  const ofEstimate = <Value>(metric: string, value: Value): Value | undefined =>
    metric === "estimate" ? value : undefined;
  return {
    predict: (metric, changes) =>
      Object.keys(changes).length > 0
        ? undefined
        : ofEstimate(metric, isNumber(prediction) ? prediction : "unstable"),
    modelTitle: (metric) => ofEstimate(metric, "model"),
    verdict: (metric) => ofEstimate(metric, String(verdict)),
  };
}

/** The roles of the columns in a chart. */
interface Columns {
  readonly keys: readonly string[];
  readonly y: readonly string[];
  /** The other columns that vary. The caption names those that do so within a point. */
  readonly others: readonly string[];
  /** The meanings of the columns on the axes. */
  readonly meanings: Readonly<Record<string, Meaning>>;
  readonly notes: readonly string[];
}

/** Most columns that a caption names. */
const MAX_NAMED = 4;

/** Says what was averaged, if anything. */
function averageNotes(groups: readonly (readonly Row[])[], others: readonly string[]): string[] {
  const mixed = others.filter((name) => groups.some((own) => valuesIn(own, name).length > 1));
  const names = mixed.slice(0, MAX_NAMED + 1).fill("others", MAX_NAMED);
  const rows = `${countRange(groups.map(({ length }) => length))} rows${names.length > 0 ? ` that differ in ${listed(names)}` : ""}`;
  return groups.some(({ length }) => length > 1)
    ? [`Points are means of ${rows}, with 95% confidence intervals`]
    : [];
}

/** Returns the members with which copies of records keep the notes and the warnings of their results. */
function inherited(
  rows: readonly Row[],
  behind: readonly (readonly PlotRow[])[],
  notes: readonly Note[],
): Partial<PlotSource> {
  const about = [...Map.groupBy(rows, (row) => row["metric"]).values()].map(metricOfRecords);
  // The rows say which points have values. A metric over time, such as `cpu.waiting`, is none of the sweep's.
  const drawn = new Set(behind.filter((_, i) => isNumber(rows[i]["value"] ?? rows[i]["estimate"])).flat());
  const keys = about.map(({ key }) => key);
  const method = studyNotes([...new Set(behind.flat())], [], keys, (point) => drawn.has(point));
  return { about, notes: () => [...notes, ...method.filter(({ code }) => code !== "intervals")] };
}

/** Builds a source whose points are the keys. Rows at the same point are averaged. */
export function rowSource(
  rows: readonly Row[],
  { keys, y, others, meanings, notes: stated }: Columns,
): PlotSource {
  const behind = pointsBehind(
    rows,
    resultsOf(rows).map((result) => studySource(result)),
  );
  const located = groupRows(
    rows.map((row, i) => ({ point: pointOf(row, keys), row, points: behind[i] })),
    keys,
  );
  const groups = located.map((group) => group.map(({ row }) => row));
  const notes = [...stated, ...averageNotes(groups, others)].map((text) => ({
    code: "rows",
    text,
    brief: text,
  }));
  const isIntact = (row: Row): boolean =>
    ["estimate", "prediction"].every((name) => meaningAt(row, name).dimension);
  const hasModels = groups.length === rows.length && !y.includes("prediction") && rows.every(isIntact);
  const stars = located.filter(
    ([{ row }]) => hasModels && y.includes("estimate") && isNumber(row["measured"]),
  );
  const described = { ...Object.fromEntries(keys.map((name) => [name, meaningOf(rows, name)])), ...meanings };
  const columns = metricsOfColumns(rows, described, y);
  const titled = keys.filter((name) => columns[name].title !== parameterTitle(name));
  const estimates = new Memo<[PlotEstimate | undefined]>(Number.POSITIVE_INFINITY);
  const areOwnBounds = groups.length === rows.length && !areRecords(rows) && namesOf(rows).some(isBound);
  return {
    title: "",
    mainMetric: y[0],
    level: 0.95,
    isOwn: true,
    hasLegendHeading: true,
    labelsColumns: true,
    rows: located.map((group, i) => ({
      point: group[0].point,
      estimate: (name) => estimates.get(`${i} ${name}`, () => [estimateOf(groups[i], name)])[0],
      ...(hasModels && group[0].row["model"] != null && modelIn(group[0].row)),
      isOverloaded: group[0].row["state"] === "unstable",
      warnings: [...new Set(group.flatMap(({ points }) => points))].flatMap(({ warnings = [] }) => warnings),
    })),
    measured: stars.map(([{ point, row }]) => ({
      point,
      experiment: "measured",
      isFitted: row["fitted"] === true,
      estimate: (name) => estimateIn({ estimate: row["measured"] }, name),
    })),
    metric: (_, name) => columns[name],
    unitOf: (name) => columns[name].dimension,
    headings: Object.fromEntries(titled.map((name) => [name, columns[name].title])),
    ...(areOwnBounds && { barsMeaning: "low to high" }),
    notes: () => notes,
    ...(behind.flat().length > 0 && inherited(rows, behind, notes)),
  };
}

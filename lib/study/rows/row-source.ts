/** Presents a list of flat objects to the charts, in the same form as a result. */
import { replicationInterval } from "../../statistics/interval.ts";
import { type PointShape, type PointValue, pointKey } from "../planning/points.ts";
import { countRange } from "../plots/figure-notes.ts";
import type { PlotEstimate, PlotRow, PlotSource } from "../plots/source.ts";
import { studySource } from "../plots/study-source.ts";
import { withAllModels } from "../results/shown-models.ts";
import { areIntact, columnOf, estimateIn, isNumber, type Row, valuesIn } from "./columns.ts";
import { originOfRecord } from "./record-origin.ts";

/**
 * Returns the source of the result that records came from, with only their points. Its charts have smooth models,
 * warnings, and the result's colors. Returns undefined unless all are unchanged records of one result.
 */
export function recordSource(rows: readonly Row[], used: readonly string[]): PlotSource | undefined {
  const origins = rows.map(originOfRecord);
  const [first] = origins;
  const isPure = origins.every((one, i) => one && one.result === first?.result && !("run" in rows[i]));
  if (first === undefined || !isPure || !used.every((name) => name in first.row.point)) return undefined;
  const source = studySource(first.result, { everyModel: true });
  const byRow = new Map(source.rows.map((row) => [row.study && withAllModels(row.study.row), row]));
  const kept = [...new Set(origins.map((one) => byRow.get(one?.row) as PlotRow))];
  const isWhole = kept.length * valuesIn(rows, "metric").length === rows.length;
  const isKept = ({ point }: PlotRow): boolean => kept.some((row) => pointKey(row.point) === pointKey(point));
  const measured = kept.length === source.rows.length ? source.measured : source.measured?.filter(isKept);
  return isWhole
    ? { ...source, rows: kept, all: source.rows, measured: measured ?? [], hasLegendHeading: true }
    : undefined;
}

/** Returns the value of rows at one point: that of the only row, or the mean of several with its confidence interval. */
function estimateOf(group: readonly Row[], name: string): PlotEstimate | undefined {
  const own = group.flatMap((row) => estimateIn(row, name) ?? []);
  if (own.length < 2) return own[0];
  const { mean, low, high } = replicationInterval(own.map((one) => one.mean));
  return { mean, low, high };
}

/** Builds a source whose points are the given columns. Rows at the same point are averaged. */
export function rowSource(rows: readonly Row[], keys: readonly string[], y: readonly string[]): PlotSource {
  const groups = new Map<string, { point: PointShape; own: Row[] }>();
  for (const row of rows) {
    const point = Object.fromEntries(keys.map((name) => [name, (row[name] ?? "none") as PointValue]));
    const key = JSON.stringify(point);
    if (!groups.has(key)) groups.set(key, { point, own: [] });
    groups.get(key)?.own.push(row);
  }
  const hasModels = y.includes("estimate") && areIntact(rows);
  const plotRow = ({ point, own }: { point: PointShape; own: Row[] }): PlotRow => {
    const [{ prediction, model, verdict, state }] = own;
    const isModeled = (metric: string): boolean =>
      hasModels && metric === "estimate" && own.length === 1 && model != null;
    return {
      point,
      estimate: (name) => estimateOf(own, name),
      predict: (metric, changes) =>
        !isModeled(metric) || Object.keys(changes).length > 0
          ? undefined
          : isNumber(prediction)
            ? prediction
            : "unstable",
      modelTitle: (metric) => (isModeled(metric) ? "model" : undefined),
      verdict: (metric) => (isModeled(metric) ? String(verdict) : undefined),
      isOverloaded: state === "unstable",
    };
  };
  const all = [...groups.values()];
  const stars = all.filter(({ own }) => hasModels && isNumber(own[0]["measured"]));
  const sizes = all.map(({ own }) => own.length);
  const averaged = `Points are means of ${countRange(sizes)} rows, with 95% confidence intervals`;
  const columns = new Map([...keys, ...y].map((name) => [name, columnOf(rows, name)]));
  const describe = (name: string): ReturnType<typeof columnOf> => columns.get(name) ?? columnOf(rows, name);
  return {
    title: "",
    rows: all.map(plotRow),
    measured: stars.map(({ point, own }) => ({
      point,
      experiment: "measured",
      isFitted: own[0]["fitted"] === true,
      estimate: (name) => (name === "estimate" ? estimateIn(own[0], "measured") : undefined),
    })),
    mainMetric: y[0],
    level: 0.95,
    isOwn: true,
    hasLegendHeading: true,
    metric: (_, name) => describe(name),
    unitOf: (name) => describe(name).dimension,
    notes: () =>
      sizes.some((size) => size > 1) ? [{ code: "averaged", text: averaged, brief: averaged }] : [],
  };
}

/** Expresses the values of a chart as multiples of a baseline. */
import { show, UsageError } from "../../core/errors.ts";
import { type PointShape, pointKey } from "../../measure/planning/points.ts";
import { pointLabel } from "./figure-text.ts";
import { type PlotEstimate, type PlotRow, type PlotSource, selectRows } from "./source.ts";

/** Divides two estimates. Their errors are propagated to first order, as if they were independent. */
function ratioOf(own: PlotEstimate, base: PlotEstimate): PlotEstimate {
  const mean = own.mean / base.mean;
  if (own.low === undefined || base.low === undefined) return { mean };
  const margin = (end = own.mean, opposite = base.mean): number =>
    Math.hypot(end - own.mean, mean * (opposite - base.mean)) / Math.abs(base.mean);
  return { ...own, mean, low: mean - margin(own.low, base.high), high: mean + margin(own.high, base.low) };
}

/** Divides estimates by the baseline's estimates, and predictions by its predictions. Measurements are left out. */
export function relativeTo(where: string, source: PlotSource, baseline: PointShape): PlotSource {
  if (typeof baseline !== "object" || Object.keys(baseline ?? {}).length === 0)
    throw new UsageError(
      `${where}: baseline must name swept values, such as { system: "raft" }, got ${show(baseline)}`,
    );
  const bases = selectRows(where, source, baseline, "baseline");
  const fixed = Object.fromEntries(Object.keys(baseline).map((name) => [name, bases[0].point[name]]));
  const byKey = new Map(bases.map((row) => [pointKey(row.point), row]));
  const relative = (row: PlotRow): PlotRow => {
    const base = byKey.get(pointKey({ ...row.point, ...fixed }));
    const { byModel: _, ...kept } = row;
    return {
      ...kept,
      estimate(metric, transient) {
        const [own, other] = [row, base].map((one) => one?.estimate(metric, transient));
        if (own === undefined || !other?.mean) return undefined;
        return row === base ? { mean: 1 } : ratioOf(own, other);
      },
      predict(metric, changes) {
        const free = Object.fromEntries(Object.entries(changes).filter(([name]) => !(name in fixed)));
        const own = row.predict?.(metric, changes);
        const other = base?.predict?.(metric, free);
        if (typeof own !== "number") return own;
        return typeof other === "number" ? own / other : "inapplicable";
      },
    };
  };
  const suffix = ` relative to ${pointLabel(source, fixed, Object.keys(fixed))}`;
  return {
    ...source,
    rows: source.rows.map(relative),
    measured: [],
    isLiteral: { x: source.isLiteral?.x === true, y: false },
    metric(at, name) {
      const { title, quantity, label: _, unit: __, ...metric } = source.metric(at, name);
      return { ...metric, title: title + suffix, quantity: quantity + suffix, dimension: "one" };
    },
  };
}

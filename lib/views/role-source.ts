/** Presents the load of each role as a point of its own, so that a chart draws a line for each. */
import { UsageError } from "../core/errors.ts";
import { referenceText } from "../measure/metrics/metrics.ts";
import { ofRole, readNodeSet } from "../measure/metrics/node-sets.ts";
import type { ResultData } from "../results/result-data.ts";
import type { PlotRow, PlotSource } from "./plots/source.ts";

/** The parameter that tells the lines apart. */
export const ROLE = "role";

/**
 * Returns the metric of each role whose load a result has measured.
 *
 * @param load such as `utilization`. Defaults to the first that was measured for a role.
 * @throws UsageError if there is none
 */
export function measuredRoles(where: string, { facts, rows }: ResultData, load?: string) {
  const all = [
    ...facts.measures.map(referenceText),
    ...new Set(rows.flatMap(({ measures }) => Object.keys(measures))),
  ]
    .map(readNodeSet)
    .filter(({ role }) => role !== undefined);
  const stem = readNodeSet(load ?? all[0]?.stem ?? "utilization").stem;
  const roles = [...new Set(all.flatMap((one) => (one.stem === stem ? String(one.role) : [])))];
  if (roles.length === 0)
    throw new UsageError(`${where} needs the load of each role; add "${ofRole(stem)}" to the option measure`);
  return { stem, roles, metrics: roles.map((role) => ofRole(stem, role)) };
}

export function roleSource(source: PlotSource, stem: string, roles: readonly string[]): PlotSource {
  const split = (rows: readonly PlotRow[]): PlotRow[] =>
    roles.flatMap((role) => {
      const metric = ofRole(stem, role);
      const own = (row: PlotRow): PlotRow => ({
        ...row,
        point: { ...row.point, [ROLE]: role },
        estimate: (_, transient) => row.estimate(metric, transient),
        predict: (_, changes) => row.predict?.(metric, changes),
        trace: (_, changes) => row.trace?.(metric, changes),
        modelTitle: () => row.modelTitle?.(metric),
        verdict: () => row.verdict?.(metric),
        ...(row.byModel && { byModel: row.byModel.map(own) }),
      });
      return rows.filter((row) => row.estimate(metric, true)).map(own);
    });
  const metrics = roles.map((role) => ofRole(stem, role));
  return {
    ...source,
    rows: split(source.rows),
    measured: split(source.measured ?? []),
    metric(where, name) {
      const whole = source.metric(where, name);
      const title = whole.title.replace(/ (of|by) the busiest \w+$/, "");
      return { ...whole, title, quantity: title };
    },
    notes(rows, modeled) {
      const shown = new Set(rows.map(({ study }) => study?.row));
      const own = source.rows.filter(({ study }) => shown.has(study?.row));
      const text = "Each line is the busiest node of its role";
      return [
        ...source.notes(own, modeled.length > 0 ? metrics : [], metrics),
        { code: "roles", text, brief: text },
      ];
    },
  };
}

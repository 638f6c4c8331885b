/** Reads the options with which an author finishes a figure: names, limits, and reference lines. */
import { type AxisInput, nameAndUnit, unitFactor } from "../../charts/axis.ts";
import type { PanelInput } from "../../charts/figures/series-input.ts";
import { extent } from "../../charts/ticks.ts";
import { checkNames, DomainError, show, UsageError } from "../../core/errors.ts";
import { type Dimension, formatQuantity, parseQuantity } from "../../core/units.ts";
import { parameterNames } from "../tables/estimate-tables.ts";
import { headingOf, valueLabel } from "./figure-text.ts";
import type { PlotRow, PlotSource } from "./source.ts";
import type { SweepPlotOptions } from "./sweep-options.ts";

/** Returns a source that uses the caller's names. A value or a model may be named by its label. */
export function withHeadings(where: string, source: PlotSource, options: SweepPlotOptions): PlotSource {
  const { headings: given, y = source.mainMetric } = options;
  if (given === undefined) return source;
  if (typeof given !== "object" || Object.values(given ?? [0]).some((one) => typeof one !== "string"))
    throw new UsageError(
      `${where}: headings must be strings by name, such as { raft: "Baseline" }, got ${show(given)}`,
    );
  const names = parameterNames(source.rows);
  const labels = new Map([
    ...source.rows.flatMap(({ point }) =>
      names.flatMap((name) =>
        typeof point[name] === "number"
          ? []
          : [[`${point[name]}`, valueLabel(source, name, point[name])] as const],
      ),
    ),
    ...(source.rows[0]?.study?.result.study.compared ?? []).map(
      ({ model }) => [model.id, model.title] as const,
    ),
  ]);
  const known = [...names, ...[y].flat(), ...labels.keys(), ...labels.values()];
  checkNames(`${where}: headings`, "name", Object.keys(given), [...new Set(known)]);
  const aliases = [...labels].flatMap(([key, label]) => [
    [key, given[label]],
    [label, given[key]],
  ]);
  const headings = {
    ...source.headings,
    ...Object.fromEntries(aliases.filter(([, text]) => text)),
    ...given,
  };
  const renamed = (row: PlotRow): PlotRow => ({
    ...row,
    modelTitle: (metric) => {
      const title = row.modelTitle?.(metric);
      return title && (headingOf({ headings }, title) ?? title);
    },
    ...(row.byModel && { byModel: row.byModel.map(renamed) }),
  });
  return {
    ...source,
    headings,
    rows: source.rows.map(renamed),
    metric(at, name) {
      const metric = source.metric(at, name);
      const title = headingOf({ headings }, name);
      return title === undefined ? metric : { ...metric, title, quantity: title, label: title };
    },
  };
}

/** Returns the unit that all of the user's labels state, such as `ms` in `latency (ms)`, if it fits the dimension. */
export function unitIn(labels: readonly (string | undefined)[], dimension: Dimension): { unit?: string } {
  const [unit, ...others] = new Set(labels.map((label = "") => nameAndUnit(label)[1]));
  if (others.length > 0) return {};
  try {
    return unit !== undefined && unitFactor("plot", unit, dimension) > 0 ? { unit } : {};
  } catch {
    // The brackets hold a remark, and not a unit.
    return {};
  }
}

/** Reads the option `xRange` or `yRange`. The range must show at least one of the values. */
export function rangeOf(
  where: string,
  given: SweepPlotOptions["yRange"],
  dimension: Dimension,
  values: readonly number[],
): Pick<AxisInput, "range"> {
  if (given === undefined) return {};
  if (!Array.isArray(given) || given.length !== 2)
    throw new UsageError(
      `${where} must be a lower and an upper limit, such as ["1 ms", "5 ms"], got ${show(given)}`,
    );
  const [low, high] = given.map((end) => parseQuantity(where, end, dimension));
  const [least, most] = extent(values);
  const text = (...ends: number[]): string => ends.map((end) => formatQuantity(end, dimension)).join(" to ");
  if (low < high && (high < least || low > most || (low <= 0 && most > 0 && high > 300 * most)))
    throw new DomainError(
      `${where} must fit the values, ${text(least, most)}, got ${text(low, high)}; write the limits with their unit`,
    );
  return { range: [low, high] };
}

/** Returns the reference lines, with their positions in SI units, and the tolerance band. */
export function referencesOf(
  where: string,
  { source: { tolerance }, options: { knees, target } }: { source: PlotSource; options: SweepPlotOptions },
  x: Dimension,
  y: Dimension,
): Omit<PanelInput, "series"> {
  const read = (name: string, value: number | string, dimension: Dimension): number =>
    typeof value === "string" ? parseQuantity(`${where}: ${name}`, value, dimension) : value;
  return {
    ...(tolerance && { tolerance }),
    ...(knees && { knees: knees.map((knee, i) => ({ ...knee, x: read(`knees[${i}].x`, knee.x, x) })) }),
    ...(target !== undefined && {
      target:
        typeof target?.y === "string" ? { ...target, y: read("target.y", target.y, y) } : (target as never),
    }),
  };
}

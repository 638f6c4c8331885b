/** Finds the compared models that compete for the same line of a chart. */

import { EXTRA_DASHES } from "../../charts/figures/series-style.ts";
import { SERIES_COLOURS } from "../../charts/palette.ts";
import { groupRows, isNumeric, type PlotRow } from "./source.ts";
import type { SweepChoice } from "./sweep-options.ts";

/** A model that gets a separate line. */
export interface Rival {
  /** The model's position in `PlotRow.byModel`. */
  readonly index: number;
  /** The model's title, which is numbered if another rival has the same one. */
  readonly title: string;
}

/** Lists the models that predict a metric for any of the rows. */
function modelsOf(rows: readonly PlotRow[], metric: string): Rival[] {
  return (rows[0].byModel ?? []).flatMap((_, index) => {
    const title = rows.map((row) => row.byModel?.[index].modelTitle?.(metric)).find(Boolean);
    return title === undefined ? [] : [{ index, title }];
  });
}

/**
 * Returns the rivals by metric. A metric has none if each series or category has its own model. If the chart
 * has too few line styles for the rivals, there are none at all, and each line shows its first model.
 */
export function rivalsOf({ rows, x, series, panels, metrics }: SweepChoice): Map<string, Rival[]> {
  const groups = groupRows(rows, [...series, ...panels, ...(isNumeric(rows, x) ? [] : [x])]);
  const contested = metrics
    .filter(({ key }) => groups.some((group) => modelsOf(group, key).length > 1))
    .map(({ key }) => [key, modelsOf(rows, key).map(numbered)] as const);
  const further = contested.flatMap(([, rivals]) => rivals.slice(1));
  const styles =
    groupRows(rows, series).length > 1 ? EXTRA_DASHES.length : SERIES_COLOURS.length - metrics.length;
  return new Map(further.length <= styles ? contested : []);
}

function numbered(rival: Rival, _: number, all: readonly Rival[]): Rival {
  const alike = all.filter(({ title }) => title === rival.title);
  return alike.length > 1 ? { ...rival, title: `${rival.title} (${alike.indexOf(rival) + 1})` } : rival;
}

/** Restricts rows to the predictions of one model. */
export const rowsFor = ({ index }: Rival, rows: readonly PlotRow[]): PlotRow[] =>
  rows.map((row) => row.byModel?.[index] ?? row);

/** Gives each swept parameter beside the x axis a role: one gets the colors, and the others get panels. */
import { SERIES_COLOURS } from "../../charts/palette.ts";
import type { FixedValues } from "./figure-text.ts";
import { countValues, groupRows, isNumeric, type Located, varyingIn } from "./source.ts";

export const MAX_PANELS = 4;
export const CLUSTER_SIZES = ["nodes", "n", "replicas", "members"];

export interface SweepLayout {
  readonly series?: string;
  /** Each combination of their values gets a panel. */
  readonly panels: readonly string[];
  /** The values that must be fixed, because the whole sweep needs too many panels. */
  readonly at: FixedValues;
}

/**
 * Chooses the colors among the parameters that leave few enough panels. Systems and other names come first, then the
 * cluster size, and then the parameter with the most values.
 *
 * @param series the caller's choice of the colors
 */
export function sweepLayout(rows: readonly Located[], x: string, series?: string): SweepLayout {
  const others = varyingIn(rows).filter((name) => name !== x);
  if (others.length === 0) return { panels: [], at: {} };
  const rankOf = (name: string): number =>
    isNumeric(rows, name) ? (CLUSTER_SIZES.includes(name) ? 1 : 2) : 0;
  const ranked = [...others].sort(
    (a, b) => rankOf(a) - rankOf(b) || countValues(rows, b) - countValues(rows, a),
  );
  const besides = (name: string): string[] => others.filter((other) => other !== name);
  const fits = (name: string): boolean =>
    countValues(rows, name) <= SERIES_COLOURS.length && groupRows(rows, besides(name)).length <= MAX_PANELS;
  const chosen = (series === undefined ? ranked : [series]).find(fits);
  if (chosen !== undefined) return { series: chosen, panels: besides(chosen), at: {} };
  const last = ranked.filter((name) => name !== series).at(-1) ?? ranked[0];
  const values = [...new Set(rows.map(({ point }) => point[last]))];
  const kept = values.slice(
    0,
    others.length === 1 ? SERIES_COLOURS.length : Math.min(values.length - 1, MAX_PANELS),
  );
  const fewer = sweepLayout(
    rows.filter(({ point }) => kept.includes(point[last])),
    x,
    series,
  );
  return { ...fewer, at: { [last]: kept, ...fewer.at } };
}

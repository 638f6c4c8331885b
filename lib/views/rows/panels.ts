import { MAX_ERROR_BARS } from "../../charts/figures/series-input.ts";
import { countValues, groupRows, isNumeric, type PlotSource, varyingIn } from "../plots/source.ts";
import { defaultX, type SweepPlotOptions } from "../plots/sweep-options.ts";

export const MAX_PANELS = 12;

/** Gives a third parameter panels, if one chart would have too many lines or the caller has chosen the series. */
export function panelsFor({ rows }: PlotSource, options: SweepPlotOptions): { panels?: string } {
  const used = [options.series ?? [], Object.keys(options.at ?? {})].flat();
  const x = options.x ?? defaultX(rows, used);
  const others = varyingIn(rows).filter((name) => name !== x && !used.includes(name));
  const [fewest] = others.sort((a, b) => countValues(rows, a) - countValues(rows, b));
  // The bands of long lines hide each other.
  const most = x !== undefined && countValues(rows, x) > MAX_ERROR_BARS ? 3 : 4;
  const isFull = options.series !== undefined || (others.length > 1 && groupRows(rows, others).length > most);
  const fits =
    x !== undefined && isNumeric(rows, x) && !options.bars && countValues(rows, fewest) <= MAX_PANELS;
  return options.panels === undefined && fewest !== undefined && isFull && fits ? { panels: fewest } : {};
}

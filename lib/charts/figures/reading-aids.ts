/** Sentences for a caption, on what a reader of several small panels could overlook or mistake. */

import { fractionAt } from "../axis.ts";
import type { ShortForm } from "../caption.ts";
import type { EstimatePoint, SeriesLine } from "./series-input.ts";
import { hiddenBy, type PanelAxes } from "./series-traces.ts";

/** A panel's lines, on its axes. */
export interface PlacedLines {
  readonly lines: readonly SeriesLine[];
  readonly axes: PanelAxes;
}

/** Length below which an error bar disappears behind its marker, as a fraction of the axis. */
const MARKER = 0.04;

function isBehindMarker({ low, high }: EstimatePoint, { y }: PanelAxes): boolean[] {
  if (low === undefined || high === undefined) return [];
  return [fractionAt(y, high / y.factor) - fractionAt(y, low / y.factor) < MARKER];
}

/**
 * Names logarithmic axes, unequal ranges, coinciding series, and error bars that are too short to see. Each
 * sentence comes with its form in a long caption.
 */
export function readingAids(panels: readonly PlacedLines[]): ShortForm[] {
  const logarithmic = new Set(
    panels.flatMap(({ axes }) => [axes.x, axes.y].flatMap(({ log, name }) => (log ? name : []))),
  );
  const ranges = new Set(panels.map(({ axes }) => axes.x));
  const coincide = panels.some(({ lines, axes }) =>
    lines.some((line, i) => hiddenBy(line, lines.slice(i + 1), axes) > 0),
  );
  const bars = panels.flatMap(({ lines, axes }) =>
    lines.flatMap(({ simulated }) => simulated.flatMap((point) => isBehindMarker(point, axes))),
  );
  const hiddenBars = bars.filter(Boolean).length;
  const ofBars = `${hiddenBars === bars.length ? "All" : "Most"} error bars are smaller than the markers`;
  const ofScale = `The scale is logarithmic for ${[...logarithmic].join(" and ")}`;
  const aids: (ShortForm | false)[] = [
    hiddenBars > bars.length / 2 && [ofBars, ""],
    logarithmic.size > 0 && [ofScale, "Note the log scale"],
    ranges.size > 1 && ["The columns have different x ranges", "The x ranges differ"],
    coincide && ["Where series coincide, the markers behind are larger", "Some series coincide"],
  ];
  return aids.filter((aid): aid is ShortForm => aid !== false);
}

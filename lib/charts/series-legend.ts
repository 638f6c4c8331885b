/** Legends for line charts, built from placeholder traces that have no data. */
import type { Dash, Data } from "plotly.js";
import { withOpacity } from "./colour.ts";
import { legendName } from "./figure.ts";
import { INK } from "./palette.ts";
import type { SeriesLine } from "./series-input.ts";
import {
  connectorColor,
  FILL_NAMES,
  type PointWord,
  PRIMARY_DASH,
  type Styling,
  styleOf,
} from "./series-traces.ts";

/** Returns the legend entries: first the series, then the meaning of the markers, bands, and dashes. */
export function legendTraces(
  lines: readonly SeriesLine[],
  styling: Styling,
  labels: { series: string; level: number; points: PointWord },
): Data[] {
  return [...seriesKeys(lines, styling, labels.series), ...styleLegend(lines, styling, labels)];
}

function key(name: string, group: string, parts: Partial<Data>, title?: string): Data {
  return {
    type: "scatter",
    x: [null],
    y: [null],
    name: legendName(name),
    legendgroup: group,
    ...(title === undefined || title === "" ? {} : { legendgrouptitle: { text: legendName(title) } }),
    showlegend: true,
    hoverinfo: "skip",
    ...parts,
  } as Data;
}

function seriesKeys(lines: readonly SeriesLine[], styling: Styling, title: string): Data[] {
  const named = [...styling.colours].filter(([name]) => name !== "");
  return named.map(([name, style], i) => {
    const own = lines.filter((line) => styleOf(styling, line).name === name);
    const simulated = own.some((line) => line.simulated.length > 0);
    const parts: Partial<Data> = simulated
      ? {
          mode: "lines+markers",
          line: { color: style.color, width: 2 },
          marker: markerOf(style.symbol, style.color, style.size),
        }
      : { mode: "lines", line: { color: style.color, width: 2, dash: style.dash as Dash } };
    return key(name, name, parts, i === 0 ? title : undefined);
  });
}

function markerOf(symbol: string, color: string, size = 8) {
  return { symbol, size, color, line: { width: 1.5, color } };
}

/**
 * Returns the legend label of the primary model. The label includes `modelName` only if all lines have the
 * same `modelName`.
 */
function primaryModelLabel(lines: readonly SeriesLine[]): string {
  const names = new Set(lines.map(({ modelName }) => modelName));
  const [name] = names;
  return names.size === 1 && name !== "" ? `${name}, model` : "model";
}

/**
 * Returns the legend entries that explain markers, bands, and dashes. If the chart has only one series, the
 * entries use that series' style. Otherwise, they are gray.
 */
function styleLegend(
  lines: readonly SeriesLine[],
  styling: Styling,
  { level, points }: { level: number; points: PointWord },
): Data[] {
  const only = [...styling.colours].length === 1 ? [...styling.colours.values()][0] : undefined;
  const color = only?.color ?? INK.muted;
  const symbol = only?.symbol ?? "circle";
  const keys: Data[] = [];
  // Skip metrics that have only model points, such as a second model's line, so they are not labeled
  // "simulated".
  const drawn = new Set(lines.filter((line) => line.simulated.length > 0).map((line) => line.measure));
  const measures = [...styling.fills].filter(([measure]) => measure !== "" && drawn.has(measure));
  if (drawn.size > 0) {
    if (measures.length > 1)
      for (const [measure, fill] of measures) {
        const name = `${measure} (${FILL_NAMES[fill]}), ${points}`;
        keys.push(
          key(name, `key ${measure}`, {
            mode: "lines+markers",
            line: { color: connectorColor(styling, color), width: 1.4 },
            marker: markerOf(`${symbol}${fill}`, color),
          }),
        );
      }
    else {
      const name = measures.length === 1 ? `${measures[0][0]}, ${points}` : points;
      keys.push(
        key(name, "key simulated", {
          mode: "lines+markers",
          line: { color: connectorColor(styling, color), width: 2 },
          marker: markerOf(symbol, color),
        }),
      );
    }
  }
  if (lines.some((line) => line.simulated.some((point) => point.low !== undefined)))
    keys.push(
      key(`${level}% interval`, "key interval", {
        mode: "lines",
        fill: "toself",
        fillcolor: withOpacity(color, 0.25),
        line: { width: 0, color },
      }),
    );
  return [...keys, ...modelKeys(lines, styling, color, only?.dash)];
}

/**
 * Returns the legend entries for the models' lines. If the chart has only one series, `ownDash` is its dash
 * pattern.
 */
function modelKeys(lines: readonly SeriesLine[], styling: Styling, color: string, ownDash?: string): Data[] {
  const keys: Data[] = [];
  const hasPrediction = (line: SeriesLine): boolean => line.model.some((point) => !("unstable" in point));
  const first = lines.filter((line) => !styling.extraDashes.has(line.measure) && hasPrediction(line));
  if (first.length > 0)
    keys.push(
      key(primaryModelLabel(first), "key model", {
        mode: "lines",
        line: {
          color,
          width: 2,
          dash: (styling.extraDashes.size > 0 ? PRIMARY_DASH : (ownDash ?? PRIMARY_DASH)) as Dash,
        },
      }),
    );
  for (const [measure, dash] of styling.extraDashes)
    if (lines.some((line) => line.measure === measure && hasPrediction(line)))
      keys.push(
        key(`${measure}, model`, `key ${measure}`, {
          mode: "lines",
          line: { color, width: 1.5, dash: dash as Dash },
        }),
      );
  if (lines.some((line) => line.model.some((point) => "unstable" in point)))
    keys.push(
      key("model unstable", "key unstable", {
        mode: "markers",
        marker: { symbol: "x", size: 7, color, line: { width: 0, color } },
      }),
    );
  return keys;
}

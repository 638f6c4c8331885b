/**
 * Writes the names of lines beside them. A builder requests a label through a trace's `meta`. If the names of
 * the series do not all fit, the figure keeps its legend.
 */
import type { Annotations, Shape } from "plotly-types";
import type { Figure } from "./figure.ts";
import type { FrameText } from "./figure-text.ts";
import { isNarrow } from "./narrow.ts";
import { type Box, type PanelView, panelOf } from "./svg/axes.ts";
import { clipLine, isInside } from "./svg/clip.ts";
import type { Point } from "./svg/marks.ts";
import { axisKey, plotBox, type TraceView, viewOf } from "./svg/view.ts";
import { escapeText, textWidth } from "./text.ts";

/** The `meta` of a trace that has a label. Traces with the same text in one panel share their label. */
export interface LineLabel {
  readonly label: string;
  readonly color: string;
  /** True for a horizontal line such as a target. It has no legend entry, and the subtitle names it if no label fits. */
  readonly isReference?: boolean;
}

const SIZE = 12;
/** Height of a label's letters, and the least distance of two labels above each other, in pixels. */
const HEIGHT = 13;
const LINE = 16;
const MAX_LABELS = 8;
/** Largest fraction of a figure's width that is given up for labels to the right of the plot. */
const MAX_ROOM = 0.25;
/** Limit on the positions that are tried for all labels together. */
const MAX_TRIES = 3000;
/** Pixels that a label keeps from the marks of its own line, and from others. */
const CLEARANCE = { own: 1, other: 4, marker: 3 } as const;

/** Horizontal extent of the stroke that ties a displaced label to its line, in pixels from the end of the line. */
const LEADER = { from: 6, to: 13 } as const;

/** Offsets from a line's end to the near edge of its label, in pixels. A negative x puts the label to the left. */
const AFTER: readonly Point[] = [0, -4, 4, -8, 8, -12, 12, -16, 16].map((dy) => [
  Math.abs(dy) < 8 ? 9 : LEADER.to + 2,
  dy,
]);
const AROUND: readonly Point[] = [...AFTER, [-1, -13], [-1, 14], [-10, 0], [-10, -7], [-1, 20], [-1, -19]];

/** Offsets from a point in the middle of a line, and the fractions of its length at which they are tried. */
const BESIDE: readonly Point[] = [-1, 1].flatMap((side): Point[] => [
  [4 * side, -10],
  [4 * side, 11],
  [7 * side, 0],
]);
const STOPS = [0.9, 0.8, 0.7, 0.6, 0.5, 0.4, 0.3, 0.2, 0.1, 0];
/** Pixels that such a label, and its point, keep from other lines, so that it can mean only its own. */
const APART = 9;
/** Pixels within which two markers merge. */
const MERGED = 6;

/** Lists the free positions for the label of a series. */
type Placing = (scene: Scene, label: LineLabel) => Spot[];

/** A possible position of a label. */
interface Spot {
  readonly box: Box;
  /** The labeled point, in pixels. */
  readonly end: Point;
  readonly note: Partial<Annotations>;
  readonly leaders: readonly Partial<Shape>[];
}

/** The marks of a trace, in pixels. */
interface Ink {
  readonly trace: TraceView | undefined;
  /** The visible points of its line. */
  readonly line: readonly Point[];
  /** Its line and its error bars. */
  readonly strokes: readonly (Point | undefined)[];
  readonly markers: readonly Point[];
}

/** A panel, its marks, and the area that its labels may take. */
interface Scene {
  readonly panel: PanelView;
  readonly plot: Box;
  readonly bounds: Box;
  readonly inks: readonly Ink[];
}

/** Draws a figure with labels at its lines, or with its legend if they do not fit or `keepsLegend` is true. */
export function withLineLabels(
  text: FrameText,
  keepsLegend: boolean,
  draw: (text: FrameText) => Figure,
): Figure {
  const usual = draw(text);
  if (!usual.data.some((trace) => "meta" in trace)) return usual;
  const { traces, layout } = viewOf(usual);
  const named = traces.filter(({ meta }) => meta !== undefined && !meta.isReference);
  const names = [...new Set(named.map(({ meta }) => meta?.label ?? ""))];
  const replacesLegend = traces.every(
    ({ showlegend, legendgroup }) => !showlegend || named.some((one) => one.legendgroup === legendgroup),
  );
  if (!keepsLegend && replacesLegend && names.length > 0 && names.length <= MAX_LABELS) {
    const room = Math.ceil(Math.max(...names.map((name) => textWidth(name, SIZE)))) + LEADER.to;
    const tight = draw({ ...text, labelRoom: 0 });
    // A narrow figure needs its width for the plot, but among many lines, only labels at the ends are clear.
    const isSmall = isNarrow(layout.width) && names.length < 4;
    const roomy = (): Figure | undefined =>
      room > MAX_ROOM * layout.width ? undefined : labeled(draw({ ...text, labelRoom: room }), atEnd(AROUND));
    const along = (): Figure | undefined => labeled(tight, spotsBeside);
    const meet = (count: number, distance: number): boolean =>
      scenesOf(tight).some((scene) => meetingEnds(scene, distance) >= count);
    const atEnds = (): Figure | undefined =>
      labeled(tight, atEnd(isSmall ? AROUND : AFTER)) ??
      roomy() ??
      labeled(tight, atEnd(AROUND)) ??
      labeled(tight, (scene, label) => [
        ...(meetingEnds(scene, APART) > 0 ? [] : atEnd(AROUND)(scene, label)),
        ...spotsBeside(scene, label),
      ]);
    // If three or more lines end in one point, end labels are ambiguous, so the legend stays.
    const found = (meet(1, APART) ? along() : undefined) ?? (meet(2, MERGED) ? undefined : atEnds());
    if (found !== undefined) return found;
  }
  const references = new Set(
    traces.flatMap(({ meta, line }) =>
      meta?.isReference ? [`${line.dash === "dash" ? "Dashed" : "Band"}: ${meta.label}`] : [],
    ),
  );
  return labeled(usual, undefined) ?? draw({ ...text, marks: [...references] });
}

/**
 * Adds the labels, or returns undefined if they collide.
 *
 * @param placing finds the positions for a series; without it, only reference lines get labels
 */
function labeled(figure: Figure, placing: Placing | undefined): Figure | undefined {
  const choices = scenesOf(figure).flatMap((scene) => {
    const labels = new Map(
      scene.inks.flatMap(({ trace }) => (trace?.meta ? [[trace.meta.label, trace.meta]] : [])),
    );
    return [...labels.values()].flatMap((label) => {
      if (label.isReference) return spotsAlong(scene, label);
      return placing === undefined ? [] : [placing(scene, label)];
    });
  });
  const spots = choices.some(({ length }) => length === 0) ? undefined : arranged(choices);
  if (spots === undefined) return undefined;
  const annotations = [...(figure.layout.annotations ?? []), ...spots.map(({ note }) => note)];
  const shapes = [...(figure.layout.shapes ?? []), ...spots.flatMap(({ leaders }) => leaders)];
  return { ...figure, layout: { ...figure.layout, annotations, shapes } };
}

function scenesOf(figure: Figure): Scene[] {
  const { traces, layout } = viewOf(figure);
  const plot = plotBox(layout);
  const pairs = new Map(traces.filter(({ meta }) => meta).map(({ xaxis, yaxis }) => [xaxis, yaxis]));
  return [...pairs].flatMap(([xref, yref]) => {
    const [x, y] = [xref, yref].map((ref) => layout.axes[axisKey(ref)]);
    if (x === undefined || y === undefined) return [];
    const panel = panelOf(x, y, plot);
    const { left, top, width, height } = panel.box;
    const right = x.domain[1] > 0.999 ? layout.width - 2 : left + width;
    const verticals = layout.shapes
      .filter((shape) => shape.type === "line" && shape.xref === xref)
      .map(
        ({ x0 }): Ink => ({
          trace: undefined,
          line: [],
          strokes: [top, top + height].map((at) => [panel.toX(x0), at]),
          markers: [],
        }),
      );
    const own = traces.filter((trace) => trace.xaxis === xref && trace.fill === undefined);
    const bounds = { left: left + 2, top: top - 5, width: right - left - 2, height: height + 4 };
    return [{ panel, plot, bounds, inks: [...own.map((trace) => inkOf(trace, panel)), ...verticals] }];
  });
}

function inkOf(trace: TraceView, { toX, toY, box }: PanelView): Ink {
  const at = (i: number, rise = 0): Point | undefined => {
    const x = trace.x[i];
    const y = trace.y[i];
    return x === null || y === null ? undefined : [toX(x), toY(y + rise)];
  };
  const points = trace.x.map((_, i) => at(i));
  const array = trace.error_y?.array ?? [];
  const arrayminus = trace.error_y?.arrayminus ?? array;
  const bars = array.flatMap((up, i) => [undefined, at(i, up), at(i, -arrayminus[i])]);
  const markers = trace.mode.includes("markers") ? points : [];
  const joined = trace.mode.includes("lines") ? points : [];
  return {
    trace,
    line: clipLine(box, joined).filter((point): point is Point => point !== undefined),
    strokes: clipLine(box, [...joined, ...bars]),
    markers: markers.filter((point): point is Point => point !== undefined && isInside(box, point, 1)),
  };
}

const grown = ({ left, top, width, height }: Box, by: number): Box => ({
  left: left - by,
  top: top - by,
  width: width + 2 * by,
  height: height + 2 * by,
});

const groupOf = (inks: readonly Ink[], label: string): string | undefined =>
  inks.find(({ trace }) => trace?.meta?.label === label)?.trace?.legendgroup;

/** Counts the traces and vertical lines that a label would touch. */
const touched = ({ inks }: Scene, box: Box, label: string, apart: number = CLEARANCE.other): number =>
  inks.filter(({ trace, strokes, markers }) => {
    const isOwn = trace === undefined || trace.legendgroup === groupOf(inks, label);
    const clear = grown(box, isOwn && (trace?.meta?.label ?? label) === label ? CLEARANCE.own : apart);
    return (
      markers.some((at) => isInside(clear, at, CLEARANCE.marker)) || clipLine(clear, strokes).some(Boolean)
    );
  }).length;

/** Returns the position at an offset from a point, or none if the label would leave its bounds there. */
function spotAt(scene: Scene, { label, color }: LineLabel, [x, y]: Point, [dx, dy]: Point): Spot[] {
  const { panel, plot, bounds, inks } = scene;
  const width = textWidth(label, SIZE);
  const box = { left: x + dx - (dx < 0 ? width : 0), top: y + dy - HEIGHT / 2, width, height: HEIGHT };
  const corners = [0, 1].map((far): Point => [box.left + far * width, box.top + far * HEIGHT]);
  if (!corners.every((corner) => isInside(bounds, corner, 0))) return [];
  const coordinate = ([low, high]: readonly number[], fraction: number): number =>
    low + fraction * (high - low);
  const { xaxis, yaxis, meta } = inks.find(({ trace }) => trace?.meta?.label === label)?.trace ?? {};
  const note = {
    name: "label",
    text: escapeText(label),
    showarrow: false,
    // The label of a reference line stays in view when the x axis is zoomed.
    ...(meta?.isReference
      ? { xref: "paper", x: (x - plot.left) / plot.width }
      : { xref: xaxis, x: coordinate(panel.x.range, Math.min(1, (x - panel.box.left) / panel.box.width)) }),
    yref: yaxis,
    y: coordinate(panel.y.range, Math.min(1, 1 - (y - panel.box.top) / panel.box.height)),
    xshift: dx,
    yshift: -dy || 0,
    xanchor: dx < 0 ? "right" : "left",
    yanchor: "middle",
    borderpad: 0,
    font: { size: SIZE, color },
  } as Partial<Annotations>;
  const from: Point = [x + LEADER.from, y + dy / 4];
  const leaders = dx > LEADER.to ? [strokeIn(plot, from, [x + LEADER.to, y + dy], color)] : [];
  return [{ box, end: [x, y], note, leaders }];
}

/** Draws a straight line between two positions in pixels, which may lie outside the plot. */
export const strokeIn = (
  plot: Box,
  [x0, y0]: Point,
  [x1, y1]: Point,
  color: string,
  width = 0.8,
): Partial<Shape> => ({
  type: "line",
  name: "leader",
  xref: "paper",
  yref: "paper",
  line: { color, width },
  x0: (x0 - plot.left) / plot.width,
  y0: 1 - (y0 - plot.top) / plot.height,
  x1: (x1 - plot.left) / plot.width,
  y1: 1 - (y1 - plot.top) / plot.height,
});

/**
 * Lists the free positions around the last marker of a series, and then around the end of its line. The line comes
 * first if it runs well beyond the marker and ends within the plot.
 */
function spotsAtEnd(scene: Scene, label: LineLabel, offsets: readonly Point[]): Spot[] {
  const own = scene.inks.filter(({ trace }) => trace?.meta?.label === label.label).reverse();
  const marked = own.flatMap(({ markers }) => markers.slice(-1));
  const bare = own.flatMap(({ markers, strokes }) =>
    markers.length > 0 ? [] : strokes.filter(Boolean).slice(-1),
  );
  const leads = bare.some(
    (end) => end && end[1] > scene.panel.box.top + 1 && marked.every(([x]) => end[0] > x + 2 * LINE),
  );
  const ends = leads ? [...bare, ...marked] : [...marked, ...bare];
  return ends
    .flatMap((end) => offsets.flatMap((offset) => (end ? spotAt(scene, label, end, offset) : [])))
    .filter(({ box }) => touched(scene, box, label.label) === 0);
}

const atEnd =
  (offsets: readonly Point[]): Placing =>
  (scene, label) =>
    spotsAtEnd(scene, label, offsets);

/** Returns the longest path that a series draws, without its error bars. */
function pathOf({ inks }: Scene, label: string): Point[] {
  const paths = inks
    .filter(({ trace }) => trace?.meta?.label === label)
    .map(({ line, markers }) => (line.length > 1 ? line : markers));
  return [...paths.reduce((longest, path) => (path.length > longest.length ? path : longest), [])];
}

/** Counts the series that end within some pixels of an earlier one. */
function meetingEnds(scene: Scene, distance: number): number {
  const labels = new Set(
    scene.inks.flatMap(({ trace }) => (trace?.meta && !trace.meta.isReference ? trace.meta.label : [])),
  );
  const ends = [...labels].flatMap((label) => pathOf(scene, label).slice(-1));
  return ends.filter(([x, y], i) => ends.slice(0, i).some(([u, v]) => Math.hypot(x - u, y - v) < distance))
    .length;
}

/** Lists the free positions beside a series' line, from its end backward, where no other line is near. */
function spotsBeside(scene: Scene, label: LineLabel): Spot[] {
  const path = pathOf(scene, label.label);
  const reached = [0];
  for (const [i, [x, y]] of path.slice(1).entries())
    reached.push(reached[i] + Math.hypot(x - path[i][0], y - path[i][1]));
  const pointAt = (length: number): Point => {
    const i = Math.max(
      1,
      reached.findIndex((sum) => sum >= length),
    );
    const part = (length - reached[i - 1]) / (reached[i] - reached[i - 1] || 1);
    const from = path[i - 1];
    const to = path[i];
    return [from[0] + part * (to[0] - from[0]), from[1] + part * (to[1] - from[1])];
  };
  const others = {
    ...scene,
    inks: scene.inks.filter(({ trace }) => trace?.meta && trace.meta.label !== label.label),
  };
  return (path.length < 2 ? [] : STOPS)
    .map((stop) => pointAt(stop * reached[path.length - 1]))
    .filter(([left, top]) => touched(others, { left, top, width: 0, height: 0 }, label.label, APART) === 0)
    .flatMap((point) => BESIDE.flatMap((offset) => spotAt(scene, label, point, offset)))
    .filter(({ box }) => touched(scene, box, label.label, APART) === 0);
}

/** Lists the free positions along a reference line, unless it is out of range. */
function spotsAlong(scene: Scene, label: LineLabel): Spot[][] {
  const { left, width } = scene.panel.box;
  const [, y] =
    scene.inks.find(({ trace }) => trace?.meta?.label === label.label)?.strokes.find(Boolean) ?? [];
  if (y === undefined) return [];
  const spots = [1, 0, 0.9, 0.1, 0.8, 0.2, 0.7, 0.3, 0.6, 0.4, 0.5]
    .flatMap((fraction) =>
      [-9, 10].flatMap((dy) =>
        spotAt(scene, label, [left + fraction * width, y], [fraction > 0.5 ? -2 : 5, dy]),
      ),
    )
    .filter(({ box }) => touched(scene, box, label.label) === 0);
  return [spots];
}

/** Whether two labels overlap, or lie above each other in another order than their lines. */
function clash({ box: a, end }: Spot, { box: b, end: other }: Spot): boolean {
  const isSwapped = (a.top - b.top) * (end[1] - other[1]) < 0;
  if (a.left >= b.left + b.width + 4 || b.left >= a.left + a.width + 4)
    return isSwapped && Math.abs(end[0] - other[0]) < LINE;
  return Math.abs(a.top - b.top) < LINE - 0.01 || isSwapped;
}

/** Picks one position for each label by backtracking. */
function arranged(choices: readonly (readonly Spot[])[]): Spot[] | undefined {
  let tries = 0;
  const extend = (chosen: Spot[]): Spot[] | undefined => {
    if (chosen.length === choices.length) return chosen;
    for (const spot of choices[chosen.length]) {
      if (tries++ > MAX_TRIES) break;
      const all = chosen.some((other) => clash(spot, other)) ? undefined : extend([...chosen, spot]);
      if (all !== undefined) return all;
    }
    return undefined;
  };
  return extend([]);
}

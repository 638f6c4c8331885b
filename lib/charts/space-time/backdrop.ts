/**
 * Draws the parts of a space-time diagram other than messages: partitions, spans, event marks, and labels.
 */
import type { TraceCut, TraceMark, TraceSpan } from "../../core/trace.ts";
import { INK } from "../palette.ts";
import { element, num, textAt } from "../svg/marks.ts";
import { escapeText, textWidth } from "../text.ts";
import type { SpaceTimeView } from "./input.ts";
import type { LabelPlacer, Rect, SpaceTimeLayout } from "./layout.ts";
import { CUT, DISTURBED, LEADER_BANDS, MARKS, SPANS } from "./style.ts";
import { band, partitionShading, shapeAt } from "./symbols.ts";

/** The SVG of the labels, which are drawn last, and the number of labels omitted for lack of space. */
export interface Labels {
  readonly texts: string;
  readonly omitted: number;
}

const SIZE = 11;

/** Draws a label on its own background, so that lines do not run through it. */
function tag(text: string, box: Rect, color: string, background: string): string {
  const { left, right, top, bottom } = box;
  const style = { size: SIZE, color, anchor: "middle" } as const;
  return (
    element("rect", {
      x: left,
      y: top,
      width: right - left,
      height: bottom - top,
      fill: background,
      "fill-opacity": 0.88,
    }) + textAt(escapeText(text), (left + right) / 2, bottom - 3.5, style)
  );
}

/** Truncates a label to 48 characters. The interactive diagram shows the full text. */
function truncate(label: string): string {
  return label.length > 48 ? `${label.slice(0, 47)}…` : label;
}

function boxAt(text: string, centre: number, middle: number): Rect {
  const half = textWidth(text, SIZE) / 2 + 3;
  return { left: centre - half, right: centre + half, top: middle - 7, bottom: middle + 7 };
}

/** Assigns each partition a row, so that partitions in the same row do not overlap in time. */
export function rowsOfCuts(cuts: readonly TraceCut[]): number[] {
  const ends: number[] = [];
  return cuts.map((cut) => {
    const free = ends.findIndex((end) => end <= cut.from);
    const row = free < 0 ? ends.length : free;
    ends[row] = cut.to;
    return row;
  });
}

/** Returns the number of label rows that a view's partitions need. */
export function cutRows(view: SpaceTimeView): number {
  return 1 + Math.max(-1, ...rowsOfCuts(view.cuts));
}

/**
 * Returns the processes that a partition affects, and its minority side. The minority side consists of the
 * processes that lost the most links. It is empty if all processes lost the same number of links, as in an
 * even split.
 */
export function sidesOf(cut: TraceCut): { readonly concerned: number[]; readonly smaller: Set<number> } {
  const lost = new Map<number, number>();
  for (const link of cut.links) for (const end of link) lost.set(end, (lost.get(end) ?? 0) + 1);
  const most = Math.max(0, ...lost.values());
  const least = Math.min(...lost.values());
  const concerned = [...lost.keys()].sort((a, b) => a - b);
  const smaller = least === most ? [] : concerned.filter((process) => (lost.get(process) ?? 0) === most);
  return { concerned, smaller: new Set(smaller) };
}

/** Draws each partition's background, edges, and label. Omits a label that would overlap the previous one. */
export function drawCuts(
  view: SpaceTimeView,
  layout: SpaceTimeLayout,
): Labels & { readonly grounds: string; readonly edges: string } {
  const grounds: string[] = [];
  const edges: string[] = [];
  const texts: string[] = [];
  const rows = rowsOfCuts(view.cuts);
  const named: number[] = []; // Right edge of the last label in each row.
  const half = Math.min(0.42 * layout.gap, 30);
  view.cuts.forEach((cut, i) => {
    const [left, right] = [cut.from, cut.to].map((time) => clampToPlot(layout, layout.x(time)));
    const { concerned, smaller } = sidesOf(cut);
    const cutStyle = cut.disturbed ? DISTURBED : CUT;
    for (const process of cut.disturbed ? [] : concerned) {
      const y = layout.y(process);
      grounds.push(partitionShading({ left, right, top: y - half, bottom: y + half }, smaller.has(process)));
    }
    const y = layout.top + 16 * rows[i] + 8;
    const bottom = concerned.length === 0 ? y : layout.y(Math.max(...concerned)) + half;
    const edge = (x: number) => `M${num(x)},${num(y)}V${num(bottom)}`;
    const inside = [
      cut.from >= view.from ? edge(left) : "",
      cut.to <= view.to ? edge(right) : "",
      `M${num(left)},${num(y)}H${num(right)}`,
    ];
    edges.push(
      element("path", {
        d: inside.join(""),
        stroke: cutStyle.edge,
        "stroke-width": 1.2,
        "stroke-dasharray": cut.disturbed ? "1.5,3" : "5,3",
      }),
    );
    const label = truncate(cut.label);
    const box = boxAt(label, (left + right) / 2, y);
    const shift = Math.max(0, layout.left - box.left) - Math.max(0, box.right - layout.right);
    const placed = { ...box, left: box.left + shift, right: box.right + shift };
    if (placed.left < (named[rows[i]] ?? 0)) return;
    named[rows[i]] = placed.right;
    texts.push(tag(label, placed, cutStyle.text, INK.paper));
  });
  const omitted = view.cuts.length - texts.length;
  return { grounds: grounds.join("\n"), edges: edges.join("\n"), texts: texts.join("\n"), omitted };
}

function clampToPlot(layout: SpaceTimeLayout, x: number): number {
  return Math.min(layout.right, Math.max(layout.left, x));
}

/** Merges each span that is too narrow to see into the previous span of its kind, if the two nearly touch. */
function merged(spans: readonly TraceSpan[], layout: SpaceTimeLayout): TraceSpan[] {
  const out: TraceSpan[] = [];
  const last = new Map<string, number>();
  for (const span of [...spans].sort((a, b) => a.from - b.from)) {
    const key = `${span.process} ${span.kind}`;
    const before = last.get(key);
    const narrow = layout.x(span.to) - layout.x(span.from) < 1.5;
    if (before !== undefined && narrow && layout.x(span.from) - layout.x(out[before].to) < 2)
      out[before] = { ...out[before], to: Math.max(out[before].to, span.to) };
    else last.set(key, out.push(span) - 1);
  }
  return out;
}

/** Draws the span bands, their labels, and the process lines, which have gaps while a process is down. */
export function drawSpans(
  view: SpaceTimeView,
  layout: SpaceTimeLayout,
  placer: LabelPlacer,
): Labels & { readonly svg: string } {
  const order = Object.keys(SPANS);
  const spans = merged(view.spans, layout).sort((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind));
  const wide = spans.filter((span) => span.kind !== "writes");
  const texts: string[] = [];
  let omitted = 0;
  const draw = (span: TraceSpan): string => {
    const usual = SPANS[span.kind];
    const term = LEADER_BANDS[view.leaders.indexOf(span.label) % LEADER_BANDS.length];
    const style = span.kind === "leads" ? { ...usual, fill: term[0], stroke: term[1] } : usual;
    const [left, right] = [span.from, span.to].map((time) => clampToPlot(layout, layout.x(time)));
    const y = layout.y(span.process);
    if (span.kind !== "writes" && span.label !== "") {
      const label = truncate(span.label);
      const box = spanLabel(label, left, right, y, placer);
      if (box === undefined) omitted++;
      else texts.push(tag(label, box, INK.text, style.fill));
    }
    return band({ left, right, y }, { ...style, half: Math.min(style.half, 0.3 * layout.gap) });
  };
  const below = wide.map(draw);
  const lines = view.processes.map((_, process) => processLine(process, view, layout));
  const writes = spans.filter((span) => span.kind === "writes").map(draw);
  return { svg: [...below, ...lines, ...writes].join("\n"), texts: texts.join("\n"), omitted };
}

/** Finds a free position for a span's label, preferably inside its band and otherwise above or below it. */
function spanLabel(
  text: string,
  left: number,
  right: number,
  y: number,
  placer: LabelPlacer,
): Rect | undefined {
  const width = textWidth(text, SIZE) + 6;
  const along = (middle: number): Rect[] => {
    const candidates: Rect[] = [];
    for (let x = left + 2; x + width <= right - 1 && candidates.length < 60; x += 6)
      candidates.push({ left: x, right: x + width, top: middle - 7, bottom: middle + 7 });
    return candidates;
  };
  return placer.best(along(y)) ?? placer.best([...along(y - 17), ...along(y + 17)]);
}

/** Draws one process's line, with gaps while the process is down. */
function processLine(process: number, view: SpaceTimeView, layout: SpaceTimeLayout): string {
  const y = num(layout.y(process));
  const downs = view.spans
    .filter((span) => span.process === process && span.kind === "down")
    .sort((a, b) => a.from - b.from);
  let d = "";
  let x = layout.left;
  for (const span of downs) {
    const [from, to] = [span.from, span.to].map((time) => clampToPlot(layout, layout.x(time)));
    if (from > x) d += `M${num(x)},${y}H${num(from)}`;
    x = Math.max(x, to);
  }
  if (x < layout.right) d += `M${num(x)},${y}H${num(layout.right)}`;
  return d === "" ? "" : element("path", { d, stroke: INK.text, "stroke-width": 1.3 });
}

/** Mark kinds in order of priority for labels, when space is short. */
const LABEL_PRIORITY: readonly TraceMark["kind"][] = [
  "violation",
  "step",
  "crash",
  "restart",
  "command",
  "timer",
  "commit",
  "invoke",
  "answer",
];

/** If a window has more marks of one kind than this, none of them is labeled. */
const MAX_LABELS = 40;
/** Half the size of a mark, including padding, in pixels. */
const MARK = 7;

/**
 * Draws event marks. If several marks of one kind overlap, only the first is drawn, and `hidden` counts the
 * rest. Call the returned `label` function afterward to place their labels.
 */
export function drawMarks(
  view: SpaceTimeView,
  layout: SpaceTimeLayout,
  placer: LabelPlacer,
): { readonly svg: string; readonly hidden: number; readonly label: (places: LabelPlacer) => Labels } {
  const apart = view.marks.length > 2 * MAX_LABELS ? 12 : 3;
  const last = new Map<string, number>();
  const drawn = [...view.marks]
    .sort((a, b) => a.time - b.time)
    .filter((mark) => {
      const key = `${mark.process} ${mark.kind}`;
      const x = layout.x(mark.time);
      if (x - (last.get(key) ?? Number.NEGATIVE_INFINITY) < apart) return false;
      last.set(key, x);
      return true;
    });
  const svg = drawn.map((mark) => {
    const x = layout.x(mark.time);
    const y = layout.y(mark.process);
    placer.take({ left: x - MARK, right: x + MARK, top: y - MARK, bottom: y + MARK });
    return shapeAt(MARKS[mark.kind], x, y);
  });
  const hidden = view.marks.length - drawn.length;
  return { svg: svg.join("\n"), hidden, label: (free) => labelMarks(drawn, layout, free) };
}

function labelMarks(marks: readonly TraceMark[], layout: SpaceTimeLayout, placer: LabelPlacer): Labels {
  const counts = new Map<string, number>();
  for (const { kind } of marks) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const named = [...marks]
    .sort((a, b) => LABEL_PRIORITY.indexOf(a.kind) - LABEL_PRIORITY.indexOf(b.kind) || a.time - b.time)
    .filter((mark) => mark.label !== "");
  const texts: string[] = [];
  for (const mark of named) {
    const x = layout.x(mark.time);
    const y = layout.y(mark.process);
    const label = mark.kind === "step" ? mark.label : truncate(mark.label);
    const half = textWidth(label, SIZE) / 2 + 3;
    // Try above the mark first, then below. Shift sideways to stay in the plot or avoid a neighbor.
    const candidates = [-17, 17, -30, 30].flatMap((dy) =>
      [0, half - 6, 6 - half].map((dx) => boxAt(label, x + dx, y + dy)),
    );
    const inside = candidates.filter(
      (box) =>
        box.left >= layout.left - 2 &&
        box.right <= layout.right + 6 &&
        box.top >= layout.top &&
        box.bottom <= layout.bottom,
    );
    // Do not label marks of a very frequent kind, because so many labels would be unreadable.
    const box = (counts.get(mark.kind) ?? 0) > MAX_LABELS ? undefined : placer.best(inside);
    if (box !== undefined) texts.push(tag(label, box, INK.text, INK.paper));
  }
  return { texts: texts.join("\n"), omitted: named.length - texts.length };
}

/**
 * Styles shared by the static and interactive space-time diagrams.
 *
 * Color is never the only cue. Each message kind has its own arrowhead, each span its own pattern, and each
 * mark its own shape. Shapes are path data around the origin, which both SVG and canvas accept.
 */
import type { TraceMark, TraceMessage, TraceSpan } from "../../core/trace.ts";
import { INK, seriesStyles } from "../palette.ts";

/** A filled and outlined path, with optional detail drawn on top. */
export interface Shape {
  readonly outline: string;
  readonly fill: string;
  readonly stroke: string;
  /** SVG path data for the detail that is drawn on top of the shape. */
  readonly inner?: string;
  readonly innerColor?: string;
  readonly innerWidth?: number;
}

/** The style of one message kind. */
export interface KindStyle {
  readonly name: string;
  readonly color: string;
  readonly head: Shape;
}

const FILLED = "M0,0L-8.5,-3.6L-8.5,3.6Z";
const DIAMOND = "M0,0L-4.5,-3.4L-9,0L-4.5,3.4Z";
const SQUARE = "M0,-3H-6V3H0Z";
const DISC = "M0,0A3.2,3.2 0 1 1 -6.4,0A3.2,3.2 0 1 1 0,0Z";

/** Arrowheads as [path, isOpen] pairs. Each points right, with its tip at the origin. */
const HEADS: readonly (readonly [string, boolean])[] = [
  [FILLED, false],
  [FILLED, true],
  [DIAMOND, false],
  [DISC, true],
  [SQUARE, false],
  [DIAMOND, true],
  [DISC, false],
  [SQUARE, true],
];

/** Legend label for the rare message kinds that share one style. */
export const OTHER_KINDS = "other kinds";

/** The styles of all message kinds in a trace. */
export interface KindStyles {
  readonly styles: readonly KindStyle[];
  /** Returns the index of a kind's style in `styles`. */
  readonly indexOf: (kind: string) => number;
}

/**
 * Assigns a style to each message kind. If there are more than eight kinds, the seven most frequent get their
 * own styles and the rest share a gray one.
 */
export function kindStyles(messages: readonly Pick<TraceMessage, "kind">[]): KindStyles {
  const counts = new Map<string, number>();
  for (const { kind } of messages) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const names = [...counts.keys()];
  const common = new Set([...names].sort((a, b) => (counts.get(b) ?? 0) - (counts.get(a) ?? 0)).slice(0, 7));
  const own = names.length <= 8 ? names : names.filter((name) => common.has(name));
  const colours = own.length === 0 ? [] : seriesStyles(own.length, "spaceTime");
  const styles = own.map((name, i) => {
    const { color } = colours[i];
    const [outline, open] = HEADS[i];
    return { name, color, head: { outline, fill: open ? INK.paper : color, stroke: color } };
  });
  if (own.length < names.length) {
    const head = { outline: FILLED, fill: "#8a8a8a", stroke: "#8a8a8a" };
    styles.push({ name: OTHER_KINDS, color: "#8a8a8a", head });
  }
  const indexes = new Map(own.map((name, i) => [name, i]));
  return { styles, indexOf: (kind) => indexes.get(kind) ?? styles.length - 1 };
}

/** The cross that marks a message that was never handled. */
export const CROSS = "M-4.2,-4.2L4.2,4.2M-4.2,4.2L4.2,-4.2";

/** Highlight behind the arrow that completes a quorum. The halo is light enough for any arrow color. */
export const QUORUM = { halo: "#f2b33d", ring: INK.text, radius: 8, haloWidth: 5 } as const;

const MARK_COLORS = { fill: INK.paper, stroke: INK.text, innerColor: INK.text } as const;
const CIRCLE = "M5,0A5,5 0 1 1 -5,0A5,5 0 1 1 5,0Z";
const BOX = "M-5,-5H5V5H-5Z";

/** Event marks, in legend order. */
export const MARKS: Readonly<Record<TraceMark["kind"], Shape & { readonly name: string }>> = {
  invoke: { name: "request sent", ...MARK_COLORS, outline: "M-4,-5.5L5.5,0L-4,5.5Z" },
  answer: { name: "reply received", ...MARK_COLORS, outline: "M4,-5.5L-5.5,0L4,5.5Z", fill: INK.text },
  commit: {
    name: "commit",
    outline: CIRCLE,
    fill: "#054fb9",
    stroke: "#054fb9",
    inner: "M-2.6,0.2L-0.7,2.2L2.8,-2",
    innerColor: INK.paper,
    innerWidth: 1.8,
  },
  timer: { name: "timer fired", ...MARK_COLORS, outline: CIRCLE, inner: "M0,-3.2V0L2.2,1.4" },
  command: { name: "command", ...MARK_COLORS, outline: "M0,-6L6,0L0,6L-6,0Z", inner: "M-2,0H2" },
  step: {
    name: "end of a step",
    ...MARK_COLORS,
    outline: "M3,0A3,3 0 1 1 -3,0A3,3 0 1 1 3,0Z",
    fill: INK.text,
  },
  crash: {
    name: "crash",
    outline: BOX,
    fill: INK.text,
    stroke: INK.text,
    inner: "M-2.8,-2.8L2.8,2.8M-2.8,2.8L2.8,-2.8",
    innerColor: INK.paper,
    innerWidth: 2,
  },
  restart: { name: "restart", ...MARK_COLORS, outline: BOX, inner: "M0,3.2V-3M-2.6,-0.6L0,-3.2L2.6,-0.6" },
  violation: {
    name: "violation",
    outline: "M0,-8L8,6.5H-8Z",
    fill: INK.alarm,
    stroke: INK.paper,
    inner: "M0,-2.6V2.2M0,3.9V4.6",
    innerColor: INK.paper,
    innerWidth: 1.8,
  },
};

/** The style of a span: a band over a process's line, optionally hatched. */
export interface SpanStyle {
  readonly name: string;
  readonly fill: string;
  readonly stroke: string;
  /** Pixels between hatch lines. Omit it for no hatching. */
  readonly hatch?: number;
  /** Half the band's height, in pixels. */
  readonly half: number;
}

/** Span styles in drawing order, so that taller bands are underneath. */
export const SPANS: Readonly<Record<TraceSpan["kind"], SpanStyle>> = {
  isolated: { name: "isolated", fill: "#f9e3df", stroke: "#c98a80", hatch: 9, half: 17 },
  clock: { name: "clock fault", fill: "#f4f0cf", stroke: "#a3964a", hatch: 22, half: 14 },
  failing: { name: "disk failing", fill: "#efe3da", stroke: "#a07a5c", hatch: 11, half: 12 },
  leads: { name: "leads", fill: "#d5e3fa", stroke: "#7d9fd6", half: 9 },
  slow: { name: "slow", fill: "#ffffff", stroke: "#8a8a8a", hatch: 14, half: 7 },
  paused: { name: "paused", fill: "#ececec", stroke: "#8a8a8a", hatch: 7, half: 7 },
  down: { name: "down", fill: "#ffffff", stroke: "#444444", hatch: 4, half: 7 },
  writes: { name: "disk write", fill: "#444444", stroke: "#444444", half: 3 },
};

/** Colors of leadership bands, used in rotation so that consecutive leaders differ. */
export const LEADER_BANDS: readonly (readonly [fill: string, stroke: string])[] = [
  ["#d5e3fa", "#7d9fd6"],
  ["#fbe2c4", "#cf9a55"],
  ["#dceecf", "#82a86a"],
  ["#efd9ec", "#b283ab"],
];

/** Colors of a partition. It shades the affected processes and hatches the minority side. */
export const CUT = { fill: "#f6e9e7", hatch: "#d9aaa2", edge: "#a4503f", text: "#8a2f1c" } as const;

/** Colors of a period of degraded links, which has edges and a label but no shading. */
export const DISTURBED = { edge: "#6a5a9c", text: "#43336f" } as const;

const MIN_ARROW_WIDTH = 1.1;

/**
 * Returns a logarithmic scale from message size to arrow width, up to `most` pixels, so that both 64 B and 1
 * MiB are legible.
 */
export function widthScale(sizes: readonly number[], most = 3.7): (size: number) => number {
  const [low, high] = sizes.reduce(
    ([a, b], size) => [Math.min(a, Math.max(1, size)), Math.max(b, size)],
    [Number.POSITIVE_INFINITY, 1],
  );
  const ratio = Math.log(high / low);
  if (!(ratio >= Math.log(1.5))) return () => 1.5;
  // Use the full range of widths once the sizes differ by a factor of 8.
  const range = (most - MIN_ARROW_WIDTH) * Math.min(1, ratio / Math.log(8));
  return (size) => MIN_ARROW_WIDTH + (range * Math.log(Math.min(high, Math.max(low, size)) / low)) / ratio;
}

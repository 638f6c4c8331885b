/**
 * Renders a space-time diagram as a static SVG, deterministically and without a browser.
 *
 * Up to `SINGLE_MESSAGES` messages are drawn individually. Beyond that, they are bundled (see
 * `bundles.ts`), and a footnote says so.
 */
import { INK } from "../palette.ts";
import { element, escapeXml, num, pathOf } from "../svg/marks.ts";
import { FONT_FAMILY } from "../text.ts";
import { durationText } from "./axis.ts";
import { cutRows, drawCuts, drawMarks, drawSpans, type Labels } from "./backdrop.ts";
import { type Arrow, type Arrows, arrowsOf } from "./bundles.ts";
import { type ArrowStrokes, strokesOf } from "./geometry.ts";
import { bytesText, isLost, type SpaceTimeView } from "./input.ts";
import { keysOf } from "./keys.ts";
import { frame, LabelPlacer, layoutOf, type SpaceTimeLayout } from "./layout.ts";
import { CROSS, type KindStyle, QUORUM, widthScale } from "./style.ts";
import { shapeAt } from "./symbols.ts";

/** Maximum number of messages that are drawn individually. */
export const SINGLE_MESSAGES = 400;

/** Renders a validated view as an SVG document. */
export function spaceTimeSvg(view: SpaceTimeView): string {
  const drawn = arrowsOf(view.messages, SINGLE_MESSAGES, view.to - view.from);
  const { styles, indexOf } = view.kinds;
  const sizes = drawn.arrows.map((arrow) => sizeOf(arrow, drawn));
  const width = widthScale(sizes, drawn.slot > 0 ? 2.4 : undefined);
  const keys = keysOf(view, drawn, width);
  const rows = cutRows(view);
  const compose = (left: LeftOut) => {
    const layout = layoutOf(view, keys, rows, remarkOf(view, drawn, left));
    const strokes = drawn.arrows.map((arrow) => strokesOf(arrow, layout));
    return { layout, strokes, ground: drawBackdrop(view, layout, drawn.arrows, strokes) };
  };
  // The footnote reports how many labels were omitted. If the diagram's height is fixed, the footnote takes
  // space from the plot, which can change the number of omitted labels. Repeat the layout until that number
  // is stable.
  let left: LeftOut = { omitted: 0, hidden: 0 };
  let composed = compose(left);
  for (let i = 0; i < 3 && !same(composed.ground, left); i++) {
    left = composed.ground;
    composed = compose(left);
  }
  const { layout, strokes, ground } = composed;
  const together = drawn.slot > 0;
  const arrows = drawn.arrows.map((arrow, i) => {
    const look = { style: styles[indexOf(arrow.kind)], width: width(sizes[i]), together };
    return drawArrow(arrow, strokes[i], look, tooltipOf(arrow, view));
  });
  const name = escapeXml(view.text.title);
  const { width: w, height: h } = layout;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${w}" height="${h}" viewBox="0 0 ${w} ${h}" font-family="${FONT_FAMILY}" role="img" aria-label="${name}">`,
    `<title>${name}</title>`,
    element("rect", { x: 0, y: 0, width: w, height: h, fill: INK.paper }),
    ground.grounds,
    frame(layout),
    ground.edges,
    ground.spans,
    ...arrows,
    ground.marks,
    ground.texts,
    layout.words,
    layout.legend,
    "</svg>",
    "",
  ]
    .filter((part) => part !== "")
    .join("\n");
}

/** Numbers of labels (`omitted`) and marks (`hidden`) that did not fit. */
interface LeftOut {
  readonly omitted: number;
  readonly hidden: number;
}

function same(a: LeftOut, b: LeftOut): boolean {
  return a.omitted === b.omitted && a.hidden === b.hidden;
}

interface Backdrop extends Labels, LeftOut {
  readonly grounds: string;
  readonly edges: string;
  readonly spans: string;
  readonly marks: string;
}

/** Draws everything except the messages. */
function drawBackdrop(
  view: SpaceTimeView,
  layout: SpaceTimeLayout,
  drawn: readonly Arrow[],
  strokes: readonly ArrowStrokes[],
): Backdrop {
  const placer = new LabelPlacer(strokes.flatMap(({ path, wait }) => [path, wait]));
  strokes.forEach(({ tip, cross }, i) => {
    const at = cross ?? tip?.at;
    if (at === undefined) return;
    const [x, y] = at;
    const half = drawn[i].quorum ? QUORUM.radius : 4;
    placer.take({ left: x - half, right: x + half, top: y - half, bottom: y + half });
  });
  const cuts = drawCuts(view, layout);
  const marks = drawMarks(view, layout, placer);
  const spans = drawSpans(view, layout, placer);
  const names = marks.label(placer);
  return {
    grounds: cuts.grounds,
    edges: cuts.edges,
    spans: spans.svg,
    marks: marks.svg,
    texts: [cuts.texts, spans.texts, names.texts].filter((part) => part !== "").join("\n"),
    omitted: cuts.omitted + spans.omitted + names.omitted,
    hidden: marks.hidden,
  };
}

function sizeOf(arrow: Arrow, drawn: Arrows): number {
  return drawn.slot > 0 ? arrow.members.length : arrow.bytes;
}

/** Returns the footnote about bundled messages and omitted marks and labels. */
function remarkOf(view: SpaceTimeView, drawn: Arrows, { omitted, hidden }: LeftOut): string {
  const count = view.messages.length;
  const parts: string[] = [];
  if (drawn.tooMany)
    parts.push(
      `${count} messages span too many kinds and links to draw; choose a narrower window or fewer kinds`,
    );
  else if (drawn.slot > 0)
    parts.push(
      `${count} messages: each arrow bundles those of one kind sent on one link within ${durationText(drawn.slot)}, drawn at their mean times; a window with at most ${SINGLE_MESSAGES} messages shows them individually`,
    );
  const leftOut = [
    [hidden, "mark"],
    [omitted, "label"],
  ] as const;
  for (const [number, noun] of leftOut)
    if (number > 0) parts.push(`${number} ${noun}${number === 1 ? "" : "s"} omitted for lack of space`);
  return parts.join(" · ");
}

/** Returns an arrow's tooltip. */
function tooltipOf(arrow: Arrow, view: SpaceTimeView): string {
  const link = `${view.processes[arrow.from]} → ${view.processes[arrow.to]}`;
  const many = arrow.members.length > 1 ? `${arrow.members.length} × ` : "";
  const spent = [
    ["queued", arrow.left - arrow.sent],
    ["in transit", arrow.arrived && !isLost(arrow) ? arrow.end - arrow.left : 0],
    ["waited", arrow.handled === null ? 0 : arrow.handled - arrow.end],
  ] as const;
  return [
    `${many}${arrow.kind}`,
    link,
    bytesText(arrow.bytes),
    `sent ${durationText(arrow.sent)}`,
    ...spent.filter(([, time]) => time > 0).map(([word, time]) => `${word} ${durationText(time)}`),
    arrow.fate ?? (arrow.arrived ? "" : "still in flight"),
    arrow.quorum ? view.highlight : "",
  ]
    .filter((part) => part !== "")
    .join(" · ");
}

function drawArrow(
  arrow: Arrow,
  { path, wait, tip, cross }: ArrowStrokes,
  look: { readonly style: KindStyle; readonly width: number; readonly together: boolean },
  title: string,
): string {
  const { color, head } = look.style;
  const { width } = look;
  const d = pathOf(path);
  const line = { d, fill: "none", "stroke-linejoin": "round", opacity: look.together ? 0.7 : undefined };
  const dash = arrow.fate === "copy" ? "6,3" : arrow.arrived || isLost(arrow) ? undefined : "2,3";
  const parts = [
    arrow.quorum && d !== ""
      ? element("path", { ...line, stroke: QUORUM.halo, "stroke-width": width + QUORUM.haloWidth })
      : "",
    d === ""
      ? ""
      : element("path", { ...line, stroke: color, "stroke-width": width, "stroke-dasharray": dash }),
    wait.length === 0
      ? ""
      : element("path", {
          d: pathOf(wait),
          fill: "none",
          stroke: color,
          "stroke-width": Math.min(width, 1.4),
        }),
    tip === undefined ? "" : shapeAt(head, ...tip.at, tip.angle),
    tip !== undefined && arrow.quorum
      ? element("circle", {
          cx: tip.at[0],
          cy: tip.at[1],
          r: QUORUM.radius,
          fill: "none",
          stroke: QUORUM.ring,
          "stroke-width": 1.4,
        })
      : "",
    cross === undefined
      ? ""
      : element("path", {
          d: CROSS,
          transform: `translate(${num(cross[0])} ${num(cross[1])})`,
          fill: "none",
          stroke: color,
          "stroke-width": 2,
        }),
  ];
  const members =
    arrow.members.length === 1
      ? `data-message="${arrow.members[0]}"`
      : `data-messages="${arrow.members.length}"`;
  return `<g ${members}><title>${escapeXml(title)}</title>${parts.join("")}</g>`;
}

/**
 * Space-time (Lamport) diagrams: processes are lines, and messages are arrows between them.
 *
 * Source: L. Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 21(7), 1978,
 * Figure 1. Here, real time runs left to right, so lengths are durations.
 */
import type { SpaceTime } from "../../core/trace.ts";
import { inspect, RICH_DISPLAY } from "../display-symbols.ts";
import type { Drawing } from "../drawing.ts";
import { saveDrawing } from "../export/save-figure.ts";
import { spaceTimeFragment, spaceTimePage } from "./html.ts";
import { type SpaceTimeOptions, viewOfTrace } from "./input.ts";
import { spaceTimeSvg } from "./svg.ts";

/** A space-time diagram. It renders itself when it is the last value of a notebook cell. */
export interface SpaceTimeDiagram extends Drawing {
  readonly [key: symbol]: () => Readonly<Record<string, unknown>>;
  /**
   * Saves the diagram as interactive HTML, SVG, PNG, PDF, or JSON, depending on the file extension.
   *
   * @returns the path of the file
   */
  save(file: string): Promise<string>;
}

/**
 * Draws a space-time (Lamport) diagram of a time window of a run.
 *
 * Each process is a horizontal line, and time runs left to right. A message runs alongside its sender's line
 * while it is queued, crosses to the receiver, and runs alongside that line until it is handled. Arrow width
 * shows the message's size, and color and arrowhead show its kind. A cross marks a message that was never
 * handled. Bands show when a process was the leader, down, paused, or isolated.
 *
 * The static image draws up to 400 messages individually and bundles larger numbers. The interactive page
 * handles 100,000 messages and unbundles them as you zoom in.
 *
 * @param trace the trace to draw; all of it is validated
 * @param options.from with `options.to`, a narrower window within the trace, in seconds
 * @param options.kinds message kinds to show; defaults to all
 * @param options.title overrides the trace's title; `subtitle`, `note`, `warning`, `width`, and `height` are
 *   also accepted
 * @throws DomainError if the window is empty, a process is unknown, or a time is out of order or outside the
 *   window
 * @throws UsageError for an unknown option
 * @example
 * spaceTime({ title: "One message", processes: ["a", "b"], from: 0, to: 1, messages: [{ from: 0, to: 1, kind: "ping", bytes: 64, sent: 0.1, left: 0.1, arrived: 0.9, handled: 0.9 }], spans: [], marks: [], cuts: [], quorumEdges: [] }).svg().includes("time [s]"); // => true
 */
export function spaceTime(trace: SpaceTime, options: SpaceTimeOptions = {}): SpaceTimeDiagram {
  const view = viewOfTrace(trace, options);
  let picture: string | undefined;
  const svg = () => {
    picture ??= spaceTimeSvg(view);
    return picture;
  };
  const bundle = () => ({
    "text/html": spaceTimeFragment(view, svg()),
    "image/svg+xml": svg(),
    "text/plain": `Space-time diagram: ${view.text.title} (${view.text.subtitle})`,
  });
  const diagram: SpaceTimeDiagram = {
    title: view.text.title,
    svg,
    html: () => spaceTimePage(view, svg()),
    fragment: () => spaceTimeFragment(view, svg()),
    bundle,
    data: () => trace,
    [RICH_DISPLAY]: bundle,
    save: (file) => saveDrawing(diagram, file),
  };
  const line = `Space-time diagram "${view.text.title}": save it with await diagram.save("diagram.html"), or as svg, png, or pdf`;
  return Object.defineProperty(diagram, inspect.custom, { value: () => line });
}

/**
 * The crash section of Explore: a chart of latency over time, where a click sets the time of the crash. The
 * animation of the same run is shown beside it.
 */
import { formatQuantity } from "../../core/units.ts";
import { crashSummary } from "../explore/crash-summary.ts";
import type { CrashRun, TimeLine } from "../messages.ts";
import { element, showDrawing } from "./dom.ts";
import { figureButtons } from "./outputs/page-files.ts";

/** The default time of the crash. */
const DEFAULT_CRASH_TIME = "4 s";

export class TimeLineView {
  readonly box: HTMLElement;
  readonly #crash: (at: string | null) => void;
  readonly #figure = element("div", { class: "figure clickable" });
  readonly #slider = element("input", {
    type: "range",
    min: "0",
    step: "0.1",
    "aria-label": "Time of the crash",
  });
  readonly #status = element("p", { role: "status" });
  readonly #down = element("select", { id: "down" });
  readonly #downLabel = element("label", { for: "down" });
  /** A vertical line at the animation's current time. */
  readonly #playhead = element("div", { class: "playhead", hidden: true });
  readonly #shown = element(
    "div",
    { hidden: true },
    this.#status,
    element("div", { class: "played" }, this.#figure, this.#playhead),
    figureButtons(this.#figure, "crash"),
    this.#slider,
    element("p", { class: "need" }, this.#downLabel, this.#down),
  );
  readonly #button = element("button", { type: "button" });
  readonly #heading = element("h2");
  #component = "node";
  #line: TimeLine | undefined;

  /**
   * @param crash called with the time of the crash, or with null to remove the crash
   * @param down called with the number of nodes that crash
   */
  constructor(crash: (at: string | null) => void, down: (count: number) => void) {
    this.#crash = crash;
    this.#down.addEventListener("change", () => down(Number(this.#down.value)));
    this.#button.addEventListener("click", () => crash(this.#line === undefined ? DEFAULT_CRASH_TIME : null));
    this.#slider.addEventListener("input", () => crash(`${Number(this.#slider.value)} s`));
    this.#figure.addEventListener("click", (event) => this.#click(event));
    this.box = element("section", { class: "time-line" }, this.#heading, this.#shown, this.#button);
  }

  #click({ clientX }: MouseEvent): void {
    const drawing = this.#figure.querySelector("svg");
    if (this.#line === undefined || drawing === null) return;
    const { plot } = this.#line;
    const { seconds } = this.#line.run;
    const { left, width } = drawing.getBoundingClientRect();
    const fraction = ((clientX - left) / width - plot.left) / (plot.right - plot.left);
    const at = plot.from + fraction * (plot.to - plot.from);
    this.#crash(`${Math.max(0, Math.min(seconds, at)).toFixed(1)} s`);
  }

  /** The run that is shown, or null if there is no crash or the run has not finished. */
  get run(): CrashRun | null {
    return this.#line?.run ?? null;
  }

  /** Marks the animation's time in the chart. Null removes the mark. */
  markTime(time: number | null): void {
    const plot = this.#line?.plot;
    this.#playhead.hidden = time === null || plot === undefined || time > plot.to;
    if (time === null || plot === undefined) return;
    const fraction = plot.left + ((time - plot.from) / (plot.to - plot.from)) * (plot.right - plot.left);
    this.#playhead.style.left = `${100 * fraction}%`;
  }

  /** Updates the labels with the kind of component that crashes: "node" or "server". */
  name(what: string): void {
    this.#component = what;
    this.#heading.textContent = `What if a ${what} crashes?`;
    this.#downLabel.textContent = `How many ${what}s crash?`;
    this.#label();
  }

  /** Fills the drop-down list with crash counts from 1 to `max`. */
  setCrashCounts(max: number, chosen: number): void {
    const option = (count: number): HTMLElement =>
      element("option", { value: String(count), selected: count === chosen }, `${count} of ${max + 1}`);
    this.#down.replaceChildren(...Array.from({ length: max }, (_, i) => option(i + 1)));
  }

  #label(): void {
    this.#button.textContent =
      this.#line === undefined ? `Crash the first ${this.#component}` : "Remove the crash";
  }

  /** Removes the chart of other slider values, and says why. */
  clear(reason: string): void {
    this.#figure.style.minHeight = `${this.#figure.clientHeight}px`;
    this.#figure.replaceChildren();
    this.#status.textContent = reason;
  }

  /** Shows a timeline, or hides the chart if `line` is undefined. */
  show(line: TimeLine | undefined): void {
    this.#line = line;
    this.#shown.hidden = line === undefined;
    this.#label();
    if (line === undefined) return;
    const { svg, at, run } = line;
    this.#figure.style.minHeight = "";
    this.#slider.max = String(run.seconds);
    this.#slider.value = String(at);
    const summary = crashSummary(line);
    this.#status.textContent = `${summary} Click the chart to move the crash.`;
    showDrawing(this.#figure, svg, `Latency over time. ${summary}`);
    this.#slider.setAttribute("aria-valuetext", formatQuantity(at, "time"));
  }
}

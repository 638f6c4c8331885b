/**
 * The retry storm section of the Explore page. It has sliders for load and retries, and shows one simulated
 * run. It also shows the load above which the model predicts that retries sustain an overload.
 */
import { formatQuantity } from "../../core/units.ts";
import { numberOf, type Values } from "../explore/knobs.ts";
import { canStorm, type ExploreState, STORM, stateText } from "../explore/table.ts";
import type { Answer, Storm } from "../messages.ts";
import { element, showDrawing, widthOf } from "./dom.ts";
import { choiceRow, knobRow } from "./knob.ts";
import { figureButtons } from "./outputs/page-files.ts";
import { startWorker } from "./workers.ts";

const DEFAULTS: Values = Object.fromEntries(STORM.map(({ name, start }) => [name, start]));

export class StormView {
  readonly box: HTMLElement;
  readonly #change: (values: Values | null) => void;
  readonly #button = element("button", { type: "button" });
  readonly #knobs = element("div", { class: "storm-knobs" });
  readonly #status = element("p", { role: "status" });
  readonly #figure = element("div", { class: "figure" });
  readonly #shown = element(
    "div",
    {},
    this.#knobs,
    this.#status,
    this.#figure,
    figureButtons(this.#figure, "retries"),
  );
  #values: Values | null = null;
  /**
   * Sends requests to a dedicated worker, so that simulating a large retry storm does not delay the latency
   * curve.
   */
  #send: ReturnType<typeof startWorker> | undefined;
  #isBusy = false;
  /** The state to simulate once the worker is free. Only the newest waiting state is kept. */
  #next: ExploreState | undefined;

  /** @param change called with the slider values, or with null when the user turns the storm off */
  constructor(change: (values: Values | null) => void) {
    this.#change = change;
    this.#button.addEventListener("click", () => change(this.#values === null ? DEFAULTS : null));
    const heading = element("h2", {}, "What if all servers pause briefly?");
    this.box = element("section", { class: "storm" }, heading, this.#shown, this.#button);
  }

  /** Rebuilds the section for a state. */
  fill({ system, storm }: ExploreState): void {
    this.#values = storm;
    this.box.hidden = !canStorm(system);
    if (this.box.hidden) return;
    this.#shown.hidden = storm === null;
    this.#button.textContent = storm === null ? "Pause all servers" : "Remove the pause";
    this.markOutOfDate();
    this.#figure.replaceChildren();
    const rows = STORM.map((knob) =>
      (knob.choices === undefined ? knobRow : choiceRow)(knob, (storm ?? DEFAULTS)[knob.name], (text) => {
        if (knob.choices === undefined) numberOf(system, knob, text);
        this.#change({ ...this.#values, [knob.name]: text });
      }),
    );
    this.#knobs.replaceChildren(...rows);
  }

  /** Marks the result as out of date after a slider moves. */
  markOutOfDate(): void {
    this.#status.textContent = "Simulating…";
    this.#figure.style.opacity = "0.3";
  }

  /** Removes the result, because the sliders describe no valid system. */
  clear(): void {
    this.#status.textContent = "";
    this.#figure.replaceChildren();
  }

  /** Simulates the state's retry storm, if it has one. */
  follow(state: ExploreState): void {
    if ((state.storm === null) !== (this.#values === null)) this.fill(state);
    this.markOutOfDate();
    this.#values = state.storm;
    this.#next = state.storm === null ? undefined : state;
    this.#sendNext();
  }

  #sendNext(): void {
    if (this.#next === undefined || this.#isBusy) return;
    this.#send ??= startWorker((answer) => this.#handleReply(answer));
    this.#send({ ask: "storm", id: 0, state: stateText(this.#next), width: widthOf(this.box) });
    this.#isBusy = true;
    this.#next = undefined;
  }

  #handleReply(answer: Answer): void {
    this.#isBusy = false;
    if (answer.is === "wrong") this.#status.textContent = answer.message;
    else if (answer.is === "storm" && this.#next === undefined) {
      this.#figure.style.opacity = "";
      this.#status.textContent = describeStorm(answer.storm);
      showDrawing(
        this.#figure,
        answer.storm.svg,
        `Chart of successful requests over time. ${this.#status.textContent}`,
      );
    }
    this.#sendNext();
  }
}

function describeStorm({ threshold, recovered, stop, seconds }: Storm): string {
  const time = (value: number): string => formatQuantity(value, "time");
  const back = recovered === 0 ? "few requests are delayed" : `the service recovers after ${time(recovered)}`;
  const end = Number.isFinite(recovered)
    ? back
    : `the service is still down when the run ends at ${time(seconds)}`;
  return `The model predicts that retries sustain an overload at ${Math.round(100 * threshold)}% load or more. In this run, the servers pause for ${time(stop)}, and ${end}.`;
}

/** The player for the message animation. The user can pause, step, seek, and click to inject faults. */
import { formatQuantity } from "../../../core/units.ts";
import { linkOf, toggleFault } from "../../explore/motion-faults.ts";
import type { AnimationFault, Motion } from "../../messages.ts";
import { element } from "../dom.ts";
import { drawScene } from "./drawing.ts";
import { canRecordVideo, recordVideo, saveFrame, saveGif } from "./files.ts";
import { Pace } from "./pace.ts";
import { isClient, Scene, shortName } from "./scene.ts";

/** The speed at which a run with a crash starts. */
const CRASH_SPEED = "4";
const HEIGHT = 420;
const SEEK_STEPS = 1000;
const MAX_LISTED_LINKS = 200;

const button = (text: string, act: () => void): HTMLButtonElement =>
  element("button", { type: "button", on: { click: act } }, text);

export interface MotionOwner {
  /** Whether the protocol can recover from a crash. Links can be cut in any case. */
  readonly canCrash: boolean;
  /** Requests a run with the given faults, or with the page's own if null. The page passes the result to `show`. */
  requestRun(faults: readonly AnimationFault[] | null): void;
  /** Called with the current time, or with null if the animation is not playing the page's own run. */
  onTime(time: number | null): void;
}

export class MotionView {
  readonly box: HTMLElement;
  readonly #owner: MotionOwner;
  readonly #canvas = element("canvas", { role: "img", "aria-label": "Nodes and the messages between them" });
  readonly #legend = element("p", { class: "legend" });
  readonly #clock = element("span", { class: "clock" });
  readonly #status = element("p", { role: "status" });
  readonly #seek = element("input", {
    type: "range",
    min: "0",
    max: String(SEEK_STEPS),
    "aria-label": "Time",
  });
  readonly #speed = element(
    "select",
    { "aria-label": "Speed" },
    ...["0.25", "1", "4", "16", "64"].map((text) =>
      element("option", { value: text, selected: text === "1" }, `${text} ×`),
    ),
  );
  readonly #begin = element(
    "div",
    {},
    button("Watch the messages", () => this.restart()),
  );
  readonly #play = button("Play", () => this.#setPlaying(!this.#isPlaying));
  readonly #recordButton = button("Record video", () => this.#record());
  /** A keyboard-accessible alternative to clicking a node or link. */
  readonly #faultTargets = element("select", { "aria-label": "Node or link" });
  readonly #player: HTMLElement;
  #scene: Scene | undefined;
  #pace: Pace | undefined;
  /** The sentence for the last frame of a run without a recovery. */
  #ending = "";
  #faults: readonly AnimationFault[] = [];
  /** Whether the user has added or removed a fault. */
  #isEdited = false;
  #time = 0;
  #isPlaying = false;
  #last = 0;
  #stopRecording: (() => void) | undefined;

  constructor(owner: MotionOwner) {
    this.#owner = owner;
    this.#play.className = "main";
    this.#canvas.addEventListener("click", (event) => this.#click(event));
    this.#seek.addEventListener("input", () => {
      this.#setPlaying(false);
      const { from = 0, to = 0 } = this.#scene?.trace ?? {};
      this.#jump(from + (Number(this.#seek.value) / SEEK_STEPS) * (to - from));
    });
    const row = (...parts: readonly HTMLElement[]): HTMLElement =>
      element("div", { class: "actions" }, ...parts);
    this.#player = element(
      "div",
      { hidden: true },
      this.#status,
      this.#canvas,
      this.#legend,
      row(
        this.#play,
        button("Step", () => this.#step()),
        button("Next change", () => this.#nextChange()),
        button("Restart", () => this.restart()),
        this.#speed,
        this.#clock,
      ),
      this.#seek,
      row(
        this.#faultTargets,
        button("Fail or restore", () =>
          this.#toggle(JSON.parse(this.#faultTargets.value || "null") as AnimationFault["what"] | null),
        ),
        ...(canRecordVideo() ? [this.#recordButton] : []),
        button("Save GIF", () => void this.#saveGif()),
        button("Save frame", () => saveFrame(this.#canvas)),
      ),
    );
    this.box = element(
      "section",
      { class: "motion" },
      element("h2", {}, "Message animation"),
      this.#begin,
      this.#player,
    );
  }

  /** Discards the current run, and hides the player until the user starts it again. */
  hide(): void {
    this.#setPlaying(false);
    this.#scene = undefined;
    this.#player.hidden = true;
    this.#begin.hidden = false;
    this.#owner.onTime(null);
  }

  show(motion: Motion): void {
    const scene = new Scene(motion);
    if (this.#scene === undefined) this.#speed.value = motion.faults.length > 0 ? CRASH_SPEED : "1";
    this.#faults = motion.faults;
    this.#scene = scene;
    this.#pace = new Pace(scene, motion);
    const { failsFor } = motion;
    this.#ending =
      failsFor === undefined
        ? ""
        : `Requests still fail ${formatQuantity(failsFor, "time")} later, so these settings do not survive this fault. `;
    this.#begin.hidden = true;
    this.#player.hidden = false;
    this.#legend.replaceChildren(
      ...scene.kinds.map((kind) => {
        const mark = element("span", { class: "dot" });
        mark.style.background = scene.colour(kind);
        return element("span", {}, mark, kind);
      }),
    );
    this.#fillFaultTargets(scene);
    this.#jump(this.#time);
  }

  #fillFaultTargets({ trace: { processes }, links }: Scene): void {
    const nodes = processes.flatMap((name, i) =>
      isClient(name) || !this.#owner.canCrash ? [] : [[i, shortName(name)] as const],
    );
    const option = (target: AnimationFault["what"], text: string): HTMLElement =>
      element("option", { value: JSON.stringify(target) }, text);
    const chosen = this.#faultTargets.value;
    this.#faultTargets.replaceChildren(
      ...nodes.map(([i, name]) => option(i, /^\d/.test(name) ? `Node ${name}` : name)),
      ...links
        .slice(0, MAX_LISTED_LINKS)
        .map(([a, b]) => option([a, b], `Link ${shortName(processes[a])} – ${shortName(processes[b])}`)),
    );
    if ([...this.#faultTargets.options].some(({ value }) => value === chosen))
      this.#faultTargets.value = chosen;
  }

  /** Plays the page's own run from its start. */
  restart(): void {
    this.#time = 0;
    this.#isEdited = false;
    this.#owner.requestRun(null);
    this.#setPlaying(!matchMedia("(prefers-reduced-motion: reduce)").matches);
  }

  #setPlaying(plays: boolean): void {
    const begins = plays && !this.#isPlaying;
    this.#isPlaying = plays;
    this.#play.textContent = plays ? "Pause" : "Play";
    if (!plays && this.#stopRecording !== undefined) {
      this.#stopRecording();
      this.#stopRecording = undefined;
      this.#recordButton.textContent = "Record video";
    }
    if (!begins) return;
    this.#last = performance.now();
    requestAnimationFrame((now) => this.#frame(now));
  }

  /** Returns the simulated time after `seconds` of playback from `time`. */
  #advance(time: number, seconds: number): number {
    return this.#pace?.advance(time, seconds, Number(this.#speed.value)) ?? time;
  }

  #frame(now: number): void {
    if (!this.#isPlaying) return;
    const scene = this.#scene;
    if (scene !== undefined) {
      const next = this.#advance(this.#time, Math.max(0, Math.min(0.1, (now - this.#last) / 1000)));
      this.#jump(next);
      if (next >= scene.trace.to) this.#setPlaying(false);
    }
    this.#last = now;
    requestAnimationFrame((later) => this.#frame(later));
  }

  /** Seeks to a simulated time and redraws. */
  #jump(time: number): void {
    const scene = this.#scene;
    if (scene === undefined) return;
    const { from, to } = scene.trace;
    this.#time = Math.max(from, Math.min(to, time));
    this.#seek.value = String(Math.round((SEEK_STEPS * (this.#time - from)) / (to - from)));
    this.#owner.onTime(this.#isEdited ? null : this.#time);
    this.#clock.textContent = formatQuantity(this.#time, "time", 4);
    this.#draw(scene);
    const text = this.#statusText(scene);
    if (this.#status.textContent !== text) this.#status.textContent = text;
  }

  get #colours(): readonly [string, string] {
    const style = getComputedStyle(document.body);
    return [style.color, style.backgroundColor];
  }

  #draw(scene: Scene): void {
    const width = Math.max(300, Math.min(860, this.#canvas.parentElement?.clientWidth ?? 860));
    const ratio = devicePixelRatio;
    if (this.#canvas.width !== Math.round(width * ratio)) {
      this.#canvas.width = Math.round(width * ratio);
      this.#canvas.height = HEIGHT * ratio;
      this.#canvas.style.width = `${width}px`;
    }
    const context = this.#canvas.getContext("2d");
    if (context === null) return;
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    drawScene(context, scene, this.#time, [width, HEIGHT], this.#colours);
  }

  /** Returns the status line, which names the current leaders and faults. */
  #statusText(scene: Scene): string {
    const { processes, spans } = scene.trace;
    const states = processes.map((_, i) => scene.stateAt(i, this.#time));
    const processesIn = (state: string): string[] =>
      processes.filter((_, i) => states[i] === state).map((name) => name.replace(/ \(.*/, ""));
    const leads = processesIn("leads");
    const down = processesIn("down");
    const cut = scene.cutAt(this.#time).map((link) => link.map((i) => shortName(processes[i])).join(" – "));
    const parts = [
      leads.length > 0
        ? `${leads.join(" and ")} ${leads.length > 1 ? "are leaders" : "is the leader"}`
        : spans.some(({ kind }) => kind === "leads")
          ? "there is no leader"
          : "",
      down.length > 0 ? `${down.join(" and ")} ${down.length > 1 ? "are" : "is"} down` : "",
      cut.length > 0
        ? `${cut.length > 1 ? "links" : "link"} ${cut.join(", ")} ${cut.length > 1 ? "are" : "is"} cut`
        : "",
    ].filter((part) => part !== "");
    const text = parts.join(", ");
    const first = text === "" ? "" : `${text[0].toUpperCase()}${text.slice(1)}. `;
    return `${first}${this.#time < scene.trace.to ? "" : this.#ending}Click ${this.#owner.canCrash ? "a node to crash it or " : ""}a link to cut it. Click again to restore it.`;
  }

  /** Advances to the next time at which a message is sent or handled. */
  #step(): void {
    const scene = this.#scene;
    if (scene === undefined) return;
    this.#setPlaying(false);
    this.#jump(Math.min(scene.nextEnd(this.#time), scene.nextSent(this.#time)) + 1e-9);
  }

  #nextChange(): void {
    const next = this.#scene?.changes().find((time) => time > this.#time);
    if (next !== undefined) this.#jump(next + 1e-9);
  }

  #click({ clientX, clientY }: MouseEvent): void {
    const { left, top, width, height } = this.#canvas.getBoundingClientRect();
    const target = this.#scene?.at({ x: clientX - left, y: clientY - top }, width, height) ?? null;
    this.#toggle(target);
  }

  #toggle(target: AnimationFault["what"] | null): void {
    if (target === null || (typeof target === "number" && !this.#owner.canCrash)) return;
    this.#isEdited = true;
    this.#faults = toggleFault(
      this.#faults,
      typeof target === "number" ? target : linkOf(...target),
      this.#time,
    );
    this.#owner.requestRun(this.#faults);
  }

  /** Records a video until the user pauses or the run ends. */
  #record(): void {
    this.#stopRecording ??= recordVideo(this.#canvas);
    this.#recordButton.textContent = "Recording until you pause";
    this.#setPlaying(true);
  }

  async #saveGif(): Promise<void> {
    const scene = this.#scene;
    if (scene === undefined) return;
    this.#setPlaying(false);
    const next = (time: number, seconds: number): number => this.#advance(time, seconds);
    await saveGif(scene, this.#time, next, this.#colours);
  }
}

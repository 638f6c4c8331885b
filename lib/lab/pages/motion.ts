/** The player for the message animation. The user can pause, step, seek, and click to inject faults. */
import type { SpaceTime } from "../../core/trace.ts";
import { formatQuantity } from "../../core/units.ts";
import type { WatchedFault } from "../messages.ts";
import { linkOf, toggled } from "../motion-faults.ts";
import { element } from "./dom.ts";
import { canFilm, film, saveGif, savePicture } from "./motion-files.ts";
import { drawScene, isClient, Scene, shortName } from "./motion-scene.ts";

/** How long a typical message takes to cross the screen at normal speed, in seconds. */
const FLIGHT = 0.8;
/** The factor by which playback speeds up while no messages are in flight. */
const IDLE = 30;
const HEIGHT = 420;
const STEPS = 1000;

const button = (text: string, act: () => void): HTMLButtonElement =>
  element("button", { type: "button", on: { click: act } }, text);

export class MotionView {
  readonly box: HTMLElement;
  readonly #ask: (faults: readonly WatchedFault[]) => void;
  readonly #canvas = element("canvas", { role: "img", "aria-label": "Nodes and the messages between them" });
  readonly #legend = element("p", { class: "legend" });
  readonly #clock = element("span", { class: "clock" });
  readonly #said = element("p", { role: "status" });
  readonly #seek = element("input", { type: "range", min: "0", max: String(STEPS), "aria-label": "Time" });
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
    button("Watch the messages", () => this.#restart()),
  );
  readonly #play = button("Play", () => this.#setPlaying(!this.#isPlaying));
  readonly #film = button("Record video", () => this.#record());
  /** A keyboard-accessible alternative to clicking a node or link. */
  readonly #parts = element("select", { "aria-label": "Node or link" });
  readonly #shown: HTMLElement;
  #scene: Scene | undefined;
  #faults: readonly WatchedFault[] = [];
  #time = 0;
  #isPlaying = false;
  #last = 0;
  #endFilm: (() => void) | undefined;

  /**
   * @param requestRun requests a run with the given faults. The page passes the resulting trace to `show`.
   */
  constructor(ask: (faults: readonly WatchedFault[]) => void) {
    this.#ask = ask;
    this.#play.className = "main";
    this.#canvas.addEventListener("click", (event) => this.#click(event));
    this.#seek.addEventListener("input", () => {
      this.#setPlaying(false);
      this.#jump((Number(this.#seek.value) / STEPS) * (this.#scene?.trace.to ?? 0));
    });
    const row = (...parts: readonly HTMLElement[]): HTMLElement =>
      element("div", { class: "actions" }, ...parts);
    this.#shown = element(
      "div",
      { hidden: true },
      this.#said,
      this.#canvas,
      this.#legend,
      row(
        this.#play,
        button("Step", () => this.#step()),
        button("Next change", () => this.#nextChange()),
        button("Restart", () => this.#restart()),
        this.#speed,
        this.#clock,
      ),
      this.#seek,
      row(
        this.#parts,
        button("Fail or restore", () => this.#toggle(JSON.parse(this.#parts.value) as WatchedFault["what"])),
        ...(canFilm() ? [this.#film] : []),
        button("Save GIF", () => void this.#saveGif()),
        button("Save frame", () => savePicture(this.#canvas)),
      ),
    );
    this.box = element(
      "section",
      { class: "motion" },
      element("h2", {}, "Message animation"),
      this.#begin,
      this.#shown,
    );
  }

  /** Discards the current run, and hides the player until the user starts it again. */
  hide(): void {
    this.#setPlaying(false);
    this.#scene = undefined;
    this.#shown.hidden = true;
    this.#begin.hidden = false;
  }

  show(trace: SpaceTime): void {
    const scene = new Scene(trace);
    this.#scene = scene;
    this.#begin.hidden = true;
    this.#shown.hidden = false;
    this.#legend.replaceChildren(
      ...scene.kinds.map((kind) => {
        const mark = element("span", { class: "dot" });
        mark.style.background = scene.colour(kind);
        return element("span", {}, mark, kind);
      }),
    );
    this.#fillParts(scene);
    this.#jump(this.#time);
  }

  #fillParts({ trace: { processes }, links }: Scene): void {
    const nodes = processes.flatMap((name, i) => (isClient(name) ? [] : [[i, shortName(name)] as const]));
    const option = (what: WatchedFault["what"], text: string): HTMLElement =>
      element("option", { value: JSON.stringify(what) }, text);
    const chosen = this.#parts.value;
    this.#parts.replaceChildren(
      ...nodes.map(([i, name]) => option(i, /^\d/.test(name) ? `Node ${name}` : name)),
      ...links.map(([a, b]) =>
        option([a, b], `Link ${shortName(processes[a])} – ${shortName(processes[b])}`),
      ),
    );
    if ([...this.#parts.options].some(({ value }) => value === chosen)) this.#parts.value = chosen;
  }

  #restart(): void {
    this.#time = 0;
    this.#faults = [];
    this.#ask([]);
    this.#setPlaying(!matchMedia("(prefers-reduced-motion: reduce)").matches);
  }

  #setPlaying(plays: boolean): void {
    const begins = plays && !this.#isPlaying;
    this.#isPlaying = plays;
    this.#play.textContent = plays ? "Pause" : "Play";
    if (!plays && this.#endFilm !== undefined) {
      this.#endFilm();
      this.#endFilm = undefined;
      this.#film.textContent = "Record video";
    }
    if (!begins) return;
    this.#last = performance.now();
    requestAnimationFrame((now) => this.#frame(now));
  }

  /** Returns the simulated time after `seconds` of playback from `time`. */
  #after(scene: Scene, time: number, seconds: number): number {
    const passed = seconds * (scene.flight / FLIGHT) * Number(this.#speed.value);
    return scene.nextEnd(time) < Number.POSITIVE_INFINITY
      ? time + passed
      : Math.min(time + IDLE * passed, scene.nextSent(time));
  }

  #frame(now: number): void {
    if (!this.#isPlaying) return;
    const scene = this.#scene;
    if (scene !== undefined) {
      const next = this.#after(scene, this.#time, Math.min(0.1, (now - this.#last) / 1000));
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
    this.#time = Math.max(0, Math.min(scene.trace.to, time));
    this.#seek.value = String(Math.round((STEPS * this.#time) / scene.trace.to));
    this.#clock.textContent = formatQuantity(this.#time, "time");
    this.#draw(scene);
    const said = this.#whatHolds(scene);
    if (this.#said.textContent !== said) this.#said.textContent = said;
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
  #whatHolds(scene: Scene): string {
    const { processes, spans } = scene.trace;
    const states = processes.map((_, i) => scene.stateAt(i, this.#time));
    const those = (state: string): string[] =>
      processes.filter((_, i) => states[i] === state).map((name) => name.replace(/ \(.*/, ""));
    const [leads, down] = [those("leads"), those("down")];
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
    const said = parts.join(", ");
    const first = said === "" ? "" : `${said[0].toUpperCase()}${said.slice(1)}. `;
    return `${first}Click a node to crash it or a link to cut it. Click again to restore it.`;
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
    const what = this.#scene?.at({ x: clientX - left, y: clientY - top }, width, height) ?? null;
    if (what !== null) this.#toggle(what);
  }

  #toggle(what: WatchedFault["what"]): void {
    this.#faults = toggled(this.#faults, typeof what === "number" ? what : linkOf(...what), this.#time);
    this.#ask(this.#faults);
  }

  /** Records a video until the user pauses or the run ends. */
  #record(): void {
    this.#endFilm ??= film(this.#canvas);
    this.#film.textContent = "Recording until you pause";
    this.#setPlaying(true);
  }

  async #saveGif(): Promise<void> {
    const scene = this.#scene;
    if (scene === undefined) return;
    this.#setPlaying(false);
    const next = (time: number, seconds: number): number => this.#after(scene, time, seconds);
    await saveGif(scene, this.#time, next, this.#colours);
  }
}

/** Decides how fast the animation plays. After a fault, it passes quickly over the time in which nothing new happens. */
import type { Motion } from "../../messages.ts";
import type { Scene } from "./scene.ts";

/** How long a typical message takes to cross the screen at normal speed, in seconds. */
const FLIGHT_SECONDS = 0.8;
/** The factor by which playback speeds up while no messages are in flight. */
const IDLE_SPEEDUP = 30;
/** The longest that playback stays without a message, in seconds. */
const MAX_IDLE_SECONDS = 2;
/** The longest that a stretch without news plays, in seconds, if clients only wait, and if they are served. */
const STALLED_SECONDS = 1;
const SERVING_SECONDS = 15;
/** A pause in the replies is an outage if it is this many times their median distance. */
const OUTAGE_FACTOR = 20;

/** A time without news, and the most seconds that it may play. */
interface Stretch {
  readonly from: number;
  readonly to: number;
  readonly seconds: number;
}

/** Returns the times of news from the first fault on: each change, the next message of each kind, and each outage's end. */
function newsOf(scene: Scene, { faults, served }: Motion): number[] {
  const first = Math.min(...faults.map(({ at }) => at));
  const changes = scene.changes().filter((time) => time >= first);
  const messages = changes.flatMap((time) => scene.firstOfEachKind(time));
  const pauses = served.slice(1).map((time, i) => time - served[i]);
  const usual = [...pauses].sort((a, b) => a - b)[pauses.length >> 1];
  const resumed = served.slice(1).filter((time, i) => time > first && pauses[i] > OUTAGE_FACTOR * usual);
  return [...changes, ...messages, ...resumed].sort((a, b) => a - b);
}

export class Pace {
  readonly #scene: Scene;
  readonly #stretches: readonly Stretch[];

  constructor(scene: Scene, motion: Motion) {
    this.#scene = scene;
    const { served } = motion;
    this.#stretches = newsOf(scene, motion).map((time, i, news) => {
      const from = time + scene.flight;
      const to = news[i + 1] ?? scene.trace.to;
      // Replies that were already on their way do not make a stretch one of service.
      const quarter = (to - from) / 4;
      const isServing = served.some((reply) => reply > from + quarter && reply < to - quarter);
      return { from, to, seconds: isServing || served.length === 0 ? SERVING_SECONDS : STALLED_SECONDS };
    });
  }

  /** Returns the simulated time after `seconds` of playback from `time`. */
  advance(time: number, seconds: number, speed: number): number {
    const scene = this.#scene;
    const passed = seconds * (scene.flight / FLIGHT_SECONDS) * speed;
    const idle = Math.max(IDLE_SPEEDUP * passed, (seconds * scene.gapAt(time)) / MAX_IDLE_SECONDS);
    const isIdle = scene.nextEnd(time) === Number.POSITIVE_INFINITY;
    const usual = isIdle ? Math.min(time + idle, scene.nextSent(time)) : time + passed;
    const stretch = this.#stretches.find(({ from, to }) => from <= time && time < to);
    if (stretch === undefined) return usual;
    const rushed = (seconds * Math.min(1, speed) * (stretch.to - stretch.from)) / stretch.seconds;
    return Math.max(usual, Math.min(stretch.to, time + rushed));
  }
}

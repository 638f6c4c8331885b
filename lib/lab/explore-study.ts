/** The study that the sliders state: the formula's curve, its limit, and where to simulate. */
import type { SystemSpec, WorkloadSpec } from "../core/system.ts";
import { coarsely } from "../models/consensus/atoms.ts";
import { atOnce } from "../runs/turns.ts";
import type { PointShape } from "../study/points.ts";
import { type Study, study } from "../study/study.ts";
import { type Stated, stated } from "./explore-systems.ts";
import { type ExploreState, TOLERANCE } from "./explore-table.ts";
import { smoothCurve } from "./smooth-curve.ts";

/** What the model says at one rate: a latency, or that no steady state is there. */
export interface ModelAnswer {
  readonly rate: number;
  /** Seconds; null where the system cannot keep up. */
  readonly latency: number | null;
  readonly reason: string;
  /** Share of the busiest station, as far as it grows with the rate. */
  readonly busy: number;
}

/** A load at which hardly any system has to wait, in operations a second. */
const LIGHT = 1;

/** A system as the sliders state it. */
export class Explored {
  readonly system: SystemSpec;
  readonly #stated: Stated;
  readonly #load: WorkloadSpec;
  readonly #seed: number;
  /** The measure that is shown and made precise, as studies call it. */
  readonly measure: "commitLatency" | "commitLatency.p99";

  constructor({ system, values, seed }: ExploreState) {
    this.#stated = stated(system, values);
    this.system = this.#stated.system;
    this.#load = study(this.#stated.described).workloadAt({});
    this.#seed = seed;
    this.measure = values["shows"] === "p99" ? "commitLatency.p99" : "commitLatency";
  }

  /** The study at these rates. Each point has random numbers of its own: one alone gives what it gives among others. */
  study(rates: readonly number[]): Study<PointShape> {
    return study(this.#stated.described)
      .sweep({ rate: [...rates] })
      .compareWith(this.#stated.model, this.#stated.options);
  }

  /** How it is run: the notebook that the sliders become says the same. */
  get run(): { readonly seed: number; readonly precision: number; readonly measure?: string } {
    const run = { seed: this.#seed, precision: TOLERANCE / 2 };
    return this.measure === "commitLatency" ? run : { ...run, measure: this.measure };
  }

  ask(rate: number): ModelAnswer {
    const { model, options, output, capacity } = this.#stated;
    const load = this.load(rate);
    const inputs = options.inputs?.({ rate }, this.system, load) ?? model.fromSystem?.(this.system, load);
    const answer = model.evaluate(inputs as never);
    if (!answer.stable) return { rate, latency: null, reason: answer.reason, busy: 1 };
    const stations = Object.entries(answer.outputs)
      // One write makes many operations durable: a disk is busy long before it is full.
      .filter(([name]) => /utilisation$/i.test(name) && name !== "diskUtilisation")
      .map(([, share]) => share);
    const busy = capacity === null ? Math.max(0, ...stations) : rate / capacity;
    return { rate, latency: answer.outputs[output], reason: "", busy };
  }

  /** Where the busiest station would be full: stations fill in proportion to the rate, so that one small load tells it. */
  guess(light = this.ask(LIGHT)): number {
    return this.#stated.capacity ?? 1 / light.busy;
  }

  /** The rate at which the model has a steady state no more. */
  limit(): number {
    // Whether there is one depends on means alone.
    return coarsely(() => this.#limit());
  }

  #limit(): number {
    const isSteady = (rate: number): boolean => this.ask(rate).latency !== null;
    const guess = this.guess();
    if (Number.isFinite(guess) && isSteady(0.995 * guess) && !isSteady(1.005 * guess)) return guess;
    let [low, high] = [1e-3, 1e9];
    while (high / low > 1.002) {
      const middle = Math.sqrt(low * high);
      if (isSteady(middle)) low = middle;
      else high = middle;
    }
    return low;
  }

  /** Poisson arrivals at a rate. */
  load(rate: number): WorkloadSpec {
    return { ...this.#load, arrivals: { process: "poisson", rate } };
  }
}

/** Shares of the limit at which the curve is drawn, closer where it bends. */
const DRAWN = [
  0.002, 0.01, 0.03, 0.06, 0.1, 0.2, 0.3, 0.4, 0.5, 0.58, 0.65, 0.71, 0.76, 0.8, 0.84, 0.87, 0.9, 0.92, 0.94,
  0.955, 0.97,
];
/** Shares at which it is simulated. */
const SIMULATED = [0.1, 0.3, 0.5, 0.65, 0.77, 0.85, 0.9, 0.94];

/** Few digits: a rate is written into a notebook, and the text of a point is part of its seed. */
const rounded = (rate: number): number => Number(rate.toPrecision(2));

/** Where to simulate a system with this limit. */
export const ratesUpTo = (limit: number): number[] => SIMULATED.map((share) => rounded(share * limit));

/** A model's curve up to its limit. */
export interface Curve {
  readonly limit: number;
  readonly points: readonly ModelAnswer[];
}

/** A step for each point: a slider that moves on does not wait for all of them. */
export function* curveOf(explored: Explored, limit = explored.limit()): Generator<void, Curve> {
  const points: ModelAnswer[] = [];
  for (const share of DRAWN) {
    points.push(explored.ask(share * limit));
    yield;
  }
  return { limit, points };
}

/** Shares at which a sketch asks the formula. Before the first, disks begin to write for several operations at once. */
const ASKED = [0.01, 0.03, 0.1, 0.4, 0.8, 0.97];

/**
 * The curve while a slider moves: the formula at seven loads, its delays cut coarsely, and a smooth curve through them over
 * 1/(1 − utilisation), with which queues grow.
 */
export function sketchOf(explored: Explored): Curve {
  return coarsely(() => {
    const light = explored.ask(LIGHT);
    const limit = explored.guess(light);
    const asked = [light, ...ASKED.map((share) => explored.ask(share * limit))].filter(isSteady);
    // A limit guessed too high may cost the last of them.
    if (asked.length < ASKED.length || LIGHT >= ASKED[0] * limit) return atOnce(curveOf(explored));
    const last = asked[asked.length - 1].rate;
    const drawn = DRAWN.map((share) => share * limit).filter((rate) => rate >= asked[1].rate && rate <= last);
    const growth = (rate: number): number => 1 / (1 - rate / limit);
    const curve = smoothCurve(
      asked.map(({ rate }) => growth(rate)),
      asked.map(({ latency }) => latency),
    );
    const points = [LIGHT, ...drawn].map((rate) => {
      return { rate, latency: curve(growth(rate)), reason: "", busy: rate / limit };
    });
    return { limit, points };
  });
}

const isSteady = (answer: ModelAnswer): answer is ModelAnswer & { readonly latency: number } =>
  answer.latency !== null;

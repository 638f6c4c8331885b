/**
 * Builds the study behind the Explore page: the model's latency curve, the saturation rate, and the rates to
 * simulate.
 */
import type { SystemSpec, WorkloadSpec } from "../core/system.ts";
import { coarsely } from "../models/consensus/atoms.ts";
import { atOnce } from "../runs/turns.ts";
import type { PointShape } from "../study/points.ts";
import { type Study, study } from "../study/study.ts";
import { type ModeledSystem, modeledSystem } from "./explore-systems.ts";
import { type ExploreState, TOLERANCE } from "./explore-table.ts";
import { smoothCurve } from "./smooth-curve.ts";

/** The model's prediction at one request rate. */
export interface Prediction {
  readonly rate: number;
  /** Latency in seconds, or null if the system is overloaded. */
  readonly latency: number | null;
  readonly reason: string;
  /** Utilization of the bottleneck resource. Disks are ignored. */
  readonly utilization: number;
}

/** A request rate, per second, at which almost no system has queueing. */
const LIGHT_RATE = 1;

/** The system that the sliders describe, with its analytical model. */
export class Explored {
  readonly system: SystemSpec;
  readonly #modeled: ModeledSystem;
  readonly #load: WorkloadSpec;
  readonly #seed: number;
  /** The metric that is plotted and that the precision target applies to. */
  readonly measure: "commitLatency" | "commitLatency.p99";

  constructor({ system, values, seed }: ExploreState) {
    this.#modeled = modeledSystem(system, values);
    this.system = this.#modeled.system;
    this.#load = study(this.#modeled.described).workloadAt({});
    this.#seed = seed;
    this.measure = values["shows"] === "p99" ? "commitLatency.p99" : "commitLatency";
  }

  /**
   * Returns a study with one point per request rate. Each point has its own random stream, so a point gives
   * the same result whether it runs alone or in a sweep.
   */
  study(rates: readonly number[]): Study<PointShape> {
    return study(this.#modeled.described)
      .sweep({ rate: [...rates] })
      .compareWith(this.#modeled.model, this.#modeled.options);
  }

  /** The options for running the study. The generated notebook uses the same ones. */
  get run(): { readonly seed: number; readonly precision: number; readonly measure?: string } {
    const run = { seed: this.#seed, precision: TOLERANCE / 2 };
    return this.measure === "commitLatency" ? run : { ...run, measure: this.measure };
  }

  predict(rate: number): Prediction {
    const { model, options, output, capacity } = this.#modeled;
    const load = this.load(rate);
    const inputs = options.inputs?.({ rate }, this.system, load) ?? model.fromSystem?.(this.system, load);
    const answer = model.evaluate(inputs as never);
    if (!answer.stable) return { rate, latency: null, reason: answer.reason, utilization: 1 };
    const stations = Object.entries(answer.outputs)
      // Ignore the disk's utilization. With group commit, a disk is busy most of the time even at rates far
      // below its capacity.
      .filter(([name]) => /utilisation$/i.test(name) && name !== "diskUtilisation")
      .map(([, share]) => share);
    const utilization = capacity === null ? Math.max(0, ...stations) : rate / capacity;
    return { rate, latency: answer.outputs[output], reason: "", utilization };
  }

  /**
   * Estimates the saturation rate from one evaluation at light load, assuming that utilization is linear in
   * the rate.
   */
  guess(light = this.predict(LIGHT_RATE)): number {
    return this.#modeled.capacity ?? 1 / light.utilization;
  }

  /** Returns the saturation rate, above which the model has no steady state. */
  limit(): number {
    // Stability depends only on mean times, so the model can use coarse approximations of its distributions.
    return coarsely(() => this.#limit());
  }

  #limit(): number {
    const isSteady = (rate: number): boolean => this.predict(rate).latency !== null;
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

  /** Returns the workload with Poisson arrivals at the given rate. */
  load(rate: number): WorkloadSpec {
    return { ...this.#load, arrivals: { process: "poisson", rate } };
  }
}

/**
 * Fractions of the saturation rate at which the latency curve is evaluated. The fractions are closer together
 * where the curve bends.
 */
const CURVE_LOADS = [
  0.002, 0.01, 0.03, 0.06, 0.1, 0.2, 0.3, 0.4, 0.5, 0.58, 0.65, 0.71, 0.76, 0.8, 0.84, 0.87, 0.9, 0.92, 0.94,
  0.955, 0.97,
];
/** Fractions of the saturation rate at which the system is simulated. */
const SIMULATED_LOADS = [0.1, 0.3, 0.5, 0.65, 0.77, 0.85, 0.9, 0.94];

/**
 * Rounds a rate to two significant digits. Rates are written into generated notebooks, and each simulation's
 * seed depends on the exact rate. Rounding lets the page and the notebook use the same short number.
 */
const rounded = (rate: number): number => Number(rate.toPrecision(2));

/** Returns the rates to simulate for a system that saturates at `limit`. */
export const ratesUpTo = (limit: number): number[] => SIMULATED_LOADS.map((share) => rounded(share * limit));

/** The model's latency curve, up to the saturation rate `limit`. */
export interface Curve {
  readonly limit: number;
  readonly points: readonly Prediction[];
}

/** Computes the curve. Yields after each point, so that the caller can abandon it when a slider moves. */
export function* curveOf(explored: Explored, limit = explored.limit()): Generator<void, Curve> {
  const points: Prediction[] = [];
  for (const share of CURVE_LOADS) {
    points.push(explored.predict(share * limit));
    yield;
  }
  return { limit, points };
}

/**
 * Fractions of the saturation rate at which the model is evaluated to approximate the latency curve quickly.
 * The first fraction is very small, because group commit begins to affect latency at very low rates.
 */
const SKETCH_LOADS = [0.01, 0.03, 0.1, 0.4, 0.8, 0.97];

/**
 * Approximates the latency curve quickly while a slider is dragged. Evaluates the model at seven loads, using
 * coarse distributions. Then interpolates the latency as a function of 1/(1 − utilization), which is the
 * factor by which queues grow.
 */
export function sketchOf(explored: Explored): Curve {
  return coarsely(() => {
    const light = explored.predict(LIGHT_RATE);
    const limit = explored.guess(light);
    const samples = [light, ...SKETCH_LOADS.map((share) => explored.predict(share * limit))].filter(isSteady);
    // Tolerate one load at which the model is unstable, because the estimated saturation rate may be slightly
    // too high.
    if (samples.length < SKETCH_LOADS.length || LIGHT_RATE >= SKETCH_LOADS[0] * limit)
      return atOnce(curveOf(explored));
    const last = samples[samples.length - 1].rate;
    const drawn = CURVE_LOADS.map((share) => share * limit).filter(
      (rate) => rate >= samples[1].rate && rate <= last,
    );
    const growth = (rate: number): number => 1 / (1 - rate / limit);
    const curve = smoothCurve(
      samples.map(({ rate }) => growth(rate)),
      samples.map(({ latency }) => latency),
    );
    const points = [LIGHT_RATE, ...drawn].map((rate) => {
      return { rate, latency: curve(growth(rate)), reason: "", utilization: rate / limit };
    });
    return { limit, points };
  });
}

const isSteady = (answer: Prediction): answer is Prediction & { readonly latency: number } =>
  answer.latency !== null;

/**
 * Builds the study behind the Explore page: the model's latency curve, the saturation rate, and the rates to
 * simulate.
 */
import { DomainError, REJECTIONS, succeeds } from "../../core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { coarsely } from "../../models/consensus/quorums/atoms.ts";
import { findProtocol } from "../../protocols/index.ts";
import { atOnce } from "../../runs/yielding.ts";
import { profileOf } from "../../simulation/profile.ts";
import { type Study, study } from "../../study/study.ts";
import { axisKnob, sliderPoint, stepsAround } from "./axis.ts";
import { TOLERANCE } from "./knobs.ts";
import { smoothCurve } from "./smooth-curve.ts";
import { type Comparison, type ModeledSystem, modeledSystem } from "./systems.ts";
import { type ExploreState, metricOf } from "./table.ts";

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

/** A model that is still stable at this rate, per second, has no saturation point. */
const UNBOUNDED_RATE = 1e9;
/**
 * The multiples of the scenario's default rate that are simulated if no model predicts a saturation rate. The
 * page stops at the first one that overloads the system.
 */
const RATE_FACTORS = [0.1, 0.3, 1, 2, 4, 8, 16, 32, 64, 128];
/** The smallest number of nodes that is simulated when the x-axis is the node count. */
const MIN_NODES = 3;

/** The system that the sliders describe, with its analytical model. */
export class Explored {
  readonly system: SystemSpec;
  /** The scenario's workload, at its default rate. */
  readonly workload: WorkloadSpec;
  /** The metric that is plotted and that the precision target applies to. */
  readonly measure: string;
  /** Why the system's model does not apply to these values, or null if it does or there is no model. */
  readonly inapplicable: string | null = null;
  readonly #modeled: ModeledSystem;
  readonly #comparison: Comparison | null;
  readonly #saturation: number = Number.POSITIVE_INFINITY;
  readonly #seed: number;
  readonly #minNodes: number;
  readonly #axis: string;
  /** The values to simulate, if the axis is a user's setting. */
  readonly #ownSteps: number[] | undefined;

  constructor({ system, values, seed }: ExploreState) {
    this.#modeled = modeledSystem(system, values);
    this.system = this.#modeled.system;
    this.#axis = system.axis;
    const point = sliderPoint(system, values);
    const knob = profileOf(findProtocol(this.system.protocol)).hasNodes ? undefined : axisKnob(system);
    this.#ownSteps = knob && stepsAround(knob, Number(point[knob.name]));
    this.workload = study(this.#modeled.described).workloadAt(point);
    this.#seed = seed;
    this.#minNodes = system.minNodes ?? MIN_NODES;
    this.measure = metricOf(values);
    this.#comparison = this.#modeled.comparison;
    try {
      // The page draws a model up to its saturation, so the model must apply that far. Stability depends only on
      // mean times, so coarse approximations of the distributions are enough.
      if (this.hasModel) this.#saturation = coarsely(() => this.#limit());
    } catch (error) {
      if (!(error instanceof DomainError)) throw error;
      this.inapplicable = error.message;
      this.#comparison = null;
    }
  }

  get hasModel(): boolean {
    return this.#comparison !== null;
  }

  /** The scenario's default rate per second, or 0 if its clients have no arrival rate. */
  get usualRate(): number {
    const { arrivals } = this.workload;
    return "rate" in arrivals ? arrivals.rate : 0;
  }

  /**
   * Returns a study with one point per request rate or node count. Each point has its own random stream, so a
   * point gives the same result whether it runs alone or in a sweep.
   */
  study(steps: readonly number[]): Study<PointShape> {
    const swept = study(this.#modeled.described).sweep({ [this.#axis]: [...steps] });
    return this.#comparison === null
      ? swept
      : swept.compareWith(this.#comparison.model, this.#comparison.options);
  }

  /** Returns the request rates or node counts to simulate, in ascending order. */
  steps(limit = this.limit()): number[] {
    if (Number.isFinite(limit)) return ratesUpTo(limit);
    if (this.#axis === "rate") return RATE_FACTORS.map((factor) => rounded(factor * this.usualRate));
    if (this.#ownSteps) return [...this.#ownSteps];
    const nodes = this.system.network.placement.length;
    const factors = nodes >= 4 * MIN_NODES ? [0.125, 0.25, 0.5, 1] : [1, 1.5, 2, 3];
    const counts = factors.map((factor) =>
      Math.max(Math.min(nodes, this.#minNodes), Math.round(factor * nodes)),
    );
    return [...new Set(counts)].filter((count) => this.#accepts(count));
  }

  /** Whether the protocol's other settings are valid with this many nodes. */
  #accepts(nodes: number): boolean {
    return succeeds(REJECTIONS, () => study(this.#modeled.described).systemAt({ nodes }));
  }

  /** The options for running the study. The generated notebook uses the same ones. */
  get run(): { readonly seed: number; readonly precision: number; readonly measure?: string } {
    const run = { seed: this.#seed, precision: TOLERANCE / 2 };
    return this.measure === "commitLatency" ? run : { ...run, measure: this.measure };
  }

  predict(rate: number): Prediction {
    if (this.#comparison === null) return { rate, latency: null, reason: "no model", utilization: 0 };
    const { model, options, output } = this.#comparison;
    const { capacity } = this.#modeled;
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

  /** Returns the rate above which the model has no steady state, or Infinity if no model predicts one. */
  limit(): number {
    return this.#saturation;
  }

  #limit(): number {
    const isSteady = (rate: number): boolean => this.predict(rate).latency !== null;
    const guess = this.guess();
    if (Number.isFinite(guess) && isSteady(0.995 * guess) && !isSteady(1.005 * guess)) return guess;
    if (isSteady(UNBOUNDED_RATE)) return Number.POSITIVE_INFINITY;
    let low = 1e-3;
    let high = UNBOUNDED_RATE;
    while (high / low > 1.0002) {
      const middle = Math.sqrt(low * high);
      if (isSteady(middle)) low = middle;
      else high = middle;
    }
    return low;
  }

  /** Returns the workload with Poisson arrivals at the given rate. */
  load(rate: number): WorkloadSpec {
    return { ...this.workload, arrivals: { process: "poisson", rate } };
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
export const ratesUpTo = (limit: number): number[] => [
  ...new Set(SIMULATED_LOADS.map((share) => rounded(share * limit))),
];

/** The model's latency curve, up to the saturation rate `limit`. It has no points if there is no model. */
export interface Curve {
  readonly limit: number;
  readonly points: readonly Prediction[];
}

/** Computes the curve. Yields after each point, so that the caller can abandon it when a slider moves. */
export function* curveOf(explored: Explored, limit = explored.limit()): Generator<void, Curve> {
  const points: Prediction[] = [];
  if (!explored.hasModel) return { limit, points };
  const rates = Number.isFinite(limit) ? CURVE_LOADS.map((share) => share * limit) : explored.steps(limit);
  for (const rate of rates) {
    points.push(explored.predict(rate));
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
    if (!explored.hasModel || !Number.isFinite(limit)) return atOnce(curveOf(explored));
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

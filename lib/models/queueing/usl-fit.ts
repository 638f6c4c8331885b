/**
 * Fits the universal scalability law (USL), X(N) = λN/(1 + α(N − 1) + βN(N − 1)), to measurements, subject to
 * α, β ≥ 0 and λ > 0.
 *
 * Without the constraints, throughput that never falls can yield a negative β and a curve with a pole. With
 * them, such data yield β = 0 and a confidence interval for β.
 *
 * The confidence intervals are profile intervals. Each contains the values of one parameter for which the
 * best fit's sum of squares exceeds the minimum by at most the fraction t²/(n − 3). An interval may end at a
 * constraint.
 *
 * Source: Gunther, Guerrilla Capacity Planning (2007), ch. 5; Bates and Watts, Nonlinear Regression Analysis
 * (1988), §6.1.
 */
import { checkNestedKeys, DomainError, show } from "../../core/errors.ts";
import { studentQuantile } from "../../core/math/special.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { ALL_FACES, bestFit, type Candidate, type Face, firstGuess, type UslData } from "./usl-search.ts";

/** One throughput measurement at a given number of nodes. */
export interface UslPoint {
  readonly nodes: number;
  readonly throughput: number;
  /** Relative weight in the fit, ideally proportional to 1/variance of the throughput. Defaults to 1. */
  readonly weight?: number;
}

/** A confidence interval. `high` is null if there is no upper bound. */
export interface UslInterval {
  readonly low: number;
  readonly high: number | null;
}

/** The parameters of the universal scalability law, fitted to measurements, with confidence intervals. */
export interface UslFit {
  /** Throughput of one node, λ, in the unit of the data. */
  readonly single: number;
  /** Contention coefficient, α. */
  readonly contention: number;
  /** Coherency coefficient, β. */
  readonly coherency: number;
  /**
   * Number of nodes with the highest throughput, √((1 − α)/β), and at least 1. Null if β = 0, because there
   * is then no peak.
   */
  readonly peakNodes: number | null;
  readonly intervals: {
    readonly single: UslInterval;
    readonly contention: UslInterval;
    readonly coherency: UslInterval;
    readonly peakNodes: UslInterval;
  };
  /** Weighted residual sum of squares, Σ w(X − X̂)². */
  readonly residualSquares: number;
  /** The coefficients that were fitted at their lower bound of 0. */
  readonly atBound: readonly ("contention" | "coherency")[];
}

/** Validates the measurements and returns them as columns. */
export function readPoints(where: string, points: readonly UslPoint[]): UslData {
  if (!Array.isArray(points) || points.length < 4)
    throw new DomainError(`${where}: points must be a list of at least 4 measurements, got ${show(points)}`);
  for (const [i, point] of points.entries())
    checkNestedKeys(where, `points[${i}]`, point, ["nodes", "throughput", "weight"]);
  const column = (
    name: keyof UslPoint,
    least: { readonly min?: number; readonly above?: number },
  ): number[] =>
    points.map((point, i) =>
      checkNumber(where, `points[${i}].${name}`, point[name] ?? (name === "weight" ? 1 : undefined), {
        dimension: "one",
        meaning: name,
        ...least,
      }),
    );
  const n = column("nodes", { min: 1 });
  if (new Set(n).size < 3)
    throw new DomainError(
      `${where}: points must include at least 3 different node counts, got ${new Set(n).size}`,
    );
  return { n, x: column("throughput", { above: 0 }), w: column("weight", { above: 0 }) };
}

/**
 * The parts of the (α, β) plane to search when one quantity is held at a given value. That quantity is α, β,
 * or the number of nodes at which throughput peaks.
 */
const FIXED: Readonly<Record<"contention" | "coherency" | "peakNodes", (value: number) => readonly Face[]>> =
  {
    contention: (a) => [
      { at: ([b]) => [a, b], from: (_a, b) => [b] },
      { at: () => [a, 0], from: () => [] },
    ],
    coherency: (b) => [
      { at: ([a]) => [a, b], from: (a) => [a] },
      { at: () => [0, b], from: () => [] },
    ],
    peakNodes: (peak) => [
      { at: ([a]) => [a, (1 - a) / (peak * peak)], from: (a) => [a] },
      { at: () => [0, 1 / (peak * peak)], from: () => [] },
    ],
  };

/** Finds a sign change of `excess` by bisection. `excess` must be ≤ 0 at `inside` and > 0 at `outside`. */
function crossing(excess: (value: number) => number, inside: number, outside: number): number {
  let near = inside;
  let far = outside;
  for (let i = 0; i < 40; i++) {
    const middle = (near + far) / 2;
    if (excess(middle) > 0) far = middle;
    else near = middle;
  }
  return near;
}

/**
 * Returns the interval around `best` on which `excess` is ≤ 0. The interval does not extend below `bound`.
 * `unit` is the first step size in the search for the interval's upper end.
 */
function profile(excess: (value: number) => number, best: number, bound: number, unit: number): UslInterval {
  const low = excess(bound) <= 0 ? bound : crossing(excess, best, bound);
  let inside = best;
  let step = unit;
  while (step < 1e12 * unit && excess(best + step) <= 0) {
    inside = best + step;
    step *= 2;
  }
  return { low, high: step < 1e12 * unit ? crossing(excess, inside, best + step) : null };
}

const peakOf = ({ a, b }: Candidate): number | null => (b > 0 ? Math.sqrt(Math.max(1, (1 - a) / b)) : null);

/**
 * Fits the universal scalability law to throughput measurements by weighted least squares, with α, β ≥ 0.
 *
 * @param points at least 4 measurements at 3 or more distinct node counts. Throughput may be in any unit.
 * @param level confidence level of each individual interval. Defaults to 0.95.
 * @throws DomainError if there are too few points or a value is not positive
 * @example
 * fitUsl([1, 2, 4, 8].map((nodes) => ({ nodes, throughput: 5 * nodes }))).peakNodes; // => null
 */
export function fitUsl(points: readonly UslPoint[], level = 0.95): UslFit {
  const data = readPoints("fitUsl", points);
  checkNumber("fitUsl", "level", level, {
    dimension: "one",
    above: 0,
    below: 1,
    meaning: "confidence level",
  });
  const guess = firstGuess(data);
  const best = bestFit(data, ALL_FACES, guess);
  const freedom = points.length - 3;
  const t = studentQuantile((1 + level) / 2, freedom);
  const limit = best.squares * (1 + (t * t) / freedom);
  const near: readonly [number, number] = [best.a || guess[0], best.b || guess[1]];
  const beyond = (faces: readonly Face[], single?: number): number =>
    bestFit(data, faces, near, single).squares - limit;
  const along = (name: keyof typeof FIXED, value: number, bound: number, unit: number): UslInterval =>
    profile((v) => beyond(FIXED[name](v)), value, bound, unit);
  const coherency = along("coherency", best.b, 0, near[1]);
  const peak = peakOf(best);
  return {
    single: best.single,
    contention: best.a,
    coherency: best.b,
    peakNodes: peak,
    intervals: {
      single: profile((v) => beyond(ALL_FACES, v), best.single, best.single * 1e-9, best.single / 10),
      contention: along("contention", best.a, 0, near[0]),
      coherency,
      peakNodes: peakInterval(peak, coherency, (value) => beyond(FIXED.peakNodes(value))),
    },
    residualSquares: best.squares,
    atBound: [
      ...(best.a === 0 ? (["contention"] as const) : []),
      ...(best.b === 0 ? (["coherency"] as const) : []),
    ],
  };
}

/**
 * Returns the confidence interval for the number of nodes at which throughput peaks. The interval has no
 * upper bound if the data are consistent with β = 0.
 */
function peakInterval(
  peak: number | null,
  coherency: UslInterval,
  excess: (value: number) => number,
): UslInterval {
  if (peak !== null) {
    const found = profile(excess, peak, 1, peak / 10);
    return coherency.low === 0 ? { low: found.low, high: null } : found;
  }
  // The best-fitting curve has no peak. Find a large node count at which a peak would still be consistent
  // with the data, and then bisect for the smallest such count.
  let far = 10;
  while (far < 1e12 && excess(far) > 0) far *= 2;
  return { low: excess(1) <= 0 ? 1 : crossing(excess, far, 1), high: null };
}

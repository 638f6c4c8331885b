/** Joint effects of parameters: the extreme corners of their ranges, and Sobol' variance-based indices. */
import { randomStreams } from "../../core/random/random.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { Interval } from "../../statistics/interval.ts";
import { samplePairs, type VarianceShare, varianceShares } from "../../statistics/variance-shares.ts";
import { targetHalfWidthOf } from "../difference/differences.ts";
import type { ParameterEffect } from "./effects.ts";
import type { Evaluator } from "./evaluator.ts";
import type { UncertainParameter, UncertainPoint } from "./ranges.ts";

/** A metric's value with every parameter at an end of its range. */
export interface Corner {
  readonly at: PointShape;
  /** Null if there is no steady state. */
  readonly value: Interval | null;
  /** Why `value` is null, or null if there is a value. */
  readonly reason: string | null;
}

/**
 * The two combinations of range ends (corners) that give a metric its lowest and highest values. Each
 * parameter's end is chosen from the effect of varying that parameter alone.
 */
export interface Corners {
  readonly lowest: Corner;
  readonly highest: Corner;
}

/**
 * Evaluates two corners: every parameter at the end that lowers the metric, and every parameter at the end
 * that raises it.
 */
export async function cornersOf(
  evaluator: Evaluator,
  { centre }: UncertainPoint,
  effects: readonly ParameterEffect[],
  precision: number,
): Promise<Corners> {
  const high = ({ from, to }: ParameterEffect): number =>
    (from.value?.mean ?? Number.POSITIVE_INFINITY) > (to.value?.mean ?? Number.POSITIVE_INFINITY)
      ? from.at
      : to.at;
  const low = (effect: ParameterEffect): number =>
    high(effect) === effect.from.at ? effect.to.at : effect.from.at;
  const points = [low, high].map((end) => ({
    ...centre,
    ...Object.fromEntries(effects.map((effect) => [effect.parameter, end(effect)])),
  }));
  const [outcomes] = await evaluator.outcomes(points, (found) =>
    [0, 1].flatMap((point) => {
      const value = found.value(point);
      return value === null
        ? []
        : [{ difference: value, targetHalfWidth: targetHalfWidthOf(precision, value.mean, 0) }];
    }),
  );
  const [lowest, highest] = points.map((at, point) => ({
    at,
    value: outcomes.value(point),
    reason: outcomes.reason(point),
  }));
  return { lowest, highest };
}

/** Target half-width of a Sobol' index. */
const TARGET_HALF_WIDTH = 0.02;
/**
 * Looser target for the confidence interval half-width of a Sobol' index. This target applies if the
 * parameters do not interact and one parameter clearly dominates.
 */
const ADDITIVE_HALF_WIDTH = 0.1;

function isPreciseEnough(shares: readonly VarianceShare[]): boolean {
  const widest = Math.max(
    ...shares.flatMap(({ firstOrder, total }) => [firstOrder.halfWidth, total.halfWidth]),
  );
  if (widest <= TARGET_HALF_WIDTH) return true;
  const [first, second] = shares.map(({ firstOrder }) => firstOrder).sort((a, b) => b.mean - a.mean);
  const isAdditive = shares.every(
    ({ firstOrder, total }) => total.mean - firstOrder.mean <= TARGET_HALF_WIDTH,
  );
  return widest <= ADDITIVE_HALF_WIDTH && isAdditive && first.low > second.high;
}

/**
 * Estimates the Sobol' indices of the first metric, with each parameter uniform over its range.
 * @returns the indices of each parameter, or a string that says why they are unavailable
 */
export async function sharesOf(
  evaluator: Evaluator,
  { parameters, centre }: UncertainPoint,
  seed: number,
  level: number,
): Promise<readonly VarianceShare[] | string> {
  for (let size = 0; ; size++) {
    const random = randomStreams(seed).stream("sample");
    const parts = samplePairs(parameters.length, size, random).map((pairs) =>
      pairs.map(({ a, b }) => [a, b, ...a.map((_, i) => a.map((x, j) => (j === i ? b[j] : x)))]),
    );
    const groups = parts.flat().map((points) => points.map((inputs) => pointAt(parameters, centre, inputs)));
    const values = await evaluator.values(groups);
    if (typeof values === "string") return values;
    let next = 0;
    const outputs = parts.map((pairs) =>
      pairs.map(() => {
        const [a, b, ...mixed] = values[next++];
        return { a, b, mixed };
      }),
    );
    const shares = varianceShares(outputs, level);
    if (shares === null) return "the metric does not vary";
    if (isPreciseEnough(shares) || size >= evaluator.largestSample) return shares;
  }
}

/** Returns the parameters in `some` that do not affect the first metric at any sampled point. */
export async function unusedParameters(
  evaluator: Evaluator,
  { parameters, centre }: UncertainPoint,
  some: readonly UncertainParameter[],
): Promise<readonly UncertainParameter[]> {
  const [pairs] = samplePairs(parameters.length, 0, randomStreams(0).stream("sample"));
  const isRead = async (one: UncertainParameter): Promise<boolean> => {
    const at = parameters.indexOf(one);
    const groups = pairs.map(({ a, b }) =>
      [a, a.map((x, i) => (i === at ? b[i] : x))].map((inputs) => pointAt(parameters, centre, inputs)),
    );
    const values = await evaluator.values(groups);
    return typeof values === "string" || values.some(([before, after]) => before[0] !== after[0]);
  };
  const read = await Promise.all(some.map(isRead));
  return some.filter((_, i) => !read[i]);
}

/** Maps coordinates in the unit hypercube to a point within the parameter ranges. */
function pointAt(
  parameters: readonly UncertainParameter[],
  centre: PointShape,
  inputs: readonly number[],
): PointShape {
  const values = parameters.map(({ name, from, to, isWhole }, i) => [
    name,
    isWhole ? Math.min(to, from + Math.floor(inputs[i] * (to - from + 1))) : from + inputs[i] * (to - from),
  ]);
  return { ...centre, ...Object.fromEntries(values) };
}

/** Evaluates a model between the swept points, so that a chart shows a smooth curve and its saturation point. */

import type { ModelPoint } from "../../charts/figures/series-input.ts";
import { Memo } from "../../core/collections/memo.ts";
import type { Dimension } from "../../core/units.ts";
import { causeOf } from "../../formula/model-point.ts";
import { type CompareSpec, type Prediction, predict } from "../../measure/comparison/comparison.ts";
import { type PointShape, pointKey } from "../../measure/planning/points.ts";
import { moderately } from "../../models/consensus/quorums/atoms.ts";
import type { ResultData } from "../../results/result-data.ts";
import { buildsSameSystems, predictionIn, predictsAsBefore } from "../../results/unchanged.ts";

/** A model's prediction at one value of the x parameter. */
export interface Sample {
  readonly x: number;
  readonly prediction: Pick<Prediction, "outputs" | "unstable">;
}

/** The x axis of a curve. */
export interface CurveAxis {
  readonly dimension: Dimension;
  readonly log: boolean;
  readonly isClusterSize?: boolean;
  /** Further values that the curve must reach, such as those of measurements. */
  readonly reach: readonly number[];
}

/** Number of steps in a stable stretch of a curve that bends everywhere. */
const STEPS = 48;
/** Number of those steps that are first tested for straightness together. */
const WIDEST_STEP = 8;
/**
 * Largest distance of a midpoint from its chord, as a fraction of its height and of the curve's range. The line
 * passes through the midpoint, so its error is about a quarter of this.
 */
const MAX_BEND = 0.01;
/** Number of predictions that are kept per model. */
const KEPT_PREDICTIONS = 2000;
/** Number of times that the last step before a saturation point is halved, where the curve is steepest. */
const HALVINGS = 5;
/** Relative precision of a saturation point. */
const PRECISION = 1e-5;
/** Relative precision of the point where a model stops applying, which a chart does not label. */
const GAP_PRECISION = 0.01;
/** Limit on bisection steps, because an edge at 0 never reaches a relative precision. */
const MAX_BISECTIONS = 40;
/** Largest cluster size that is not interpolated, because a sweep skips even sizes on purpose. */
const SMALL_COUNT = 15;

const kindOf = ({ prediction }: Sample): string =>
  prediction.outputs !== null ? "stable" : prediction.unstable !== null ? "unstable" : "inapplicable";

const sorted = (samples: readonly Sample[]): Sample[] =>
  [...new Map(samples.map((sample) => [sample.x, sample])).values()].sort((a, b) => a.x - b.x);

type Predictions = Memo<readonly [Prediction | undefined]>;

/** Predictions between the swept points, which all charts of a result share. Its settings identify the result. */
const predictionsOfRuns = new WeakMap<object, Map<CompareSpec, Predictions>>();

/**
 * Returns a function that evaluates a compared model at any point. It returns undefined if the system cannot be
 * built there, or if the study no longer reproduces the rows' predictions, as with a result read from a file.
 */
export function evaluatorOf(
  { study, rows, facts }: ResultData,
  spec: CompareSpec,
): (point: PointShape) => Prediction | undefined {
  const evaluate = (point: PointShape): Prediction | undefined => {
    try {
      return predict(spec, { point, system: study.systemAt(point), workload: study.workloadAt(point) });
    } catch {
      // The user's functions need not accept values that were not swept.
      return undefined;
    }
  };
  const isModeled = rows.some((row) => predictionIn(row, spec));
  if (!isModeled || !predictsAsBefore(spec, rows) || !buildsSameSystems({ study, rows }))
    return () => undefined;
  const byModel = predictionsOfRuns.get(facts.settings) ?? new Map<CompareSpec, Predictions>();
  const kept: Predictions = byModel.get(spec) ?? new Memo(KEPT_PREDICTIONS);
  predictionsOfRuns.set(facts.settings, byModel.set(spec, kept));
  return (point) => kept.get(pointKey(point), () => [moderately(() => evaluate(point))])[0];
}

/**
 * Adds samples between the swept ones, and locates the saturation points. A count or a size takes only whole
 * values.
 */
export function denseSamples(
  swept: readonly Sample[],
  { dimension, log, reach, isClusterSize }: CurveAxis,
  evaluate: Sampler["evaluate"],
): Sample[] {
  if (swept.every((sample) => kindOf(sample) === "inapplicable")) return sorted(swept);
  const known = sorted([...[...new Set(reach)].flatMap(evaluate), ...swept]);
  const isWhole = ["one", "size"].includes(dimension) && swept.every(({ x }) => Number.isInteger(x));
  if (isClusterSize && swept.every(({ x }) => x <= SMALL_COUNT)) return known;
  const between = (from: number, to: number, fraction: number): number => {
    const x = log && from > 0 ? from * (to / from) ** fraction : from + (to - from) * fraction;
    return isWhole ? Math.round(x) : x;
  };
  const sampler = { evaluate, between, isSmooth: !(isWhole && dimension === "one") };
  return withEdges(filled(withEdges(known, sampler), sampler), sampler);
}

interface Sampler {
  /** False for counts, over which a model may zigzag, as quorum sizes do. */
  readonly isSmooth: boolean;
  /** Returns the sample at a value, or none if the system cannot be built there. */
  evaluate(x: number): Sample[];
  /** Returns the valid value at a fraction of the way from one value to another. */
  between(from: number, to: number, fraction: number): number;
}

/** Bisects between neighbors of different kinds, and adds the two samples that enclose each edge. */
function withEdges(samples: readonly Sample[], { evaluate, between }: Sampler): Sample[] {
  const edges = samples.slice(1).flatMap((next, i) => {
    let low = samples[i];
    let high = next;
    if (kindOf(low) === kindOf(high)) return [];
    for (let step = 0; step < MAX_BISECTIONS; step++) {
      const precision = [low, high].map(kindOf).includes("unstable") ? PRECISION : GAP_PRECISION;
      if (high.x - low.x <= precision * Math.abs(high.x)) break;
      const x = between(low.x, high.x, 0.5);
      const [middle] = x > low.x && x < high.x ? evaluate(x) : [];
      if (middle === undefined) break;
      if (kindOf(middle) === kindOf(low)) low = middle;
      else high = middle;
    }
    return [low, high];
  });
  return sorted([...samples, ...edges]);
}

/** Adds samples to each stable stretch. */
function filled(samples: readonly Sample[], sampler: Sampler): Sample[] {
  const near = Array.from({ length: HALVINGS }, (_, i) => 0.5 ** (i + 1) / STEPS);
  const isUnstable = (i: number): boolean => i in samples && kindOf(samples[i]) === "unstable";
  const known = new Map<number, Sample | undefined>(samples.map((sample) => [sample.x, sample]));
  for (let first = 0, last = 0; first < samples.length; first = ++last) {
    if (kindOf(samples[first]) !== "stable") continue;
    while (last + 1 < samples.length && kindOf(samples[last + 1]) === "stable") last++;
    const heightAt = (fraction: number): number => {
      const x =
        fraction === 1 ? samples[last].x : sampler.between(samples[first].x, samples[last].x, fraction);
      if (!known.has(x)) known.set(x, sampler.evaluate(x)[0]);
      return known.get(x)?.prediction.outputs?.y ?? Number.NaN;
    };
    if (last - first < STEPS) refine(heightAt, sampler.isSmooth);
    if (isUnstable(first - 1)) for (const fraction of near) heightAt(fraction);
    if (isUnstable(last + 1)) for (const fraction of near) heightAt(1 - fraction);
  }
  return sorted([...known.values()].flatMap((sample) => sample ?? []));
}

/**
 * Samples a stretch coarsely, and halves each step until the curve is straight there.
 *
 * @param heightAt samples the curve at a fraction of the stretch
 */
function refine(heightAt: (fraction: number) => number, isSmooth: boolean): void {
  const starts = Array.from({ length: STEPS / WIDEST_STEP }, (_, i) => i * WIDEST_STEP);
  // Leave out the ends, which may be next to a saturation point.
  const heights = starts.map((step) => heightAt((step + WIDEST_STEP / 2) / STEPS));
  const range = Math.max(...heights) - Math.min(...heights);
  const halve = (start: number, width: number): void => {
    if (width === 1) return;
    const [left, middle, right] = [0, width / 2, width].map((step) => heightAt((start + step) / STEPS));
    // A logarithmic axis bends a straight line, so check the geometric mean too.
    const onLogAxis = left > 0 && right > 0 ? Math.sqrt(left) * Math.sqrt(right) : middle;
    const bend = Math.max(Math.abs(middle - (left + right) / 2), Math.abs(middle - onLogAxis));
    if (
      isSmooth &&
      (bend <= MAX_BEND * Math.min(range, Math.abs(middle)) || (left === middle && middle === right))
    )
      return;
    halve(start, width / 2);
    halve(start + width / 2, width / 2);
  };
  for (const start of starts) halve(start, WIDEST_STEP);
}

/** Converts samples to a chart's points for one of the model's outputs. */
export function curveOf(
  samples: readonly Sample[],
  output: string,
): { model: ModelPoint[]; modelGaps: number[] } {
  const model: ModelPoint[] = [];
  const modelGaps: number[] = [];
  for (const { x, prediction } of samples) {
    const y = prediction.outputs?.[output];
    if (prediction.unstable !== null) model.push({ x, unstable: causeOf(prediction.unstable) });
    else if (y !== undefined && Number.isFinite(y)) model.push({ x, y });
    else modelGaps.push(x);
  }
  return { model, modelGaps };
}

/** The interface through which a sensitivity analysis evaluates metrics, by simulation or with a model. */
import type { Warning } from "../../core/warning.ts";
import type { PrecisionTarget } from "../../measure/execution/point-run.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { Interval } from "../../statistics/interval.ts";

/** The values of one metric at several points, addressed by index. */
export interface Outcomes {
  /** Returns null if the point has no steady state or nothing to measure. */
  value(point: number): Interval | null;
  /** Returns the metric at `to` minus the metric at `from`. */
  change(from: number, to: number): Interval | null;
  /** Returns the reason why a point has no value, or null if the point has a value. */
  reason(point: number): string | null;
  /** Returns the warnings of a simulated point. Absent for a model. */
  warnings?(point: number): readonly Warning[];
}

export interface Evaluator {
  /** IDs of the models used. Empty for a simulation. */
  readonly models: readonly string[];
  /** Largest `size` argument that may be passed to `samplePairs`. Size 0 is the smallest sample. */
  readonly largestSample: number;
  /**
   * Evaluates every metric at the given points.
   * @param pursue returns the estimates that must be precise, each with its target half-width
   */
  outcomes(
    points: readonly PointShape[],
    pursue: (outcomes: Outcomes) => readonly PrecisionTarget[],
  ): Promise<readonly Outcomes[]>;
  /**
   * Evaluates the first metric at groups of points, with one value per run. Points within a group use common
   * random numbers, and groups are independent.
   * @returns the values by group and point, or a string that says why some point has none
   */
  values(groups: readonly (readonly PointShape[])[]): Promise<readonly (readonly number[][])[] | string>;
  close(): Promise<void>;
}

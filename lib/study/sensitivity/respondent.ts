/** Who says what a measure is at a point: a simulation or a formula. */
import type { Warning } from "../../core/warning.ts";
import type { Interval } from "../../statistics/interval.ts";
import type { Pursued } from "../paired/paired-run.ts";
import type { PointShape } from "../points.ts";

/** One measure at some points, by their numbers. */
export interface Outcomes {
  /** null where there is no steady state, or nothing to measure. */
  value(point: number): Interval | null;
  /** The measure at `to` less that at `from`. */
  change(from: number, to: number): Interval | null;
  /** Why there is no value; null where there is one. */
  reason(point: number): string | null;
  /** The diagnosis's warnings. Absent for a model. */
  warnings?(point: number): readonly Warning[];
}

export interface Respondent {
  /** Formulas that answer; empty where a simulation does. */
  readonly models: readonly string[];
  /** How many times as large as the smallest the largest sample may be, as `samplePairs` counts. */
  readonly largestSample: number;
  /**
   * Every measure at some points.
   *
   * @param pursue what must be known how well
   */
  outcomes(
    points: readonly PointShape[],
    pursue: (outcomes: Outcomes) => readonly Pursued[],
  ): Promise<readonly Outcomes[]>;
  /**
   * The first measure at points in groups, one number for each replication. Points of a group have the same random numbers,
   * groups have their own.
   *
   * @returns by group and point; a text where there is no answer somewhere
   */
  values(groups: readonly (readonly PointShape[])[]): Promise<readonly (readonly number[][])[] | string>;
  close(): Promise<void>;
}

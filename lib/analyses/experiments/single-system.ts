/** The options and the outcome of simulating a single system, as `protolab simulate` does. */
import type { Dimension } from "../../core/units.ts";
import type { RequestCounts } from "../../measure/estimation/requests.ts";
import type { RunOptions } from "../../measure/planning/options.ts";
import type { RunTimes } from "../../measure/planning/plan.ts";
import { pointKey } from "../../measure/planning/points.ts";
import type { StudyRow } from "../../results/row.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import type { Interval } from "../../statistics/interval.ts";

/** A metric with its confidence interval, in SI units. */
export interface ShownMetric {
  readonly name: string;
  readonly title: string;
  readonly dimension: Dimension;
  readonly unit: string;
  readonly estimate: Interval;
  readonly quantiles: Readonly<Record<string, Interval>>;
  /** True for a latency that has a steady mean although the system is overloaded. */
  readonly isIsolated?: true;
}

/** The results of one simulation, over all its runs. */
export interface SimulateOutcome
  extends RunTimes,
    Pick<StudyRow, "warnings" | "bottleneck" | "unfinished" | "predictions" | "comparisons"> {
  /** See `StudyRow.batches`. */
  readonly batches?: number;
  /**
   * How the simulation ended. The value is `steady` if a steady state was measured, and `decided` for a
   * protocol that decides only once, such as single-decree Paxos. Any other value explains why there is no
   * valid mean.
   */
  readonly state: string;
  readonly reason: string | null;
  readonly replications: number;
  /** Measured operations per run, or 0 without clients. */
  readonly operations: number;
  readonly warmUp: number;
  /**
   * Whether the requested precision was reached. Null if the number of runs was fixed or there is no valid
   * mean.
   */
  readonly precisionReached: boolean | null;
  /**
   * The first of the metrics that the `precision` target applies to. Absent for a protocol that decides once.
   */
  readonly measure?: string;
  /** Target half-width of the confidence interval, relative to the mean. */
  readonly precision: number;
  readonly measures: readonly ShownMetric[];
  /** Mean latencies before the control variate adjustment. Present only if control variates were applied. */
  readonly unadjusted?: NonNullable<StudyRow["unadjusted"]>;
  /** The first run, which supplies the final state, message counts, and self-checks for the report. */
  readonly first: RunResult;
  /** Outcomes of the measured requests in all runs. */
  readonly requests: RequestCounts;
  /** Number of self-checks in all runs. All of them passed, because a failed check throws. */
  readonly audits: number;
}

/**
 * The key that identifies a sweep point with no swept values. A simulation outside a sweep derives each run's
 * seed from this key.
 */
export const UNSWEPT_KEY = pointKey({});

export interface SimulateOptions extends Pick<RunOptions, "workers" | "controlVariate"> {
  readonly signal: AbortSignal;
  /** Receives the fraction completed and a status line. */
  readonly progress: (fraction: number, text: string) => void;
  /** Receives the notice that the simulation will take more than a minute. */
  readonly note?: (text: string) => void;
  /** Wraps each long run on the calling thread, so that the caller can keep it interruptible. */
  readonly blocking?: <Result>(work: () => Result) => Promise<Result>;
}

export const directly = async <Result>(work: () => Result): Promise<Result> => work();

import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Saturation } from "../capacity/saturation.ts";
import type { RunSummary } from "../estimation/task.ts";
import type { MeasureReference } from "../metrics/metrics.ts";
import type { Covering } from "../planning/observed-cycle.ts";

/**
 * The diagnosed state of a simulated point.
 *
 * - `steady`: means and quantiles estimate the steady state.
 * - `unstable`: a backlog grows without bound, or the mean wait is infinite.
 * - `partly answered`: more than 1% of the requests were not served, or some clients starved. Latencies cover
 *   only the requests that were served.
 * - `unsettled`: the runs are too short to reach a steady state.
 * - `limit`: a run reached the limit on events.
 * - `no answers`: in some run, fewer than 2 requests succeeded.
 */
export type LoadState = "steady" | "unstable" | "partly answered" | "unsettled" | "limit" | "no answers";

/** Whether latencies can be estimated in this state. */
export const hasMeans = (state: LoadState): boolean => state === "steady" || state === "partly answered";

export interface Steadiness {
  readonly state: LoadState;
  /** Why the state is not steady; null if it is. */
  readonly reason: string | null;
  /**
   * True if the runs have not reached a steady state because performance is still improving. Longer runs may
   * then give better results.
   */
  readonly isImproving?: boolean;
  /** True if longer runs of an automatic length would not settle the point either. */
  readonly isFinal?: boolean;
  /** The lengths that the next runs need, if the diagnosis knows them. */
  readonly needs?: Covering | undefined;
}

/** The runs of one point, with the metrics and precision that were requested. */
export interface Runs {
  readonly summaries: readonly RunSummary[];
  /** Present if `summaries` are consecutive batches. It holds the runs that they come from. */
  readonly wholes?: readonly RunSummary[];
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  /** Number of measured requests per run, not counting the `warmUp` requests that precede them. */
  readonly operations: number;
  readonly warmUp: number;
  /** Seconds for which each run measured. Absent if the runs were measured by count. */
  readonly duration?: number;
  /** Present if the runs start at different phases of the protocol's cycle. */
  readonly isSpread?: true;
  /** The requested metrics. */
  readonly measures: readonly MeasureReference[];
  /** The result of the search for the capacity. Absent unless the runs measure it. */
  readonly saturation?: Saturation;
  /** The smallest drift that matters, relative to the mean. */
  readonly precision: number;
  /** Confidence level of the tests. */
  readonly level: number;
  /**
   * Whether a point that has not reached a steady state will be simulated again with longer runs. If so, the
   * steady-state checks are stricter.
   */
  readonly canLengthen: boolean;
  /** Number of requests to which a run can be lengthened. Absent if an unsettled point may not end before that. */
  readonly longest?: number;
  /** Whether these are lengthened runs of which many follow, so that their number can make up for their length. */
  readonly areMany?: boolean;
  /** Whether the limit on runs allows that many. */
  readonly mayBeMany?: boolean;
}

/** The fraction of the requested precision, or of a run, below which an effect does not matter. */
export const NEGLIGIBLE = 0.2;

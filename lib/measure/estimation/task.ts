/** The tasks sent to a worker and the results that it returns. Both are small, plain data. */

import type { Peers } from "../../core/math/peers.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import type { Outcomes } from "../../runs/task.ts";
import type { Tally } from "../../simulation/custom-metrics.ts";
import type { Unserved } from "../../simulation/timed/clients/unserved.ts";
import type { LoadProfile } from "../../simulation/timed/load-watch.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import type { HistogramData } from "../../statistics/histogram.ts";
import type { MomentsData } from "../../statistics/moments.ts";
import type { Clusters } from "../../statistics/narrow-values.ts";
import type { SaturatedRun } from "../capacity/saturated-run.ts";
import type { ColumnSettings } from "../metrics/computed-metrics.ts";
import type { Course } from "../metrics/metric.ts";
import type { LatencyName, ScalarName } from "../metrics/metrics.ts";
import type { SystemTask } from "./protocol-run.ts";

/** A few runs of one point, executed together. */
export interface StudyTask extends SystemTask {
  readonly kind: "measure" | "pilot";
  readonly workload: WorkloadSpec;
  readonly warmUp: number;
  /** Virtual time in seconds before which nothing is measured. */
  readonly warmUpUntil?: number;
  readonly operations: number;
  /** See `PointPlan.duration`. */
  readonly duration?: number;
  /** See `PointPlan.isSpread`. */
  readonly isSpread?: true;
  /** See `PointPlan.batches`. */
  readonly batches?: number;
  readonly attribution: boolean;
  /** Whether to record and check the history of client operations. */
  readonly histories: boolean;
  /** Recovery-time metrics to measure. Absent if there are none. */
  readonly moments?: readonly string[];
  /** A second run with the same seed that measures the capacity. Absent unless that metric is wanted. */
  readonly saturated?: SaturatedRun;
  /** The metrics of load to measure. Absent if there are none. */
  readonly load?: readonly string[];
  readonly maxEvents: number;
  /** Limit on a run's virtual time in seconds, or null for no limit. */
  readonly maxSeconds: number | null;
}

/** The statistical moments and the histogram of one latency metric in one run. */
export interface LatencySample {
  readonly moments: MomentsData;
  /** The values from 0 up. */
  readonly histogram: HistogramData;
  /** The magnitudes of the negative values. Absent if there are none. */
  readonly negative?: HistogramData;
  /** A finer view of the values. Present only if their range is narrow. */
  readonly clusters?: Clusters;
}

/** The summary of one independent simulation run. */
export interface RunSummary
  extends Pick<
    RunResult,
    | "quantities"
    | "measuredSeconds"
    | "drifts"
    | "holds"
    | "stuck"
    | "findings"
    | "setbacks"
    | "breakdown"
    | "slowWait"
  > {
  /** The setbacks of the run that measured the capacity. */
  readonly saturatedSetbacks?: RunResult["setbacks"];
  readonly latencies: Readonly<Record<LatencyName, LatencySample>>;
  readonly scalars: Readonly<Record<ScalarName, number>>;
  /** Protocol-specific metrics. A value is NaN if there was nothing to measure. */
  readonly own: Readonly<Record<string, number>>;
  /** Event counts behind the protocol-specific metrics that count events. */
  readonly tallies?: Readonly<Record<string, Tally>>;
  /** Distributions of the metrics that the protocol observes per event. Absent if there are none. */
  readonly observed?: Readonly<Record<string, LatencySample>>;
  /**
   * Mean client latency of the first and second halves of the successful operations. Null with fewer than 2
   * operations.
   */
  readonly halves: readonly [number, number] | null;
  /**
   * Mean client latency of eight equal, consecutive batches of successful operations. Null with fewer than 8
   * operations.
   */
  readonly eighths: readonly number[] | null;
  /** Backlogs and resource utilization. */
  readonly load: LoadProfile | null;
  /**
   * For each observed metric, the means of the four consecutive quarters of its values, in completion order.
   * Omits metrics with fewer than 40 values.
   */
  readonly quarters?: Readonly<Record<string, readonly number[]>>;
  /** The settings that each computed column reads. A study adds them after the run. */
  readonly columnSettings?: Readonly<Record<string, ColumnSettings>>;
  /** The rivals behind each metric that describes the busiest of many resources. Absent if there is none. */
  readonly peers?: Readonly<Record<string, Peers>>;
  /** The course of each measured metric that declares one. Absent if there is none. */
  readonly courses?: Readonly<Record<string, Course>>;
  /** The number of samples that are only lower bounds, by metric. Absent if there are none. */
  readonly censored?: Readonly<Record<string, number>>;
  /** Number of measurements still in progress when the run ended, by observed metric. */
  readonly unfinished: Readonly<Record<string, number>>;
  /** Number of times that a timeout was extended because messages queued at links or disks. */
  readonly postponedTimeouts: number;
  /** See `RunResult.orderDelay`. */
  readonly orderDelay: number;
  /** See `RunResult.bypassedLoad`. */
  readonly bypassedLoad?: number;
  /** See `RunResult.sparedSeconds`. */
  readonly sparedSeconds?: number;
  /** See `RunResult.draws`. */
  readonly draws?: number;
  /** Duration of the run in virtual seconds. */
  readonly seconds: number;
  /** Whether the run stopped before all measured operations had completed. */
  readonly cut: boolean;
  /** Describes a request that a user's protocol dropped. */
  readonly hung?: string;
  /** See `RunResult.changedMessage`. */
  readonly changedMessage?: string;
  /** The user's outer variables that affect the run and that it changes. Only the first run looks for them. */
  readonly restarted?: readonly string[];
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
  /** Fraction of all requests of the whole run that succeeded, including the warm-up. */
  readonly successRate: number;
  /** Number of measured requests still in flight when the run ended. */
  readonly open: number;
  /** See `RunResult.unserved`. */
  readonly unserved?: readonly Unserved[];
  /**
   * Latency breakdown: mean seconds per component, in the order of the tracer's `PARTS`. Null without
   * attribution.
   */
  readonly parts: readonly number[] | null;
  /** Number of operations whose latency could not be broken down. */
  readonly untraced: number;
  /** Largest absolute difference between an operation's latency and the sum of its components, in seconds. */
  readonly partsError: number;
  readonly seen: readonly string[];
  /** Whether any disk, egress link, or ingress link was used. */
  readonly used: { readonly disk: boolean; readonly egress: boolean; readonly ingress: boolean };
  readonly events: number;
  /** See `runDigest`. Absent from a batch. */
  readonly digest?: string;
  /** Present if the stopping rule added this run after it had seen earlier ones. */
  readonly isAdded?: true;
  /** Present if the run is one of those that are spread over a cycle, in pairs. */
  readonly isPaired?: true;
  /** Present if this summarizes only a batch of a run. */
  readonly isBatch?: true;
  /** The summaries of the run's consecutive batches. Absent unless the task asks for them. */
  readonly batches?: readonly RunSummary[];
}

/** Client latencies of a pilot run, in completion order. */
export interface Pilot {
  readonly latencies: readonly number[];
}

/** The outcomes of a task's runs. */
export type TaskResult = Outcomes<RunSummary | Pilot>;

/** What goes to a worker for a replication and comes back: plain data, small. */
import type { WorkloadSpec } from "../../core/system.ts";
import type { Outcomes } from "../../runs/task.ts";
import type { Tally } from "../../simulation/own-measures.ts";
import type { LoadProfile } from "../../simulation/timed/load-watch.ts";
import type { HistogramData } from "../../statistics/histogram.ts";
import type { MomentsData } from "../../statistics/moments.ts";
import type { SystemTask } from "../protocol-run.ts";
import type { LatencyName, ScalarName } from "./measures.ts";

/** A few replications of one point. */
export interface ReplicationTask extends SystemTask {
  readonly kind: "measure" | "pilot";
  readonly workload: WorkloadSpec;
  readonly warmUp: number;
  /** Virtual seconds before which nothing is measured. */
  readonly warmUpUntil?: number;
  readonly operations: number;
  readonly attribution: boolean;
  /** Whether what clients saw is recorded and judged. */
  readonly histories: boolean;
  /** Moments after a fault that are measured; absent where there are none. */
  readonly moments?: readonly string[];
  readonly maxEvents: number;
  /** Virtual seconds after which a replication is cut; null never. */
  readonly maxSeconds: number | null;
}

/** One latency's sample in one replication. */
export interface LatencySample {
  readonly moments: MomentsData;
  readonly histogram: HistogramData;
}

/** What one replication gives. */
export interface Replication {
  readonly latencies: Readonly<Record<LatencyName, LatencySample>>;
  readonly scalars: Readonly<Record<ScalarName, number>>;
  /** The protocol's own measures; NaN where there was nothing to measure. */
  readonly own: Readonly<Record<string, number>>;
  /** Events that those of them have counted that count any; absent from journals older than it. */
  readonly tallies?: Readonly<Record<string, Tally>>;
  /** The protocol's observed measures, each with its distribution; absent where it has none. */
  readonly observed?: Readonly<Record<string, LatencySample>>;
  /** Mean client latency of the first and of the second half of the operations that ended ok; null for fewer than 2. */
  readonly halves: readonly [number, number] | null;
  /** The same of eight equal parts; null for fewer than 8, absent from journals older than it. */
  readonly eighths?: readonly number[] | null;
  /** Backlogs and the use of resources. This and the next four fields are absent from older journals. */
  readonly load?: LoadProfile | null;
  /**
   * For each observed metric, the means of its values split into four equal parts, in order of completion.
   * Omits metrics with fewer than 40 values.
   */
  readonly quarters?: Readonly<Record<string, readonly number[]>>;
  /** Measurements that had begun and not ended, by observed metric. */
  readonly unfinished?: Readonly<Record<string, number>>;
  /** Number of times that a timeout was extended, because large messages were in transit. */
  readonly postponedTimeouts?: number;
  /** Virtual duration of the run. */
  readonly seconds?: number;
  /** Whether it was cut before all measured operations had ended. */
  readonly cut: boolean;
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
  /** Measured requests that had not ended when the run did; absent from journals older than it. */
  readonly open?: number;
  /** Mean seconds of each part of the latency, in the order of the tracer's parts; null without attribution. */
  readonly parts: readonly number[] | null;
  /** Operations whose parts could not be followed. */
  readonly untraced: number;
  /** Largest |sum of parts − latency| of any operation, in seconds. */
  readonly partsError: number;
  readonly seen: readonly string[];
  /** Whether the disk wrote, the egress ports and the ingress ports carried a byte. */
  readonly used: { readonly disk: boolean; readonly egress: boolean; readonly ingress: boolean };
  readonly events: number;
}

/** Client latencies of a pilot, in order of completion. */
export interface Pilot {
  readonly latencies: readonly number[];
}

/** What a replication's task gave. */
export type TaskResult = Outcomes<Replication | Pilot>;

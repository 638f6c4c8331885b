/** Options of the timed engine, and the type in which it reports busy time. */

import type { MessageGuard } from "./inspection/message-guard.ts";
import type { Observation } from "./observations.ts";
import type { SpreadRun } from "./settling.ts";
import type { Deviants } from "./timed/faults/byzantine-nodes.ts";
import type { Tracer } from "./timed/tracer.ts";

/**
 * A hook that fires after `from` events, so that the caller can raise V8's inlining budget for a long run.
 */
export interface LongRun {
  readonly from: number;
  /**
   * Called once, when the run has handled `from` events. Returns the number of events that each call of the
   * event loop should handle from then on.
   */
  begins(): number;
}

/**
 * A hook that receives a run's counters every few thousand events: the events handled, the virtual time, and the
 * numbers of requests sent and in flight.
 */
export type RunWatch = (events: number, now: number, issued: number, inFlight: number) => void;

/** Limits and instrumentation for one run. */
export interface EngineOptions {
  /** The protocol's timer handlers, before any observer wrapped them. */
  readonly timers?: Readonly<Record<string, object>>;
  readonly maxEvents: number;
  /** Limit on virtual time. The engine lowers it to stop the run immediately. */
  maxSeconds: number;
  readonly guard: MessageGuard | null;
  readonly tracer: Tracer | null;
  /**
   * Whether to schedule the work of single-core CPUs through the event queue, as for multi-core CPUs. This is
   * slower, but it serves to cross-check the single-core fast path.
   */
  readonly queuedCpu: boolean;
  /** Whether to count the bytes and messages of each node, which rules out the fast paths. */
  readonly countsTraffic?: boolean;
  readonly spread?: SpreadRun | undefined;
  readonly long: LongRun | null;
  readonly watch: RunWatch | null;
  readonly observation: Observation | null;
  /** The Byzantine nodes. Absent or null if the run has no Byzantine fault. */
  readonly deviants?: Deviants | null;
}

/** Busy time of each node's resources as of `time`, either in seconds or as a utilization. */
export interface Busy {
  readonly time: number;
  readonly cpu: readonly number[];
  readonly egress: readonly number[];
  readonly ingress: readonly number[];
  readonly disk: readonly number[];
}

/** The record that describes a metric. Tables, figures, formulas, and analyses read it, and keep no lists of names. */

import { DomainError, UsageError } from "../../core/errors.ts";
import type { GeneralCounters, MetricInfo, RequestOutcomes } from "../../core/general-metrics.ts";
import type { Peers } from "../../core/math/peers.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Demand } from "../../simulation/capacity.ts";
import type { Batch } from "../../simulation/timed/batches.ts";
import type { LoadProfile } from "../../simulation/timed/load-watch.ts";
import type { RunResult } from "../../simulation/timed/run.ts";

/** The counters of a run, of a batch, or of an interval of a time plot. */
export interface Period
  extends GeneralCounters,
    Pick<Batch, "seconds" | "carried" | "own" | "traffic" | "lag" | "byRole">,
    Pick<RunResult, "replication"> {
  readonly system: SystemSpec;
  readonly outcomes: RequestOutcomes;
  /** Null if the resources were not sampled. */
  readonly load: Pick<LoadProfile, "from" | "to" | "busiest" | "peers" | "byNode" | "serial"> | null;
  /** The resources that the protocol declares, because runs cannot sample them. */
  readonly unsampled: readonly Demand[];
  /** Returns the role of each node at the start, which is that of each seat in `byRole`. */
  roles(): readonly string[];
}

/** The course of a value over a period's first half, third quarter, and last quarter. */
export interface Course {
  readonly means: readonly number[];
  readonly peaks: readonly number[];
  /** The value at the end. */
  readonly last: number;
}

/** A point at which a metric is wanted. */
export interface MeasuredPoint {
  readonly protocol: string;
  readonly system?: SystemSpec;
  readonly workload: WorkloadSpec;
}

export interface Metric extends MetricInfo {
  /** Its SI unit, such as `1/s^2`, if no dimension has that one. */
  readonly unit?: string;
  /** The word for its mean in text and charts, if its title could be taken for another value. A CSV header omits it. */
  readonly meanWord?: string;
  /**
   * How a period gives its value.
   *
   * - `samples`: the mean or a quantile of the samples that ended in the period.
   * - `counters`: a function of the period's counters. That is `of`, or else the protocol's own function.
   * - `run`: only a whole run has a value, as of a recovery time or the capacity.
   * - `column`: a function of the estimates of other metrics.
   */
  readonly source: "samples" | "counters" | "run" | "column";
  of?(period: Period): number;
  /** Returns all rivals, if it describes the busiest of many resources. Its interval then allows for that choice. */
  peers?(period: Period): Peers | undefined;
  /** True if it can grow without bound. It has no mean while it does. */
  readonly canGrow?: boolean;
  /** Returns the course from which the diagnosis tells whether it grows. Without it, samples are judged by their order. */
  course?(period: Period): Course | undefined;
  /** Returns the number of samples that are only lower bounds, because the run ended first. */
  censored?(period: Period): number;
  /** True if the user computes it, so that even a time may be negative. */
  readonly isSigned?: boolean;
  /** True if it has quantiles, over its samples or over the runs. */
  readonly hasQuantiles?: boolean;
  /** True for the fraction of trials in which an event occurred. */
  readonly isShare?: boolean;
  /** Present if runs measure it only on request. Names the counters that they then keep. */
  readonly watches?: "resources" | "traffic" | "lag";
  /** @throws UsageError or DomainError if it has a meaning at none of the points */
  check?(where: string, points: readonly MeasuredPoint[]): void;
}

/** The traits of a duration that each request or event samples. */
export const SAMPLED_TIME = { source: "samples", hasQuantiles: true, canGrow: true } as const;

/** Splits a name such as `sentDataRate(node=2)`. The stem of any other name is that name. */
export function readNode(name: string): { readonly stem: string; readonly node?: number } {
  const [, stem, node] = /^([\w.]+)\(node=(\d+)\)$/.exec(name) ?? [];
  return stem === undefined ? { stem: name } : { stem, node: Number(node) };
}

/** Rejects a metric of one node, unless some point has that node. */
export function requireNode(where: string, name: string, points: readonly MeasuredPoint[]): void {
  const { node } = readNode(name);
  if (
    node !== undefined &&
    !points.some(({ system }) => node < (system?.network.placement.length ?? node + 1))
  )
    throw new DomainError(`${where}: ${name} must name a node of the system; the first is node 0`);
}

/** Rejects a metric per request, unless some point has clients. */
export function requireClients(where: string, name: string, points: readonly MeasuredPoint[]): void {
  if (!points.some(({ workload }) => hasClients(workload)))
    throw new UsageError(
      `${where}: ${name} needs clients; without them, measure totalMessageRate or dataRate`,
    );
}

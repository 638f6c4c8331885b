/** Describes the timing of faults: whether they end, and how they recur. */
import { meanOf } from "../../core/distributions.ts";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import type { SystemSpec } from "../../core/spec/system.ts";

/** Returns whether a fault, once started, lasts until the end of the run. */
export const neverEnds = ({ when }: FaultSpec): boolean =>
  when.times === "scheduled" && when.lasts === null && when.until === null;

export const startOf = ({ when }: FaultSpec): number => (when.times === "scheduled" ? when.at : 0);

/** Returns whether a fault is active for the whole run. */
export const isPermanent = (fault: FaultSpec): boolean =>
  neverEnds(fault) && fault.when.times === "scheduled" && fault.when.at === 0;

/** Something that recurs while a system runs. Times are in seconds, and are means if it is random. */
export interface Cycle {
  readonly kind: "fault" | "stalls" | "protocol" | "schedule" | "wait";
  readonly name: string;
  /** Time from one start to the next. */
  readonly period: number;
  /** Length of the disturbance, or 0 if the system varies during the whole period. */
  readonly lasts: number;
  /** Time of the first start. Null if it is random. */
  readonly first: number | null;
  /** Number of nodes that are disturbed independently. */
  readonly sources: number;
  /** True if the time to the next start is exponential, so that a new node is disturbed as often as an old one. */
  readonly isMemoryless: boolean;
}

export function faultCycles({ faults = [], network }: SystemSpec): Cycle[] {
  return faults.flatMap((fault) => cycleOf(fault, network.placement.length) ?? []);
}

/** Whether each fault recurs or is permanent, so that no warm-up can swallow one. */
export const allRecur = (system: SystemSpec): boolean =>
  faultCycles(system).length === (system.faults ?? []).filter((fault) => !isPermanent(fault)).length;

/** Returns the time at which the first scheduled fault after time 0 starts, or Infinity. */
export const firstFaultAt = ({ faults = [] }: SystemSpec): number =>
  Math.min(...faults.map(startOf).filter((at) => at > 0));

function cycleOf(fault: FaultSpec, nodes: number): Cycle | null {
  const { fault: name, when } = fault;
  if (when.until !== null) return null;
  if (when.times === "scheduled") {
    const { every: period, lasts, at: first } = when;
    if (period === null || lasts === null) return null;
    return { kind: "fault", name, period, lasts, first, sources: 1, isMemoryless: false };
  }
  const lasts = meanOf(when.mttr);
  const sources = "node" in fault && fault.node === "each" ? (fault.nodes?.length ?? nodes) : 1;
  const isMemoryless = when.mttf.distribution === "exponential";
  return {
    kind: "fault",
    name,
    period: meanOf(when.mttf) + lasts,
    lasts,
    first: null,
    sources,
    isMemoryless,
  };
}

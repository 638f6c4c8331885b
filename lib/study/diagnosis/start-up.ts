/** Detects runs that are too short for a system's caches, autoscaler, clock cycle, or stalls. */

import { formatQuantity } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { startUpOf } from "../planning/plan.ts";
import { startOf } from "./lasting-faults.ts";
import type { Runs } from "./state.ts";

/** Describes a warm-up that is less than half as long as the system needs, or returns null. */
export function shortWarmUp(runs: Runs): string | null {
  const { system, workload, warmUp } = runs;
  const { caches, autoscaler } = startUpOf(system, workload);
  const needed = Math.ceil(Math.max(caches.warmUp, autoscaler));
  if (warmUp >= needed / 2) return partOfCycle(runs) ?? unseenStalls(runs);
  const slowest = autoscaler > caches.warmUp ? "the autoscaler to settle" : "the caches to fill";
  return `the warm-up of ${warmUp} requests is too short for ${slowest}; set warmUp to ${needed} to measure the steady state`;
}

function cycleOf({ system, workload: { arrivals } }: Runs): Record<"seconds" | "requests", number> {
  const seconds = protocolNamed(system.protocol).cycle?.(system.settings) ?? 0;
  return { seconds, requests: "rate" in arrivals ? Math.ceil(arrivals.rate * seconds) : 0 };
}

/** Describes runs that see less than half of the cycle in which the system's latency varies, or returns null. */
function partOfCycle(runs: Runs): string | null {
  const { seconds, requests: needed } = cycleOf(runs);
  if (runs.operations >= needed / 2) return null;
  return `the latency varies over a cycle of ${formatQuantity(seconds, "time")}, and the runs see only its start; set operations to ${needed} to measure the mean`;
}

/** Describes stalls that are too rare for all runs together to meet one, or returns null. */
function unseenStalls({ system, replications, operations }: Runs): string | null {
  const every = system.cpu.stalls?.every ?? 0;
  const seconds = replications.reduce((sum, run) => sum + (run.seconds ?? every), 0);
  if (seconds >= every) return null;
  const needed = Number(((operations * replications.length * every) / seconds).toPrecision(1));
  return `a node stalls every ${formatQuantity(every, "time")}, but all runs last ${formatQuantity(seconds, "time")}, so the latencies may omit the stalls; set operations to ${needed} to include them`;
}

/** Whether the runs end before a stall, a fault, or most of a cycle, so that they cannot check a model. */
export function missesEvents(runs: Runs): boolean {
  const end = Math.max(...runs.replications.map(({ seconds = Number.POSITIVE_INFINITY }) => seconds));
  const isLate = runs.system.faults?.some((fault) => startOf(fault) > end);
  return isLate || (partOfCycle(runs) ?? unseenStalls(runs)) !== null;
}

/** Whether the runs last whole cycles, so that a drift within a cycle does not bias their mean. */
export function coversCycles(runs: Runs): boolean {
  const cycles = runs.operations / cycleOf(runs).requests;
  return Math.abs(cycles - Math.round(cycles)) < 0.01 * cycles;
}

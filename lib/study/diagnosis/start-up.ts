/** Detects runs that are too short for a system's caches, autoscaler, or faults. */

import { ceiling } from "../../core/math/ceiling.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import type { RunSummary } from "../estimation/task.ts";
import { cyclesOf } from "../planning/cycles.ts";
import { startUpOf } from "../planning/run-lengths.ts";
import { unrepresentedCycles } from "./cycles.ts";
import { startOf } from "./lasting-faults.ts";
import { hasLongRun, type Runs } from "./state.ts";

/** Fraction of a run that may lie in the first cycle. */
const FIRST_CYCLE_FRACTION = 0.2;

/** Warns of a warm-up that is less than half as long as the system needs, or returns null. */
export function shortWarmUp(runs: Runs): Warning | null {
  const { system, workload, warmUp } = runs;
  const { caches, autoscaler } = startUpOf(system, workload);
  const needed = Math.ceil(Math.max(caches.warmUp, autoscaler));
  if (warmUp >= needed / 2) return firstCycle(runs);
  const slowest = autoscaler > caches.warmUp ? "the autoscaler to settle" : "the caches to fill";
  const message = `the warm-up of ${warmUp} requests is too short for ${slowest}; set warmUp to ${needed} to measure the steady state`;
  return { kind: "short-run", code: "short-warm-up", message };
}

/** Warns of runs that mostly measure the protocol's first cycle, in which the nodes have just booted, or returns null. */
function firstCycle(runs: Runs): Warning | null {
  const period = cyclesOf(runs.system).find(({ kind }) => kind === "protocol")?.period ?? 0;
  const isEarly = ({ load }: RunSummary): boolean =>
    load != null && period - load.from > FIRST_CYCLE_FRACTION * Math.max(period, load.to - load.from);
  if (period === 0 || !runs.summaries.every(isEarly) || unrepresentedCycles(runs).length > 0) return null;
  const requests = ceiling(period * runs.summaries[0].scalars.throughput, 2);
  const advice = hasLongRun(runs) ? "set duration, and leave out warmUp" : `set warmUp to ${requests}`;
  const message = `the warm-up ends within the first cycle of ${formatQuantity(period, "time")}, which is faster than later ones; ${advice}`;
  return { kind: "short-run", code: "short-warm-up", message };
}

/** Whether the runs end before a fault, or miss a part of a cycle, so that they cannot check a model. */
export function missesEvents(runs: Runs): boolean {
  const end = Math.max(...runs.summaries.map(({ seconds = Number.POSITIVE_INFINITY }) => seconds));
  return runs.system.faults?.some((fault) => startOf(fault) > end) || unrepresentedCycles(runs).length > 0;
}

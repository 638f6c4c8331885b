/** Faults that begin during the runs and are still in force at their end. The system must sustain its load with them. */
import type { FaultSpec } from "../../core/fault-types.ts";
import { changes } from "../../core/features.ts";
import { hasClients } from "../../core/no-clients.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { momentsAmong } from "../estimation/measures.ts";
import { LEAST_STEADY } from "../options.ts";
import { neverEnds } from "../requests.ts";
import type { Runs } from "./state.ts";

export const startOf = ({ when }: FaultSpec): number => (when.times === "scheduled" ? when.at : 0);

/** Returns the time at which a fraction of the measured requests has been sent, in the run that is last to get there. */
const timeAt = ({ replications }: Runs, fraction: number): number =>
  Math.max(0, ...replications.map(({ load }) => (load ? load.from + fraction * (load.to - load.from) : 0)));

/** Lists the lasting faults. Runs that measure a recovery time end on purpose after the fault, so they have none. */
function lastingFaults(runs: Runs): FaultSpec[] {
  const { system, workload, measures, operations } = runs;
  if (!hasClients(workload) || changes(workload) || operations < LEAST_STEADY) return [];
  if (momentsAmong(measures).length > 0) return [];
  const end = timeAt(runs, 1);
  return (system.faults ?? []).filter((fault) => neverEnds(fault) && startOf(fault) < end);
}

/** Whether the load is constant, and all faults have begun and never end. */
export function staysFaulty(runs: Runs): boolean {
  const { length } = lastingFaults(runs);
  return length > 0 && length === runs.system.faults?.length;
}

/** Warns of a lasting fault that begins too late for the runs to show an overload that it causes. */
export function lateFaults(runs: Runs): Warning[] {
  const late = lastingFaults(runs).find((fault) => startOf(fault) > timeAt(runs, 0.5));
  if (late === undefined) return [];
  const at = formatQuantity(startOf(late), "time", 3);
  const message = `the ${late.fault} fault at ${at} begins in the second half of the runs, too late to show whether the system sustains its load afterward; measure more operations`;
  return [{ kind: "short-run", message }];
}

/** Warns of parts of a system's description that the runs could not honor. */
import type { FaultSpec } from "../../core/fault-types.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import type { Runs } from "./state.ts";

export function setupWarnings(runs: Runs): Warning[] {
  return missedFaults(runs);
}

/** Warns of scheduled faults that begin after the last measured request of every run. */
function missedFaults({ system: { faults = [] }, replications }: Runs): Warning[] {
  if (replications.length === 0 || replications.some(({ load }) => !load)) return [];
  const end = Math.max(...replications.map(({ seconds = Number.POSITIVE_INFINITY }) => seconds));
  const startOf = ({ when }: FaultSpec): number => (when.times === "scheduled" ? when.at : 0);
  const late = faults.find((fault) => startOf(fault) > end);
  if (late === undefined) return [];
  const [at, last] = [startOf(late), end].map((time) => formatQuantity(time, "time", 3));
  const message = `the ${late.fault} fault at ${at} has no effect, because the runs end after ${last}; measure more operations`;
  return [{ kind: "no-effect", message }];
}

/** Rejects a fault or a stall that recurs more often than a run can handle. */
import { DomainError } from "../../core/errors.ts";
import { HOW_TO_LIFT, LIMITS } from "../../core/limits.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import { cyclesOf } from "./cycles.ts";
import { type Cycle, faultCycles } from "./fault-cycles.ts";

/** A run may outlast its estimate by a timeout, so it counts as at least this many seconds. */
const SHORTEST_RUN = 1;

/** @param estimate the simulated seconds of one run, or 0 if they are unknown */
export function rejectFaultFlood(system: SystemSpec, estimate: number): void {
  const seconds = Math.max(estimate, SHORTEST_RUN);
  const check = ({ name, period, first, sources }: Cycle, until: number): void => {
    const starts = (sources * (until - (first ?? 0))) / period;
    if (starts > LIMITS.faultStarts)
      throw new DomainError(
        `${name}: must start <= ${LIMITS.faultStarts.toExponential(0)} times in a run, got about ${starts.toExponential(1)} in ${formatQuantity(until, "time")}; increase its period of ${formatQuantity(period, "time")}, or shorten the run${HOW_TO_LIFT}`,
      );
  };
  for (const fault of system.faults ?? []) {
    const endless = { ...fault, when: { ...fault.when, until: null } };
    for (const cycle of faultCycles({ ...system, faults: [endless] }))
      check(cycle, Math.min(seconds, fault.when.until ?? seconds));
  }
  if (system.cpu.stalls)
    for (const cycle of cyclesOf(system)) if (cycle.kind === "stalls") check(cycle, seconds);
}

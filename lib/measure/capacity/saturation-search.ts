/**
 * Finds the capacity of a system, also if it has stalls, a cycle, or slow events. The seeds are fixed, so that a `load`
 * means the same rate in every study.
 */

import { meanOf } from "../../core/distributions.ts";
import { LimitError, orElse } from "../../core/errors.ts";
import { type Outcomes, outcomeOf } from "../../runs/task.ts";
import type { SystemTask } from "../estimation/protocol-run.ts";
import { protocolOf } from "../estimation/protocol-run.ts";
import { peakOf } from "./closed-peak.ts";
import { refined, servingRun } from "./refinement.ts";
import { capacityIn, overCycles, runSaturated, withoutStalls } from "./saturated-run.ts";
import type { Saturation } from "./saturation.ts";
import { TIE } from "./saturation.ts";
import { omitting, slowEventIn } from "./slow-events.ts";
import type { Subject } from "./trials.ts";
import { longer, saturationIn } from "./trials.ts";

/** Number of stalls of each node that a run must span, and the most operations that it may take for that. */
const STALLS_PER_RUN = 20;
const MAX_STALLED_OPERATIONS = 50_000;
/** Fraction of a protocol's cycle after which it is probed again. */
const LATE_PHASE = 0.9;

/** A search that a worker can run. */
export interface CapacityTask extends SystemTask, Pick<Subject, "workload" | "isForLoad"> {}

/**
 * Searches for the capacity of a system without temporary faults. If stalls are too rare for a run to span many of
 * them, it measures without them, and deducts their fraction of the time.
 */
export function searchCapacity({ system, code, workload, isForLoad }: CapacityTask): Saturation {
  const { stalls } = system.cpu;
  const protocol = protocolOf({ system, code });
  // With stalls, the runs of the peak are repeated, so they must saturate the system.
  const subject = { protocol, system, workload, ...(isForLoad && stalls === undefined && { isForLoad }) };
  const peak = peakOverCycle({ ...subject, system: withoutStalls(system) });
  if (stalls === undefined) return peak.isAgreed ? peak : refined(subject, peak);
  const { operations } = peak.run;
  const factor = Math.ceil((STALLS_PER_RUN * stalls.every * peak.capacity) / operations);
  if (factor <= 1) return refined(subject, peakOverCycle(subject));
  if (factor * operations > MAX_STALLED_OPERATIONS) {
    const fraction = meanOf(stalls.lasts) / stalls.every;
    // With several nodes, the bottleneck may also wait for another node's stall, or not notice its own.
    const doubt = fraction * Math.min(1, system.network.placement.length - 1);
    const run = { ...peak.run, stalled: { fraction, doubt } };
    return refined(subject, { ...peak, run, capacity: peak.capacity * (1 - fraction) });
  }
  // The peak's run had no stalls, so its events set no limit for runs with them.
  const { eventsPerRequest: _, ...unlimited } = peak;
  return refined(subject, { ...unlimited, run: longer(peak.run, factor) });
}

/**
 * Finds the peak of a protocol that slows down during its own cycle, as it does between two clock synchronizations.
 * If short runs find the same peak late in the cycle as at its start, the cycle does not limit the capacity.
 */
function peakOverCycle(subject: Subject): Saturation {
  const { protocol, system } = subject;
  const early = peakOf(subject);
  const period = protocol.cycle?.(system.settings) ?? 0;
  if (period === 0) return early.slowWait ? overSlowWait(subject, early) : early;
  if (subject.isForLoad && keepsUpLate(subject, early, period)) return early;
  const isBrief = early.run.warmUp + early.run.operations < (early.capacity * period * (1 - LATE_PHASE)) / 2;
  const late = isBrief ? peakOf({ ...subject, idleUntil: LATE_PHASE * period }) : early;
  if (isBrief && late.capacity >= TIE * early.capacity) return early;
  const { idleUntil: _, ...planned } = late.run;
  const run = overCycles(planned, system, early.capacity);
  if (run.omits !== undefined) return { ...early, run: { ...early.run, omits: run.omits } };
  return saturationIn({ run, result: runSaturated(protocol, system, run, 0) });
}

/** Whether the run of a peak is as fast if it ends with the protocol's cycle, which then slows it down the most. */
function keepsUpLate(subject: Subject, { run, capacity, limit }: Saturation, period: number): boolean {
  const idleUntil = period - (run.warmUp + run.operations) / capacity;
  const late = idleUntil > 0 ? servingRun(subject, { ...run, idleUntil }, 0) : null;
  if (late === null) return false;
  // The law would not show a limit that leaves every resource idle.
  if (run.isByLaw && limit) return late.throughput >= TIE * limit.utilization * capacity;
  return capacityIn(run, late) >= TIE * capacity;
}

/** Searches again with runs that cover a slow event of the user's code. */
function overSlowWait(subject: Subject, found: Saturation): Saturation {
  const slow = slowEventIn(subject, found.run, found.capacity);
  if (slow === undefined) return found;
  const { run, slowWait, ...peak } =
    orElse([LimitError], null, () => peakOf({ ...subject, slow })) ??
    peakOf({ ...subject, slow, pauses: true });
  // An event that waits in a growing queue comes less and less often.
  const isDelayed = slow.isRegular && TIE * Number(slowWait?.period) > slow.period * (1 + 2 * slow.error);
  return { ...peak, run: isDelayed ? omitting(run, slow) : run };
}

export const runCapacityTask = (task: CapacityTask): Outcomes<Saturation> => [
  outcomeOf(() => searchCapacity(task)),
];

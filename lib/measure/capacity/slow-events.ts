/** Makes the runs that measure a capacity cover a slow event of the user's code, such as a pause or a flush. */
import type { SystemSpec } from "../../core/spec/system.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { MANY_PERIODS } from "../planning/cycles.ts";
import { canAfford, covering, type ObservedCycle, observedCycle } from "../planning/observed-cycle.ts";
import { runSaturated, type SaturatedRun } from "./saturated-run.ts";

/** The fraction of the capacity at which runs show an event's period cheaply. */
const LIGHT_LOAD = 0.1;

/** Marks a run as leaving out an event. A timeout gets no warning. */
export const omitting = (
  run: SaturatedRun,
  { what: name, period, mayBeIdle }: ObservedCycle,
): SaturatedRun =>
  mayBeIdle
    ? run
    : { ...run, omits: { kind: "wait", name, period, lasts: 0, first: 0, sources: 1, isMemoryless: false } };

/** Lengthens a run to whole periods of an event, or names the event if that costs too much. */
export function overPeriods(run: SaturatedRun, slow: ObservedCycle | undefined, rate: number): SaturatedRun {
  if (slow === undefined) return run;
  const lengths = covering(slow, run.operations / rate, rate);
  const maxSeconds = run.maxSeconds + 2 * (lengths.duration + slow.period);
  return canAfford(lengths) ? { ...run, ...lengths, maxSeconds } : omitting(run, slow);
}

/** Finds an event that is slow for a run at a rate. Its period shows only once a longer run has seen it twice. */
export function slowEventIn(
  { protocol, system }: { readonly protocol: AnyProtocol; readonly system: SystemSpec },
  run: SaturatedRun,
  rate: number,
): ObservedCycle | undefined {
  const seenIn = (one: SaturatedRun): ObservedCycle | undefined =>
    observedCycle(
      [0, 1, 2].map((seed) => runSaturated(protocol, system, one, seed).slowWait),
      run.operations / rate / MANY_PERIODS,
      rate,
    );
  const first = seenIn(run);
  if (first === undefined || first.isRegular || overPeriods(run, first, rate).omits) return first;
  const workload = { ...run.workload, arrivals: { process: "poisson", rate: LIGHT_LOAD * rate } } as const;
  return (
    seenIn(overPeriods({ ...run, workload, warmUp: 0, operations: 1 }, first, LIGHT_LOAD * rate)) ?? first
  );
}

/** Rejects a system whose periodic timers would cause more events than a run can handle. */
import { DomainError, EngineError, EventLimitError } from "../../core/errors.ts";
import { HOW_TO_LIFT, LIMITS } from "../../core/limits.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { probedProtocol } from "../../runs/code/protocol-code.ts";
import { simulateRun } from "../../simulation/timed/run.ts";

/** Number of events over which a probe measures the event rate. It skips as many, to get past the start. */
const PROBE_EVENTS = 20_000;
/** Assumed upper bound on the events that one node causes in one period. */
const EVENTS_PER_PERIOD = 10;

/** Measures the events per simulated second without clients. Returns 0 if `seconds` pass with few events. */
function idleEventRate(system: SystemSpec, seconds: number): number {
  const timeAfter = (maxEvents: number): number | null => {
    try {
      simulateRun(probedProtocol(system), system, null, { seed: 1, maxEvents, maxSeconds: seconds });
      return null;
    } catch (error) {
      if (error instanceof EngineError) throw error;
      // The real run reports any other error, along with its seed.
      return error instanceof EventLimitError ? error.reached : null;
    }
  };
  const end = timeAfter(2 * PROBE_EVENTS);
  return end === null ? 0 : PROBE_EVENTS / (end - (timeAfter(PROBE_EVENTS) ?? 0));
}

/**
 * Rejects time settings that are so short that their timers alone exceed the limit on events.
 *
 * A short probe runs only if some duration is short enough to be a suspect. The suspects count as the cause
 * only if making them longer lowers the event rate. This rules out a burst at the start, such as an election.
 *
 * @param seconds the simulated time of one run
 */
export function rejectTimerFlood(system: SystemSpec, seconds: number): void {
  const { name, parameters } = protocolNamed(system.protocol);
  const shortest = (seconds * system.network.placement.length * EVENTS_PER_PERIOD) / LIMITS.timerEvents;
  const suspects = Object.entries(parameters).flatMap(([key, p]) => {
    const value = system.settings[key];
    const isTime = "dimension" in p && p.dimension === "time";
    return isTime && typeof value === "number" && value > 0 && value < shortest
      ? [[key, value] as const]
      : [];
  });
  if (suspects.length === 0) return;
  // A small factor could have no effect, because a saturated CPU limits the rate of timers.
  const factor = Math.max(10, shortest / Math.min(...suspects.map(([, value]) => value)));
  const rateWithLonger = (some: typeof suspects): number => {
    const longer = Object.fromEntries(some.map(([key, value]) => [key, factor * value]));
    return idleEventRate({ ...system, faults: [], settings: { ...system.settings, ...longer } }, seconds);
  };
  const rate = rateWithLonger([]);
  const events = rate * seconds;
  if (!(events > LIMITS.timerEvents && rateWithLonger(suspects) < rate / 2)) return;
  const alone = suspects.filter((one) => rateWithLonger([one]) < rate / 2);
  const causes = (alone.length > 0 ? alone : suspects).map(
    ([key, value]) => `${key} (${formatQuantity(value, "time")})`,
  );
  const estimate = Number.isFinite(events) ? `about ${events.toExponential(1)}` : "more";
  throw new DomainError(
    `${name}: timers must cause <= ${LIMITS.timerEvents.toExponential(0)} events in a run, got ${estimate} in ${formatQuantity(seconds, "time")}; increase ${causes.join(" or ")}, or shorten the run${HOW_TO_LIFT}`,
  );
}

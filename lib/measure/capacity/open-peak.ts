/** Finds with open loops the capacities that a closed loop understates or overstates. */

import type { ResourceUse } from "../../simulation/timed/load-watch.ts";
import type { SaturatedResult, SaturatedRun } from "./saturated-run.ts";
import { capacityIn, runSaturated } from "./saturated-run.ts";
import type { Saturation } from "./saturation.ts";
import { TIE } from "./saturation.ts";
import type { Subject, Trial } from "./trials.ts";
import {
  attempt,
  BUSY,
  busiestIn,
  COLLAPSE,
  FULL,
  GAIN,
  keepsUp,
  MAX_OPERATIONS,
  MAX_RUNS,
  MIN_OPERATIONS,
  openLoop,
  saturationIn,
  unlimited,
} from "./trials.ts";
import { byLaw, isLevel } from "./utilization-law.ts";

/** Number of operations from which a run is first tried at a fraction of its length. */
const LONG_RUN = 100_000;
const PREVIEW = 1 / 8;

/**
 * Returns a shorter run to try first, or null if the run is short or must cover a cycle. If the shorter run keeps up,
 * the search goes on. If not, its batches may still be growing, so only the whole run can reject the rate.
 */
export const previewOf = (run: SaturatedRun): SaturatedRun | null =>
  run.operations < LONG_RUN || run.duration !== undefined
    ? null
    : { ...run, operations: Math.ceil(PREVIEW * run.operations), warmUp: Math.ceil(PREVIEW * run.warmUp) };

/**
 * Bisects the rate of an open loop, if the closed loop saturated nothing. Users that travel in one batch leave the
 * stages of a pipeline idle, and so understate the capacity.
 */
export function withoutLockstep(subject: Subject, closed: Trial): Saturation {
  const { throughput } = closed.result;
  const keptUp = (run: SaturatedRun): SaturatedResult | null => {
    const result = attempt(subject, run, closed.result);
    return result && busiestIn(result) < 0.999 && keepsUp(result, closed.result) ? result : null;
  };
  const sustained = (factor: number): Trial | null => {
    const wanted = Math.max(MIN_OPERATIONS, Math.ceil(3 * factor * closed.run.operations));
    const run = openLoop(subject, factor * throughput, Math.min(MAX_OPERATIONS, wanted), closed.run);
    const first = previewOf(run);
    const result = (first && keptUp(first)) ?? keptUp(run);
    return result && { run, result };
  };
  let low = 1.04;
  let high = Number.POSITIVE_INFINITY;
  let best = busiestIn(closed.result) < FULL ? sustained(low) : null;
  if (best === null) return saturationIn(closed);
  while (high / low > 1.025) {
    if (low > 16) throw unlimited(subject);
    const atFull = low * Math.max(1.02, FULL / busiestIn(best.result));
    // An overloaded run costs the more the higher its rate, so the steps start small.
    const factor: number = Math.min(Math.sqrt(low * high), low ** 3, 4 * low, atFull);
    const trial = sustained(factor);
    // A system that rejects the extra requests keeps up with any rate.
    if (trial === null || trial.result.throughput < (COLLAPSE * factor * best.result.throughput) / low)
      high = factor;
    else if (busiestIn(trial.result) >= FULL && isLevel(subject, trial, best.result)) return byLaw(trial);
    else {
      low = factor;
      best = trial;
    }
  }
  return saturationIn(best);
}

/** The load at which a background queue that counts its jobs is never idle, and hardly slows down the rest. */
const OVERLOAD = 1.25;

/** Finds the rate at which a background resource shows its capacity. Returns null if it keeps up after all. */
export function belowLimit(
  subject: Subject,
  closed: SaturatedRun,
  limit: ResourceUse,
  tooHigh: number,
): Saturation | null {
  const { protocol, system } = subject;
  const operations = Math.max(MIN_OPERATIONS, closed.operations);
  for (let rate = tooHigh / 2, step = 0; ; step++) {
    const run: SaturatedRun = {
      ...openLoop(subject, rate, operations, closed),
      background: { name: limit.name, role: limit.role },
    };
    const result = runSaturated(protocol, system, run, 0);
    const capacity = capacityIn(run, result);
    const demand = result.throughput / capacity;
    const next = limit.arrived
      ? Math.min(OVERLOAD * capacity, TIE * tooHigh)
      : demand > BUSY
        ? rate / 3
        : BUSY * capacity;
    const isFound = Math.abs(limit.arrived ? next / rate - 1 : demand - BUSY) < 0.07;
    // A buffer that is flushed from time to time only seems to grow.
    if (isFound && limit.arrived && demand < GAIN) return null;
    if (isFound || step === MAX_RUNS)
      return { ...saturationIn({ run, result }), capacity, limit, ...(subject.scale && { isRare: true }) };
    rate = next;
  }
}

/**
 * Derives the idle latency of a protocol that works in timed rounds.
 *
 * A request's latency then depends on when it arrives within a round, and a small change of a cost shifts all
 * later rounds. The counts therefore come from large changes of the mean latency, and are less precise.
 */

import { mean, sampleStandardDeviation } from "simple-statistics";
import type { CountFinder } from "../laws/fitted-counts.ts";
import { type Form, formOf, type MeasuredForm } from "../laws/forms.ts";
import { atomsOf, atomValue, type Cost, FIXED_DELAY } from "../trace/costs.ts";
import type { Measured } from "../trace/measured.ts";
import { probe, succeeded } from "../trace/probe.ts";
import { GOLDEN_RATIO, type Screened } from "../trace/screening.ts";
import { variableCosts } from "../trace/slopes.ts";
import type { Point } from "../trace/subject.ts";

const WARM_UP = 2;
const TIMED_REQUESTS = 96;
/** Relative standard error of a mean over requests whose arrivals are spread evenly over a timer's period. */
const TIMED_NOISE = 0.008;

function timedMean({ subject, spacing }: Screened, point: Point, latency: number): number {
  // An irrational gap spreads the arrivals over the phases of every timer, and the slow growth of the gap
  // breaks any resonance that remains.
  const gaps = Array.from(
    { length: TIMED_REQUESTS },
    (_, i) => latency * Math.min(spacing, GOLDEN_RATIO) * (1 + i / 997),
  );
  return mean(succeeded(subject, probe(subject, point, { gaps, latency }).latencies.slice(WARM_UP)));
}

/** Measures the counts at one shape by changing each cost enough to stand out from the wait for a timer. */
function measureTimed(screened: Screened, point: Point): MeasuredForm {
  const { subject } = screened;
  // All runs use the same arrivals, which leave room for the latency to grow.
  const spaced = 1.5 * screened.latency;
  const latency = timedMean(screened, point, spaced);
  const slopeOf = ({ name, perByte, setting }: Cost): Measured => {
    const growthBy = (step: number): number =>
      timedMean(screened, { ...point, costs: { ...point.costs, [name]: point.costs[name] + step } }, spaced) /
        latency -
      1;
    const { nodes } = point.shape;
    const isPeriod = setting !== undefined && point.costs[name] > latency / 10;
    const first = isPeriod
      ? point.costs[name]
      : latency / (3 * nodes * (perByte ? point.payload + subject.header : 1));
    const growth = growthBy(first);
    // Raise a small cost until the latency grows by about half.
    const step =
      isPeriod || (growth > 0.3 && growth < 1)
        ? first
        : first * Math.min(1.5 * nodes, 0.5 / Math.max(growth, 0.01));
    return {
      value: ((step === first ? growth : growthBy(step)) * latency) / step,
      error: (2 * TIMED_NOISE * latency) / step,
    };
  };
  const counts: Record<string, Measured> = {};
  for (const cost of variableCosts(subject)) {
    const { value, error } = slopeOf(cost);
    // One measurement cannot separate payloads from headers, so assume one header per payload.
    const bytes = cost.perByte ? point.payload + subject.header : 1;
    for (const atom of atomsOf(cost)) counts[atom] = { value: value / bytes, error: error / bytes };
  }
  const explained = Object.entries(counts).reduce(
    (sum, [atom, { value }]) => sum + value * atomValue(atom, point.costs, point.payload, subject),
    0,
  );
  return { ...counts, [FIXED_DELAY]: { value: latency - explained, error: latency * 0.03 } };
}

/**
 * Returns the mean idle latency of a protocol that is driven by timers, and the seconds of it that no cost or
 * setting explains.
 */
export async function timedPath(
  screened: Screened,
  finder: CountFinder,
  reads: number,
): Promise<{ readonly form: Form; readonly fixedDelay: number }> {
  const measured: MeasuredForm[] = [];
  for (const shape of finder.shapes) {
    measured.push(measureTimed(screened, { ...screened.typical, shape, reads }));
    await screened.subject.pause();
  }
  const rests = measured.map((one) => one[FIXED_DELAY]);
  const values = rests.map(({ value }) => value);
  const noise = Math.max(2 * rests[0].error, values.length > 1 ? sampleStandardDeviation(values) : 0);
  const counts = measured.map(({ [FIXED_DELAY]: _, ...rest }) => rest);
  return {
    form: formOf(screened.subject, finder, counts),
    fixedDelay: mean(values) > noise ? mean(values) : 0,
  };
}

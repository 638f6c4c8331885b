/** Tests a derived formula on points that its derivation did not use. */

import { randomStreams } from "../../core/random/random.ts";
import type { Interval } from "../../statistics/interval.ts";
import { solved } from "../algebra/shorten.ts";
import type { Values } from "../algebra/terms.ts";
import { formAt } from "../laws/forms.ts";
import { capacityOf } from "../terms/in-flight.ts";
import { mixesReads } from "../terms/limits.ts";
import { countedSituation } from "../terms/situation.ts";
import type { Structure } from "../terms/structure.ts";
import { inputsAt } from "../trace/inputs.ts";
import { type CallOf, resultsOf } from "../trace/jobs.ts";
import { evenGaps, probe, succeeded } from "../trace/probe.ts";
import { pointNear } from "../trace/samples.ts";
import { quietGap, shrunk, summarized } from "../trace/slopes.ts";
import type { Point } from "../trace/subject.ts";
import { ifAllowed } from "../trace/subject.ts";
import { LATENCY_JOB } from "../trace/under-load.ts";
import { expectedAt, type GeneralForms, shapesWithValues } from "./general-forms.ts";
import { affordableRate } from "./open-loop.ts";

/** Relative errors within which a derived formula counts as right. */
export const LATENCY_TOLERANCE = 0.05;
export const CAPACITY_TOLERANCE = 0.03;

/** The formula and the simulation at one unseen point. */
export interface CheckedPoint {
  /** The model's inputs, in SI units. */
  readonly inputs: Values;
  readonly utilization: number;
  readonly predicted: number;
  /** The simulated mean commit latency, or null if most requests failed. */
  readonly simulated: Interval | null;
  /** (simulated − predicted)/predicted, or null if there is no simulated value. */
  readonly error: number | null;
  readonly within: boolean;
  /** The relative error of the formula without W, for a lone write. Null if the protocol works in timed rounds. */
  readonly idleError: number | null;
}

export interface CheckedCapacity {
  readonly inputs: Values;
  readonly predicted: number;
  /** Throughput with enough closed-loop users to saturate the system. */
  readonly simulated: number;
  readonly error: number;
  readonly within: boolean;
}

export interface Checks {
  readonly latency: readonly CheckedPoint[];
  readonly capacity: readonly CheckedCapacity[];
}

export const UTILIZATIONS = [0.01, 0.2, 0.4, 0.6, 0.8];
const SHAPES = 8;
/** The most messages to simulate for one capacity. */
const CAPACITY_BUDGET = 6e5;
/** Added to the numbers of runs, so that the validation shares no random numbers with the fit. */
const FIRST_RUN = 1000;

export function idleErrorAt(structure: Structure, point: Point): number | null {
  const { screened } = structure;
  const { subject, behavior } = screened;
  if (behavior === "timed") return null;
  const small = shrunk(subject, mixesReads(structure) ? { ...point, reads: 0 } : point);
  const count = behavior === "same" ? 3 : screened.hasRareWork ? 2000 : 200;
  const gap = quietGap(subject, small);
  const plan = { gaps: evenGaps(count + 2, gap), latency: gap, run: FIRST_RUN };
  const latencies = ifAllowed(() => succeeded(subject, probe(subject, small, plan).latencies.slice(2)));
  const counted = Math.max(
    ...structure.write.paths.map((form) => formAt(subject, structure.finder, form, small)),
  );
  return latencies && summarized(latencies, count > 3).value / counted - 1;
}

/**
 * Simulates new costs at every utilization, mostly on cluster sizes that were never probed. The remaining
 * points use probed sizes, because users care about small clusters too.
 */
export async function validate({ basis, system }: GeneralForms): Promise<Checks> {
  const { structure } = basis;
  const { screened, others = [] } = structure;
  const { subject } = screened;
  const near = shapesWithValues(structure, system, structure.near).filter((shape) => !others.includes(shape));
  const unseen = shapesWithValues(structure, system, structure.unseen);
  const random = randomStreams(subject.seed).stream("validation");
  const spread = unseen.filter((_, i) => unseen.length < 7 || (i !== 1 && i !== unseen.length - 2));
  const shapes = Array.from(
    { length: SHAPES },
    (_, i) => spread[i] ?? near[(3 * (i - spread.length)) % near.length],
  );
  const latency: CheckedPoint[] = [];
  const capacity: CheckedCapacity[] = [];
  for (const shape of shapes) {
    const calls = UTILIZATIONS.map((load, i): CallOf<typeof LATENCY_JOB> => {
      const point = pointNear(screened, shape, random);
      const expected = expectedAt(basis, system, point);
      return [point, affordableRate(expected, load), expected, FIRST_RUN + latency.length + i];
    });
    for await (const [index, simulated] of resultsOf(LATENCY_JOB, screened, calls)) {
      const [point, rate, expected] = calls[index];
      const predicted = solved(system, countedSituation(subject, point, rate).inputs)["commitLatency"];
      const error = simulated === null ? null : simulated.mean / predicted - 1;
      const within = error !== null && Math.abs(error) <= LATENCY_TOLERANCE;
      const inputs = inputsAt(subject, point, rate);
      latency.push({
        inputs,
        utilization: rate / expected.fullRate,
        predicted,
        simulated,
        error,
        within,
        idleError: idleErrorAt(structure, point),
      });
    }
    const point = pointNear(screened, shape, random);
    const expected = expectedAt(basis, system, point);
    const simulated = await capacityOf(structure, point, expected, CAPACITY_BUDGET);
    if (simulated === null) continue;
    const error = simulated / expected.capacity - 1;
    const inputs = inputsAt(subject, point, 0);
    capacity.push({
      inputs,
      predicted: expected.capacity,
      simulated,
      error,
      within: Math.abs(error) <= CAPACITY_TOLERANCE,
    });
  }
  return { latency, capacity };
}

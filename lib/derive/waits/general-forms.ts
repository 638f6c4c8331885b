/** Derives the equations of `derive`, which must hold for any cluster size and for costs far around the operating point. */

import { randomStreams } from "../../core/random/random.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { type System, solved } from "../algebra/shorten.ts";
import { FACTORS, WAITS } from "../algebra/symbols.ts";
import { ONE, substituted, type Term, type Values, valueAt } from "../algebra/terms.ts";
import { type Basis, basisOf, type Completed } from "../terms/basis.ts";
import { batchingOf, forCounting } from "../terms/batching.ts";
import { FormTerms } from "../terms/form-terms.ts";
import { inBatch } from "../terms/idle.ts";
import { highest } from "../terms/limits.ts";
import { packetInputs } from "../terms/packets.ts";
import { countedSituation, type Situation, withInputs } from "../terms/situation.ts";
import { type Structure, structureOf } from "../terms/structure.ts";
import { symbolsFor } from "../trace/inputs.ts";
import { COST_SPREAD, pointNear } from "../trace/samples.ts";
import type { Screened } from "../trace/screening.ts";
import type { Point } from "../trace/subject.ts";
import type { Expected } from "../trace/under-load.ts";
import { expectedNear, HIGHEST_UTILIZATION, type Loaded, openLoopOf, type WaitGoal } from "./open-loop.ts";

/** All equations of a model, and the parts from which they were built. */
export interface GeneralForms extends Completed {
  readonly basis: Basis;
}

const OWN_UTILIZATIONS = [0.15, 0.4, 0.6, 0.8];
const UTILIZATIONS = [0.8, 0.35, 0.65, 0.1, 0.75, 0.5];
const SAMPLES = 84;
const OWN_WEIGHT = 2;
/** A rate at which every batch has one request. */
const IDLE_RATE = 1e-6;
/** A wait for a wide range gets a term or a factor for this fraction of the gain that a sweep demands. */
const THRIFT = 0.1;
/** Below this fraction of the rate at which single requests fill a resource, a protocol hardly needs its batches. */
const HARDLY_BATCHED = 0.85;

/** Returns the time per request at the bottleneck if every batch has one request. */
const unbatchedDemand = ({ demands }: Basis): Term =>
  highest(
    demands.batched.map((queue) => substituted(demands.ofBatches[`${queue}Demand`], { batchRequests: ONE })),
  );

/**
 * Whether the protocol batches, but hardly needs to at the user's rate. Its resources are then busy long before the
 * rate reaches the capacity, and the latency formula covers only the rates at which they are not.
 */
export function staysUnbatched(basis: Basis): boolean {
  const [{ inputs }] = basis.situations;
  if (basis.batching === null) return false;
  return (
    inputs["rate"] * valueAt(unbatchedDemand(basis), solved(basis.demands.fixed, inputs)) < HARDLY_BATCHED
  );
}

/** Returns the values of the equations that determine how long to probe a point, and up to which rate. */
export function expectedAt(basis: Basis, system: System, point: Point): Expected {
  const situation = countedSituation(
    basis.structure.screened.subject,
    point,
    basis.situations[0].inputs["rate"],
  );
  if (basis.batching === null) return expectedNear(basis, system, situation);
  const expected = expectedNear(basis, system, withInputs(situation, { rate: IDLE_RATE }));
  if (!staysUnbatched(basis)) return expected;
  const unbatched = 1 / valueAt(unbatchedDemand(basis), solved(basis.demands.fixed, situation.inputs));
  return { ...expected, fullRate: Math.min(expected.fullRate, unbatched) };
}

/** Lists the shapes at which the equations have a value. A count without a law has one only where it is listed. */
export function shapesWithValues(
  { screened, listed }: Structure,
  system: System,
  wanted: readonly Shape[],
): readonly Shape[] {
  const { counts } = screened.subject;
  return Object.values(system).some((term) => counts.reads(term, "listed")) ? listed : wanted;
}

function probesAnywhere(basis: Basis, system: System): Loaded[] {
  const { structure } = basis;
  const { screened, others = [] } = structure;
  const { subject } = screened;
  // Where requests take another path, the error of the idle latency would pass for a wait.
  const all = shapesWithValues(structure, system, structure.sampled);
  const described = all.filter((shape) => !others.includes(shape));
  const shapes = described.length > 0 ? described : all;
  const random = randomStreams(subject.seed).stream("waits");
  const [own] = basis.situations;
  const elsewhere = { ...own };
  const loaded = (point: Point, load: number): Situation =>
    countedSituation(subject, point, load * expectedAt(basis, system, point).fullRate);
  const ownLoad = own.inputs["rate"] / expectedAt(basis, system, subject.at).fullRate;
  const ownLoads = [...OWN_UTILIZATIONS, ownLoad].filter((load) => load > 0 && load <= HIGHEST_UTILIZATION);
  const drawn = Array.from({ length: SAMPLES }, (_, i) => {
    const point = pointNear(screened, shapes[i % shapes.length], random, COST_SPREAD * 1.25);
    const load = UTILIZATIONS[(i + Math.floor(i / shapes.length)) % UTILIZATIONS.length];
    return { swept: elsewhere, near: loaded(point, load) };
  });
  return [
    ...ownLoads.map((load) => ({ swept: own, near: loaded(subject.at, load), weight: OWN_WEIGHT })),
    ...drawn,
  ];
}

export const ANYWHERE: WaitGoal = { probes: probesAnywhere, thrift: THRIFT };

/** Traces a system, and builds the counted parts of its equations. */
export async function generalBasis(screened: Screened): Promise<Basis> {
  const { system, workload, given } = screened.subject;
  const batching = batchingOf(screened);
  const counted = await structureOf(forCounting(screened, batching));
  // Probes under load need the user's limits on batches again.
  const subject = { ...counted.screened.subject, system, given };
  const structure = { ...counted, screened: { ...counted.screened, subject } };
  const rate = "rate" in workload.arrivals ? workload.arrivals.rate : 0;
  return basisOf(structure, batching, [countedSituation(subject, subject.at, rate)], ["commitLatency"]);
}

export const generalForms = async (basis: Basis): Promise<GeneralForms> =>
  withAllKinds(basis, await openLoopOf(basis, ANYWHERE));

/** Adds the equations that a model has for any workload, although the user's does not need them. */
export function withAllKinds(basis: Basis, { system, symbols }: Completed): GeneralForms {
  const { structure, batching, packets } = basis;
  const { read, screened, finder } = structure;
  const { clientLatency, ...others } = system;
  const all = { ...symbolsFor(screened.subject), ...symbols };
  // A wait with one term is printed as that term.
  const { meaning } = all[WAITS[0] in system && !(WAITS[1] in system) ? WAITS[0] : "wait"];
  const ofRead =
    read && packets.alone(inBatch(structure, batching, read, new FormTerms(finder).maximum(read.paths)));
  return {
    basis,
    system: {
      ...others,
      ...(ofRead && { readLatency: ofRead }),
      ...(staysUnbatched(basis) && { unbatchedDemand: unbatchedDemand(basis) }),
      ...(structure.write.toClient !== null && { clientLatency }),
    },
    symbols: {
      ...all,
      wait: {
        ...all["wait"],
        meaning: FACTORS[0] in system ? `${meaning} (the factors are fitted)` : meaning,
      },
    },
  };
}

/** Returns the values of all equations at the user's settings, with the packets of the user's network. */
export function ownValues({ basis, system }: GeneralForms): Values {
  const { network } = basis.structure.screened.subject.system;
  return solved(system, { ...basis.situations[0].inputs, ...packetInputs(network) });
}

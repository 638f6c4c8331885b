/** Completes the equations for an open load, with the waits that explain some probes. */

import { median } from "simple-statistics";
import { termOf } from "../algebra/read-term.ts";
import { type System, solved } from "../algebra/shorten.ts";
import { WAITS } from "../algebra/symbols.ts";
import { call, sum, symbol, type Values, valueAt } from "../algebra/terms.ts";
import type { Completed } from "../terms/basis.ts";
import { type Basis, expectedIn, weighted } from "../terms/basis.ts";
import { type BatchForm, batchForms } from "../terms/batching.ts";
import { keepUpSizes } from "../terms/demands.ts";
import { nearby } from "../terms/real-probes.ts";
import { type Situation, withInputs } from "../terms/situation.ts";
import { type CallOf, resultsOf } from "../trace/jobs.ts";
import { type Expected, LATENCY_JOB, utilizationAt } from "../trace/under-load.ts";
import { chooseForEachPoint, type Sample } from "./choose-terms.ts";
import type { WaitTerm } from "./wait-terms.ts";
import { namedWaits, waitTermsOf } from "./wait-terms.ts";

const PROBES = 28;
const LOAD_PROBES = 8;
/** After this many events, half of the probes are enough. */
const EVENT_BUDGET = 6e6;
const PRECISION = 0.03;
/** Samples whose relative half-width exceeds this are trusted less. One with that multiple of the usual is an outlier. */
const TRUSTED_NOISE = 0.04;
const OUTLIER = 3;
/** The reductions of the relative error that justify a term of the wait, and each degree of its rarity. */
const PRICES = { term: 0.004, rarity: 0.002 };
/** A size of a batch that gives the utilization within this fraction is taken, however much better a longer one is. */
const CLOSE_LOAD = 0.05;
/** A system that serves less of its capacity than this collapses under saturation, which says little about lower loads. */
const LEAST_SERVED = 0.75;

export function withBatches(
  { demands, idle, capacity, utilization, situations }: Basis,
  form: BatchForm | undefined,
): System {
  const keepUp = call(
    "max",
    keepUpSizes(
      demands,
      "rate",
      situations.map(({ inputs }) => inputs),
    ),
  );
  const ofBatches = form && { keepUp, batchRequests: form.size, batchWait: form.wait, ...demands.ofBatches };
  return { ...demands.fixed, ...ofBatches, ...idle.system, capacity, utilization };
}

/** Returns the fraction of the equations' capacity that the system reaches, if queues in series keep it a little lower. */
const servedBy = ({ capacityRatio, batching }: Basis): number =>
  batching === null && capacityRatio > LEAST_SERVED && capacityRatio < 1 ? capacityRatio : 1;

/** Above this utilization, runs would have to be very long. */
export const HIGHEST_UTILIZATION = 0.9;
/** The most messages in one run under load. A point that needs more is simulated at a lower rate. */
const MAX_MESSAGES = 2e5;

/** Returns the rate at a utilization, lowered if a run at that rate would be too long. */
export function affordableRate(expected: Expected, utilization: number): number {
  const inFlight = MAX_MESSAGES / (expected.messages + 4) / 14;
  return Math.min(utilization * expected.fullRate, inFlight / expected.idleLatency);
}

/** A point to simulate under load, and the point that it stands for. */
export interface Loaded {
  readonly swept: Situation;
  readonly near: Situation;
  /** The factor on its relative error. Defaults to 1. */
  readonly weight?: number;
}

/** The points at which a wait must hold, which is all that tells a sweep's derivation from that of `derive`. */
export interface WaitGoal {
  probes(basis: Basis, system: System): readonly Loaded[];
  /** The factor on the prices of terms and fits. A formula for a wide range needs more of them. */
  readonly thrift: number;
}

export const NEAR_SWEPT: WaitGoal = {
  probes: (basis, system) => loadedNearby(basis, system, PROBES),
  thrift: 1,
};

/** Returns some situations near the swept ones, at rates that the equations can serve. */
export function loadedNearby(basis: Basis, system: System, count: number): Loaded[] {
  const { structure, situations } = basis;
  const fullRate = ({ inputs }: Situation): number => servedBy(basis) * solved(system, inputs)["capacity"];
  return nearby(structure.screened.subject, situations, count).flatMap(({ swept, near, factor }) => {
    const load = Math.min((factor * swept.inputs["rate"]) / fullRate(swept), HIGHEST_UTILIZATION);
    const rate = Number.isFinite(fullRate(near)) ? load * fullRate(near) : factor * swept.inputs["rate"];
    return rate > 0 ? [{ swept, near: withInputs(near, { rate }) }] : [];
  });
}

/** Chooses the simplest size of a batch that gives the utilization of some probes. */
export async function batchFormOf(basis: Basis): Promise<BatchForm | undefined> {
  const { structure, batching, demands } = basis;
  if (batching === null) return undefined;
  const { subject } = structure.screened;
  const rate = termOf(batching.hasReads || subject.at.reads === 0 ? "rate" : "(1 - readShare) * rate");
  const times = [
    ...demands.batched.map((queue) => `${queue}PerBatch`),
    ...(subject.system.disk ? ["fsync"] : []),
  ];
  const all = batchForms(batching, rate, [...times.map(symbol), ...basis.rounds]);
  // A saved model has only the built-in functions.
  const isSaved = basis.situations[0].point.real === undefined;
  const forms = all.filter(({ size }) => !(isSaved && size.kind === "call" && size.name === "gathered"));
  const probes: [Values, number][] = [];
  for (const { near } of loadedNearby(basis, withBatches(basis, forms[0]), LOAD_PROBES)) {
    const found = utilizationAt(subject, near.point, near.inputs["rate"]);
    if (found) probes.push([near.inputs, found]);
    await subject.pause();
  }
  const utilizations = forms.map((form) =>
    probes.map(([inputs]) => solved(withBatches(basis, form), inputs)["utilization"]),
  );
  const measured = probes.map(([, found]) => found);
  return forms[simplestFit(utilizations, measured)];
}

/**
 * Returns the index of the first candidate that is about as close to the measured utilizations as any. A batch that
 * is just large enough to keep up gives exactly 100%, and so no latency. Such a candidate is a last resort.
 */
export function simplestFit(candidates: readonly (readonly number[])[], measured: readonly number[]): number {
  const isStable = (values: readonly number[]): boolean => values.every((value) => value < 1 - 1e-9);
  const anyStable = candidates.some(isStable);
  const errors = candidates.map((values) =>
    anyStable && !isStable(values)
      ? Number.NaN
      : Math.max(0, ...values.map((value, i) => Math.abs(value / measured[i] - 1))),
  );
  const least = Math.min(...errors.filter(Number.isFinite));
  return Math.max(
    0,
    errors.findIndex((error) => error <= Math.max(CLOSE_LOAD, 1.2 * least)),
  );
}

export const expectedNear = (basis: Basis, system: System, near: Situation): Expected =>
  expectedIn(basis.structure, system, near, servedBy(basis));

interface Probe extends Sample {
  readonly values: Values;
  readonly swept: Situation;
}

export async function samplesOf(basis: Basis, system: System, planned: readonly Loaded[]): Promise<Probe[]> {
  const { screened } = basis.structure;
  const { subject } = screened;
  const lastEvent = subject.spent.events + EVENT_BUDGET;
  const samples: (Probe & { readonly noise: number })[] = [];
  const calls = planned.map(({ near }, run): CallOf<typeof LATENCY_JOB> => {
    const expected = expectedNear(basis, system, near);
    const rate = affordableRate(expected, near.inputs["rate"] / expected.fullRate);
    return [near.point, rate, expected, run, { precision: PRECISION, isAtClient: basis.isAtClient }];
  });
  for await (const [run, found] of resultsOf(LATENCY_JOB, screened, calls)) {
    if (found !== null && found.mean > 0) {
      const { swept, near, weight = 1 } = planned[run];
      const [, rate] = calls[run];
      const values = solved(system, { ...near.inputs, rate });
      const base = values["idleLatency"] + (basis.isAtClient ? values["clientTrip"] : 0);
      samples.push({
        values,
        latency: found.mean,
        wait: found.mean - base - basis.idleGaps.at(swept, near),
        swept,
        weight,
        noise: found.halfWidth / found.mean,
      });
    }
    if (subject.spent.events > lastEvent && samples.length >= planned.length / 2) break;
  }
  // A run that met a long queue is both higher and noisier, so trusting each by its own noise would lower the wait.
  // Only one that collapsed under contention is trusted less than the others near its point.
  return samples.map(({ noise, ...sample }) => {
    const usual = median(samples.flatMap((one) => (one.swept === sample.swept ? one.noise : [])));
    return {
      ...sample,
      weight: sample.weight / Math.hypot(1, Math.max(usual, noise / OUTLIER) / TRUSTED_NOISE),
    };
  });
}

/** Returns the equations of the load and the capacity, without the probes that a wait needs. */
export const loadOnlyOf = async (basis: Basis): Promise<Completed> => ({
  system: withBatches(basis, await batchFormOf(basis)),
  symbols: {},
});

export async function openLoopOf(basis: Basis, goal = NEAR_SWEPT): Promise<Completed> {
  const { system, terms: all } = waitTermsOf(basis, withBatches(basis, await batchFormOf(basis)));
  const samples = await samplesOf(basis, system, goal.probes(basis, system));
  const isDefined = ({ term }: WaitTerm): boolean =>
    [
      ...samples.map(({ values }) => values),
      ...basis.situations
        .map(({ inputs }) => solved(system, inputs))
        .filter((one) => one["rate"] < one["capacity"]),
    ].every((values) => {
      const value = valueAt(term, values);
      return value >= 0 && value < 1e6 * values["idleLatency"];
    });
  const terms = all.filter(isDefined);
  const candidates = terms.map(({ index, term, rarity }) => ({
    wait: index,
    values: samples.map(({ values }) => valueAt(term, values)),
    price: goal.thrift * (PRICES.term + PRICES.rarity * rarity),
  }));
  // The equations of batches leave room for fewer terms.
  const choice = chooseForEachPoint(
    candidates,
    samples,
    WAITS.length - (basis.batching ? 1 : 0),
    goal.thrift,
  );
  const waits = namedWaits(choice.terms.map(({ index }) => terms[index]));
  const { factors, terms: chosen } = weighted(
    choice.terms.map(({ factor }, i) => [symbol(WAITS[i]), factor]),
  );
  return {
    system: {
      ...system,
      ...factors,
      ...waits.system,
      wait: sum(chosen),
      commitLatency: termOf("idleLatency + wait"),
      clientLatency: termOf("commitLatency + clientTrip"),
    },
    symbols: waits.symbols,
  };
}

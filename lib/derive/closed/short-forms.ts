/** Derives short equations for the latency, the load, and the capacity at the points of a sweep. */
import { mapValues } from "../../core/collections/records.ts";
import { randomStreams } from "../../core/random/random.ts";
import type { Symbols } from "../../formula/field-symbols.ts";
import { machineCosts } from "../costs.ts";
import { neededFor as neededNames, symbolsFor } from "../definition.ts";
import { type Equations, exactEquations, QUEUES, staysUnbatched, UNLIMITED_RATE } from "../equations.ts";
import { expectedAt, valuesAt } from "../evaluation.ts";
import {
  allEquations,
  HIGHEST_UTILIZATION,
  inFlightLimit,
  type WaitPlan,
  type WaitProbe,
} from "../fitting.ts";
import { type Form, formAt } from "../forms.ts";
import { inputsAt, type Values } from "../inputs.ts";
import { ratiosAt } from "../paths.ts";
import { ifAllowed } from "../screening.ts";
import type { RequestKind, Structure } from "../structure.ts";
import type { Point, Subject } from "../subject.ts";
import { capacityOf, utilizationAt } from "../under-load.ts";
import {
  call,
  namesIn,
  number,
  product,
  substituted,
  symbol,
  type Term,
  termOf,
  valueAt,
} from "./algebra.ts";
import { pruned, type System, solved, type Target } from "./shorten.ts";

/** A point of the sweep, and the inputs of the derivation there. */
export interface Covered {
  readonly subject: Subject;
  readonly point: Point;
}

export interface ShortForms {
  /** The equations, in which sizes and bandwidths have the same unit. */
  readonly system: System;
  readonly symbols: Symbols;
  /** The inputs at each covered point, with bandwidths in bit/s. */
  readonly inputs: readonly Values[];
  /** False if saturating the system gives another throughput than the equation of the capacity. */
  readonly isCapacityConfirmed: boolean;
}

export const LATENCIES = ["commitLatency", "clientLatency"];
export const RESULT_NAMES = ["utilization", "capacity", ...LATENCIES];

const PROBES = 30;
/** A probe's costs and load differ from those of a swept point by up to this factor. */
const SPREAD = 1.25;
/** The reductions of the relative error that justify a term of the wait, each of its symbols, and a factor of e. */
const PRICES = { term: 0.003, symbol: 0.0004, factor: 0.0015 };
/** Most points at which the effect of dropping a term is evaluated, besides the extremes of each input. */
const MAX_TARGETS = 100;
/** A path is spare if another is always within this fraction of the longest. */
const SPARE_PATH = 0.001;
const CAPACITY_BUDGET = 3e5;
const CAPACITY_TOLERANCE = 0.1;

const rateOf = ({ subject: { workload } }: Covered): number =>
  "rate" in workload.arrivals ? workload.arrivals.rate : 0;

/** Plans a fit of few, plain terms to probes around the swept points. It uses none of the sweep's runs. */
const around = (structure: Structure, covered: readonly Covered[]): WaitPlan => ({
  probes(known) {
    const { subject } = structure.screened;
    const random = randomStreams(subject.seed).stream("waits");
    const near = (value: number): number => value * SPREAD ** (2 * random.uniform() - 1);
    const isVaried = (name: string): boolean => name in machineCosts(subject.system);
    return Array.from({ length: covered.length > 0 ? PROBES : 0 }, (_, i): WaitProbe => {
      const one = covered[covered.length > PROBES ? random.integer(covered.length) : i % covered.length];
      const load = rateOf(one) / expectedAt(structure, known, one.point).fullRate;
      const costs = mapValues(one.point.costs, (value, name) => (isVaried(name) ? near(value) : value));
      const payload = Math.round(one.point.payload);
      return [{ ...one.point, costs, payload }, Math.min(near(load), HIGHEST_UTILIZATION), 1];
    });
  },
  priceOf(known) {
    const sizes = new Map<string, number>();
    return (term, factor) => {
      if (!sizes.has(term)) {
        const waits = [...neededNames({ ...known, term }, ["term"])].filter(
          (name) => name in known && !/Demand|capacity|utilization/.test(name),
        );
        const texts = [term, ...waits.map((name) => known[name])];
        sizes.set(term, texts.flatMap((text) => namesIn(termOf(text))).length);
      }
      return (
        PRICES.term + PRICES.symbol * Number(sizes.get(term)) + PRICES.factor * Math.abs(Math.log(factor))
      );
    };
  },
});

/** Returns the structure with a swept point as its operating point, which decides whether batches count. */
function movedTo(structure: Structure, { subject, point }: Covered): Structure {
  const { screened } = structure;
  return {
    ...structure,
    screened: { ...screened, subject: { ...screened.subject, at: point, workload: subject.workload } },
  };
}

/** Returns some evenly spaced items, and those with the lowest and the highest value of each input. */
function spaced(all: readonly Values[]): Values[] {
  const stride = Math.ceil(all.length / MAX_TARGETS);
  const extremes = Object.keys(all[0]).flatMap((name) =>
    [1, -1].map((sign) => all.reduce((best, one) => (sign * one[name] > sign * best[name] ? one : best))),
  );
  return [...new Set([...all.filter((_, i) => i % stride === 0), ...extremes])];
}

function confirmsCapacity(structure: Structure, equations: Equations, covered: readonly Covered[]): boolean {
  const byCapacity = covered
    .map(({ point }) => ({ point, expected: expectedAt(structure, equations, point) }))
    .sort((a, b) => a.expected.capacity - b.expected.capacity);
  return [...new Set([byCapacity[0], byCapacity[byCapacity.length - 1]])].every(({ point, expected }) => {
    if (expected.capacity > UNLIMITED_RATE) return false;
    const found = capacityOf(
      structure,
      { ...point, payload: Math.round(point.payload) },
      expected,
      CAPACITY_BUDGET,
    );
    return found === null || Math.abs(found / expected.capacity - 1) <= CAPACITY_TOLERANCE;
  });
}

/**
 * Drops the paths that are critical at no swept point, so that the others are written as one sum. An approximate path
 * can also exceed the idle latency far from where it was found, so a probe checks each where it leads the most.
 */
function withCriticalPaths(structure: Structure, covered: readonly Covered[]): Structure {
  const { screened, finder, write, read } = structure;
  const { subject } = screened;
  const trimmed = (kind: RequestKind, reads: number): RequestKind => {
    const isNeeded = (path: Form, others: readonly Form[]): boolean => {
      const leads = covered.map(({ point }) => {
        const [own, ...rest] = [path, ...others].map((one) => formAt(subject, finder, one, point));
        return 1 - Math.max(...rest) / own || 0;
      });
      const most = leads.reduce((best, lead, i) => (lead > leads[best] ? i : best), 0);
      if (leads[most] <= SPARE_PATH) return false;
      const point = { ...covered[most].point, payload: Math.round(covered[most].point.payload), reads };
      const [own, ...rest] = ifAllowed(() => ratiosAt(structure, [path, ...others], point)) ?? [1];
      return own - 1 <= Math.abs(1 - Math.max(...rest));
    };
    const paths = kind.paths.reduceRight((kept, path) => {
      const others = kept.filter((one) => one !== path);
      return others.length === 0 || isNeeded(path, others) ? kept : others;
    }, kind.paths);
    return { ...kind, paths };
  };
  const isPlain = subject.workload.semantics === undefined;
  return {
    ...structure,
    write: trimmed(write, isPlain ? 0 : subject.at.reads),
    read: read && trimmed(read, 1),
  };
}

/**
 * Whether the limit on the requests in flight is a resource with a utilization, as a pool of servers is and a window
 * is not. A probe at half the capacity decides.
 */
function isLimitBusy(structure: Structure, equations: Equations, demand: Term): boolean {
  const { subject } = structure.screened;
  const point = { ...subject.at, payload: Math.round(subject.at.payload) };
  const rate = expectedAt(structure, equations, point).capacity / 2;
  const ofMachines = rate * valueAt(demand, valuesAt(structure, equations, point, rate));
  const found = utilizationAt(subject, point, rate) ?? ofMachines;
  return Math.abs(found - 0.5) < Math.abs(found - ofMachines);
}

/** Reads the equations, with the load and the capacity in terms of the demands wherever those set them. */
function systemOf(structure: Structure, equations: Equations): System {
  const terms = mapValues(equations, (text) => substituted(termOf(text), { bitsPerByte: number(1) }));
  const demands = [...new Set(Object.values(QUEUES))]
    .map((queue) => `${queue}Demand`)
    .filter((name) => name in terms);
  const busiest = demands.length === 0 ? number(0) : call("max", demands.map(symbol));
  const limits = terms["capacity"].kind === "call" ? terms["capacity"].args : [terms["capacity"]];
  const windows = limits.filter((limit) => namesIn(limit).some((name) => name in terms));
  if (staysUnbatched(structure) || (windows.length > 0 && isLimitBusy(structure, equations, busiest)))
    return terms;
  const by = windows.length === 0 ? {} : { utilization: terms["utilization"] };
  return {
    ...mapValues(terms, (term) => substituted(term, by)),
    capacity: call("min", [...(demands.length === 0 ? [] : [product([], [busiest])]), ...windows]),
    utilization: product([symbol("rate"), busiest]),
  };
}

/** @param hasLatency whether to fit the wait, without which there is only the load and the capacity */
export async function shortForms(
  given: Structure,
  covered: readonly Covered[],
  hasLatency: boolean,
): Promise<ShortForms> {
  const trimmed = withCriticalPaths(given, covered);
  // The equations have terms for reads only if their operating point has reads.
  const hasReads = covered.some(({ point }) => point.reads > 0);
  const moved = covered
    .filter(({ point }) => point.reads > 0 === hasReads)
    .map((one) => movedTo(trimmed, one));
  const structure = moved.find((one) => !staysUnbatched(one)) ?? moved[0];
  const { subject } = structure.screened;
  const limited = exactEquations(structure, await inFlightLimit(structure));
  const isCapacityConfirmed = confirmsCapacity(structure, limited, covered);
  // An unconfirmed limit may still shape the wait, but it must not declare a swept point overloaded.
  const isOverloaded = (one: Covered): boolean =>
    rateOf(one) >= expectedAt(structure, limited, one.point).capacity;
  const exact =
    isCapacityConfirmed || !covered.some(isOverloaded) ? limited : exactEquations(structure, null);
  const equations = await allEquations(structure, exact, around(structure, hasLatency ? covered : []));
  const whole = systemOf(structure, equations);
  const symbols = symbolsFor(subject);
  const inputs = covered.map((one) => ({
    requestDelay: 0,
    ...inputsAt(one.point, one.subject.header, rateOf(one)),
  }));
  const results = RESULT_NAMES.filter((name) => name in whole && (hasLatency || !LATENCIES.includes(name)));
  const targets = spaced(inputs).map((one): Target => {
    const inBytes = mapValues(one, (value, name) =>
      symbols[name]?.dimension === "bandwidth" ? value / 8 : value,
    );
    const { utilization, rate, capacity } = solved(whole, inBytes);
    // An overloaded point has no latency, so the terms that matter there are those of a lower rate.
    const load = Math.max(utilization, rate / capacity);
    const stable = load < 1 ? inBytes : { ...inBytes, rate: rate / load / 2 };
    const values = solved(whole, stable);
    return { inputs: stable, results: Object.fromEntries(results.map((name) => [name, values[name]])) };
  });
  return {
    system: pruned(whole, results, targets, (name) => symbols[name].dimension === "one"),
    symbols,
    inputs,
    isCapacityConfirmed,
  };
}

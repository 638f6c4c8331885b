/** Adds the work that no request causes, such as heartbeats and empty rounds, to the utilization. */

import { idleLoads } from "../../protocols/idle-loads.ts";
import { termOf } from "../algebra/read-term.ts";
import { type System, solved } from "../algebra/shorten.ts";
import { inputName } from "../algebra/symbols.ts";
import {
  call,
  namesIn,
  number,
  product,
  sum,
  symbol,
  type Term,
  type Values,
  valueAt,
} from "../algebra/terms.ts";
import { numberSettings } from "../trace/screening.ts";
import type { Subject } from "../trace/subject.ts";
import { utilizationAt } from "../trace/under-load.ts";
import type { Situation } from "./situation.ts";

/** The input that has each demand's utilization without requests. */
const IDLE_INPUTS: Readonly<Record<string, string>> = {
  cpuDemand: "setupIdleCpu",
  linkDemand: "setupIdleLink",
};

/** Fraction that this work must add to the utilization at some point before it gets a term. */
const NOTABLE = 0.05;
/** An earlier form is kept unless another is closer to the probe by this fraction. */
const CLEARLY_CLOSER = 0.04;

/**
 * Writes the highest utilization, with the idle load of each resource.
 *
 * @param remaining the fraction of the idle load that remains beside requests
 */
export const withIdleLoad = (busiest: Term, remaining: Term = number(1)): Term =>
  call(
    "max",
    namesIn(busiest).map((demand) =>
      sum([
        product([symbol("rate"), symbol(demand)]),
        ...(demand in IDLE_INPUTS ? [product([symbol(IDLE_INPUTS[demand]), remaining])] : []),
      ]),
    ),
  );

/** Returns the protocol's setting with whose double the idle load halves, which is the period of its timer. */
function periodOf(subject: Subject): string | undefined {
  const { system, workload } = subject;
  const settings = numberSettings(subject);
  const totalWith = (changes: object): number => {
    const found = idleLoads({ ...system, settings: { ...system.settings, ...changes } }, workload);
    return Number(found?.cpu) + Number(found?.link);
  };
  const halves = ([name, value, { dimension }]: (typeof settings)[number]): boolean =>
    dimension === "time" &&
    Math.abs((2 * totalWith({ [name]: 2 * value })) / totalWith({}) - 1) < 2 * NOTABLE;
  return settings.find(halves)?.[0];
}

/** Writes the fraction of a timer's messages that remain if each Poisson arrival restarts that timer. */
export const remainingAfter = (period: string): Term =>
  termOf(`rate * ${period} / (exp(rate * ${period}) - 1)`);

/** A utilization, and the equations that only it reads. */
export interface Utilization {
  readonly term: Term;
  readonly system: System;
}

/** Returns the first of some forms, unless a later one is clearly closer to a probe. */
export function closest(forms: readonly Utilization[], values: Values, probed: number): Utilization {
  const errorOf = ({ term, system }: Utilization): number =>
    Math.abs(valueAt(term, solved(system, values)) / probed - 1);
  return forms.reduce((best, form) => (errorOf(form) < errorOf(best) - CLEARLY_CLOSER ? form : best));
}

/**
 * Returns the utilization at the input `rate`. One probe decides whether the idle load adds to that of the requests,
 * or whether they replace a part of it, as appends replace heartbeats.
 *
 * @param subject the subject of the probes
 * @param system the equations of the demands
 * @param busiest the highest of those demands
 */
export function utilizationOf(
  subject: Subject,
  system: System,
  busiest: Term,
  situations: readonly Situation[],
): Utilization {
  const plain = { term: product([symbol("rate"), busiest]), system: {} };
  const added = { term: withIdleLoad(busiest), system: {} };
  const gainOf = ({ inputs }: Situation): number => {
    const values = solved(system, inputs);
    return valueAt(added.term, values) / valueAt(plain.term, values) - 1;
  };
  const notable = situations.filter((one) => gainOf(one) > NOTABLE && Number.isFinite(gainOf(one)));
  if (notable.length === 0) return plain;
  const idlest = notable.reduce((most, one) => (gainOf(one) > gainOf(most) ? one : most));
  // All forms differ clearly where the requests cause half as much work as the timers.
  const idle = solved(system, { ...idlest.inputs, rate: 0 });
  const rate = valueAt(added.term, idle) / valueAt(busiest, idle) / 2;
  const probed = utilizationAt(subject, idlest.point, rate);
  if (probed === undefined) return plain;
  const period = periodOf(idlest.subject);
  const replaced = (period === undefined ? [] : [period]).map((name) => ({
    term: withIdleLoad(busiest, symbol("idleShare")),
    system: { idleShare: remainingAfter(inputName(name)) },
  }));
  return closest([added, plain, ...replaced], { ...idle, rate }, probed);
}

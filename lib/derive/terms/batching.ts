/** Finds the settings with which a protocol batches, by their effects, and writes the size of its batches. */

import { negated } from "../algebra/count-sums.ts";
import { termOf } from "../algebra/read-term.ts";
import { inputName } from "../algebra/symbols.ts";
import {
  call,
  number,
  ONE,
  power,
  product,
  sum,
  symbol,
  type Term,
  type Values,
  valueAt,
  ZERO,
} from "../algebra/terms.ts";
import { evenGaps, probe } from "../trace/probe.ts";
import { numberSettings, type Screened } from "../trace/screening.ts";
import { quietGap, shrunk } from "../trace/slopes.ts";
import type { Subject } from "../trace/subject.ts";
import { ifAllowed } from "../trace/subject.ts";
import { batches } from "./load.ts";

export interface Batching {
  /** The setting that limits the requests of a batch, if there is one. */
  readonly limit: string | undefined;
  /** The input for the time that a batch's first request waits for others, if it does. */
  readonly timer: string | undefined;
  /** The setting for the bytes at which a batch leaves before its timer. */
  readonly fullAt?: string;
  /** Whether reads wait for that timer too. */
  readonly hasReads: boolean;
}

export type BatchLimits = Pick<Batching, "limit" | "fullAt">;

/** The requests and the bytes that no burst of a probe reaches. */
const UNREACHED = 4096;
const UNREACHED_BYTES = 2 ** 26;
const BURST = 32;
/** Without batches, a burst needs at least this many times the messages. */
const MORE_MESSAGES = 1.2;

/** Returns a subject whose probes have another value of a setting. */
export function withSetting(subject: Subject, name: string | undefined, value: number): Subject {
  if (name === undefined) return subject;
  const { given, system } = subject;
  const settings = { ...system.settings, [name]: value };
  return { ...subject, given: { ...given, [name]: value }, system: { ...system, settings } };
}

/** Returns a subject whose batches are as large as a burst, so that a burst shows the work for each request alone. */
export function withoutLimit(subject: Subject, { limit, fullAt }: Partial<BatchLimits>): Subject {
  const lifted = (own: Subject, setting: string | undefined, unreached: number): Subject => {
    const [, , { max = unreached } = {}] = numberSettings(own).find(([name]) => name === setting) ?? [];
    return withSetting(own, setting, Math.min(max, unreached));
  };
  return lifted(lifted(subject, limit, UNREACHED), fullAt, UNREACHED_BYTES);
}

/** Prepares a protocol for counting its work per request and per batch. */
export const forCounting = (screened: Screened, batching: Batching | null): Screened => ({
  ...screened,
  subject: withoutLimit(screened.subject, batching ?? {}),
  hasBatchTimer: batching?.timer !== undefined,
});

function limitOf({ subject, typical, latency }: Screened): string | undefined {
  const messagesOf = (one: Subject): number | null =>
    ifAllowed(() => {
      const plan = { gaps: [latency, ...evenGaps(BURST - 1, 0)], readAt: [BURST * latency], latency };
      const idle = probe(one, { ...typical, reads: 0 }, { ...plan, gaps: [latency] }).readings[0].messages;
      return probe(one, { ...typical, reads: 0 }, plan).readings[0].messages - idle;
    });
  const usual = messagesOf(subject) ?? Number.POSITIVE_INFINITY;
  return numberSettings(subject).find(
    ([name, value, { integer, dimension }]) =>
      integer &&
      dimension === "one" &&
      value > 1 &&
      messagesOf(withoutLimit(subject, { limit: name })) !== null &&
      Number(messagesOf(withSetting(subject, name, 1))) > MORE_MESSAGES * usual,
  )?.[0];
}

/** Returns the latencies of a request and of one that follows it after half of a timer, as multiples of that timer. */
function pairOf({ subject, typical }: Screened, timer: string, reads: number): number[] {
  const small = shrunk(subject, { ...typical, reads });
  const time = quietGap(subject, small);
  const point = { ...small, costs: { ...small.costs, [timer]: time } };
  const plan = { gaps: [4 * time, 4 * time, 4 * time, time / 2], latency: time };
  const latencies = ifAllowed(() => probe(subject, point, plan).latencies) ?? [];
  return latencies.slice(2).map((latency) => latency / time);
}

/** Whether the second request of such a pair waits that much less. */
function sharesTimer(screened: Screened, timer: string, reads: number): boolean {
  const [first, second] = pairOf(screened, timer, reads);
  // A time that a request meets more than once is work, and no timer.
  return Math.abs(first - second - 0.5) < 0.2 && first < 1.5;
}

/** Finds the limits of a timer's batches. One is real if a pair that reaches it no longer waits for the timer. */
function limitsOf(screened: Screened, timer: string, reads: number): BatchLimits {
  const { subject, typical } = screened;
  const endsWait = (name: string, value: number): boolean => {
    const [first] = pairOf({ ...screened, subject: withSetting(subject, name, value) }, timer, reads);
    return Math.abs(first - 0.5) < 0.2;
  };
  const [fullAt] =
    numberSettings(subject).find(
      ([name, value, { dimension }]) =>
        dimension === "size" && value > 0 && endsWait(name, 2 * typical.payload),
    ) ?? [];
  const limit = limitOf(screened);
  if (fullAt === undefined) return { limit };
  // Once bytes fill the batches of a burst, other settings change its messages too.
  return { limit: limit !== undefined && endsWait(limit, 2) ? limit : undefined, fullAt };
}

/** Returns null if requests that arrive together need as much work each as single ones. */
export function batchingOf(screened: Screened): Batching | null {
  const { subject, behavior, hasRareWork } = screened;
  const reads = subject.workload.semantics === undefined ? 0 : subject.at.reads;
  if (behavior === "timed" || hasRareWork) return null;
  const timer = subject.costs.find(
    ({ name, setting }) => setting && sharesTimer(screened, name, reads),
  )?.name;
  const hasBatchTimer = timer !== undefined && subject.at.costs[timer] > 0;
  if (ifAllowed(() => batches({ ...screened, hasBatchTimer }, reads)) !== true) return null;
  const hasReads = timer !== undefined && subject.at.reads > 0 && sharesTimer(screened, timer, 1);
  const limits = timer === undefined ? { limit: limitOf(screened) } : limitsOf(screened, timer, reads);
  return { ...limits, timer, hasReads };
}

/** Writes the most requests in a batch, if anything limits them. */
export function mostOf({ limit, fullAt }: Batching): string | undefined {
  const all = [limit && inputName(limit), fullAt && `ceil(${inputName(fullAt)} / payload)`].filter(Boolean);
  return all.length > 1 ? `min(${all.join(", ")})` : all[0];
}

export function mostAt(batching: Batching, inputs: Values): number | undefined {
  const most = mostOf(batching);
  return most === undefined ? undefined : valueAt(termOf(most), inputs);
}

/** One way to write the size of a batch, and the wait for it. */
export interface BatchForm {
  readonly size: Term;
  readonly wait: Term;
}

/**
 * Lists the ways to write a batch under an open load, the simplest first.
 *
 * @param rate the rate of the requests that join batches
 * @param rounds the times during which a busy server may gather requests
 */
export function batchForms(batching: Batching, rate: Term, rounds: readonly Term[]): BatchForm[] {
  const { timer } = batching;
  const most = mostOf(batching);
  const limited = (size: Term): Term => (most ? call("min", [termOf(most), size]) : size);
  const keepUp = symbol("keepUp");
  if (timer === undefined) {
    const loads = [keepUp, ...rounds.map((time) => call("max", [keepUp, product([rate, time])]))];
    // Some requests arrive during a round. If none does, the next one starts a batch alone.
    const sizes = loads.flatMap((load) => [
      call("max", [ONE, load]),
      sum([load, call("exp", [negated(load)])]),
      sum([ONE, load]),
    ]);
    return sizes.map((size) => ({ size: limited(size), wait: ZERO }));
  }
  const gatheredIn = (time: Term): Term => sum([ONE, product([rate, time])]);
  const gathered = gatheredIn(symbol(timer));
  // The first request of a batch waits for the whole timer, and the others for half of it on average.
  const byTimer = termOf(`${timer} * (1 + 1 / batchRequests) / 2`);
  const wait = most ? call("min", [byTimer, product([termOf(`(${most} - 1) / 2`)], [rate])]) : byTimer;
  const exactly = (name: string, limit: string): Term => call(name, [rate, symbol(timer), termOf(limit)]);
  const exact = most ? [{ size: exactly("gathered", most), wait: exactly("waited", most) }] : [];
  // Near saturation, the timer waits for the CPU too. The root is a smooth maximum of the two sizes.
  const smooth = call("sqrt", [sum([gathered, keepUp].map((size) => power(size, number(2))))]);
  const others = [
    call("max", [gathered, keepUp]),
    ...rounds.map((time) => gatheredIn(sum([symbol(timer), time]))),
    smooth,
  ];
  return [
    { size: limited(gathered), wait },
    ...exact,
    ...others.map((size) => ({ size: limited(size), wait })),
  ];
}

/** An item is a number of like uses, such as the copies of one message on a link. Items add up to forms. */

import { median } from "simple-statistics";
import { sumOfCounts } from "../algebra/count-sums.ts";
import type { Shape, Wish } from "../algebra/named-counts.ts";
import { isZero, number, product, type Term } from "../algebra/terms.ts";
import type { CountLaws, Found } from "../laws/count-laws.ts";
import { headersAndFields } from "../laws/fixed-bytes.ts";
import type { Form } from "../laws/forms.ts";
import { formWith } from "../laws/forms.ts";
import type { Sample } from "../laws/laws.ts";
import type { Atom } from "../trace/costs.ts";
import type { Activity } from "../trace/ledger.ts";
import { type Measured, meanOf } from "../trace/measured.ts";
import { isSameItem, keyOf, type Label, OWN_TIME, type Piece } from "../trace/pieces.ts";
import type { Point, Subject } from "../trace/subject.ts";

export interface Item extends Label, Pick<Found, "equalGroups"> {
  readonly count: Term;
  /** For a cost per byte, the payloads and the other bytes of each use. */
  readonly payloads: Term;
  readonly bytes: Term;
  /** True for the sends that an early copy on a shared link saves. Their count is negative. */
  readonly isHeadStart?: boolean;
}

/** An item at one shape. */
export interface Tallied extends Label {
  readonly count: Measured;
  readonly payloads: number;
  readonly bytes: number;
}

export type Tally = ReadonlyMap<string, Tallied>;

/**
 * Counts the pieces of each item.
 *
 * @param samples the pieces of each request, or of each turn of requests
 * @param divisor the requests times the nodes that one sample covers
 */
export function tallyOf(samples: readonly (readonly Piece[])[], varies: boolean, divisor = 1): Tally {
  // There are few items, so a linear search is faster than building a string key for every piece.
  const sums: { label: Label; counts: number[]; payloads: number; bytes: number }[] = [];
  for (const [i, pieces] of samples.entries())
    for (const piece of pieces) {
      let one = sums.find(({ label }) => isSameItem(label, piece));
      if (one === undefined) {
        one = { label: piece, counts: samples.map(() => 0), payloads: 0, bytes: 0 };
        sums.push(one);
      }
      one.counts[i] += piece.count / divisor;
      one.payloads += piece.payloads / divisor / samples.length;
      one.bytes += piece.bytes / divisor / samples.length;
    }
  const entries = sums.map(({ label, counts, payloads, bytes }): [string, Tallied] => {
    const count = meanOf(counts, varies);
    return [keyOf(label), { ...label, count, payloads: payloads / count.value, bytes: bytes / count.value }];
  });
  return new Map(entries);
}

const isPerByte = ({ costs }: Subject, { cost }: Label): boolean =>
  costs.some(({ name, perByte }) => name === cost && perByte);

/** Returns the seconds of an item at the costs of a point. */
export const secondsOf = (subject: Subject, item: Tallied, { costs, payload }: Point): number =>
  item.count.value * costs[item.cost] * (isPerByte(subject, item) ? item.payloads * payload + item.bytes : 1);

/** A count without a law becomes a plain number if that changes the whole by less than this fraction. */
const MINOR = 0.015;

const WHAT: Readonly<Record<Activity, (kind: string) => string>> = {
  request: () => "requests",
  receive: (kind) => `${kind} messages received`,
  send: (kind) => `${kind} messages sent`,
  reply: (kind) => `${kind} messages sent`,
  out: (kind) => `${kind} messages sent`,
  in: (kind) => `${kind} messages received`,
  delay: (kind) => `hops of ${kind}`,
  compute: (kind) => `times that the work on ${kind} is done`,
  execute: () => "commands executed",
  work: () => "jobs of the worker",
  timer: (kind) => `periods of the timer ${kind}`,
  disk: (kind) => `disk writes after ${kind}`,
};

/** The tallies of one step or one role at the shapes that have it. */
export interface Series {
  readonly tallies: ReadonlyMap<Shape, Tally>;
  /** The seconds of the whole at each shape, with which a count without a law is compared. */
  readonly wholeAt: (shape: Shape) => number;
  /** The costs at which that whole was found. */
  readonly point: Point;
  /** Says where the items occur, as in "by the leader". */
  readonly where: string;
  /** The number of nodes that share the counts at each shape. */
  readonly members?: readonly number[];
}

/** Finds the laws of all items of a series. */
export function itemsOf(subject: Subject, laws: CountLaws, series: Series): Item[] {
  const { tallies, wholeAt, point, where, members } = series;
  const labels = new Map([...tallies.values()].flatMap((tally) => [...tally]));
  return [...labels].flatMap(([key, { activity, kind, cost, hasPayload }]): Item[] => {
    const all = [...tallies].map(([shape, tally]) => ({ shape, item: tally.get(key) }));
    const present = all.flatMap(({ shape, item }) => (item ? { shape, item } : []));
    const wish = { letter: "k", index: kind || cost, meaning: `${WHAT[activity](kind)} ${where}` };
    /** Returns a law, or else the law of larger clusters or a plain number if that is close enough, or a bound, or listed values. */
    const termOf = (
      samples: readonly Sample[],
      own: Wish,
      perUnit: (shape: Shape) => number,
      shared?: readonly number[],
    ): Found => {
      const found =
        laws.find(samples, own, shared) ??
        (OWN_TIME.includes(activity) ? laws.inAnyUnit(samples, own) : null);
      if (found !== null) return found;
      const isMinor = (shape: Shape, miss: number): boolean =>
        miss * perUnit(shape) <= MINOR * wholeAt(shape);
      const plain = Math.round(median(samples.map(({ value }) => value)));
      const isPlain = samples.every(({ shape, value }) => isMinor(shape, Math.abs(value - plain)));
      const close = laws.beyondSmallest(samples, own, isMinor) ?? (isPlain ? { term: number(plain) } : null);
      return close ?? laws.bound(samples, own, isMinor) ?? { term: laws.listed(samples, own) };
    };
    const once = { value: 1, error: 0 };
    const counts = all.map(({ shape, item }) => ({ shape, ...(item?.count ?? { value: 0, error: 0 }) }));
    const each = secondsOf(subject, { ...present[0].item, count: once }, point);
    const { term: count, equalGroups } = termOf(counts, wish, () => each, members);
    if (isZero(count)) return [];
    const sizeOf = (part: "payloads" | "bytes", unit: number, letter: string): Term => {
      const samples = present.map(({ shape, item }) => ({ shape, value: item[part] / unit, error: 0 }));
      const bytes = part === "payloads" ? point.payload : unit;
      const perUnit = (shape: Shape): number =>
        Number(tallies.get(shape)?.get(key)?.count.value) * bytes * point.costs[cost];
      const meaning = `${part === "payloads" ? "payloads" : "bytes besides the payload"} in each ${kind}`;
      return product([number(unit), termOf(samples, { letter, index: kind, meaning }, perUnit).term]);
    };
    const size = { payloads: sizeOf("payloads", 1, "p"), bytes: sizeOf("bytes", 1, "x") };
    return [{ activity, kind, cost, hasPayload, count, ...size, ...(equalGroups && { equalGroups }) }];
  });
}

/** Lists how often each atom occurs in some items. */
export function atomsIn(subject: Subject, items: readonly Item[]): Record<Atom, Term> {
  const parts = items.flatMap(({ count, payloads, bytes, ...label }): [Atom, Term][] => {
    if (!isPerByte(subject, label)) return [[label.cost, count]];
    const sizes = Object.entries({ payload: payloads, ...headersAndFields(bytes, subject) });
    return sizes.map(([part, each]) => [`${label.cost}:${part}`, product([count, each])]);
  });
  const order = subject.costs.map(({ name }) => name);
  const rankOf = ([atom]: readonly [Atom, unknown]): number => order.indexOf(atom.split(":")[0]);
  const byAtom = [...Map.groupBy(parts, ([atom]) => atom)].sort((a, b) => rankOf(a) - rankOf(b));
  return Object.fromEntries(byAtom.map(([atom, own]) => [atom, sumOfCounts(own.map(([, term]) => term))]));
}

export const formFrom = ({ counts }: Subject, atoms: Readonly<Record<Atom, Term>>): Form =>
  formWith(Object.entries(atoms).map(([atom, count]) => [atom, counts.marked(count)]));

export const formOfItems = (subject: Subject, items: readonly Item[]): Form =>
  formFrom(subject, atomsIn(subject, items));

/** Multiplies the counts of some items. */
export const scaledItems = (items: readonly Item[], factor: Term): Item[] =>
  items.map((item) => ({ ...item, count: product([factor, item.count]) }));

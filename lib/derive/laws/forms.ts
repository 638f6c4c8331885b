/** Times that are sums of costs, each multiplied by a count. */

import { factorOf, summandsOf } from "../algebra/count-sums.ts";
import { approximate, isMarked, isZero, number, product, type Term, ZERO } from "../algebra/terms.ts";
import { type Atom, atomValue } from "../trace/costs.ts";
import type { Measured } from "../trace/measured.ts";
import type { Point, Subject } from "../trace/subject.ts";
import type { CountFinder } from "./fitted-counts.ts";
import { headersAndFields } from "./fixed-bytes.ts";

/** The count of each atom. Atoms that do not occur are absent. */
export type Form = Readonly<Record<Atom, Term>>;

/** The measured count of each atom at one shape. */
export type MeasuredForm = Readonly<Record<Atom, Measured>>;

/** Fixed sizes are whole bytes, so counts of headers are multiples of this unit. */
export const unitOf = ({ header }: Subject, atom: Atom): number =>
  atom.endsWith(":header") ? 1 / header : 1;

/** Writes an exact count of headers that has odd fractions as whole headers and fields. */
function withFields(subject: Subject, atom: Atom, count: Term): [Atom, Term][] {
  const [cost, part] = atom.split(":");
  const isOdd = summandsOf(count).some((one) => !Number.isInteger(2 * factorOf(one)));
  if (part !== "header" || isMarked(count) || !isOdd) return [[atom, count]];
  const parts = headersAndFields(product([number(subject.header), count]), subject);
  return Object.entries(parts).map(([unit, term]) => [`${cost}:${unit}`, term]);
}

/** Returns the form of some counts, without those that are 0. */
export const formWith = (counts: readonly (readonly [Atom, Term])[]): Form =>
  Object.fromEntries(counts.filter(([, count]) => !isZero(count)));

/** Identifies a form from its counts at each of the finder's shapes. */
export function formOf(subject: Subject, finder: CountFinder, measured: readonly MeasuredForm[]): Form {
  const counts = Object.keys(measured[0]).map((atom) => {
    // One header per payload is the usual case. Identify both together, so that they can share a factor.
    const twin = atom.replace(":header", ":payload");
    const same = measured.every((one) => Math.abs(one[atom].value - one[twin].value) < 1e-3) ? twin : atom;
    return [
      atom,
      finder.find(
        measured.map((one) => one[same]),
        unitOf(subject, same),
      ),
    ] as const;
  });
  // A negative count means that the latency jumps near the probed point, for example at a size threshold.
  const checked = counts.map(
    ([atom, count]) => [atom, finder.isAtMost(ZERO, count) ? count : approximate(count)] as const,
  );
  return formWith(checked.flatMap(([atom, count]) => withFields(subject, atom, count)));
}

/** Evaluates a form, in seconds. */
export const formAt = (subject: Subject, finder: CountFinder, form: Form, point: Point): number =>
  Object.entries(form).reduce(
    (sum, [atom, count]) =>
      sum + finder.at(count, point.shape) * atomValue(atom, point.costs, point.payload, subject),
    0,
  );

export const isExact = (form: Form): boolean => !Object.values(form).some(isMarked);

/** Whether no count of `a` exceeds that of `b` at any shape. */
export const isCovered = (finder: CountFinder, a: Form, b: Form): boolean =>
  Object.entries(a).every(([atom, count]) => finder.isAtMost(count, b[atom] ?? ZERO));

/** Keeps the items that no other covers. Of equal ones, it keeps the first. */
export const undominated = <Item>(all: readonly Item[], isBelow: (a: Item, b: Item) => boolean): Item[] =>
  all.filter(
    (one, i) => !all.some((other, j) => j !== i && isBelow(one, other) && (j < i || !isBelow(other, one))),
  );

/** Times that are sums of costs, each multiplied by a count. */

import { sumOfCounts } from "../algebra/count-sums.ts";
import { number, product } from "../algebra/terms.ts";
import { type Atom, atomValue } from "../trace/costs.ts";
import type { Point, Subject } from "../trace/subject.ts";
import {
  type Count,
  type CountFinder,
  countFrom,
  expressionOf,
  type Measured,
  ZERO,
} from "./fitted-counts.ts";
import { headersAndFields } from "./fixed-bytes.ts";

/** The count of each atom. Atoms that do not occur are absent. */
export type Form = Readonly<Record<Atom, Count>>;

/** The measured count of each atom at one shape. */
export type MeasuredForm = Readonly<Record<Atom, Measured>>;

/** Fixed sizes are whole bytes, so counts of headers are multiples of this unit. */
export const unitOf = ({ header }: Subject, atom: Atom): number =>
  atom.endsWith(":header") ? 1 / header : 1;

/** Writes an exact count of headers that has odd fractions as whole headers and fields. */
function withFields(subject: Subject, atom: Atom, count: Count): [Atom, Count][] {
  const [cost, part] = atom.split(":");
  const isOdd = count.parts.some(({ factor }) => !Number.isInteger(2 * factor));
  if (part !== "header" || !count.isExact || !isOdd) return [[atom, count]];
  const bytes = product([number(subject.header), sumOfCounts(expressionOf(count))]);
  return Object.entries(headersAndFields(bytes, subject)).map(([unit, term]) => [
    `${cost}:${unit}`,
    countFrom(term),
  ]);
}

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
    ([atom, count]) => [atom, { ...count, isExact: count.isExact && finder.isAtMost(ZERO, count) }] as const,
  );
  return Object.fromEntries(
    checked
      .flatMap(([atom, count]) => withFields(subject, atom, count))
      .filter(([, { parts }]) => parts.length > 0),
  );
}

/** Evaluates a form, in seconds. */
export const formAt = (subject: Subject, finder: CountFinder, form: Form, point: Point): number =>
  Object.entries(form).reduce(
    (sum, [atom, count]) =>
      sum + finder.at(count, point.shape) * atomValue(atom, point.costs, point.payload, subject),
    0,
  );

export const isExact = (form: Form): boolean => Object.values(form).every((count) => count.isExact);

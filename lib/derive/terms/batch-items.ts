/** Finds the items that each request of a large batch still needs, so that its counts need no fit. */

import { sum } from "../../core/math/sum.ts";
import { sumOfCounts } from "../algebra/count-sums.ts";
import { subsets } from "../algebra/least-squares.ts";
import { isMarked, type Term } from "../algebra/terms.ts";
import { type Form, formAt, formWith } from "../laws/forms.ts";
import type { TimedShapes } from "../laws/shapes.ts";
import { type Atom, atomValue } from "../trace/costs.ts";
import { atomsIn, type Item } from "./items.ts";

/** The chosen items may miss the measured time of their resource by this fraction. */
const TOLERANCE = 0.03;
/** With more parts, some sum of them would match by accident. */
const MAX_PARTS = 10;

/**
 * Replaces each fitted count of a resource's measured time by the counts of some items, if those give about that time.
 *
 * @param items the work of a request that is alone, on that resource
 */
export function fromItems(
  { screened, finder, near }: TimedShapes,
  measured: Form,
  items: readonly Item[],
): Form {
  const { subject, typical } = screened;
  const points = near.map((shape) => ({ ...typical, shape }));
  const secondsOf = (atom: Atom, count: Term): number[] =>
    points.map(
      ({ shape, costs, payload }) => finder.at(count, shape) * atomValue(atom, costs, payload, subject),
    );
  const wholes = points.map((point) => formAt(subject, finder, measured, point));
  const entries = Object.entries(measured).flatMap(([atom, count]): [Atom, Term][] => {
    if (!isMarked(count)) return [[atom, count]];
    // A measurement cannot tell fields from headers.
    const atoms = [...new Set([atom, atom.replace(":header", ":field")])];
    const parts = items
      .flatMap((item) => Object.entries(atomsIn(subject, [item])))
      .map(([name, term]) => ({ name, term, seconds: secondsOf(name, term) }))
      .filter(({ name, seconds }) => atoms.includes(name) && seconds.some((one) => one > 0));
    const wanted = secondsOf(atom, count);
    const missOf = (chosen: typeof parts): number =>
      Math.max(
        ...wanted.map((one, i) => Math.abs(sum(chosen.map(({ seconds }) => seconds[i])) - one) / wholes[i]),
      );
    const sizes = Array.from({ length: parts.length > MAX_PARTS ? 1 : parts.length + 1 }, (_, size) => size);
    const best = sizes
      .flatMap((size) => subsets(parts.length, size))
      .map((chosen) => chosen.map((i) => parts[i]))
      .reduce((a, b) => (missOf(b) < missOf(a) ? b : a));
    if (!(missOf(best) <= TOLERANCE)) return [[atom, count]];
    return atoms.map((name) => [
      name,
      subject.counts.marked(sumOfCounts(best.flatMap((part) => (part.name === name ? part.term : [])))),
    ]);
  });
  return formWith(entries);
}

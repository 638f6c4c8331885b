/** Learns a monotone condition on a set of inputs as nested quorums, by testing subsets. */
import { NoStructure, quickStream } from "./replay.ts";

/** An input's number, or any `needed` of several triggers. */
export type Trigger = number | { readonly needed: number; readonly of: readonly Trigger[] };
type Inputs = readonly Trigger[];
type Test = (arrived: Inputs) => boolean;

const MAX_GUESSES = 16;
/** Number of random orders from which the tests of a guess are built. */
const CHECKS = 24;
const MAX_COUNT_VECTORS = 70_000;

const quorum = (needed: number, of: Inputs): Trigger =>
  needed === 1 && of.length === 1 ? of[0] : { needed, of };
const without = (set: Inputs, input: Trigger): Inputs => set.filter((other) => other !== input);

export const isMet = (trigger: Trigger, arrived: Inputs): boolean =>
  typeof trigger === "number"
    ? arrived.includes(trigger)
    : trigger.of.filter((part) => isMet(part, arrived)).length >= trigger.needed;

/** Returns a minimal set that passes the test, and a maximal set that fails it. */
function boundary(order: Inputs, test: Test): Inputs[] {
  let least: Inputs = order;
  let most: Inputs = [];
  for (const input of order) {
    if (test(without(least, input))) least = without(least, input);
    if (!test([...most, input])) most = [...most, input];
  }
  return [least, most];
}

/** Groups the inputs that can replace each other in every example. */
function classesOf(inputs: Inputs, test: Test, examples: readonly Inputs[]): Trigger[][] {
  const classes: Trigger[][] = [];
  for (const input of inputs) {
    const own = classes.find((members) =>
      examples.every((set) => {
        const other = members.find((member) => set.includes(member) !== set.includes(input));
        return (
          other === undefined ||
          test(set) === test(set.map((x) => (x === input ? other : x === other ? input : x)))
        );
      }),
    );
    if (own === undefined) classes.push([input]);
    else own.push(input);
  }
  return classes;
}

/** Finds the smallest counts per class that pass, and repeats with each "k of this class" as one input. */
function guessFrom(inputs: Inputs, test: Test, examples: readonly Inputs[]): Trigger {
  const classes = classesOf(inputs, test, examples);
  const quorums = classes.map((members) => members.map((_, i) => quorum(i + 1, members)));
  const least: number[][] = [];
  let visits = 0;
  const extend = (counts: number[]): void => {
    if (++visits > MAX_COUNT_VECTORS) throw new NoStructure("a quorum has too many distinct members");
    if (least.some((known) => known.every((count, i) => count <= (counts[i] ?? 0)))) return;
    // Classes without a count yet contribute all of their members.
    if (!test(classes.flatMap((members, i) => members.slice(0, counts[i])))) return;
    if (counts.length === classes.length) least.push(counts);
    else for (let count = 0; count <= classes[counts.length].length; count++) extend([...counts, count]);
  };
  extend([]);
  const ways = least.map((counts) => counts.flatMap((count, i) => quorums[i][count - 1] ?? []));
  const parts = [...new Set(ways.flat())];
  if (parts.length >= inputs.length)
    return quorum(
      1,
      ways.map((way) => quorum(way.length, way)),
    );
  return guessFrom(parts, (set) => ways.some((way) => way.every((part) => set.includes(part))), ways);
}

/**
 * Returns a trigger that agrees with `fires`. Two monotone conditions are equal if they agree on the boundary of
 * either one, so each guess is tested on a sample of its own boundary.
 *
 * @throws NoStructure if no guess passes
 */
export function learnTrigger(inputs: readonly number[], fires: Test): Trigger {
  const required = inputs.filter((input) => !fires(without(inputs, input)));
  if (fires(required)) return quorum(required.length, required);
  const optional = inputs.filter((input) => !required.includes(input));
  const test: Test = (set) => fires([...required, ...set]);
  const random = quickStream(inputs.length);
  const shuffled = (): Inputs =>
    optional
      .map((input) => [random.uniform(), input])
      .sort(([a], [b]) => a - b)
      .map(([, input]) => input);
  const examples: Inputs[] = [];
  for (let round = 0; round < MAX_GUESSES; round++) {
    examples.push(...boundary(shuffled(), test));
    const guess = guessFrom(optional, test, examples);
    const checks = Array.from({ length: CHECKS }, () => boundary(shuffled(), (set) => isMet(guess, set)));
    const wrong = [...examples, ...checks.flat()].find((set) => test(set) !== isMet(guess, set));
    if (wrong === undefined) return quorum(required.length + 1, [...required, guess]);
    examples.push(wrong);
  }
  throw new NoStructure("a step depends on the order in which messages arrive");
}

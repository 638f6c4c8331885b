/** The dictionary of counts: the terms in the cluster size, in settings, and in the sizes of roles that a count can have. */
import type { Shape } from "../algebra/named-counts.ts";
import type { System } from "../algebra/shorten.ts";
import {
  call,
  number,
  ONE,
  product,
  substituted,
  sum,
  symbol,
  type Term,
  valueAt,
} from "../algebra/terms.ts";

export interface LawTerm {
  readonly term: Term;
  at(shape: Shape): number;
  /** How unusual it is. From `NAMED_RANK` on, a count with this term gets a name. */
  readonly rank: number;
  /** Whether it is one number in all but the smallest clusters, so that it cannot go wrong in a large one. */
  readonly isCapped: boolean;
}

export const NAMED_RANK = 3;
/** The rank of the copies on a way down a tree. A bound has no more unusual term. */
export const TREE_RANK = 6;
const CAPPED_RANK = 7;

const NODES = symbol("nodes");
const TWO = number(2);
const HALF = number(0.5);

const plus = (a: Term, b: Term): Term => sum([a, b]);
const minus = (a: Term, b: Term): Term => sum([a, product([number(-1), b])]);
const times = (a: Term, b: Term): Term => product([a, b]);
const over = (a: Term, b: Term): Term => product([a], [b]);
const least = (a: Term, b: Term): Term => call("min", [a, b]);
const greatest = (a: Term, b: Term): Term => call("max", [a, b]);
const floor = (a: Term): Term => call("floor", [a]);
const ceil = (a: Term): Term => call("ceil", [a]);
const log = (a: Term): Term => call("log", [a]);
const root = (a: Term): Term => call("sqrt", [a]);
const lessOne = (a: Term): Term => minus(a, ONE);
const rounded = (a: Term): Term[] => [floor(a), ceil(a)];
const pairsOf = (terms: readonly Term[]): [Term, Term][] =>
  terms.flatMap((a, i) => terms.slice(i + 1).map((b): [Term, Term] => [a, b]));

const OTHERS = lessOne(NODES);
const MAJORITY = floor(over(NODES, TWO));

/** The fractions that quorums use. */
const fractionsOf = (a: Term): Term[] =>
  [1 / 3, 2 / 3, 1 / 4, 3 / 4].flatMap((part) => rounded(times(number(part), a)));

/** Returns the faults that a cluster of `ratio * f + 1` nodes tolerates. */
const faults = (ratio: number): Term => floor(over(OTHERS, number(ratio)));

/** The quorums that follow from the number of tolerated faults: the Byzantine one, and the fast one of EPaxos. */
const QUORUMS = [plus(NODES, faults(3)), plus(times(number(3), faults(2)), ONE)].map((twice) =>
  floor(over(twice, TWO)),
);

/** The levels of a tree or a hypercube. The argument of each logarithm is never an exact power, so rounding is safe. */
function levelsOf(base: Term): Term[] {
  const logOf = (a: Term): Term => over(log(a), log(base));
  const ofTree = base === TWO ? [] : [floor(logOf(plus(times(lessOne(base), NODES), HALF)))];
  return [floor(logOf(plus(NODES, HALF))), ceil(logOf(minus(NODES, HALF))), ...ofTree];
}

/** The levels of a tree whose fan-out may be 1. It is then a chain, and the logarithms of `levelsOf` have no value. */
function levelsOrChain(base: Term): Term {
  const inTree = over(log(plus(times(lessOne(base), NODES), HALF)), log(greatest(base, TWO)));
  return greatest(floor(inTree), times(minus(TWO, base), OTHERS));
}

/** The sizes of groups if a setting divides all nodes, or all but one. */
const groupsOf = (knob: Term): Term[] =>
  [OTHERS, NODES].flatMap((size) => rounded(over(size, knob)).reverse());

type Row = readonly [rank: number, terms: readonly Term[]];

/** @param sizes the laws of the symbols that stand for the sizes of roles */
function entriesOf(rows: readonly Row[], sizes: System): LawTerm[] {
  return rows.flatMap(([rank, terms]) =>
    terms.map((term) => {
      const whole = Object.keys(sizes).length === 0 ? term : substituted(term, sizes);
      return { term, rank, isCapped: rank === CAPPED_RANK, at: (shape: Shape) => valueAt(whole, shape) };
    }),
  );
}

/** Lists the terms of exact laws. It starts with `nodes`, the settings, and the sizes of roles. */
export function lawTerms(settings: readonly string[], sizes: System = {}): LawTerm[] {
  const knobs = settings.map(symbol);
  const all = [NODES, ...knobs, ...Object.keys(sizes).map(symbol)];
  const pairs = pairsOf(all);
  const sums = pairs.flatMap(([a, b]) => [minus(a, b), plus(a, b)]);
  const groups = knobs.flatMap(groupsOf);
  const products = pairs.flatMap(([a, b]) => [times(a, b), times(b, lessOne(a)), times(a, lessOne(b))]);
  // A setting may be a fraction or a percentage of the nodes.
  const portions = knobs.flatMap((knob) => [times(knob, OTHERS), times(knob, NODES)]);
  const percentages = portions.flatMap((part) => [part, over(part, number(100))]);
  // These are the groups that a majority needs, and the rounds in which it is reached.
  const forMajority = [...groups, ...knobs].flatMap((size) =>
    [MAJORITY, plus(MAJORITY, ONE)].map((votes) => ceil(over(votes, size))),
  );
  const perLevel = knobs.flatMap((knob) =>
    levelsOf(knob).flatMap((depth) => [times(knob, depth), times(knob, lessOne(depth))]),
  );
  const capped = [1, 2, 3, 4].flatMap((taken) =>
    [2, 3, 4].map((most) => least(minus(NODES, number(taken)), number(most))),
  );
  const rows: Row[] = [
    [0, all],
    [1, all.flatMap((one) => rounded(over(one, TWO)))],
    [1.5, sums],
    [2, all.flatMap((one) => [one, lessOne(one)]).flatMap(fractionsOf)],
    [1.8, [times(NODES, OTHERS), ...products]],
    [2.5, knobs.flatMap((knob) => [times(knob, lessOne(knob)), least(knob, OTHERS), least(knob, MAJORITY)])],
    [2.5, knobs.flatMap((knob) => [plus(MAJORITY, knob), minus(MAJORITY, knob)])],
    [2.5, pairsOf(knobs).map(([a, b]) => least(a, b))],
    [NAMED_RANK, [...groups, ...QUORUMS]],
    [3.5, [...percentages, ...knobs].flatMap(rounded)],
    [4, forMajority],
    [4.5, sums.flatMap((one) => [one, lessOne(one)]).flatMap((one) => rounded(over(one, TWO)))],
    [5, [...[TWO, ...knobs, number(3)].flatMap(levelsOf), ...[NODES, OTHERS].map(root).flatMap(rounded)]],
    [TREE_RANK, perLevel],
    [6.2, knobs.map(levelsOrChain)],
    // This is a fan-out that small clusters cannot fill.
    [6.5, knobs.map((knob) => least(knob, minus(OTHERS, knob)))],
    [CAPPED_RANK, capped],
  ];
  return entriesOf(rows, sizes);
}

/** Lists the few terms from which a fit may combine several. They are safe to extrapolate, and include shares of the nodes. */
export function fitTerms(settings: readonly string[]): LawTerm[] {
  const knobs = settings.map(symbol);
  const rows: Row[] = [
    [1, [ONE]],
    [1.1, [OTHERS]],
    [1.2, [NODES, ...knobs.map(lessOne)]],
    [1.25, knobs],
    [1.5, [MAJORITY]],
    [2, [times(NODES, OTHERS), over(OTHERS, NODES), levelsOf(TWO)[0]]],
    [2.1, [over(ONE, NODES)]],
    [2.2, [over(ONE, OTHERS), ...knobs.flatMap((knob) => [over(knob, NODES), over(OTHERS, knob)])]],
    [2.9, [log(NODES), root(NODES)]],
  ];
  return entriesOf(rows, {});
}

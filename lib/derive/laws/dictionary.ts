/** Generates the expressions in the cluster size and in settings of which a count can be a multiple. */
import type { Shape } from "../trace/subject.ts";

export interface LawTerm {
  /** The expression, in the syntax of `formula`. */
  readonly text: string;
  at(shape: Shape): number;
  /** How unusual it is. From `NAMED_RANK` on, a count with this term gets a name. */
  readonly rank: number;
  /** Whether it is one number in all but the smallest clusters, so that it cannot go wrong in a large one. */
  readonly isCapped: boolean;
}

export const NAMED_RANK = 3;
const CAPPED_RANK = 7;

type Part = Pick<LawTerm, "text" | "at">;

const named = (name: string): Part => ({ text: name, at: (shape) => shape[name] });
const whole = (value: number): Part => ({ text: String(value), at: () => value });
const grouped = ({ text }: Part): string => (/^\w+(\(.*\))?$/.test(text) ? text : `(${text})`);

const plus = (a: Part, b: Part): Part => ({ text: `${a.text} + ${b.text}`, at: (s) => a.at(s) + b.at(s) });
const minus = (a: Part, b: Part): Part => ({ text: `${a.text} - ${b.text}`, at: (s) => a.at(s) - b.at(s) });
const times = (a: Part, b: Part): Part => ({
  text: `${grouped(a)} * ${grouped(b)}`,
  at: (s) => a.at(s) * b.at(s),
});
const over = (a: Part, b: Part): Part => ({
  text: `${grouped(a)} / ${grouped(b)}`,
  at: (s) => a.at(s) / b.at(s),
});
const call = (name: "floor" | "ceil" | "sqrt" | "log", a: Part): Part => ({
  text: `${name}(${a.text})`,
  at: (s) => Math[name](a.at(s)),
});
const least = (a: Part, b: Part): Part => ({
  text: `min(${a.text}, ${b.text})`,
  at: (s) => Math.min(a.at(s), b.at(s)),
});
const greatest = (a: Part, b: Part): Part => ({
  text: `max(${a.text}, ${b.text})`,
  at: (s) => Math.max(a.at(s), b.at(s)),
});

const ONE = whole(1);
const NODES = named("nodes");
const lessOne = (a: Part): Part => minus(a, ONE);
const rounded = (a: Part): Part[] => [call("floor", a), call("ceil", a)];
const pairsOf = (parts: readonly Part[]): [Part, Part][] =>
  parts.flatMap((a, i) => parts.slice(i + 1).map((b): [Part, Part] => [a, b]));

/** The fractions that quorums use. */
const fractionsOf = (a: Part): Part[] =>
  [
    over(a, whole(3)),
    over(times(whole(2), a), whole(3)),
    over(a, whole(4)),
    over(times(whole(3), a), whole(4)),
  ].flatMap(rounded);

/** The quorums that follow from the number of tolerated faults: the Byzantine one, and the fast one of EPaxos. */
function quorums(): Part[] {
  const faults = (ratio: number): Part => call("floor", over(lessOne(NODES), whole(ratio)));
  const half = (a: Part): Part => call("floor", over(a, whole(2)));
  return [half(plus(NODES, faults(3))), half(plus(times(whole(3), faults(2)), ONE))];
}

/** The levels of a tree or a hypercube. The argument of each logarithm is never an exact power, so rounding is safe. */
function levelsOf(base: Part): Part[] {
  const half = whole(0.5);
  const logOf = (a: Part): Part => over(call("log", a), call("log", base));
  const ofTree = base.text === "2" ? [] : [call("floor", logOf(plus(times(lessOne(base), NODES), half)))];
  return [call("floor", logOf(plus(NODES, half))), call("ceil", logOf(minus(NODES, half))), ...ofTree];
}

/** The levels of a tree whose fan-out may be 1. It is then a chain, and the logarithms of `levelsOf` have no value. */
function levelsOrChain(base: Part): Part {
  const inTree = over(
    call("log", plus(times(lessOne(base), NODES), whole(0.5))),
    call("log", greatest(base, whole(2))),
  );
  return greatest(call("floor", inTree), times(minus(whole(2), base), lessOne(NODES)));
}

/** Lists the terms in `nodes` and in some settings, the plainest first. */
export function lawTerms(settings: readonly string[]): LawTerm[] {
  const knobs = settings.map(named);
  const all = [NODES, ...knobs];
  const others = lessOne(NODES);
  const pairs = pairsOf(all);
  const sums = pairs.flatMap(([a, b]) => [minus(a, b), plus(a, b)]);
  const majority = call("floor", over(NODES, whole(2)));
  const groups = knobs.flatMap((knob) =>
    [others, NODES].flatMap((size) => rounded(over(size, knob)).reverse()),
  );
  const levels = [whole(2), ...knobs].flatMap(levelsOf);
  const ranks: readonly (readonly [rank: number, parts: readonly Part[]])[] = [
    [0, all],
    [1, all.flatMap((one) => rounded(over(one, whole(2))))],
    [1.5, sums],
    [2, all.flatMap((one) => [one, lessOne(one)]).flatMap(fractionsOf)],
    [
      1.8,
      [
        times(NODES, others),
        ...pairs.flatMap(([a, b]) => [times(a, b), times(b, lessOne(a)), times(a, lessOne(b))]),
      ],
    ],
    [2.5, knobs.flatMap((knob) => [times(knob, lessOne(knob)), least(knob, others), least(knob, majority)])],
    [2.5, knobs.flatMap((knob) => [plus(majority, knob), minus(majority, knob)])],
    [3, [...groups, ...quorums()]],
    // A setting may be a fraction or a percentage of the nodes.
    [
      3.5,
      knobs
        .flatMap((knob) => [times(knob, others), times(knob, NODES)])
        .flatMap((part) => [part, over(part, whole(100))])
        .concat(knobs)
        .flatMap(rounded),
    ],
    // The groups that a majority needs, and the rounds in which it is reached.
    [
      4,
      [...groups, ...knobs].flatMap((size) =>
        [majority, plus(majority, ONE)].map((votes) => call("ceil", over(votes, size))),
      ),
    ],
    [
      4.5,
      sums.flatMap((sum) =>
        [sum, lessOne(sum)].flatMap((one) => [whole(2), ...knobs].flatMap((by) => rounded(over(one, by)))),
      ),
    ],
    [
      5,
      [...levels, ...levelsOf(whole(3)), ...rounded(call("sqrt", NODES)), ...rounded(call("sqrt", others))],
    ],
    [
      6,
      knobs.flatMap((knob) =>
        levelsOf(knob).flatMap((depth) => [times(knob, depth), times(knob, lessOne(depth))]),
      ),
    ],
    [6.2, knobs.map(levelsOrChain)],
    // A fan-out that small clusters cannot fill.
    [6.5, knobs.map((knob) => least(knob, minus(others, knob)))],
    [
      CAPPED_RANK,
      [1, 2, 3, 4].flatMap((taken) =>
        [2, 3, 4].map((most) => least(minus(NODES, whole(taken)), whole(most))),
      ),
    ],
  ];
  return ranks.flatMap(([rank, parts]) =>
    parts.map((part) => ({ ...part, rank, isCapped: rank === CAPPED_RANK })),
  );
}

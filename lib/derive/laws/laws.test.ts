import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../core/collections/records.ts";
import { sumOfCounts } from "../algebra/count-sums.ts";
import { NamedCounts, type Shape } from "../algebra/named-counts.ts";
import { termOf } from "../algebra/read-term.ts";
import { solved } from "../algebra/shorten.ts";
import { isMarked, textOf, valueAt, ZERO } from "../algebra/terms.ts";
import { lawTerms } from "./dictionary.ts";
import { exactLaw, type Law, lawOfEqualGroups, type Sample, upperBound, widestThreshold } from "./laws.ts";
import { namedSizes } from "./role-sizes.ts";

const SIZES = [3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 22, 37];
const GROUPS = [2, 3, 4, 5, 6].flatMap((k) =>
  [3, 4, 7].flatMap((m) => [1, 2].map((more) => ({ k, nodes: k * m + more }))),
);

const samplesOf = (shapes: readonly Shape[], count: (shape: Shape) => number, error = 0): Sample[] =>
  shapes.map((shape) => ({ shape, value: count(shape), error }));
const inNodes = (count: (nodes: number) => number, sizes = SIZES, error = 0): Sample[] =>
  samplesOf(
    sizes.map((nodes) => ({ nodes })),
    ({ nodes }) => count(nodes),
    error,
  );
const written = (law: Law | null): unknown[] | null =>
  law && [law.factor, law.term ? textOf(law.term.term) : undefined, law.offset];

test("a law is the plainest multiple of one term that gives every value", () => {
  const lawOf = (count: (nodes: number) => number) => written(exactLaw(lawTerms([]), inNodes(count)));
  assert.deepEqual(
    lawOf(() => 3),
    [0, undefined, 3],
  );
  assert.deepEqual(
    lawOf((n) => 2 * n - 2),
    [2, "nodes", -2],
  );
  assert.deepEqual(
    lawOf((n) => Math.floor(n / 2)),
    [1, "floor(nodes / 2)", 0],
  );
  assert.deepEqual(
    lawOf((n) => 2 * Math.floor((n - 1) / 3) + 1),
    [2, "ceil(nodes / 3)", -1],
  );
  assert.equal(
    lawOf((n) => (n === 37 ? 35 : n - 1)),
    null,
  );
});

test("the depth of a tree has a law that includes the chain of a fan-out of 1", () => {
  const shapes = [1, 2, 3].flatMap((k) => SIZES.map((nodes) => ({ k, nodes })));
  const depthOf = (node: number, k: number): number =>
    node === 0 ? 0 : 1 + depthOf(Math.floor((node - 1) / k), k);
  const law = exactLaw(
    lawTerms(["k"]).filter(({ term }) => textOf(term).includes("log(")),
    samplesOf(shapes, ({ nodes, k }) => depthOf(nodes - 1, k)),
  );
  const term = law?.term?.term ?? ZERO;
  assert.deepEqual(
    [1, 2].map((k) => valueAt(term, { nodes: 64, k })),
    [63, 6],
  );
});

test("a term must take four values, so that a single step is no law", () => {
  const step = inNodes((n) => (n < 8 ? 4 : 5), [4, 5, 6, 7, 8, 9, 10, 11]);
  assert.equal(exactLaw(lawTerms([]), step), null);
  assert.equal(
    exactLaw(
      lawTerms([]),
      inNodes((n) => n, [13, 14, 15]),
    ),
    null,
  );
});

test("a mean that is left to chance has a law only within its sampling error", () => {
  const lawWith = (miss: number) =>
    written(
      exactLaw(
        lawTerms([]).slice(0, 1),
        inNodes((n) => n - 1 + (n % 2 === 0 ? miss : -miss), SIZES, 0.1),
      ),
    );
  assert.deepEqual([lawWith(0.1), lawWith(0.2)], [[1, "nodes", -1], null]);
});

test("a law of equal groups may be off by one in most other clusters, but not by more", () => {
  const lawWith = (miss: number) => {
    const samples = samplesOf(GROUPS, ({ nodes, k }) => k + ((nodes - 1) % k === 0 ? 0 : miss));
    const divisions = ([0, 1] as const).map((spared) => ({ setting: "k", spared }));
    return lawOfEqualGroups(lawTerms(["k"]), samples, divisions);
  };
  assert.deepEqual([written(lawWith(1)), lawWith(1)?.equalGroups?.spared], [[1, "k", 0], 1]);
  assert.equal(lawWith(3), null);
});

test("counts add up as a paper would write them", () => {
  const added = (...texts: string[]): string => textOf(sumOfCounts(texts.map(termOf)));
  assert.equal(added("nodes - 1", "1"), "nodes");
  assert.equal(added("nodes - 1", "nodes - 1"), "2 * (nodes - 1)");
  assert.equal(added("1", "2 * (nodes - 1)", "2"), "2 * nodes + 1");
  assert.equal(added("3 * (nodes - 1) / nodes", "1 / nodes"), "(3 * nodes - 2) / nodes");
  assert.equal(added("(nodes - 1) / nodes", "1 / nodes"), "1");
  assert.equal(added("-share", "1"), "1 - share");
});

test("equal laws share a name, and listed values give no number between their sizes", () => {
  const names = new NamedCounts();
  const wish = { letter: "k", index: "pre-vote", meaning: "" };
  const law = { kind: "law", term: termOf("nodes / 2") } as const;
  const values = [
    [3, 6],
    [6, 2.5],
    [12, 4],
  ] as const;
  const defined = [law, law, { kind: "listed", values } as const, { ...law, kind: "bound" } as const].map(
    (one) => names.define(wish, one),
  );
  assert.deepEqual(defined.map(textOf), ["k_prevote", "k_prevote", "k_prevote2", "k_prevote3"]);
  assert.deepEqual(
    defined.map((one) => isMarked(names.marked(one))),
    [false, false, true, true],
  );
  assert.deepEqual(
    [3, 4, 6, 12, 13].map((nodes) => solved(names.equations, { nodes })["k_prevote2"]),
    [6, Number.NaN, 2.5, 4, Number.NaN],
  );
  // The search for paths needs a number at every shape.
  assert.deepEqual(
    [4, 5, 9, 10].map((nodes) => names.at({ nodes })["k_prevote2"]),
    [6, 2.5, 2.5, 4],
  );
});

test("a constant that some nodes share is a fraction, and no rounded decimal", () => {
  const constantOf = (value: number): number | undefined =>
    exactLaw(
      [],
      inNodes(() => value),
    )?.offset;
  assert.deepEqual([2 / 3 + 4e-4, 1 / 16, 1 / 17].map(constantOf), [2 / 3, 1 / 16, 0.059]);
});

test("a bound is the closest law that no value exceeds, if it is reached three times", () => {
  const sizes = [3, 4, 5, 6, 7, 8, 10, 12, 31, 40, 63];
  const depth = (n: number): number => Math.floor(Math.log2(n));
  const boundOf = (count: (nodes: number) => number, own = sizes) =>
    written(upperBound(lawTerms([]), inNodes(count, own)));
  // The path to the last leaf of a binary tree takes a second copy at each right turn.
  const copies = (n: number): number => depth(n) + n.toString(2).slice(1).replaceAll("0", "").length;
  assert.deepEqual(boundOf(copies), [2, "floor(log(nodes + 1 / 2) / log(2))", 0]);
  assert.deepEqual(
    boundOf((n) => ([3, 7, 31].includes(n) ? 2 : 1)),
    [0, undefined, 2],
  );
  assert.equal(
    boundOf((n) => ([3, 7].includes(n) ? 2 : 1), [3, 4, 5, 7]),
    null,
  );
  // A count far below its bound is not described by it.
  assert.deepEqual(
    [4.1, 3.9].map((low) => boundOf((n) => (n === 40 ? low : 10))),
    [[0, undefined, 10], null],
  );
});

test("a role that takes the remaining nodes gets a name, which the dictionary can use", () => {
  const shapes = [2, 3, 4, 5, 6].flatMap((k) =>
    [1, 2, 5, 6].map((j) => ({ k, j, nodes: 40 + k * k + 3 * j })),
  );
  const sizesAt = ({ nodes, k, j }: Shape): Map<string, number> =>
    new Map(Object.entries({ leader: 1, proxy: k, acceptor: k * j, replica: nodes - 1 - k - k * j }));
  const counts = new NamedCounts();
  const sizes = namedSizes(new Map(shapes.map((shape) => [shape, sizesAt(shape)])), ["k", "j"], counts);
  assert.deepEqual(mapValues(sizes, textOf), { n_replica: "nodes - k - k * j - 1" });
  const majority = samplesOf(shapes, (shape) => Math.floor(Number(sizesAt(shape).get("replica")) / 2) + 1);
  assert.deepEqual(written(exactLaw(lawTerms(["k", "j"], sizes), majority)), [1, "floor(n_replica / 2)", 1]);
  const followers = shapes.map(
    (shape) =>
      [
        shape,
        new Map([
          ["leader", 1],
          ["follower", shape.nodes - 1],
        ]),
      ] as const,
  );
  assert.deepEqual(namedSizes(new Map(followers), ["k", "j"], counts), {});
});

const NODES = lawTerms([]).slice(0, 1);

test("an exact value may miss its law by a rounding error, and one mean by four standard errors", () => {
  const fits = (miss: number, error: number) =>
    exactLaw(
      NODES,
      inNodes((n) => (n === 9 ? n + miss : n), SIZES, error),
    ) !== null;
  assert.deepEqual(
    [fits(0.0008, 0), fits(0.0012, 0), fits(0.39, 0.1), fits(0.41, 0.1)],
    [true, false, true, false],
  );
});

test("a few means may miss their law by as much in total as four would", () => {
  // The limit is 1.6 * sqrt(4) = 3.2 standard errors.
  const fits = (miss: number) =>
    exactLaw(NODES, [...inNodes((n) => n), ...inNodes((n) => n + miss, [40], 0.1)]) !== null;
  assert.deepEqual([fits(0.31), fits(0.33)], [true, false]);
});

test("a noisy constant is the multiple of a half that its most precise means suggest", () => {
  const samples = [...inNodes(() => 2.46, [3], 0.05), ...inNodes(() => 4, [4, 5], 1)];
  assert.deepEqual(written(exactLaw([], samples)), [0, undefined, 2.5]);
});

test("the factor of noisy means comes from the sizes that are furthest apart, and the offset from all", () => {
  const misses = new Map([
    [3, 0.3],
    [4, -0.3],
  ]);
  const samples = inNodes((n) => 1.5 * n + 2 + (misses.get(n) ?? 0), SIZES, 0.15);
  assert.deepEqual(written(exactLaw(NODES, samples)), [1.5, "nodes", 2]);
});

test("a count that falls with a term has no law in it", () => {
  assert.equal(
    exactLaw(
      NODES,
      inNodes((n) => 50 - n),
    ),
    null,
  );
});

test("a term that stops growing needs no four values", () => {
  assert.deepEqual(
    written(
      exactLaw(
        lawTerms([]),
        inNodes((n) => Math.min(n - 1, 3)),
      ),
    ),
    [1, "min(nodes - 1, 3)", 0],
  );
});

test("a factor costs a law 0.4 ranks, and an offset 0.2", () => {
  const winner = (other: string, rank: number) => {
    const term = termOf(other);
    const rival = { term, rank, isCapped: false, at: (shape: Shape) => valueAt(term, shape) };
    return (
      exactLaw(
        [...NODES, rival],
        inNodes((nodes) => rival.at({ nodes })),
      )?.term === rival
    );
  };
  assert.deepEqual(
    [0.39, 0.41].map((rank) => winner("2 * nodes", rank)),
    [true, false],
  );
  assert.deepEqual(
    [0.19, 0.21].map((rank) => winner("nodes + 1", rank)),
    [true, false],
  );
});

test("a law of equal groups needs five of them, and must be close at three quarters of the other shapes", () => {
  const hasLaw = (equal: number, misses: number[], offset = 0) => {
    const samples = [
      ...samplesOf(
        [2, 4, 6, 8, 10].slice(0, equal).map((nodes) => ({ nodes, k: 2 })),
        ({ nodes }) => nodes + offset,
      ),
      ...misses.map((miss) => ({ shape: { nodes: 3, k: 2 }, value: 3 + offset + miss, error: 0 })),
    ];
    return lawOfEqualGroups(NODES, samples, [{ setting: "k", spared: 0 }]) !== null;
  };
  assert.deepEqual([hasLaw(5, [1]), hasLaw(4, [1]), hasLaw(5, [1.5])], [true, false, false]);
  assert.deepEqual([hasLaw(5, [1, -1, 1, 5]), hasLaw(5, [1, 1, 5])], [true, false]);
  // A fifth of a large count is close, too.
  assert.deepEqual([hasLaw(5, [24], 97), hasLaw(5, [26], 97)], [true, false]);
});

test("a bound may have any usual factor, and may exceed a small count by two", () => {
  for (const factor of [0.5, 1, 1.5, 2, 3, 4])
    assert.deepEqual(
      written(
        upperBound(
          NODES,
          inNodes((n) => factor * n - (n === 9 ? 1 : 0)),
        ),
      ),
      [factor, "nodes", 0],
    );
  assert.deepEqual(
    [1, 0.9].map((low) =>
      written(
        upperBound(
          [],
          inNodes((n) => (n === 9 ? low : 3)),
        ),
      ),
    ),
    [[0, undefined, 3], null],
  );
});

test("a threshold excludes every bad shape, and takes the term that admits the most good ones", () => {
  const terms = lawTerms(["k"]).slice(0, 2);
  const own = { nodes: 9, k: 5 };
  const thresholdOf = (good: Shape[], bad = { nodes: 6, k: 2 }) => {
    const found = widestThreshold(terms, own, good, [{ nodes: 3, k: 1 }, bad]);
    return found && `${textOf(found.term.term)} >= ${found.least}`;
  };
  assert.deepEqual(
    [thresholdOf([own]), thresholdOf([{ nodes: 5, k: 3 }]), thresholdOf([own], own)],
    ["nodes >= 7", "k >= 3", null],
  );
});

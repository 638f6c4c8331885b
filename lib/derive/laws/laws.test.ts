import assert from "node:assert/strict";
import { test } from "node:test";
import { sumOfCounts } from "../algebra/count-sums.ts";
import { listedText, NamedCounts } from "../algebra/named-counts.ts";
import { termOf } from "../algebra/read-term.ts";
import { textOf, valueAt } from "../algebra/terms.ts";
import type { Shape } from "../trace/subject.ts";
import { lawTerms } from "./dictionary.ts";
import { exactLaw, type Law, lawOfEqualGroups, type Sample } from "./laws.ts";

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
const written = (law: Law | null): unknown[] | null => law && [law.factor, law.term?.text, law.offset];

test("every term's text has the value of its function", () => {
  for (const { text, at } of lawTerms(["k", "j"])) {
    const shape = { nodes: 23, k: 3, j: 5 };
    assert.ok(Math.abs(valueAt(termOf(text), shape) - at(shape)) < 1e-9, text);
  }
});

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
    lawTerms(["k"]).filter(({ text }) => text.includes("log(")),
    samplesOf(shapes, ({ nodes, k }) => depthOf(nodes - 1, k)),
  );
  const term = termOf(String(law?.term?.text));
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

test("equal laws share a name, and a listed count takes the value of the nearest size", () => {
  const names = new NamedCounts();
  const wish = { letter: "k", index: "pre-vote", meaning: "" };
  const listed = [
    [3, 1],
    [6, 2.5],
    [12, 4],
  ] as const;
  const defined = [{ law: termOf("nodes / 2") }, { law: termOf("nodes / 2") }, { listed }].map((one) =>
    names.define(wish, one),
  );
  assert.deepEqual(defined, ["k_prevote", "k_prevote", "k_prevote2"]);
  assert.deepEqual(
    [4, 5, 9, 10].map((nodes) => names.at({ nodes })["k_prevote2"]),
    [1, 2.5, 2.5, 4],
  );
  assert.equal(listedText(listed, 1), "nodes <= 3 ? 1 : nodes <= 8 ? 2.5 : 4");
});

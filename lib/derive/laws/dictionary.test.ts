import assert from "node:assert/strict";
import { test } from "node:test";
import { termOf } from "../algebra/read-term.ts";
import { textOf } from "../algebra/terms.ts";
import { fitTerms, type LawTerm, lawTerms, NAMED_RANK, TREE_RANK } from "./dictionary.ts";

const { floor, ceil, min, sqrt, log } = Math;
type Count = (n: number, k: number, j: number) => number;

const SHAPES = [101, 64, 63, 27, 26, 17, 16, 13, 10, 9, 8, 7, 6, 5, 4, 3].flatMap((nodes) =>
  [7, 3, 2].map((k) => ({ nodes, k, j: 2 + (nodes % 4) })),
);
const TERMS = lawTerms(["k", "j"]);

/** Returns the first term that gives a count at every shape. */
function termFor(count: Count, terms = TERMS, shapes = SHAPES): LawTerm {
  const found = terms.find(({ at }) =>
    shapes.every((shape) => Math.abs(at(shape) - count(shape.nodes, shape.k, shape.j)) < 1e-9),
  );
  return found ?? assert.fail(`no term gives ${count}`);
}

/** Checks that the counts of each group share a rank, which exceeds that of the group before. */
function assertAscending(groups: readonly (readonly Count[])[], terms: LawTerm[]): void {
  let previous = -1;
  for (const group of groups) {
    const [rank, ...others] = new Set(group.map((count) => termFor(count, terms).rank));
    assert.deepEqual([rank > previous, others], [true, []], String(group));
    previous = rank;
  }
}

const floorLog = (n: number, base: number): number => (n < base ? 0 : 1 + floorLog(floor(n / base), base));
const ceilLog = (n: number, base: number): number => (n <= 1 ? 0 : 1 + ceilLog(ceil(n / base), base));
const depthOf = (node: number, k: number): number => (node === 0 ? 0 : 1 + depthOf(floor((node - 1) / k), k));

test("the dictionary has the counts of usual protocols, from the plainest to the most unusual", () => {
  assertAscending(
    [
      [(n) => n, (_, k) => k],
      [(n) => floor(n / 2), (_, k) => ceil(k / 2)],
      [(n, k) => n - k, (_, k, j) => k + j],
      [(n) => n * (n - 1), (n, k) => n * k, (n, k) => (n - 1) * k, (n, k) => n * (k - 1)],
      [(n) => floor((n - 1) / 3), (n) => ceil((2 * n) / 3), (n) => floor(n / 4), (n) => ceil((3 * n) / 4)],
      [
        (_, k) => k * (k - 1),
        (n, k) => min(k, n - 1),
        (n, k) => min(k, floor(n / 2)),
        (n, k) => floor(n / 2) + k,
        (n, k) => floor(n / 2) - k,
        (_, k, j) => min(k, j),
      ],
      [(n, k) => ceil((n - 1) / k), (n, k) => floor(n / k), (n) => floor((3 * floor((n - 1) / 2) + 1) / 2)],
      [(n, k) => ceil((k * n) / 100), (n, k) => floor((k * (n - 1)) / 100)],
      [(n, k) => ceil((floor(n / 2) + 1) / k), (n, k) => ceil(floor(n / 2) / ceil((n - 1) / k))],
      [(n, k) => floor((n - k) / 2), (n, k) => ceil((n + k - 1) / 2)],
      [
        (n) => floorLog(n, 2),
        (n) => ceilLog(n, 2),
        (n) => floorLog(n, 3),
        (n, k) => ceilLog(n, k),
        (n, k) => depthOf(n - 1, k),
        (n) => ceil(sqrt(n)),
        (n) => floor(sqrt(n - 1)),
      ],
      [(n, k) => k * depthOf(n - 1, k), (n, k) => k * (ceilLog(n, k) - 1)],
      [(n, k) => min(k, n - 1 - k)],
      [1, 2, 3, 4].flatMap((taken) => [2, 3, 4].map((most) => (n: number) => min(n - taken, most))),
    ],
    TERMS,
  );
});

test("a Byzantine quorum is named but a fraction is not, and a bound may count a tree's copies but no chain", () => {
  assert.ok(termFor((n) => floor((n + floor((n - 1) / 3)) / 2)).rank <= NAMED_RANK);
  assert.ok(termFor((n, k) => min(k, n - 1)).rank < NAMED_RANK);
  assert.ok(termFor((n, k) => k * depthOf(n - 1, k)).rank <= TREE_RANK);
  const withChains = [...SHAPES, { nodes: 9, k: 1, j: 2 }];
  const { rank } = termFor((n, k) => depthOf(n - 1, k), TERMS, withChains);
  assert.ok(rank > TREE_RANK && rank < termFor((n, k) => min(k, n - 1 - k)).rank);
});

test("exactly the terms that stop growing with the cluster are capped", () => {
  for (const { at, isCapped, term } of lawTerms([]))
    assert.equal(isCapped, at({ nodes: 8 }) === at({ nodes: 1000 }), textOf(term));
});

test("the size of a role is a symbol, whose value follows from its law", () => {
  const [, , size] = lawTerms(["k"], { n_leaf: termOf("nodes - k - 1") });
  assert.deepEqual([textOf(size.term), size.at({ nodes: 10, k: 3 })], ["n_leaf", 6]);
});

test("a fit prefers a constant to linear terms, and those to shares and curves", () => {
  assertAscending(
    [
      [() => 1],
      [(n) => n - 1],
      [(n) => n, (_, k) => k - 1],
      [(_, k) => k],
      [(n) => floor(n / 2)],
      [(n) => n * (n - 1), (n) => (n - 1) / n, (n) => floorLog(n, 2)],
      [(n) => 1 / n],
      [(n) => 1 / (n - 1), (n, k) => k / n, (n, k) => (n - 1) / k],
      [(n) => log(n), (n) => sqrt(n)],
    ],
    fitTerms(["k"]),
  );
});

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Definition, Wish } from "./named-counts.ts";
import { NamedCounts } from "./named-counts.ts";
import { termOf } from "./read-term.ts";
import { solved } from "./shorten.ts";
import { textOf } from "./terms.ts";

const wish = (index: string): Wish => ({ letter: "k", index, meaning: `count of ${index}` });
const law = (text: string): Definition => ({ kind: "law", term: termOf(text) });
const LISTED: Definition = {
  kind: "listed",
  values: [
    [3, 10],
    [7, 20],
    [13, 30],
  ],
};

test("equal definitions share a name, and a name that is taken gets the next number", () => {
  const counts = new NamedCounts();
  const names = [
    counts.define(wish("up"), law("nodes")),
    counts.define(wish("down"), law("nodes")),
    counts.define(wish("up"), law("nodes + 1")),
    counts.define(wish("up"), { kind: "bound", term: termOf("nodes") }),
    counts.define(wish("pre-vote max"), law("2")),
    counts.define(wish("-"), law("3")),
  ];
  assert.deepEqual(names.map(textOf), ["k_up", "k_up", "k_up2", "k_up3", "k_prevoteMax", "k_work"]);
  assert.deepEqual([counts.symbols["k_up2"].text, counts.symbols["k_up2"].meaning], ["k_up2", "count of up"]);
});

test("a count may read an earlier one, also at a shape that was evaluated before it was defined", () => {
  const counts = new NamedCounts();
  const shape = { nodes: 5 };
  counts.define(wish("a"), law("nodes - 1"));
  assert.equal(counts.at(shape), counts.at(shape));
  counts.define(wish("b"), law("3 * k_a"));
  assert.deepEqual(counts.at(shape), { nodes: 5, k_a: 4, k_b: 12 });
});

test("the search takes the nearest listed size, but the equation has a value only at the listed ones", () => {
  const counts = new NamedCounts();
  counts.define(wish("a"), LISTED);
  assert.deepEqual(
    [1, 5, 6, 9, 11, 99].map((nodes) => counts.at({ nodes })["k_a"]),
    [10, 10, 20, 20, 30, 30],
  );
  assert.deepEqual(
    [3, 7, 13, 5, 10].map((nodes) => solved(counts.equations, { nodes })["k_a"]),
    [10, 20, 30, Number.NaN, Number.NaN],
  );
});

test("a term is approximate if it reads a bound or listed values", () => {
  const counts = new NamedCounts();
  const terms = [law("nodes"), { kind: "bound", term: termOf("nodes") } as const, LISTED].map((one) =>
    counts.define(wish("a"), one),
  );
  assert.deepEqual(
    terms.map((term) => textOf(counts.marked(term))),
    ["k_a", "≈(k_a2)", "≈(k_a3)"],
  );
});

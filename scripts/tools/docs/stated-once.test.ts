import assert from "node:assert/strict";
import { test } from "node:test";
import { StatedOnce } from "./stated-once.ts";

test("a row is stated once, and one that differs in any cell is stated again", () => {
  const once = new StatedOnce();
  const blocks = (link: string, ...rows: string[]): string[] =>
    once.blocks(
      link,
      "Inputs",
      ["name", "meaning"],
      rows.map((row) => row.split(" ")),
    );
  assert.deepEqual(blocks("A", "x one", "y two"), ["Inputs:\n\n- x: one\n- y: two"]);
  assert.deepEqual(blocks("B", "x one", "y other"), ["Inputs:\n\n- y: other", "Further inputs: x as in A."]);
  assert.deepEqual(blocks("C", "x one", "y other"), ["Inputs: x as in A; y as in B."]);
});

test("a long run of items refers to the list that states it, and a short one is repeated", () => {
  const once = new StatedOnce();
  const [p, q, r] = [..."pqr"].map((letter) => letter.repeat(80));
  once.list("A", ["a", "b", p, q, r]);
  assert.deepEqual(once.list("B", ["a", "b", "c", p, q]), ["a", "b", "c", { link: "A", items: [p, q] }]);
  assert.deepEqual(once.list("C", ["c", p, q, r]), ["c", { link: "A", items: [p, q, r] }]);
  assert.deepEqual(once.list("D", [p, r]), [p, r]);
});

test("a long text refers to its first section, and a short one is repeated", () => {
  const once = new StatedOnce();
  const long = "p".repeat(150);
  const texts = ["A", "B", "C"].flatMap((link) => [once.text(link, long), once.text(link, "q")]);
  assert.deepEqual(texts, [long, "q", "the same as in A", "q", "the same as in A", "q"]);
});

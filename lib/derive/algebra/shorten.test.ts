import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../core/collections/records.ts";
import { systemFor } from "../bases.fixture.ts";
import { termOf } from "./read-term.ts";
import type { Uses } from "./shorten.ts";
import { collected, inlined, pruned, solved } from "./shorten.ts";
import { textOf, type Values } from "./terms.ts";

function shortened(texts: Record<string, string>, ...points: Values[]): Record<string, string> {
  const system = systemFor(texts);
  const targets = points.map((inputs) => ({
    inputs,
    tolerance: 0.01,
    results: { T: solved(system, inputs)["T"] },
  }));
  return mapValues(
    pruned(system, ["T"], targets, (name) => name === "n" || name === "k"),
    textOf,
  );
}

test("a term is dropped only if it matters at no point", () => {
  const small = { a: 1, b: 0.009 };
  assert.deepEqual(shortened({ T: "a + b" }, small), { T: "a" });
  assert.deepEqual(shortened({ T: "a + b" }, small, { a: 1, b: 0.011 }), { T: "a + b" });
});

test("the dropped terms together stay within 1%, and the smallest go first", () => {
  assert.deepEqual(shortened({ T: "a + b + c" }, { a: 1, b: 0.007, c: 0.006 }), { T: "a + b" });
});

test("a resource that is never the busiest disappears with its equation", () => {
  const system = { cpu: "2 * c", link: "s / b", T: "max(cpu, link)" };
  assert.deepEqual(shortened(system, { c: 1, s: 3, b: 1 }), { link: "s / b", T: "link" });
  assert.deepEqual(shortened(system, { c: 1, s: 3, b: 1 }, { c: 1, s: 3, b: 10 }), system);
});

test("counts and the distance from saturation stay whole", () => {
  for (const T of ["(n - 1) * a", "(n + k) * a", "a / (1 - b)"])
    assert.deepEqual(shortened({ T }, { n: 1000, k: 1, a: 1, b: 0.001 }), { T });
});

test("an approximate count loses the digits and the growth that do not matter", () => {
  assert.deepEqual(shortened({ T: "a + about(0.512 * n) * b" }, { a: 1, b: 0.1, n: 3 }), {
    T: "a + ≈(n / 2) * b",
  });
  assert.deepEqual(shortened({ T: "about(1.273 * n)" }, { n: 2 }), { T: "≈(1.273 * n)" });
  const sizes = [3, 9].map((n) => ({ a: 1, b: 0.01, n }));
  assert.deepEqual(shortened({ T: "a + about(3 + 1 / n) * b" }, ...sizes), { T: "a + ≈(3) * b" });
});

test("an exact fraction is never rounded", () => {
  for (const T of ["a + (n - 1) * b / 16", "floor(2 * n / 3) * b"])
    assert.deepEqual(shortened({ T }, { a: 1, b: 1, n: 4 }), { T });
});

test("summands that differ only in their counts become one", () => {
  const joined = (text: string): string => textOf(collected(termOf(text), (name) => name === "n"));
  assert.equal(joined("(n - 2) * r / 2 + a + r / 2"), "(n - 1) * r / 2 + a");
  assert.equal(joined("(2 * n + 2) * r / 2"), "(n + 1) * r");
  assert.equal(joined("max(a, n * s / b + s / b)"), "max(a, (n + 1) * s / b)");
  assert.equal(joined("n * a + n * b"), "n * a + n * b");
});

test("a symbol that is not kept is written out wherever it is used", () => {
  const system = mapValues({ x: "a + b", y: "2 * c", T: "x * y + y" }, termOf);
  const kept = inlined(system, (name, _, uses) => name === "T" || uses.count > 1);
  assert.deepEqual(mapValues(kept, textOf), { y: "2 * c", T: "(a + b) * y + y" });
});

test("a fitted factor is rounded to a half, or else to two digits", () => {
  assert.deepEqual(
    [1.49, 1.296].map((factor) => shortened({ T: `about(${factor} * n)` }, { n: 1 }, { n: 20 })["T"]),
    ["≈(3 * n / 2)", "≈(1.3 * n)"],
  );
  assert.deepEqual(
    shortened({ T: "a + about(3.47 * n) * b" }, { a: 100, b: 1, n: 1 }, { a: 100, b: 1, n: 20 }),
    { T: "a + ≈(7 * n / 2) * b" },
  );
});

test("a kept equation loses no term", () => {
  const system = systemFor({ x: "a + b", T: "x + b" });
  const targets = [{ inputs: { a: 1, b: 1e-6 }, results: { T: 1 }, tolerance: 0.01 }];
  assert.deepEqual(
    mapValues(
      pruned(system, ["T"], targets, () => false, ["x"]),
      textOf,
    ),
    { x: "a + b", T: "x" },
  );
});

test("a symbol is a summand only if every use of it is one", () => {
  const seen: Record<string, Uses> = {};
  inlined(systemFor({ x: "a", y: "b", T: "x + y", U: "x + 2 * y" }), (name, _, uses) => {
    seen[name] = uses;
    return true;
  });
  assert.deepEqual(
    [seen["x"], seen["y"]],
    [
      { count: 2, isSummand: true },
      { count: 2, isSummand: false },
    ],
  );
});

test("nested counts are multiplied out, and a factor leaves a sum only if it divides every term", () => {
  const joined = (text: string): string => textOf(collected(termOf(text), (name) => name === "n"));
  assert.deepEqual(
    ["2 * (n - 1) + 3", "1 + n", "(2 * n + 3) * r / 2", "r * (4 * n + 8) / 4", "2 * n * r + 4 * r"].map(
      joined,
    ),
    ["2 * n + 1", "1 + n", "(2 * n + 3) * r / 2", "r * (n + 2)", "(2 * n + 4) * r"],
  );
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../core/collections/records.ts";
import type { Values } from "../inputs.ts";
import { termOf, textOf } from "./algebra.ts";
import { inlined, pruned, solved } from "./shorten.ts";

function shortened(texts: Record<string, string>, ...points: Values[]): Record<string, string> {
  const system = mapValues(texts, termOf);
  const targets = points.map((inputs) => ({ inputs, results: { T: solved(system, inputs)["T"] } }));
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

test("a fitted factor loses the digits that do not matter", () => {
  assert.deepEqual(shortened({ T: "a + 0.512 * b" }, { a: 1, b: 0.1 }), { T: "a + b / 2" });
  assert.deepEqual(shortened({ T: "1.273 * b" }, { b: 1 }), { T: "1.273 * b" });
  assert.deepEqual(shortened({ T: "1.296 * b" }, { b: 1 }), { T: "1.3 * b" });
});

test("a symbol that is not kept is written out wherever it is used", () => {
  const system = mapValues({ x: "a + b", y: "2 * c", T: "x * y + y" }, termOf);
  const kept = inlined(system, (name, _, uses) => name === "T" || uses > 1);
  assert.deepEqual(mapValues(kept, textOf), { y: "2 * c", T: "(a + b) * y + y" });
});

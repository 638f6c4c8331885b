import assert from "node:assert/strict";
import { test } from "node:test";
import { SLOW_MARK } from "../../../lib/slow.fixture.ts";
import { type Cost, costLines, type Tier } from "./costs.ts";

const costs: Cost[] = [
  { file: "a.test.ts", test: "cheap", seconds: 0.2 },
  { file: "a.test.ts", test: "unmarked", seconds: 5 },
  { file: "a.test.ts", test: `marked${SLOW_MARK}`, seconds: 6 },
  { file: "b.slow.test.ts", test: "usual", seconds: 7 },
  { file: "b.slow.test.ts", seconds: 60 },
];

test("the costliest tests come first, and each is held to the budget of its own tier", () => {
  assert.deepEqual(costLines(costs, "campaign", 2).slice(1), [
    "   60.0 s  b.slow.test.ts: (outside its tests)",
    "    7.0 s  b.slow.test.ts: usual",
  ]);
  const named = (tier?: Tier): string[] =>
    costLines(costs, tier).flatMap((line) => /^too costly: (.*) took/.exec(line)?.[1] ?? []);
  assert.deepEqual(named(), ["b.slow.test.ts: (outside its tests)", "a.test.ts: unmarked"]);
  assert.deepEqual(named("ci"), []);
});

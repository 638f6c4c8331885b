import assert from "node:assert/strict";
import { test } from "node:test";
import { searchRoot } from "./root-search.ts";

async function solve(result: (value: number) => number, target: number, rises = true): Promise<number[]> {
  let trials = 0;
  const { value, error } = await searchRoot({
    start: 1,
    rises,
    tolerance: 0.005,
    allowed: (one) => Math.min(1e4, Math.max(1e-4, one)),
    errorAt: async (one) => ++trials && Math.log(result(one) / target),
  });
  return [value, error, trials];
}

test("the search meets its target in few trials, also past a plateau, an overload, or a wrong direction", async () => {
  const cases: [result: (value: number) => number, target: number, most: number][] = [
    [(x) => 6 * x, 25, 2],
    [(x) => 10 + x, 40, 6],
    [(x) => Math.max(50, x), 200, 7],
    [(x) => (x < 3 ? x / (3 - x) : Infinity), 9, 12],
    [(x) => (x < 0.1 ? x : Infinity), 0.05, 8],
    [(x) => 1 + 8 / x, 2, 8],
  ];
  for (const [result, target, most] of cases) {
    const [value, , trials] = await solve(result, target);
    assert.ok(
      Math.abs(result(value) / target - 1) < 0.0051 && trials <= most,
      `${result}: ${value} after ${trials}`,
    );
  }
});

test("an unreachable target ends at the limit, with the closest value", async () => {
  const [value, error, trials] = await solve((x) => 10 + x, 5);
  assert.deepEqual([value, error.toFixed(2), trials <= 6], [1e-4, "0.69", true]);
});

test("a search that meets only a flat error up to a limit tries the other side", async () => {
  const errorAt = async (value: number): Promise<number> => 1 - Math.log(Math.max(1, value));
  const allowed = (value: number): number => Math.min(1000, Math.max(0.001, value));
  const { value } = await searchRoot({ start: 1, rises: true, tolerance: 0.01, allowed, errorAt });
  assert.ok(Math.abs(Math.log(value) - 1) <= 0.01, String(value));
});

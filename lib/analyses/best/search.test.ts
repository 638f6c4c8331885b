import assert from "node:assert/strict";
import { test } from "node:test";
import { betweenIn, optimumOf } from "./optimum.ts";
import { type Range, searchFrom } from "./search.ts";

type Curve = (value: number) => number | null;

const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1);
const bowl = (at: number) => (value: number) => value / at + at / value;

/** Searches a metric whose true values are known. Null stands for overload. */
async function search(predict: Curve, truth: Curve, more: Partial<Range> = {}, noise = 0, sign = 1) {
  const range = { values: upTo(20), between: () => undefined, predict, ...more };
  const { first = 0, tried = [] } =
    optimumOf(range.values.map(predict).map((one) => one && sign * one)) ?? {};
  const start = [...new Set([first, ...tried])].map((i) => range.values[i]);
  const around = (mean: number) => ({ mean, low: mean - noise, high: mean + noise });
  const aim = { better: sign === 1 ? "lower" : "higher", tolerance: 0.03 } as const;
  const { best, others, isConfirmed } = await searchFrom(start, range, aim, async (values) => {
    const [own, ...rest] = values.map(truth);
    return {
      simulated: [own, ...rest].map((one) => (one === null ? null : around(one))),
      overloaded: [own, ...rest].map((one) => one === null),
      differences: rest.map((one) => (one === null || own === null ? null : around(one - own))),
      warnings: values.map(() => []),
    };
  });
  return { value: best.value, isConfirmed, count: others.length + 1 };
}

test("a formula with the right shape is confirmed from under half of the values", async () => {
  const peak = (value: number): number => 1 / Math.max(value, 16 / value);
  const found = await search(peak, (value) => 2 * peak(value), {}, 0, -1);
  assert.deepEqual(found, { value: 4, isConfirmed: true, count: 7 });
});

test("a distant optimum that the formula misses is found", async () => {
  const found = await search(bowl(3), (value) => (value < 16 ? bowl(3)(value) : value / 10));
  assert.deepEqual([found.value, found.isConfirmed], [16, true]);
});

test("the search leaves an overloaded optimum, and covers values without a prediction", async () => {
  const moved = await search(bowl(3), (value) => (value < 9 ? null : value));
  assert.deepEqual([moved.value, moved.isConfirmed], [9, true]);
  const blind = await search(
    (value) => (value === 2 ? 5 : null),
    (value) => (value === 17 ? 1 : 3 + value),
  );
  assert.deepEqual([blind.value, blind.isConfirmed], [17, true]);
});

test("the simulation finds an optimum between the values of a grid", async () => {
  const truth = (value: number): number => Math.max(value, 2.25 / value);
  const found = await search(bowl(3), truth, { between: betweenIn(1, 20, false) });
  assert.ok(found.isConfirmed && truth(found.value) <= 1.03 * 1.5, String(found.value));
});

test("wide intervals, overload everywhere, and too many open values leave the search undecided", async () => {
  assert.equal((await search(bowl(3), bowl(3), {}, 1)).isConfirmed, false);
  assert.equal((await search(bowl(3), () => null)).isConfirmed, false);
  const long = await search(
    (value) => (value === 1 ? 1 : null),
    (value) => value,
    { values: upTo(200) },
  );
  assert.ok(!long.isConfirmed && long.count <= 32);
});

test("the search passes an end that the user did not give, and confirms none at which the metric improves", async () => {
  const above = (value: number): number => 2 * value;
  const falling = (value: number): number => 1 / value;
  const found = await search(falling, bowl(80), { end: { above, ceiling: 1000 } });
  assert.deepEqual([found.value, found.isConfirmed], [80, true]);
  const cut = await search(falling, falling, { end: { above, ceiling: 80 } });
  assert.deepEqual([cut.value, cut.isConfirmed], [80, false]);
  const limited = await search(falling, falling, { end: { above: () => undefined, ceiling: 80 } });
  assert.deepEqual([limited.value, limited.isConfirmed], [20, true]);
});

test("an end that is a little better than the formula's choice is passed too", async () => {
  const end = { above: (value: number) => 2 * value, ceiling: 160 };
  const found = await search(
    () => 1,
    (value) => 1000 - value,
    { end },
  );
  assert.deepEqual([found.value, found.isConfirmed], [160, false]);
});

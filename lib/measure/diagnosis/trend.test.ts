import assert from "node:assert/strict";
import { test } from "node:test";
import { spread, startsAt } from "./runs.fixture.ts";
import { drifts, grows, trendOf } from "./trend.ts";

const twice = (...means: number[]) => trendOf([means, means], 0.95);

test("a trend compares the halves, and those of the second half", () => {
  const { first, second, change, late, swing, sustained } = twice(1, 2, 3, 4, 5, 6, 7, 16);
  assert.deepEqual([first, second, change.mean, late.mean, swing, sustained], [2.5, 8.5, 6, 6, 15, 4]);
});

test("a value grows if it clearly gains a quarter of its size, and drifts in either direction", () => {
  const gaining = (gain: number) =>
    trendOf(
      spread(gain, 5).map((one) => [100, 100 + one / 2, 100 + one]),
      0.95,
    );
  startsAt(30, (gain) => grows(gaining(gain)));
  startsAt(5, (gain) => grows(gaining(gain), 0));
  for (const sign of [1, -1]) startsAt(7, (gain) => drifts(gaining(sign * gain), 2));
});

test("each of two steps must make a sixth of the growth", () => {
  assert.deepEqual(
    [109, 111, 149, 151].map((late) => grows(twice(100, late, 160))),
    [false, true, true, false],
  );
});

test("a spike, a step, a sawtooth, and a rise that ends are no growth", () => {
  for (const means of [
    [1, 1, 1, 1, 1, 1, 1, 9],
    [1, 1, 1, 5, 9, 9, 9, 9],
    [1, 1, 1, 1, 9, 8, 7, 6],
    [1, 2, 3, 4, 5, 6, 6, 6],
  ])
    assert.equal(grows(twice(...means), 0), false, String(means));
  assert.ok(grows(twice(1, 2, 9, 4, 5, 6, 7, 8)));
  assert.ok(grows(twice(1, 2, 3, 4, 5, 6, 7, 7)));
  assert.ok(grows(twice(1, 1, 1, 1, 2, 3, 4, 5)));
});

test("one run, or a run that lacks a value, shows no trend", () => {
  for (const others of [[], [[]], [[1, Number.NaN]]]) {
    const trend = trendOf([[1, 9], ...others], 0.95);
    assert.deepEqual([trend.isKnown, grows(trend), drifts(trend, 0)], [false, false, false]);
  }
});

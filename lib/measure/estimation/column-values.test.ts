import assert from "node:assert/strict";
import { test } from "node:test";
import type { Interval } from "../../statistics/interval.ts";
import { columnInterval, columnValues } from "./column-values.ts";

const around = (mean: number, halfWidth: number): Interval => ({
  mean,
  low: mean - halfWidth,
  high: mean + halfWidth,
  halfWidth,
  level: 0.95,
  n: 7,
});

test("a column's interval is the image of its input's, and there is none without a finite value", () => {
  const inverse = ([x]: readonly number[]): number => 12 / x;
  const expected = { mean: 4, low: 3, high: 6, halfWidth: 1.5, level: 0.95, n: 7 };
  assert.deepEqual(columnInterval(inverse, [around(3, 1)], 0.95, 9), expected);
  assert.equal(columnInterval(inverse, [around(0, 1)], 0.95, 9), undefined);
  assert.equal(columnInterval(() => 1, [], 0.95, 9)?.n, 9);
});

test("the jackknife gives a linear column its own values, and centers any other on the column of the means", () => {
  assert.deepEqual(
    columnValues(
      ([x, y]) => x + 2 * y,
      [
        [1, 2, 6],
        [0, 3, 0],
      ],
      3,
    ),
    [1, 8, 6],
  );
  // Without one run, the squares are 9 and 1, which lie 4 from their mean.
  assert.deepEqual(
    columnValues(([x]) => x * x, [[1, 3]], 2),
    [0, 8],
  );
});

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Interval } from "../../statistics/interval.ts";
import { estimateCell } from "./estimate-tables.ts";
import { intervalFormat, sharedDecimals } from "./print-numbers.ts";
import { columnUnit, intervalText } from "./text-table.ts";

const PLAIN = columnUnit("one", []);

const intervalOf = (mean: number, low: number, high: number): Interval => ({
  mean,
  low,
  high,
  halfWidth: (high - low) / 2,
  level: 0.95,
  n: 5,
});
const quantileCell = (interval: Interval): string =>
  estimateCell(interval, { measure: "clientLatency", statistic: "p99" }, PLAIN, []);
const printCell = (interval: Interval): string =>
  intervalFormat([interval], sharedDecimals([interval]))(interval);

test("a quantile's skewed interval is written as a range, unless it is narrow", () => {
  assert.deepEqual(
    [intervalOf(10.6, 10, 15.1), intervalOf(2, 2, 100), intervalOf(2, 2, 2.04)].map(quantileCell),
    ["10.6 (10 to 15.1)", "2 (2 to 100)", "2.000 ± 0.040"],
  );
});

test("every printed interval covers the computed one, and is at most three times as wide", () => {
  const sides = [0.00013, 0.0047, 0.0051, 0.093, 0.1, 0.64, 2.5];
  const intervals = [3.1234, 10.649, 987.65].flatMap((mean) =>
    sides.flatMap((below) => sides.map((above) => intervalOf(mean, mean - below, mean + above))),
  );
  for (const interval of intervals)
    for (const cell of [quantileCell, printCell, (one: Interval): string => intervalText(one, PLAIN)]) {
      const text = cell(interval);
      const [mean, first, second] = (text.match(/[\d.]+/g) ?? []).map(Number);
      const [low, high] = second === undefined ? [mean - first, mean + first] : [first, second];
      const label = `${text} for ${interval.low} to ${interval.high}`;
      assert.ok(low <= interval.low + 1e-9 && high >= interval.high - 1e-9, label);
      // No table shows more than four digits of a value for print, or six on a screen.
      if (interval.halfWidth > 1e-3 * mean) assert.ok(high - low <= 6 * interval.halfWidth, label);
    }
});

test("a small estimate with a wide interval does not print as zero", () => {
  assert.equal(printCell(intervalOf(0.0003, 0.00001, 0.006)), "0.0003 [0.0000, 0.0060]");
});

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Dimension } from "../../core/units.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import {
  metricReader,
  parameterReader,
  tableOfObjects,
  typedValue,
  type Value,
} from "./measurement-cells.ts";
import type { MeasuredScope, Source } from "./measurement-columns.ts";

const sourceOf = (header: string, index: number): Source => ({ header, index }) as Source;

/** Reads a metric from a row whose first column has its value, and whose others are named after their spreads. */
function metricIn(row: PointShape, metric = "commitLatency"): Value {
  const table = tableOfObjects([row]);
  const [value, ...others] = Object.keys(row).map(sourceOf);
  const spreads = Object.fromEntries(others.map((source) => [source.header, source]));
  const scope = { protocols: ["raft"], level: 0.95 } as unknown as MeasuredScope;
  return metricReader(scope, table, { metric, value, spreads })([...table.rows()][0]);
}

/** Reads a cell of a parameter that was swept over some values. */
function parameterOf(cell: PointValue, swept: PointValue[], dimension: Dimension): PointValue {
  const table = tableOfObjects([{ x: cell }]);
  const scope = { swept: new Map([["x", swept]]), unitOf: () => dimension } as unknown as MeasuredScope;
  return parameterReader(scope, table, "x", sourceOf("x", 0))([...table.rows()][0]);
}

test("an interval comes from the cell, from a half width, or from two bounds", () => {
  const expected = { mean: 5, low: 3, high: 7, count: 1 };
  for (const row of [
    { v: "5 ± 2 s" },
    { v: "5 s +- 2000 ms" },
    { v: "5 s", halfWidth: "2" },
    { v: 5, low: 3, high: 7 },
  ])
    assert.deepEqual(metricIn(row), expected);
  assert.deepEqual(metricIn({ v: 5, low: 3, high: "" }), { ...expected, low: null, high: null });
  assert.deepEqual(metricIn({ v: 0, low: -1, high: 0 }), { mean: 0, low: -1, high: 0, count: 1 });
});

test("a deviation and a count give Student's interval", () => {
  // For three degrees of freedom, t is 3.1824.
  near(Number(metricIn({ v: 9, stddev: 4, count: 4 }).high), 9 + 2 * 3.1824, 1e-4);
  near(Number(metricIn({ v: 9, stderr: 2, count: 4 }).low), 9 - 2 * 3.1824, 1e-4);
  assert.deepEqual(
    [metricIn({ v: 9, stddev: 4, count: 2 }).count, metricIn({ v: 9, count: 1 }).count],
    [2, 1],
  );
  assert.throws(() => metricIn({ v: 9, stddev: 4, count: 1 }), /integer >= 2/);
});

test("a cell that cannot be a measurement is rejected", () => {
  assert.throws(() => metricIn({ v: -0.5 }), /must be >= 0/);
  assert.throws(() => metricIn({ v: "5" }), /needs a unit.*--unit ms/);
  assert.throws(() => metricIn({ v: "5 ± 1 ± 2 s" }), /must be a number/);
  assert.throws(() => metricIn({ v: 5, low: 6, high: 7 }), /between its bounds 6 and 7/);
  assert.throws(() => metricIn({ v: 5, low: 3, high: 4 }), /between its bounds/);
});

test("a parameter takes the form of the swept value that it equals", () => {
  assert.equal(parameterOf("1000 us", ["1 ms", "2 ms"], "time"), "1 ms");
  assert.equal(parameterOf("3000 us", ["1 ms", "2 ms"], "time"), "3 ms");
  assert.equal(parameterOf("3 ms", [0.001], "time"), 0.003);
  assert.equal(parameterOf("1024", ["1 KiB"], "size"), "1 KiB");
  assert.equal(parameterOf("MultiPaxos", ["raft", "multi-paxos"], "one"), "multi-paxos");
  assert.equal(parameterOf("3.1", ["3.10"], "one"), "3.1");
  assert.equal(parameterOf("8", ["closed:4"], "one"), "closed:8");
  assert.deepEqual(
    ["yes", "OFF"].map((cell) => parameterOf(cell, [true], "one")),
    [true, false],
  );
  assert.throws(() => parameterOf("maybe", [true], "one"), /true or false/);
});

test("a value is typed with a readable unit, unless that would round it", () => {
  assert.deepEqual(
    [1e-4, 0.001234, 0.0012345, "any"].map((value) => typedValue(value, "time")),
    ["100us", "1.234ms", "0.0012345s", "any"],
  );
  assert.deepEqual([typedValue(0.1 + 0.2, "one"), typedValue(2000, "rate")], [0.3, 2000]);
});

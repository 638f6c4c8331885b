import assert from "node:assert/strict";
import { test } from "node:test";
import { dataTable } from "./data-table.ts";
import { format } from "./format.ts";
import { extremeOf, withMethods } from "./record-methods.ts";

const record = (estimate: number, state = "steady") =>
  withMethods(
    { estimate, low: estimate - 1, high: estimate + 1, prediction: 10, unit: "s", state },
    format.time,
  );
const [fast, close, slow] = [10, 11.5, 13].map((estimate) => record(estimate));
const overloaded = record(Number.NaN, "unstable");
const missing = record(Number.NaN);

test("records are ordered only if their confidence intervals are", () => {
  for (const other of [slow, 11.1, overloaded]) assert.ok(fast.isBelow(other) && !fast.isAbove(other));
  for (const other of [close, 10.5, 9.5, missing]) assert.ok(!fast.isBelow(other) && !fast.isAbove(other));
  assert.ok(overloaded.isAbove(slow) && !overloaded.isAbove(overloaded));
  assert.ok(fast.isBelow("1 min") && record(5) < fast);
  const throughput = { ...slow, unit: "1/s" };
  for (const other of ["20/s", throughput]) assert.throws(() => fast.isBelow(other), /compared value/);
});

test("a tolerance is relative to the other value", () => {
  assert.ok(slow.isWithin(0.31) && !slow.isWithin(0.29) && fast.isWithin(0.24, slow));
  assert.ok(!fast.isWithin(0.5, Infinity) && !missing.isWithin(1));
});

test("an overloaded point has the highest latency, and a missing estimate never wins", () => {
  const all = [missing, slow, overloaded, fast, missing];
  assert.equal(extremeOf(all, -1), fast);
  assert.equal(`${extremeOf(all, 1)}`, "∞ (overloaded)");
});

test("records and estimates can be formatted and tabulated", () => {
  assert.deepEqual([format.time(close, 2), format.percent({ mean: 0.5 })], ["12 s", "50%"]);
  assert.deepEqual(
    [0.9996, 0.999, 1].map((one) => format.percent(one)),
    ["99.96%", "99.9%", "100%"],
  );
  assert.deepEqual([format.list([3, 5, 9]), format.list([])], ["3, 5, and 9", "none"]);
  assert.deepEqual(
    dataTable([{ a: fast, b: missing }]).cells,
    dataTable([{ a: { mean: 10, low: 9, high: 11 }, b: null }]).cells,
  );
});

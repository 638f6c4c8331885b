import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { lastOf, parseRange, type Range, readCandidates } from "./candidates.ts";

const valuesOf = (range: Range, dimension?: "time") => readCandidates("test", "x", range, dimension).values;
const parsed = (text: string) => parseRange("test", "x", text);

test("two integers span a range, and other lists are sorted only if they are numeric", () => {
  assert.deepEqual(valuesOf([-1, 2]), [-1, 0, 1, 2]);
  assert.deepEqual(valuesOf([3, 3]), [3]);
  assert.deepEqual(valuesOf({ values: [10, 3] }), [3, 10]);
  assert.deepEqual(valuesOf([10, 3, 10, 5]), [3, 5, 10]);
  assert.deepEqual(valuesOf([7]), [7]);
  assert.deepEqual(readCandidates("test", "x", ["9", 1]), { name: "x", values: ["9", 1], isOrdered: false });
});

test("quantities and fractions follow the E96 series between their ends", () => {
  assert.deepEqual(valuesOf([100, 111], "time"), [100, 102, 105, 107, 110, 111]);
  assert.deepEqual(valuesOf([0.94, 1]), [0.94, 0.953, 0.976, 1]);
  assert.deepEqual(valuesOf([1, 1.049]), [1, 1.02, 1.049]);
  assert.deepEqual(valuesOf([1, 10], "time").length, 97);
});

test("empty, reversed, infinite, and huge ranges are rejected", () => {
  assert.throws(() => valuesOf([]), /must be a range/);
  assert.throws(() => valuesOf([2, 1]), /from low to high/);
  assert.throws(() => valuesOf([1, 2, Number.NaN]), /finite/);
  assert.throws(() => valuesOf([-1, 0.5]), /above 0/);
  assert.throws(() => valuesOf([0, 0.5]), /above 0/);
  assert.throws(() => valuesOf([5, 1_000_005]), /at most 1000000 values, got 1000001/);
  assert.deepEqual(valuesOf([1_000_000, 1_000_001]).length, 2);
});

test("text gives a range, a range with a step, or a list", () => {
  assert.deepEqual(parsed("10 ms : 1 s"), [[0.01, 1], "time"]);
  assert.deepEqual(parsed("2:10:3"), [{ values: [2, 5, 8] }, "one"]);
  near(Number(lastOf(parsed("0.1:0.3:0.1")[0])), 0.3);
  assert.deepEqual(parsed("7,3"), [{ values: [7, 3] }, "one"]);
  assert.deepEqual(parsed("3,2,1,0")[0], { values: [3, 2, 1, 0] });
  for (const text of ["Tokyo,Paris", "3,all", "a:b,c", "1 ms,2 ms", "1 ms,none"])
    assert.deepEqual(parsed(text), [{ values: text.split(",") }, "one"]);
});

test("text with one value, four parts, or a step that is not positive is rejected", () => {
  for (const text of ["5", "1:2:3:4", "1:5:0", "1:5:-1"])
    assert.throws(() => parsed(text), /must be FROM:TO/);
  assert.throws(() => parsed("0:1000000:1"), /got 1000001/);
});

test("the last value of an empty range is 0", () => {
  assert.deepEqual([lastOf([1, 9]), lastOf([])], [9, 0]);
});

test("a step that rounds past the end of a range is omitted", () => {
  assert.deepEqual(valuesOf([1, 1.0495]), [1, 1.02, 1.0495]);
});

test("a list may contain zero, but a range must consist of numbers", () => {
  assert.deepEqual(parsed("2,1,0")[0], { values: [2, 1, 0] });
  assert.throws(() => parsed("1:many"), /many/);
  assert.throws(() => valuesOf(5 as never), /must be a range/);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Dimension } from "../../core/units.ts";
import { axisOf, bracketText, chartAxis, quantityText, readSpans, type SearchRange } from "./axis.ts";

const span = (x: SearchRange) => readSpans("test", { x }, 1)[0];
const axis = (range: SearchRange, isInteger = false, dimension: Dimension = "one") =>
  axisOf(span(range), dimension, { grid: 3, refine: 4 }, (x) => !isInteger || Number.isInteger(x));

test("two values are the ends of a range, and anything else is a sorted list", () => {
  assert.deepEqual(span([0, "2 KiB"]), { name: "x", unit: "size", values: [0, 2048], isList: false });
  assert.deepEqual(span({ values: [10, 3, 10] }), {
    name: "x",
    unit: undefined,
    values: [3, 10],
    isList: true,
  });
  assert.deepEqual(span("3:7:2"), span({ values: [3, 5, 7] }));
  assert.equal(span({ values: [3, 5] }).isList, true);
  assert.equal(span("1ms:2ms").unit, "time");
});

test("the rate comes first, and only it needs no range", () => {
  assert.deepEqual(readSpans("test", { x: [1, 2], rate: "auto" }, 2), [
    { name: "rate", unit: undefined, values: [], isList: false },
    span([1, 2]),
  ]);
  assert.throws(() => span("auto"), /x needs a range/);
});

test("empty and infinite ranges, and a wrong number of them, are rejected", () => {
  assert.throws(() => span([2, 2]), /from low to high/);
  assert.throws(() => span([3, 2]), /from low to high/);
  assert.throws(() => span({ values: [2] }), /must be a range/);
  assert.throws(() => span([2, Number.POSITIVE_INFINITY]), /finite/);
  assert.throws(() => readSpans("test", {}, 2), /one or two parameters/);
  assert.throws(() => readSpans("test", { x: [1, 2], y: [1, 2] }, 1), /name one parameter/);
});

test("a positive range that spans a factor of 100 is logarithmic", () => {
  assert.deepEqual(axis([2, 200]).grid, [2, 20, 200]);
  assert.deepEqual(axis([2, 198]).grid, [2, 100, 198]);
  assert.deepEqual(axis([0, 200]).grid, [0, 100, 200]);
  assert.equal(axis([2, 20000]).between(2, 200), 20);
});

test("bisection ends below one and a half steps, and values keep only the digits that a step needs", () => {
  const { between, nearest } = axis([100, 900]);
  assert.deepEqual([between(200, 355), between(200, 345)], [280, null]);
  assert.deepEqual([50, 333, 337, 950].map(nearest), [100, 330, 340, 900]);
  assert.equal(axis([100, 400]).nearest(333.3), 333);
  assert.deepEqual([104, 896].map(axis([103, 897]).nearest), [103, 897]);
  assert.deepEqual([107, 893].map(axis([107, 893]).nearest), [107, 893]);
});

test("sizes and counts are integers, and short ranges resolve to neighbors", () => {
  assert.deepEqual(
    [axis([1, 2]), axis([1, 2], true), axis([1, 2], false, "size"), axis([1, 2.5], true)].map(({ nearest }) =>
      nearest(1.6),
    ),
    [1.6, 2, 2, 1.6],
  );
  const { between } = axis([20, 1020], true);
  assert.deepEqual(
    [between(30, 32), between(30, 31), axis([20, 1021], true).between(30, 32)],
    [31, null, null],
  );
});

test("a list is bisected by position", () => {
  const { grid, between, nearest } = axis({ values: [1, 2, 4, 8, 16, 32] });
  assert.deepEqual(grid, [1, 8, 32]);
  assert.deepEqual([between(1, 8), between(8, 32), between(8, 16)], [2, 16, null]);
  assert.deepEqual([5, 6, 7, 99].map(nearest), [4, 4, 8, 32]);
});

test("counts are written in full, and brackets with enough digits to differ", () => {
  assert.deepEqual(
    [quantityText(1234, "one"), quantityText(1.234, "one"), quantityText(1234, "rate")],
    ["1234", "1.23", "1230/s"],
  );
  assert.equal(bracketText(0.072041, 0.072012, "time"), "between 72.01 ms and 72.04 ms");
  assert.equal(chartAxis(axis([2048, 8192], true, "size")).unit, "KiB");
  assert.equal(chartAxis(axis([1, 2], false, "time")).unit, undefined);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { percentSpan, spanText } from "./span-text.ts";

test("negative intervals are rounded outward, with enough digits to distinguish their ends", () => {
  assert.deepEqual(spanText(-1.23456, -1.23412, "one"), "-1.2346 to -1.2341");
});

test("an interval that is only rounding noise is shown as one value", () => {
  for (const value of [-2, 2]) assert.deepEqual(spanText(value, value + 1e-9, "one"), String(value));
});

test("both ends of a fraction are shown as percentages", () => {
  assert.deepEqual(percentSpan(0.5012, 0.5058), "50.1% to 50.6%");
});

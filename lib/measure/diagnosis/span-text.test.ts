import assert from "node:assert/strict";
import { test } from "node:test";
import { spanText } from "./span-text.ts";

test("a formatted range contains its interval, and states a shared unit only once", () => {
  const cases: readonly (readonly [low: number, high: number, text: string])[] = [
    [0.0437, 0.04443, "43.7 to 44.5 ms"],
    [0.104, 0.114, "104 to 114 ms"],
    [0.98, 1.1, "980 ms to 1.1 s"],
    [1.23421, 1.23468, "1.2342 to 1.2347 s"],
    [-0.0021, 0.0034, "-3 to 4 ms"],
    [0.005, 0.005, "5 ms"],
  ];
  for (const [low, high, text] of cases) assert.equal(spanText(low, high, "time"), text);
  assert.equal(spanText(0.00012, 0.00034, "one"), "0.0001 to 0.0004");
});

test("an interval whose width is floating-point noise prints as one number", () => {
  assert.equal(spanText(99.99999999999997, 100.00000000000001, "one"), "100");
});

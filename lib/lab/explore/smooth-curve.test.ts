import assert from "node:assert/strict";
import { test } from "node:test";
import { smoothCurve } from "./smooth-curve.ts";

test("the curve passes through its points, preserves monotonicity, and is exact for straight lines", () => {
  const xs = [0, 1, 3, 4, 9];
  const ys = [2, 2.1, 5, 5, 40];
  const curve = smoothCurve(xs, ys);
  for (const [i, x] of xs.entries()) assert.ok(Math.abs(curve(x) - ys[i]) < 1e-12);
  let before = curve(0);
  for (let x = 0.05; x <= 9; x += 0.05) {
    const now = curve(x);
    assert.ok(now >= before - 1e-12, `the curve decreases before ${x}`);
    before = now;
  }
  const line = smoothCurve([0, 1, 5], [1, 3, 11]);
  for (const x of [0.3, 1.7, 4.9]) assert.ok(Math.abs(line(x) - (1 + 2 * x)) < 1e-12);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { releasedDimension } from "./released-conversion.ts";

test("times are converted within the bounds of version 0.3.0 only, and with a warning", (context) => {
  const warn = context.mock.method(console, "error", () => {});
  const dimensionOf = (...values: number[]) =>
    releasedDimension(
      values.map((rtt) => ({ rtt })),
      ["rtt"],
      "RTT (ms)",
    );
  assert.deepEqual(
    [dimensionOf(0.099, 9.9), dimensionOf(0.1, 9.9), dimensionOf(0.099, 10)],
    ["time", undefined, undefined],
  );
  assert.equal(warn.mock.callCount(), 1);
});

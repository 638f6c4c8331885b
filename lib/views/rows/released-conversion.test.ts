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

test("a changed estimate is not converted, and warns only if the label has another unit", (context) => {
  const warn = context.mock.method(console, "error", () => {});
  const rows = [{ estimate: 0.002, unit: "s" }];
  assert.equal(releasedDimension(rows, ["estimate"], "Latency (s)"), undefined);
  assert.equal(warn.mock.callCount(), 0);
  assert.equal(releasedDimension(rows, ["estimate"], "Latency (ms)"), undefined);
  assert.match(String(warn.mock.calls[0]?.arguments), /estimate was changed.*yUnit: "ms"/);
});

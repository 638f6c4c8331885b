import assert from "node:assert/strict";
import { test } from "node:test";
import { estimateCell } from "./estimate-tables.ts";
import { columnUnit } from "./text-table.ts";

test("a quantile with a wide, one-sided interval is written as a range", () => {
  const cellOf = (high: number): string =>
    estimateCell(
      { mean: 0.002, low: 0.002, high, halfWidth: high - 0.002, level: 0.95, n: 5 },
      { measure: "clientLatency", statistic: "p99" },
      columnUnit("time", [0.002]),
      [],
    );
  assert.deepEqual([0.0022, 0.1].map(cellOf), ["2.00 ± 0.20", "2 (2 to 100)"]);
});

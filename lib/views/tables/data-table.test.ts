/** Checks the units and the rounding of tables of computed values. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { dataTable } from "./data-table.ts";

test("each column is converted to the unit in its heading", () => {
  const rows = [
    { name: "a", "wait [ms]": { mean: 0.01234, low: 0.01178, high: 0.0129 }, "lost [%]": 0.056, n: 12345.6 },
    { name: "b", "wait [ms]": 2.5, "lost [%]": { mean: 0, low: 0, high: 0.00076 }, "cost [$]": 1.2345 },
  ];
  const table = dataTable(rows, { notes: ["Two runs."] });
  assert.deepEqual(table.cells, [
    ["a", "12.34 ± 0.56", "5.6", "12346", "–"],
    ["b", "2500", "none seen; at most 0.076%", "–", "1.23"],
  ]);
  assert.deepEqual(table.toJSON(), rows);
  assert.match(table.html(), /<td style="text-align:left">a<\/td>.*Two runs\./s);
});

test("an empty table and an infinite value are rejected, and NaN is a dash", () => {
  assert.throws(() => dataTable([]), /dataTable: rows must be a list of at least one object/);
  assert.throws(() => dataTable([{ wait: Infinity }]), /dataTable: column "wait" must hold .* got Infinity/);
  assert.deepEqual(dataTable([{ wait: Number.NaN }]).cells, [["–"]]);
});

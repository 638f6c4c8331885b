/** Checks the units and the rounding of tables of computed values. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { rowTable } from "../rows/row-table.ts";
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

test("a name that resembles an interval stays whole in CSV", () => {
  const names = ["Quorum (2, 3)", "link (Paris to Tokyo)", "3 (2, 2)", "a ± b"];
  const [header, ...rows] = dataTable(names.map((config) => ({ config })))
    .csv()
    .trimEnd()
    .split("\r\n");
  assert.deepEqual([header, ...rows.map((row) => row.replaceAll('"', ""))], ["config", ...names]);
});

test("distinct numbers look distinct, and CSV has all their digits", () => {
  const rows = [
    { availability: 0.9997, count: 1000.25, share: 1 / 3 },
    { availability: 0.99999, count: 1000.4, share: 0.3 },
    { availability: 0.9999997, count: 7, share: 0.1 + 0.2 },
  ];
  for (const table of [dataTable(rows), rowTable(rows)]) {
    assert.deepEqual(
      table.cells.map(([availability]) => availability),
      ["0.9997", "0.99999", "0.9999997"],
    );
    assert.deepEqual(
      table.cells.slice(1).map((row) => row.slice(1)),
      [
        ["1000.4", "0.3"],
        ["7", "0.3"],
      ],
    );
    assert.deepEqual(
      table.csv().trimEnd().split("\r\n").slice(1),
      rows.map((row) => Object.values(row).join()),
    );
  }
});

test("a table in LaTeX names the fonts that its text needs", () => {
  const latex = (city: string): string => dataTable([{ city }]).latex();
  assert.match(latex("Москва"), /^% The document needs \\usepackage\[T2A\]\{fontenc\} for М/);
  assert.match(latex("東京"), /^% The document needs LuaLaTeX.* for 東 京/);
  assert.doesNotMatch(latex("São Paulo ± 5 µs"), /needs/);
});

test("nines never read as 1 or as 100%, whatever else their column has", () => {
  const rows = [
    { availability: 0.99999, percent: 99.9999, share: 1 - 1e-15 },
    { availability: 0.999, percent: 12.5, share: 0.5 },
  ];
  for (const table of [dataTable, rowTable])
    for (const some of [rows, rows.slice(0, 1)])
      assert.deepEqual(table(some).cells[0], ["0.99999", "99.9999", "1"]);
});

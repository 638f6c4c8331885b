import assert from "node:assert/strict";
import { test } from "node:test";
import { skippedCells } from "./skipped-cells.ts";

const skipped = (...sources: readonly string[]): string[] =>
  [...skippedCells(sources.map((source, i) => ({ id: String(i), source })))].map(
    ([id, name]) => `${id} ${name}`,
  );

test("a cell that only saves a result holds up no other cell", () => {
  assert.deepEqual(skipped("const r = run()", 'await r.export("a"); print(1)', "r.plot()"), ["1 null"]);
});

test("a cell is skipped if a skipped one defines or changes its variables", () => {
  assert.deepEqual(skipped('const r = run(); await r.table().save("t.csv")', "const s = r.rows", "s", "1"), [
    "0 null",
    "1 r",
    "2 s",
  ]);
  assert.deepEqual(skipped("const all = []", 'all.push(1); fs.appendFileSync("a", "b")', "all"), [
    "1 null",
    "2 all",
  ]);
});

test("comments, strings, and the calls of a simulated process write no files", () => {
  assert.deepEqual(
    skipped('// chart.save("a")', '"chart.save(a)"', "function* job() { yield* store.save(1); }"),
    [],
  );
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { hindrancesOf } from "./skipped-cells.ts";

/** Cells that call `keep` have written a file, and those that call `load` have read one. */
function skipped(...sources: readonly string[]): string[] {
  const cells = sources.map((source, i) => ({
    id: String(i),
    source,
    ...(source.includes("keep(") && { writes: true as const }),
    files: { [source.includes("load(") ? "a.json" : "a.ts"]: "" },
  }));
  return [...hindrancesOf(cells)].map(([id, why]) => `${id} ${why.is === "needs" ? why.name : why.is}`);
}

test("a function's writes count, and all results from a file below them may lag", () => {
  assert.deepEqual(skipped("const r = load()", "keep(r); 1", "const l = load()", "l", "r"), [
    "1 writes",
    "2 lags",
    "3 lags",
  ]);
});

test("a cell that only saves a result holds up no other cell", () => {
  assert.deepEqual(skipped("const r = run()", 'await r.export("a"); print(1)', "r.plot()"), ["1 writes"]);
});

test("a cell is skipped if a skipped one defines or changes its variables", () => {
  assert.deepEqual(skipped('const r = run(); await r.table().save("t.csv")', "const s = r.rows", "s", "1"), [
    "0 writes",
    "1 r",
    "2 s",
  ]);
  assert.deepEqual(skipped("const all = []", 'all.push(1); fs.appendFileSync("a", "b")', "all"), [
    "1 writes",
    "2 all",
  ]);
});

test("comments, strings, and the calls of a simulated process write no files", () => {
  assert.deepEqual(
    skipped('// chart.save("a")', '"chart.save(a)"', "function* job() { yield* store.save(1); }"),
    [],
  );
});

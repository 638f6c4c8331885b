import assert from "node:assert/strict";
import { test } from "node:test";
import { StaleCellTracker } from "./stale-cells.ts";

const parameters = (nodes: number): string =>
  `let nodes = ${nodes};\nexports.nodes = nodes;\nlet seed = 1;\nexports.seed = seed;`;
const NONE = {};
const counts = (cells: StaleCellTracker, state = ""): number[] =>
  cells.old(() => state).map(({ count }) => count);

test("rerunning a cell with different code makes its dependents stale, transitively", () => {
  const old = new StaleCellTracker();
  old.recordRun("a", 1, parameters(5), NONE);
  old.recordRun("b", 2, "const r = exports.run(exports.nodes);\nexports.r = r;", NONE);
  old.recordRun("c", 3, "exports.tsLastExpr = exports.r.plot();", NONE);
  old.recordRun("d", 4, "exports.tsLastExpr = 1 + 1;", NONE);
  assert.deepEqual(counts(old), []);
  old.recordRun("a", 5, parameters(5), NONE);
  assert.deepEqual(counts(old), [], "rerunning the same code changes nothing");
  old.recordRun("a", 6, parameters(7), NONE);
  assert.deepEqual(counts(old), [2, 3]);
  old.recordRun("c", 7, "exports.tsLastExpr = exports.r.plot();", NONE);
  assert.deepEqual(counts(old), [2, 7], "it is still stale, because its input is");
  old.recordRun("b", 8, "const r = exports.run(exports.nodes);\nexports.r = r;", NONE);
  assert.deepEqual(counts(old), [7]);
  old.recordRun("c", 9, "exports.tsLastExpr = exports.r.plot();", NONE);
  assert.deepEqual(counts(old), []);
});

test("redefining a name in another cell makes nothing stale, but a changed input file does", () => {
  const old = new StaleCellTracker();
  old.recordRun("a", 1, "const r = 1;\nexports.r = r;", NONE);
  old.recordRun("b", 2, "exports.tsLastExpr = exports.r;", NONE);
  old.recordRun("c", 3, "const r = 2;\nexports.r = r;", NONE);
  assert.deepEqual(counts(old), []);
  old.recordRun("d", 4, "const rows = exports.read();\nexports.rows = rows;", { "rows.csv": "1" });
  old.recordRun("e", 5, "exports.tsLastExpr = exports.rows.length;", NONE);
  old.recordRun("d", 6, "const rows = exports.read();\nexports.rows = rows;", { "rows.csv": "2" });
  assert.deepEqual(counts(old, "2"), [5]);
  assert.deepEqual(counts(old, "3"), [5, 6], "the file has changed again since it was read");
});

test("the readers of a deleted cell are stale until they are rerun", () => {
  const old = new StaleCellTracker();
  old.recordRun("a", 1, parameters(5), NONE);
  old.recordRun("b", 2, "exports.tsLastExpr = exports.nodes;", NONE);
  old.forget("a");
  assert.deepEqual(counts(old), [2]);
  old.recordRun("b", 3, "exports.tsLastExpr = exports.nodes;", NONE);
  assert.deepEqual(counts(old), []);
});

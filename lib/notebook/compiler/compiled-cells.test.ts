/** A cached cell is valid only for the same text, earlier declarations, and type dependencies. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { type CompiledCell, CompiledCells } from "./compiled-cells.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-cells-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const types = join(folder, "types.d.ts");

function write(text: string): void {
  writeFileSync(types, text);
  const before = new Date(Date.now() - 60_000);
  utimesSync(types, before, before);
}
write("declare const a: number;");

const BEFORE = "declare let x: number;";
const compile = (text: string): CompiledCell => ({
  prepared: {
    lastLine: 1,
    code: text,
    endsInAssignment: false,
    awaitsAtTop: false,
    importsFiles: false,
    disposables: [],
  },
  result: text === "wrong" ? { diagnostics: [{} as never] } : { output: `js of ${text}`, diagnostics: [] },
});

/** Looks a cell up as a fresh kernel would. Returns its output and whether it had to be compiled. */
function ask(text: string, { keptIn = join(folder, "kept"), isOwn = false } = {}) {
  const cells = new CompiledCells(folder, keptIn, () => (isOwn ? undefined : [types]));
  const kept = cells.find(BEFORE, text);
  if (kept === undefined) cells.keep(BEFORE, text, compile(text));
  return { output: (kept ?? compile(text)).result.output, compiled: kept === undefined };
}

test("a cell is compiled once, and again after one of its type dependencies changes", () => {
  assert.deepEqual(ask("x"), { output: "js of x", compiled: true });
  assert.deepEqual(ask("x"), { output: "js of x", compiled: false });
  assert.equal(ask("x + 1").compiled, true);
  write("declare const a: string;");
  assert.equal(ask("x").compiled, true);
  assert.equal(ask("x").compiled, false);
  rmSync(types);
  assert.equal(ask("x").compiled, true);
  write("declare const a: string;");
});

test("does not cache cells that fail to compile or that import the user's files", () => {
  for (const time of [1, 2]) {
    assert.equal(ask("wrong").compiled, true, `time ${time}`);
    assert.equal(ask("own", { isOwn: true }).compiled, true, `time ${time}`);
  }
});

test("tolerates truncated cache files, concurrent kernels, and an unwritable cache", () => {
  ask("half");
  for (const name of readdirSync(join(folder, "kept"))) {
    const path = join(folder, "kept", name);
    writeFileSync(path, readFileSync(path).subarray(0, 40));
  }
  assert.deepEqual(ask("half"), { output: "js of half", compiled: true });
  assert.equal(ask("half").compiled, false);
  const keptIn = join(folder, "together");
  const [first, second] = [1, 2].map(() => new CompiledCells(folder, keptIn, () => [types]));
  for (const cells of [first, second]) assert.equal(cells.find(BEFORE, "x"), undefined);
  for (const cells of [first, second]) cells.keep(BEFORE, "x", compile("x"));
  assert.equal(second.find(BEFORE, "x")?.result.output, "js of x");
  assert.deepEqual(
    readdirSync(keptIn).filter((name) => !name.endsWith(".json")),
    [],
  );
  // Use a file as the cache folder, so that it is unwritable even for root.
  assert.equal(ask("x", { keptIn: types }).compiled, true);
});

import assert from "node:assert/strict";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { copyDurably, copyTree, renameIfFree } from "./copy.ts";

/** Creates a folder with the files `a` and `b`, and applies the test's mocks. Returns a resolver of paths in it. */
function folderFor(t: TestContext): (name: string) => string {
  const folder = fs.mkdtempSync(join(tmpdir(), "protolab-copy-"));
  for (const name of "ab") fs.writeFileSync(join(folder, name), name);
  syncBuiltinESMExports();
  t.after(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
    fs.rmSync(folder, { recursive: true });
  });
  return (name) => join(folder, name);
}

test("the copy of a read-only file is flushed through a handle that may write, as Windows requires", (t) => {
  const flush = t.mock.method(fs, "fsyncSync", (file: number) => fs.writeSync(file, "a", 0));
  const at = folderFor(t);
  fs.utimesSync(at("a"), 1000, 1000);
  fs.chmodSync(at("a"), 0o444);
  copyDurably(at("a"), at("new/a"));
  assert.equal(flush.mock.calls[0].result, 1);
  assert.equal(fs.statSync(at("new/a")).mode, fs.statSync(at("a")).mode);
  flush.mock.mockImplementation(() => 0);
  copyDurably(at("a"), at("c"));
  assert.equal(fs.statSync(at("c")).mtimeMs, 1e6);
  assert.throws(() => copyDurably(at("a"), at("b")), { code: "EEXIST" });
});

test("a folder is copied although cpSync does nothing, as for an accented path on Windows", (t) => {
  t.mock.method(fs, "cpSync", () => {});
  const at = folderFor(t);
  copyTree(at("a"), at("from/inner/a"));
  copyTree(at("from"), at("étude"));
  assert.equal(fs.readFileSync(at("étude/inner/a"), "utf8"), "a");
});

for (const hasLinks of [true, false])
  test(`a rename replaces nothing, ${hasLinks ? "with" : "without"} hard links`, (t) => {
    if (!hasLinks) t.mock.method(fs, "linkSync", () => assert.fail("EPERM"));
    const at = folderFor(t);
    fs.symlinkSync(at("nowhere"), at("link"));
    assert.deepEqual(
      ["b", "link", "c"].map((name) => renameIfFree(at("a"), at(name))),
      [false, false, true],
    );
    assert.deepEqual(fs.readdirSync(at("")), ["b", "c", "link"]);
    assert.deepEqual(
      [..."bc"].map((name) => fs.readFileSync(at(name), "utf8")),
      [..."ba"],
    );
  });

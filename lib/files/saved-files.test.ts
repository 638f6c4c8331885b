import assert from "node:assert/strict";
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { scratchFolder } from "../../scripts/tests/laws/laws.fixture.ts";
import { BACKUPS, checksumBeforeReading, saveDocument, saveFile } from "./output-folder.ts";

test("an unedited file is copied only if another source replaces it", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-sources-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const save = (text: string, path: string): void =>
    saveFile(join(folder, "n.html"), text, () => {}, { source: { path } });
  save("first", "a/n.ipynb");
  save("second", "a/n.ipynb");
  assert.equal(existsSync(join(folder, BACKUPS)), false);
  save("other", "b/n.ipynb");
  assert.equal(readFileSync(join(folder, BACKUPS, "1", "n.html"), "utf8"), "second");
});

test("an unknown file is copied only if it differs from the new one", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-sources-"));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const name of ["same", "other"]) {
    writeFileSync(join(folder, name), name);
    saveFile(join(folder, name), "same", () => {});
    assert.equal(existsSync(join(folder, BACKUPS)), name === "other");
  }
});

test("the same bytes of a file are backed up once, for as long as that backup has them", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-sources-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const notes: string[] = [];
  const save = (result: string): void =>
    saveFile(join(folder, "n"), result, (line) => notes.push(line), { result });
  const copy = (number: number): string => join(folder, BACKUPS, `${number}`, "n");
  for (const result of "ababcb") save(result);
  writeFileSync(copy(2), "x");
  save("a");
  assert.deepEqual(
    notes,
    [1, 2, 1, 2, 3, 4].map((number) => `Note: the previous n is now ${copy(number)}`),
  );
  assert.deepEqual(
    [1, 2, 3, 4].map((number) => readFileSync(copy(number), "utf8")),
    [..."axcb"],
  );
});

test("a document is replaced in silence only if it is unchanged since it was read", (t) => {
  const folder = scratchFolder(t);
  const file = join(folder, "n");
  const notes: string[] = [];
  const save = (text: string, read: string | null): unknown =>
    saveDocument(file, text, read, (line) => notes.push(line));
  save("first", null);
  save("second", checksumBeforeReading(file));
  assert.deepEqual([notes, readdirSync(folder)], [[], ["n"]]);
  const read = checksumBeforeReading(file);
  writeFileSync(file, "edit");
  save("third", read);
  save("fourth", null);
  const copies = ["1", "2"].map((number) => join(folder, BACKUPS, number, "n"));
  assert.deepEqual(notes, [
    `Note: n changed after it was read, and that version is now ${copies[0]}`,
    `Note: the previous n is now ${copies[1]}`,
  ]);
  assert.deepEqual(
    [...copies, file].map((path) => readFileSync(path, "utf8")),
    ["edit", "third", "fourth"],
  );
});

test("a replaced file keeps its permissions, and a linked document keeps its link", (t) => {
  const folder = scratchFolder(t);
  const target = join(folder, "target");
  const link = join(folder, "link");
  saveFile(target, "first");
  chmodSync(target, 0o600);
  saveFile(target, "second");
  symlinkSync(target, link);
  assert.equal(saveDocument(link, "third", checksumBeforeReading(link)), undefined);
  assert.deepEqual(
    [lstatSync(link).isSymbolicLink(), statSync(target).mode & 0o777, readFileSync(target, "utf8")],
    [true, 0o600, "third"],
  );
});

test("a failed write names the requested path, and leaves no temporary file", (t) => {
  const folder = scratchFolder(t);
  saveDocument(join(folder, "sub", "file"), "kept", null);
  const inFile = join(folder, "sub", "file", "x");
  assert.throws(() => saveFile(inFile, "y"), { code: "EEXIST", path: inFile });
  assert.throws(() => saveFile(join(folder, "sub"), "y"), { code: "EISDIR" });
  assert.deepEqual(readdirSync(folder, { recursive: true }), ["sub", join("sub", "file")]);
});

test("a saved file keeps its link, even if the target does not exist yet", (t) => {
  const folder = scratchFolder(t);
  writeFileSync(join(folder, "old.csv"), "mine");
  for (const target of ["old.csv", "paper/new.csv"]) {
    const link = join(folder, `to-${target.length}.csv`);
    symlinkSync(target, link);
    saveFile(link, "table", () => {});
    assert.deepEqual(
      [lstatSync(link).isSymbolicLink(), readFileSync(join(folder, target), "utf8")],
      [true, "table"],
    );
  }
  assert.equal(readFileSync(join(folder, BACKUPS, "1", "old.csv"), "utf8"), "mine");
});

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { BACKUPS, saveFile } from "./output-folder.ts";

test("an unedited file is copied only if another source replaces it", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-sources-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const save = (text: string, result: string): void =>
    saveFile(join(folder, "n.html"), text, () => {}, { result });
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

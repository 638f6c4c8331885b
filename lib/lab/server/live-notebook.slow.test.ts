import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { after, test } from "node:test";
import { joined, notebookText, readNotebook } from "../../notebook/notebook-file.ts";
import { codeCells } from "../app/app-page.ts";
import { notebooksIn } from "./folder.ts";
import { LiveNotebook } from "./live-notebook.ts";
import { SHIPPED } from "./notebook-list.ts";
import { viewOf } from "./notebook-view.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-live-"));
after(() => rmSync(folder, { recursive: true, force: true }));

test("every shipped notebook is saved unchanged, even after a cell is deleted and restored", () => {
  const shipped = notebooksIn(SHIPPED ?? "");
  assert.ok(shipped.length > 20);
  for (const path of shipped) {
    const file = join(folder, basename(path));
    copyFileSync(path, file);
    const live = new LiveNotebook(file, () => {});
    const { notebook, seen } = live.read();
    const cells = notebook.cells.map(({ id, cell_type: type, source }) => ({
      id,
      type,
      source: joined(source),
    }));
    assert.equal(live.save(cells, seen), seen);
    assert.equal(readFileSync(file, "utf8"), readFileSync(path, "utf8"), path);
    const without = live.save([{ ...cells[0], source: "# Other" }, ...cells.slice(2)], seen);
    assert.equal(readNotebook(file).cells.length, cells.length - 1);
    live.save(cells, without);
    assert.equal(readFileSync(file, "utf8"), notebookText(notebook), path);
  }
});

test("the out-of-date flag is saved in the file, and removed by a later save without it", () => {
  const file = join(folder, "old.ipynb");
  copyFileSync(notebooksIn(SHIPPED ?? "")[0], file);
  const before = readFileSync(file, "utf8");
  const live = new LiveNotebook(file, () => {});
  const { notebook, seen } = live.read();
  const cells = notebook.cells.map(({ id, cell_type: type, source }) => ({
    id,
    type,
    source: joined(source),
  }));
  const old = cells.map(({ type }) => type).lastIndexOf("code");
  const marked = live.save(
    cells.map((cell, i) => ({ ...cell, outOfDate: i >= old })),
    seen,
  );
  const views = viewOf(readNotebook(file), folder);
  assert.deepEqual(
    views.map(({ outOfDate }) => outOfDate),
    cells.map((_, i) => i === old),
  );
  live.save(cells, marked);
  assert.equal(readFileSync(file, "utf8"), before);
});

test("unsaved outputs are out of date only if other code made them, and an app skips a cell that wrote", async (t) => {
  const live = new LiveNotebook(join(folder, "slid.ipynb"), () => {});
  t.after(() => live.end());
  live.save([{ id: "a", type: "code", source: "1" }], null);
  for (const code of ["1", "2"]) {
    await live.run("a", code);
    assert.equal(viewOf(live.read().notebook, folder)[0].outOfDate, code === "2");
  }
  assert.equal(codeCells(live.read().notebook).length, 1);
  await live.run("a", 'import { writeFileSync as keep } from "node:fs"; keep("kept.txt", "1")');
  assert.deepEqual(codeCells(live.read().notebook), []);
});

import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { after, test } from "node:test";
import { type CodeCell, notebookText, readNotebook } from "../../notebook/notebook-file.ts";
import { codeCells } from "../app/app-page.ts";
import type { WrittenCell } from "../messages.ts";
import { notebooksIn } from "./folder.ts";
import { LiveKernel } from "./live-kernel.ts";
import { SHIPPED } from "./notebook-list.ts";
import { readBased, saveNotebook } from "./notebook-store.ts";
import { headOf, notebookOf, resultOf, viewOf } from "./notebook-view.ts";
import { RecoveryCopies } from "./recovery-copies.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-store-"));
after(() => rmSync(folder, { recursive: true, force: true }));

/** Opens a notebook as a page does, and returns its cells and a function that saves cells. */
function open(file: string): { cells: WrittenCell[]; save: (cells: readonly WrittenCell[]) => void } {
  let { notebook, seen } = readBased(file);
  const head = headOf(notebook);
  return {
    cells: JSON.parse(JSON.stringify(viewOf(notebook, folder))),
    save: (cells) => {
      ({ seen } = saveNotebook(file, notebookOf({ head, cells, seen }), seen));
    },
  };
}

/** Returns a code cell that has printed `text`. */
function printing(id: string, source: string, text: string, ranSource = source): WrittenCell {
  const run = { source: ranSource, count: 1, files: {}, writes: false };
  return {
    id,
    type: "code",
    source,
    result: resultOf(run, [{ output_type: "stream", name: "stdout", text }]),
  };
}

function create(name: string, ...cells: readonly WrittenCell[]): string {
  const file = join(folder, name);
  saveNotebook(file, notebookOf({ head: "", cells, seen: null }), null);
  return file;
}

test("every shipped notebook is saved unchanged, even after a cell is deleted and restored", () => {
  const shipped = notebooksIn(SHIPPED ?? "");
  assert.ok(shipped.length > 20);
  for (const path of shipped) {
    const file = join(folder, basename(path));
    copyFileSync(path, file);
    const { cells, save } = open(file);
    save(cells);
    assert.equal(readFileSync(file, "utf8"), readFileSync(path, "utf8"), path);
    save([{ ...cells[0], source: "# Other" }, ...cells.slice(2)]);
    assert.equal(readNotebook(file).cells.length, cells.length - 1);
    save(cells);
    assert.equal(readFileSync(file, "utf8"), notebookText(readNotebook(path)), path);
  }
});

test("a save keeps another tool's metadata, attachments, and spelling of numbers", () => {
  const file = create("foreign.ipynb");
  const cells = `[{"cell_type": "markdown", "id": "a", "metadata": {"zoom": 1.0}, "source": "", "own": 1,
    "attachments": {"a.png": {"image/png": "AA=="}}},
    {"cell_type": "code", "id": "b", "metadata": {}, "source": "", "execution_count": 1,
    "outputs": [{"output_type": "display_data", "metadata": {}, "data": {"application/json": [7e-05]}}]}]`;
  writeFileSync(file, readFileSync(file, "utf8").replace("[]", cells));
  const expected = notebookText(readNotebook(file));
  const page = open(file);
  page.save([]);
  page.save(page.cells);
  assert.equal(readFileSync(file, "utf8"), expected);
  assert.match(expected, /"zoom": 1\.0[\s\S]*7e-05/);
});

test("the mark follows the page, and outputs of other code are marked by default", () => {
  const file = create("old.ipynb", printing("a", "6 * 7", "42"), printing("b", "6 * 9", "42", "6 * 7"));
  const marks = (): unknown[] => open(file).cells.map(({ outOfDate }) => outOfDate);
  assert.deepEqual(marks(), [false, true]);
  const before = readFileSync(file, "utf8");
  const { cells, save } = open(file);
  save(cells.map((cell) => ({ ...cell, outOfDate: true })));
  assert.deepEqual(marks(), [true, true]);
  save(cells);
  assert.equal(readFileSync(file, "utf8"), before);
});

test("an output of 20 MB is saved and read back", () => {
  const text = "x".repeat(20_000_000);
  const [{ outputs }] = readNotebook(create("big.ipynb", printing("a", "1", text))).cells as CodeCell[];
  assert.ok("text" in outputs[0] && outputs[0].text[0] === text);
});

test("a run goes into its page's recovery copy, marked if other code made it, and an app skips a cell that wrote", async (t) => {
  const file = create("ran.ipynb", { id: "a", type: "code", source: "1" });
  const before = readFileSync(file, "utf8");
  const copies = new RecoveryCopies(file);
  const live = new LiveKernel(
    { path: file },
    () => {},
    (...run) => copies.addRun(...run),
  );
  t.after(() => live.end());
  const kept = () => copies.read("one")?.notebook ?? assert.fail("no copy");
  for (const code of ["1", "2"]) {
    await live.run({ cells: [{ id: "a", source: code }], page: "one" });
    const [{ html, outOfDate }] = viewOf(kept(), folder);
    assert.deepEqual([html.includes(`>${code}<`), outOfDate], [true, code === "2"]);
  }
  assert.equal(codeCells(kept()).length, 1);
  await live.run({
    cells: [{ id: "a", source: 'import { writeFileSync as keep } from "node:fs"; keep("kept.txt", "1")' }],
    page: "one",
  });
  assert.deepEqual(codeCells(kept()), []);
  assert.equal(readFileSync(file, "utf8"), before);
  assert.throws(() => copies.read("../one"), /page must be/);
  saveNotebook(file, kept(), null);
  assert.deepEqual(copies.list(), [], "a copy that equals the file is not offered");
});

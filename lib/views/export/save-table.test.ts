import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { saveFile } from "../../files/output-folder.ts";
import { saveTable } from "./save-table.ts";

test("a table that changes a file of an export names the rest of that export", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-table-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const notes = t.mock.method(console, "error", () => {});
  const sources = { "rows.csv": "a", "table.tex": "a", "figures/x.svg": "a", "figures/y.svg": "b" };
  for (const [name, result] of Object.entries(sources))
    saveFile(join(folder, name), "1\n", assert.fail, { result });
  await saveTable(join(folder, "mine.csv"), "2");
  assert.equal(notes.mock.callCount(), 0);
  await saveTable(join(folder, "rows.csv"), "2");
  assert.match(String(notes.mock.calls[0]?.arguments[0]), /stale: figures\/x\.svg and table\.tex$/);
});

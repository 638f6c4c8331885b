import assert from "node:assert/strict";
import { chmodSync, statSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { scratchFolder } from "../../../scripts/tests/laws/laws.fixture.ts";
import { writeNotebook } from "../../notebook/notebook-file.fixture.ts";
import { emptyNotebook, sweepNotebook } from "../explore/explored-notebook.ts";
import { fileHolds, readBased, saveNotebook } from "./notebook-store.ts";

function fileWith(context: TestContext, mode: number): string {
  const file = join(scratchFolder(context), "mine.ipynb");
  writeNotebook(file, emptyNotebook());
  chmodSync(file, mode);
  return file;
}

const modeOf = (file: string): number => statSync(file).mode & 0o777;

test("a saved notebook keeps its permissions", (context) => {
  for (const mode of [0o600, 0o666]) {
    const file = fileWith(context, mode);
    saveNotebook(file, sweepNotebook(), readBased(file).seen);
    assert.deepEqual([modeOf(file), fileHolds(file, sweepNotebook())], [mode, true]);
  }
});

test("a read-only notebook is replaced only on request, after a copy", (context) => {
  const file = fileWith(context, 0o444);
  assert.throws(() => saveNotebook(file, sweepNotebook(), readBased(file).seen), {
    status: 409,
    message: /read-only/,
  });
  assert.ok(fileHolds(file, emptyNotebook()));
  assert.ok(saveNotebook(file, sweepNotebook(), null).backup);
  assert.deepEqual([modeOf(file), fileHolds(file, sweepNotebook())], [0o444, true]);
});

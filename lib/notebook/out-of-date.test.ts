import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { statesOf } from "./kernel/read-files.ts";
import { writeNotebook } from "./notebook-file.fixture.ts";
import { type CodeCell, readNotebook } from "./notebook-file.ts";
import { hasOldOutputs, withFiles, withMark } from "./out-of-date.ts";
import { notebookReport } from "./report/report.ts";

test("the out-of-date marker survives saving, regardless of key order and number formatting", () => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-marks-"));
  const path = join(folder, "a.ipynb");
  const data = { "text/plain": "1\n2", "application/json": { z: 1e-7, a: [1e21, 0.5] } };
  const cell: CodeCell = {
    cell_type: "code",
    id: "a",
    source: "1",
    execution_count: 1,
    metadata: {},
    outputs: [{ output_type: "execute_result", metadata: {}, data, execution_count: 1 }],
  };
  const saved = (isOld: boolean): boolean => {
    const kernelspec = { name: "protolab", display_name: "Protolab", language: "typescript" };
    const cells = [withMark(cell, isOld)];
    writeNotebook(path, { nbformat: 4, nbformat_minor: 5, metadata: { kernelspec }, cells });
    return hasOldOutputs(readNotebook(path));
  };
  try {
    assert.deepEqual([saved(true), saved(false)], [true, false]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("a report flags outputs whose input file has changed", () => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-inputs-"));
  const rows = join(folder, "rows.csv");
  writeFileSync(rows, "1");
  const cell: CodeCell = {
    cell_type: "code",
    id: "a",
    source: "1",
    execution_count: 1,
    metadata: {},
    outputs: [{ output_type: "stream", name: "stdout", text: "1" }],
  };
  const cells = [withFiles(cell, { files: statesOf([rows], folder) })];
  const isMarked = (): boolean =>
    notebookReport({ nbformat: 4, nbformat_minor: 5, metadata: {}, cells }, { folder }).includes(
      "Parts of this page are out of date",
    );
  try {
    assert.equal(isMarked(), false);
    writeFileSync(rows, "2");
    assert.equal(isMarked(), true);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

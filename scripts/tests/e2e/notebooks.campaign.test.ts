/**
 * Checks that every bundled notebook runs, that its claims hold, and that its saved text output is current.
 */
import assert from "node:assert/strict";
import { resolve } from "node:path";
import { test } from "node:test";
import { readNotebook } from "../../../lib/notebook/notebook-file.ts";
import { runNotebook } from "../../../lib/notebook/notebook-run.ts";
import { findingsOf } from "../../../lib/notebook/summary-outputs.ts";
import { notebookFiles } from "../../tools/test-runner/test-files.ts";
import { printedBy, RERUN } from "./notebook-outputs.fixture.ts";

for (const file of notebookFiles())
  test(file, async () => {
    const { ok, failedCell, notebook } = await runNotebook(resolve(file));
    assert.ok(ok, `${file}: ${JSON.stringify(failedCell)}`);
    const shipped = printedBy(readNotebook(file));
    assert.deepEqual(findingsOf(notebook), findingsOf(readNotebook(file)), RERUN);
    assert.ok(shipped.length > 0, "the notebook must have saved outputs");
    assert.deepEqual(printedBy(notebook), shipped, RERUN);
  });

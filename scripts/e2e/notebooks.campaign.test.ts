/**
 * Checks that every bundled notebook runs, that its claims hold, and that its saved text output is current.
 */
import assert from "node:assert/strict";
import { resolve } from "node:path";
import { test } from "node:test";
import { type CodeCell, joined, readNotebook } from "../../lib/notebook/notebook-file.ts";
import { runNotebook } from "../../lib/notebook/notebook-run.ts";
import { findingsOf } from "../../lib/notebook/summary-outputs.ts";
import { notebookFiles } from "../test-runner/test-files.ts";

const RERUN = "the output changed: rerun the notebook with --in-place and review the difference";

/** Returns the standard output of a notebook's cells, in order. */
const printedBy = (cells: ReturnType<typeof readNotebook>["cells"]): string[] =>
  cells
    .filter((cell): cell is CodeCell => cell.cell_type === "code")
    .flatMap(({ outputs }) =>
      outputs.flatMap((one) =>
        one.output_type === "stream" && one.name === "stdout" ? [joined(one.text)] : [],
      ),
    );

for (const file of notebookFiles())
  test(file, async () => {
    const { ok, failedCell, notebook } = await runNotebook(resolve(file));
    assert.ok(ok, `${file}: ${JSON.stringify(failedCell)}`);
    const shipped = printedBy(readNotebook(file).cells);
    assert.deepEqual(findingsOf(notebook), findingsOf(readNotebook(file)), RERUN);
    assert.ok(shipped.length > 0, "the notebook must have saved outputs");
    assert.deepEqual(printedBy(notebook.cells), shipped, RERUN);
  });

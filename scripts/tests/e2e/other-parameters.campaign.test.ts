/**
 * Runs each notebook with the two sets of parameters in `other-parameters/NAME.json`. A claim may turn false, but
 * the notebook must still draw its charts and state readable findings.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { test } from "node:test";
import { readNotebook } from "../../../lib/notebook/notebook-file.ts";
import { type RunOptions, runNotebook } from "../../../lib/notebook/notebook-run.ts";
import { findingsOf, keyChartOf, liftedSummary } from "../../../lib/notebook/summary-outputs.ts";
import { notebookFiles } from "../../tools/test-runner/test-files.ts";
import { chartsOf } from "./notebook-outputs.fixture.ts";

for (const file of notebookFiles())
  test(file, async (t) => {
    const sets: NonNullable<RunOptions["parameters"]>[] = JSON.parse(
      readFileSync(`scripts/tests/e2e/other-parameters/${basename(file, ".ipynb")}.json`, "utf8"),
    );
    assert.equal(sets.length, 2);
    const shipped = readNotebook(file);
    for (const parameters of sets) {
      const { notebook, failedCell } = await runNotebook(file, { parameters });
      const outcome = `${JSON.stringify(parameters)}: ${failedCell?.evalue ?? "all claims hold"}`;
      const findings = findingsOf(notebook).join("\n");
      t.diagnostic(`${outcome}\n${findings}`);
      assert.equal(failedCell?.ename ?? "FalseClaim", "FalseClaim", outcome);
      assert.ok(keyChartOf(notebook), outcome);
      if (failedCell && liftedSummary(notebook).length > 0)
        assert.match(findings, /^No longer holds: /, outcome);
      else if (failedCell)
        assert.match(JSON.stringify(notebook.cells[1]), /Unconfirmed: .*their wording assumes/, outcome);
      assert.equal(chartsOf(notebook).length, chartsOf(shipped).length, outcome);
      assert.doesNotMatch(findings, /\b(?:NaN|undefined|Infinity)\b|\[object |\d\.\d{9}/, outcome);
      assert.notEqual(findings, findingsOf(shipped).join("\n"), `no finding changes with ${outcome}`);
    }
  });

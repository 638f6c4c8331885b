/** Tests that a user can adapt shipped notebooks, and start a new one in the workbench. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { LONG, skip } from "../../../lib/charts/export/browser.fixture.ts";
import { runNotebook } from "../../../lib/notebook/notebook-run.ts";
import { findingsOf, keyChartOf } from "../../../lib/notebook/summary-outputs.ts";
import { withLab } from "./lab.fixture.ts";

test("a new notebook in the workbench draws any Plotly figure", { skip }, () =>
  withLab(async (lab) => {
    const page = await lab.open(lab.address);
    await page.click("text=Blank notebook", { timeout: LONG });
    await page.locator(".cm-content").last().click({ timeout: LONG });
    await page.keyboard.insertText('({ data: [{ type: "pie", values: [1, 3] }], layout: {} })');
    await page.keyboard.press("Control+Enter");
    await page.waitForSelector('.outputs .slicetext:text-is("75%")', { timeout: LONG });
  }),
);

for (const [name, parameters, finding] of [
  ["start-here", { nodes: 9 }, /With 9 nodes/],
  ["consensus/which-protocol-for-which-geography", { regions: '["Frankfurt","London","Tokyo"]' }, /EPaxos/],
] as const)
  test(`${name} reaches its summary with ${JSON.stringify(parameters)}`, async (t) => {
    const { notebook, failedCell } = await runNotebook(`notebooks/${name}.ipynb`, { parameters });
    t.diagnostic(failedCell?.evalue ?? "all claims hold");
    assert.equal(failedCell?.ename ?? "FalseClaim", "FalseClaim", failedCell?.evalue);
    assert.ok(keyChartOf(notebook));
    assert.match(findingsOf(notebook).join(" "), finding);
  });

/**
 * Opens each shipped notebook from the Home page and saves it. Only a few are also run, because
 * `notebooks.campaign.test.ts` runs all of them on the same kernel.
 */

import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { after, before, describe, test } from "node:test";
import { skip } from "../../../lib/charts/export/browser.fixture.ts";
import { joined, readNotebook } from "../../../lib/notebook/notebook-file.ts";
import { notebookFiles } from "../../tools/test-runner/test-files.ts";
import { LabInBrowser } from "./lab.fixture.ts";

/** The timeout for running one notebook, in milliseconds. */
const SLOWEST = 10 * 60_000;
/** The notebooks to run. Together, they produce every type of output, read data files, and write a report. */
const RUN = [
  "notebooks/start-here.ipynb",
  "notebooks/applications/what-does-acks-all-cost.ipynb",
  "notebooks/consensus/predict-a-real-cluster.ipynb",
];

const sourcesOf = (file: string): string[] => readNotebook(file).cells.map(({ source }) => joined(source));

const outputTypesOf = (files: readonly string[]): Set<string> =>
  new Set(
    files
      .flatMap((file) => readNotebook(file).cells)
      .flatMap((cell) => (cell.cell_type === "code" ? cell.outputs : []))
      .flatMap((output) => ("data" in output ? Object.keys(output.data) : [output.output_type])),
  );

test("the notebooks that are run produce every type of output", () => {
  assert.deepEqual(outputTypesOf(RUN), outputTypesOf(notebookFiles()));
});

// Each folder gets its own workbench, because a kernel keeps running for minutes after its tab is closed.
for (const folder of new Set(notebookFiles().map(dirname)))
  describe(folder, { skip }, () => {
    let lab: LabInBrowser;
    before(async () => {
      lab = await LabInBrowser.start();
    });
    after(() => lab?.end());

    for (const file of notebookFiles().filter((path) => dirname(path) === folder))
      test(file, async (t) => {
        const page = await lab.open(lab.address);
        t.after(() => page.close());
        const name = encodeURIComponent(file.replace("notebooks/", ""));
        const link = `a[href="/notebook?path=${name}"]`;
        const topic = page.locator(`details:has(${link})`);
        if ((await topic.getAttribute("open")) === null) await topic.locator("summary").click();
        await topic.locator(link).click();
        await page.waitForSelector(".cell .outputs :is(img, svg):visible");
        if (RUN.includes(file)) {
          await page.click("text=Run all");
          await page.waitForSelector('.state:text-is("All cells ran"), .error', { timeout: SLOWEST });
        }
        assert.equal(await page.locator("pre.error").count(), 0);
        await page.click('button:text-is("Save")');
        await page.waitForSelector('.state:text-is("Saved")');
        const copy = new URL(page.url()).searchParams.get("path") ?? "";
        assert.deepEqual(sourcesOf(join(lab.folder, copy)), sourcesOf(file));
        assert.deepEqual(lab.wrong.splice(0), []);
      });
  });

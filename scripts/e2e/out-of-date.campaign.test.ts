/**
 * Tests in a real browser that the workbench marks and reruns stale cells after a file or parameter changes,
 * and that a first edit runs the cells that it needs.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { save, writeCells } from "./editor.fixture.ts";
import { choose, LONG, ran, skip, textOf, withLab } from "./lab.fixture.ts";

const CELLS = {
  parameters: "let factor = 2;\nlet other = 1;",
  reads:
    'import { readFileSync } from "node:fs";\nconst rows = readFileSync("rows.csv", "utf8").trim().split("\\n").map(Number);',
  sum: "const sums = [rows.reduce((a, b) => a + b, 0)];\nsums.join()",
  appends: "sums.push(factor * sums[0]);\nsums.join()",
  apart: "other + 1",
};

test(
  "a first edit runs the cells that it needs, and a changed file marks its dependents, which can rerun automatically",
  { skip },
  () =>
    withLab(async (lab) => {
      writeCells(join(lab.folder, "sums.ipynb"), CELLS);
      await (await lab.open(lab.address)).waitForSelector(".questions li");
      const page = await lab.open("/notebook?path=sums.ipynb");
      const old = (): Promise<unknown> =>
        page.evaluate("[...document.querySelectorAll('.cell.old')].map((cell) => cell.dataset.cell)");
      const shows = (cell: string, text: string): Promise<unknown> =>
        page.waitForSelector(`[data-cell="${cell}"]:not(.old):not(.running) .outputs:has-text("${text}")`, {
          timeout: LONG,
        });
      await page.click('[data-cell="appends"] .cm-content');
      await page.keyboard.press("Control+End");
      await page.keyboard.type(" // note");
      await page.keyboard.press("Shift+Enter");
      await page.click('button:text-is("Run it")');
      // The file is missing, so the run stops at the cell that reads it.
      await page.waitForSelector('.notice:has-text("it needs a cell that failed")', { timeout: LONG });
      assert.deepEqual(await old(), ["reads"]);
      assert.deepEqual(await page.locator(".count").allTextContents(), ["[1]", "[2]", "[ ]", "[ ]", "[ ]"]);
      writeFileSync(join(lab.folder, "rows.csv"), "1\n2\n");
      await page.press('[data-cell="appends"]', "Shift+Enter");
      await page.waitForSelector('.state:text-is("Also ran the cells for rows and sums")');
      assert.equal(await page.isVisible(".notice"), false);
      await shows("appends", "3,6");
      await page.click("text=Run all");
      await ran(page);
      await shows("appends", "3,6");
      assert.deepEqual(await old(), []);
      writeFileSync(join(lab.folder, "rows.csv"), "10\n2\n");
      await page.waitForSelector('[data-cell="reads"].old');
      assert.deepEqual(await old(), ["reads", "sum", "appends"]);
      await page.click("text=Run out-of-date cells");
      await shows("appends", "12,24");
      assert.deepEqual(await old(), []);
      const counts = await textOf(page, '[data-cell="apart"] .count');
      await choose(page, "Auto-run");
      await page.keyboard.press("Escape");
      await page.fill('[data-parameter="factor"]', "3");
      await page.keyboard.press("Tab");
      // The cell that creates the list must rerun first. Otherwise, the list would keep its old entry.
      await shows("appends", "12,36");
      writeFileSync(join(lab.folder, "rows.csv"), "4\n");
      await shows("appends", "4,12");
      assert.equal(
        await textOf(page, '[data-cell="apart"] .count'),
        counts,
        "an independent cell must not rerun",
      );
      await save(page);
      // The app view shows the same notebook without its code, and reuses the kernel's state.
      const app = await lab.open("/app?path=sums.ipynb");
      assert.match(await textOf(app, '[data-cell="appends"] .outputs'), /4,12/);
      await app.fill("#factor", "5");
      await app.keyboard.press("Tab");
      await app.waitForSelector('[data-cell="appends"]:not(.old) .outputs:has-text("4,20")');
      assert.match(app.url(), /#factor=5$/);
    }),
);

/**
 * Tests in a real browser that the workbench marks and reruns stale cells after a file or parameter changes,
 * that a first edit runs the cells that it needs, and that an app leaves the editor alone.
 */

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { LONG, skip } from "../../../lib/charts/export/browser.fixture.ts";
import { attempt } from "../../../lib/files/written-files.ts";
import { inFile, newEditor, onPage, press, run, save, writeCells } from "./editor.fixture.ts";
import { choose, ran, textOf, withLab } from "./lab.fixture.ts";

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
      await lab.logIn();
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
    }),
);

test("an app has its own kernel, which changes nothing in the editor and ends with the app", { skip }, () =>
  withLab(async (lab) => {
    const page = await newEditor(lab, "both.ipynb", {
      parameters: "let nodes = 5; // 3 to 9",
      copies: 'nodes - 1 + " copies"',
      pid: "process.pid",
      writes: 'import { writeFileSync as keep } from "node:fs"; keep("n.txt", String(nodes));',
    });
    await press(page, "Run all");
    await ran(page);
    const before = await onPage(page);
    const app = await lab.open("/app?path=both.ipynb");
    const pid = Number(await textOf(app, '[data-cell="pid"] .outputs pre'));
    await app.getByRole("slider").press("End");
    await app.waitForSelector('[data-cell="copies"]:not(.old) .outputs:has-text("8 copies")');
    await app.getByText("All results are up to date").waitFor();
    assert.match(app.url(), /#nodes=9$/);
    assert.deepEqual(await onPage(page), before);
    assert.equal(readFileSync(join(lab.folder, "n.txt"), "utf8"), "5");
    await run(page, 1);
    await save(page);
    assert.deepEqual(inFile(join(lab.folder, "both.ipynb")), before);
    assert.deepEqual(before[1], ['nodes - 1 + " copies"', "4 copies", false]);
    assert.match(await textOf(app, '[data-cell="copies"] .outputs'), /8 copies/);
    const isAlive = (id: number): boolean => attempt(() => process.kill(id, 0)) === true;
    assert.ok(isAlive(pid));
    await app.close();
    for (const end = performance.now() + LONG / 4; isAlive(pid) && performance.now() < end;) await pause(50);
    assert.deepEqual([pid, Number(before[2][1])].map(isAlive), [false, true]);
  }),
);

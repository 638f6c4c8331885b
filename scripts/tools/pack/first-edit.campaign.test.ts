/**
 * Tests a reader's first edit of each lesson, in Chromium and from the installed package. It runs most of the
 * course, so CI leaves it out. `PROTOLAB_LESSONS=1,13` selects lessons by number.
 */

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { Browser } from "playwright-core";
import { launchBrowser, skip } from "../../../lib/charts/export/browser.fixture.ts";
import { COURSE } from "../../../lib/lab/server/notebook-topics.ts";
import { textOf } from "../../tests/e2e/lab.fixture.ts";
import { startWorkbench, tarball, userProject } from "./user-project.fixture.ts";

/** The timeout for running a cell and the cells that it needs, in milliseconds. */
const SLOWEST = 10 * 60_000;
const chosen = process.env["PROTOLAB_LESSONS"]?.split(",").map(Number) ?? COURSE.map((_, i) => i + 1);
const { folder, output } = userProject("reader");

describe("the first edit of a lesson", { skip }, () => {
  let browser: Browser;
  before(async () => {
    output("npm", "install", "--prefer-offline", "--no-audit", "--no-fund", await tarball());
    browser = await launchBrowser();
  });
  after(() => browser?.close());

  for (const lesson of chosen)
    test(`${lesson}. ${COURSE[lesson - 1]}`, async (t) => {
      const page = await browser.newPage();
      t.after(() => page.close());
      await page.goto(await startWorkbench(t, folder));
      await page.click(`.questions a:text-matches("^${lesson}[.] ")`);
      const cell = page.locator(".cell.code:has(.outputs > *)").last();
      assert.equal(await cell.locator(".count").textContent(), "saved");
      const pictures = await cell.locator(".outputs img").count();
      await cell.locator(".cm-content").click();
      await page.keyboard.press("Control+End");
      await page.keyboard.type(" // note");
      await page.keyboard.press("Shift+Enter");
      await page.waitForSelector('p.state:text-matches("^(Also ran|Stopped)")', { timeout: SLOWEST });
      t.diagnostic(await textOf(page, "p.state"));
      assert.deepEqual(
        await page.locator("pre.error, .claims mark, .old-note:visible").allTextContents(),
        [],
      );
      assert.match(String(await cell.locator(".count").textContent()), /^\[\d+\]$/);
      assert.equal(await cell.locator(".outputs img").count(), pictures);
    });
});

/** Tests in a real browser that the report of every shipped notebook opens on its answer. */

import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { pathToFileURL } from "node:url";
import type { Browser, Page } from "playwright-core";
import { sampled } from "../../cases.fixture.ts";
import { launchBrowser, skip } from "../../charts/export/browser.fixture.ts";
import { readNotebook } from "../notebook-file.ts";
import { liftedSummary } from "../summary-outputs.ts";
import { notebookReport } from "./report.ts";

const SCREEN = { width: 1440, height: 900 };
const PHONE = { width: 390, height: 844 };
/** The height of the key chart's text on the screen, in pixels. Tick labels of 6 px cannot be read. */
const MIN_TICK_HEIGHT = 9;
const TICK_HEIGHT = `(() => {
  const isShown = (element) => element?.getClientRects().length > 0;
  const picture = [...document.querySelectorAll(".key-chart img")].find(isShown);
  if (picture) return (12 * picture.getBoundingClientRect().width) / picture.naturalWidth;
  const scaleOf = ({ a, b }) => Math.hypot(a, b);
  const texts = [...document.querySelectorAll(".key-chart :is(.xtick, .ytick) text")].filter(isShown);
  const heights = texts.map((text) => parseFloat(getComputedStyle(text).fontSize) * scaleOf(text.getScreenCTM()));
  return texts.length === 0 ? 0 : Math.min(...heights);
})()`;
const notebooks = readdirSync("notebooks", { recursive: true, encoding: "utf8" }).filter(
  (path) => path.endsWith(".ipynb") && !path.includes(".ipynb_checkpoints"),
);

describe("the first screen of a report", { skip }, () => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-first-screen-"));
  let browser: Browser;
  let page: Page;
  before(async () => {
    browser = await launchBrowser();
    page = await browser.newPage();
  });
  after(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true });
  });

  for (const path of sampled(
    notebooks.sort((a, b) => (a < b ? -1 : 1)),
    8,
  ))
    test(`${path} shows its key chart, findings, and equation without scrolling`, async () => {
      const file = join(folder, "report.html");
      const notebook = readNotebook(join("notebooks", path));
      // The cells below the summary cannot move it, and drawing their charts would triple the time. A lifted
      // summary needs them.
      const cells = liftedSummary(notebook).length > 0 ? notebook.cells : notebook.cells.slice(0, 3);
      writeFileSync(file, notebookReport({ ...notebook, cells }));
      await page.setViewportSize(SCREEN);
      await page.goto(pathToFileURL(file).href);
      // Without this check, a notebook that has no summary fails only after the timeout.
      assert.ok((await page.locator(".key-chart").count()) > 0, "the summary is missing");
      for (const part of [".key-chart :is(img, .plot .main-svg)", ".key-findings", ".key-equation"]) {
        const box = await page.locator(part).first().boundingBox();
        assert.ok(box !== null && box.height > 40, `${part} is missing`);
        assert.ok(box.y + box.height <= SCREEN.height, `${part} ends at ${box.y + box.height} px`);
      }
      const tooWide =
        "[...document.querySelectorAll('.key-equation .formula')].some((e) => e.scrollWidth > e.clientWidth + 2)";
      assert.equal(await page.evaluate(tooWide), false, "the equation is cut off");
      assert.equal(await page.locator(".formula-error").count(), 0);
      await page.setViewportSize(PHONE);
      assert.ok(
        (await page.evaluate("document.documentElement.scrollWidth")) === PHONE.width,
        "too wide for a phone",
      );
      // A page lays its charts out again after a change of its width.
      const tickHeight = (): Promise<number> => page.evaluate(TICK_HEIGHT);
      for (let i = 0; i < 300 && (await tickHeight()) < MIN_TICK_HEIGHT; i++) await page.waitForTimeout(100);
      assert.ok((await tickHeight()) >= MIN_TICK_HEIGHT, `tick labels are ${await tickHeight()} px high`);
    });
});

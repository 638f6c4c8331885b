/**
 * Takes the README's picture of the workbench in headless Chromium: the formula and the key chart of `start-here`,
 * from its stored outputs, beside the story in which the leader dies.
 */
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { codePath } from "../../../lib/files/package-paths.ts";
import { queryOf, STORIES, type Story } from "../../../lib/lab/explore/stories.ts";
import { readNotebook } from "../../../lib/notebook/notebook-file.ts";
import { KEY_CHART_TAG } from "../../../lib/notebook/summary-outputs.ts";
import { type LabInBrowser, withLab } from "../../tests/e2e/lab.fixture.ts";
import { PICTURES } from "./examples.ts";

const NOTEBOOK = codePath("notebooks/start-here.ipynb");
const OUT = codePath(`${PICTURES}/workbench.png`);
/** The width of each panel, in CSS pixels. It is narrow, so that the text is legible if the picture is 800 px wide. */
const WIDTH = 432;
/** Margins are multiples of 4 CSS pixels, which are whole device pixels, so that the panels are not resampled. */
const MARGIN = 4;
const GAP = 12;
const PIXEL_RATIO = 1.25;
/** The position in the story's run, in thousandths, at which the old leader is down and a new one is elected. */
const FRAME = "370";

/** Opens the notebook, and shows only the text and the outputs of the cells that match a selector. */
async function showCells(page: Page, lab: LabInBrowser, cells: string): Promise<Locator> {
  await page.goto(`${lab.origin}/notebook?path=start-here.ipynb`);
  const hidden = `.top, .bar, .file, .side, .source, .tools, details, .cell:not(${cells})`;
  await page.addStyleTag({ content: `${hidden} { display: none !important } .cell { border: 0 }` });
  return page.locator(cells).last();
}

async function showStory(page: Page, lab: LabInBrowser): Promise<Locator> {
  const story = STORIES.find(({ id }) => id === "dead-leader") as Story;
  await page.goto(`${lab.origin}/explore?${queryOf(story)}`);
  await page.locator('.motion input[aria-label="Time"]').fill(FRAME);
  // Advance to an instant with messages in flight.
  for (let i = 0; i < 3; i++) await page.getByRole("button", { name: "Step" }).click();
  await page.addStyleTag({
    content: ".top, .story, .motion h2, .motion .actions, .motion input { display: none }",
  });
  return page.locator(".motion");
}

await withLab(async (lab) => {
  const context = await lab.browser.newContext({
    deviceScaleFactor: PIXEL_RATIO,
    reducedMotion: "reduce",
    bypassCSP: true,
  });
  const page = await context.newPage();
  await context.request.get(lab.address);
  await page.setViewportSize({ width: WIDTH, height: 1200 });
  copyFileSync(NOTEBOOK, join(lab.folder, "start-here.ipynb"));
  const key = readNotebook(NOTEBOOK).cells.find(({ metadata }) => metadata.tags?.includes(KEY_CHART_TAG));
  const panels: string[] = [];
  for (const show of [
    () => showCells(page, lab, ".cell:first-child, .cell.code:has(.katex-display)"),
    () => showCells(page, lab, `[data-cell="${key?.id}"]`),
    () => showStory(page, lab),
  ]) {
    const last = await show();
    const bottom = await last.evaluate((one) => one.getBoundingClientRect().bottom);
    const png = await page.screenshot({
      clip: { x: 0, y: 0, width: WIDTH, height: 4 * Math.ceil(bottom / 4 + 2) },
    });
    const image = `<img width="${WIDTH}" src="data:image/png;base64,${png.toString("base64")}">`;
    panels.push(`<div style="outline: 1px solid #aab2bd">${image}</div>`);
  }
  await page.goto("about:blank");
  const style = `margin: 0; padding: ${MARGIN}px; display: flex; gap: ${GAP}px; width: max-content`;
  await page.setContent(`<!doctype html><body style="${style}">${panels.join("")}</body>`);
  writeFileSync(OUT, await page.locator("body").screenshot());
  console.log(`docs: wrote ${PICTURES}/workbench.png`);
});

/**
 * Takes the README's picture of the workbench in headless Chromium: the key chart of `start-here`, from its
 * stored outputs, beside the story in which the leader dies.
 */
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { codePath } from "../../lib/files/package-paths.ts";
import { queryOf, STORIES, type Story } from "../../lib/lab/explore/stories.ts";
import { readNotebook } from "../../lib/notebook/notebook-file.ts";
import { type LabInBrowser, withLab } from "../e2e/lab.fixture.ts";
import { PICTURES } from "./examples.ts";

const NOTEBOOK = codePath("notebooks/start-here.ipynb");
const OUT = codePath(`${PICTURES}/workbench.png`);
/** Sizes of the two windows, in CSS pixels. They are narrow, so that the text is legible at a width of 800 px. */
const [NOTEBOOK_WIDTH, STORY_WIDTH, HEIGHT] = [700, 440, 720];
/** Margins are multiples of 4 CSS pixels, which are whole device pixels, so that the windows are not resampled. */
const [MARGIN, GAP] = [4, 12];
const PIXEL_RATIO = 1.25;
/** The position in the story's run, in thousandths, at which the old leader is down and a new one is elected. */
const FRAME = "370";

/** Opens the notebook at the cell tagged `key-chart`, or else at its first chart. */
async function showNotebook(page: Page, lab: LabInBrowser): Promise<void> {
  copyFileSync(NOTEBOOK, join(lab.folder, "start-here.ipynb"));
  await page.goto(`${lab.origin}/notebook?path=start-here.ipynb`);
  const key = readNotebook(NOTEBOOK).cells.find(({ metadata }) => metadata.tags?.includes("key-chart"));
  const cell = key === undefined ? ".cell.code" : `[data-cell="${key.id}"]`;
  const chart = page.locator(`${cell} .outputs img`).first();
  await chart.waitFor();
  await page.addStyleTag({ content: ".tools { display: none !important }" });
  // Editors are measured only once they are in view, which moves the chart.
  for (let i = 0; i < 2; i++) {
    await chart.evaluate((image) => image.scrollIntoView({ block: "end" }));
    await page.screenshot();
  }
}

async function showStory(page: Page, lab: LabInBrowser): Promise<void> {
  const story = STORIES.find(({ id }) => id === "dead-leader") as Story;
  await page.goto(`${lab.origin}/explore?${queryOf(story)}`);
  await page.locator('.motion input[aria-label="Time"]').fill(FRAME);
  // Advance to an instant with messages in flight.
  for (let i = 0; i < 3; i++) await page.getByRole("button", { name: "Step" }).click();
  await page.addStyleTag({
    content: ".story, .motion h2, .motion .actions, .motion input { display: none }",
  });
  await page.evaluate("scrollTo(0, 0)");
}

await withLab(async (lab) => {
  const context = await lab.browser.newContext({
    deviceScaleFactor: PIXEL_RATIO,
    reducedMotion: "reduce",
    bypassCSP: true,
  });
  const page = await context.newPage();
  await page.goto(lab.address);
  const windows: string[] = [];
  for (const [show, width] of [
    [showNotebook, NOTEBOOK_WIDTH],
    [showStory, STORY_WIDTH],
  ] as const) {
    await page.setViewportSize({ width, height: HEIGHT });
    await show(page, lab);
    const png = (await page.screenshot()).toString("base64");
    windows.push(
      `<img width="${width}" style="outline: 1px solid #aab2bd" src="data:image/png;base64,${png}">`,
    );
  }
  await page.goto("about:blank");
  await page.setViewportSize({
    width: NOTEBOOK_WIDTH + STORY_WIDTH + GAP + 2 * MARGIN,
    height: HEIGHT + 2 * MARGIN,
  });
  await page.setContent(
    `<body style="margin: ${MARGIN}px; display: flex; gap: ${GAP}px">${windows.join("")}</body>`,
  );
  writeFileSync(OUT, await page.screenshot());
  console.log(`docs: wrote ${PICTURES}/workbench.png`);
});

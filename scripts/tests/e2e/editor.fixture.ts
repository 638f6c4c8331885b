/** Drives the workbench's notebook editor, and reads its cells from the page and from the file. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { writeNotebook } from "../../../lib/notebook/notebook-file.fixture.ts";
import { type CodeCell, joined, readNotebook } from "../../../lib/notebook/notebook-file.ts";
import { isOutOfDate } from "../../../lib/notebook/out-of-date.ts";
import type { LabInBrowser } from "./lab.fixture.ts";

/** A cell's source, the text of its outputs, and whether they are marked as out of date. */
export type CellState = readonly [source: string, output: string, isMarked: boolean];

/** Writes a notebook of code cells, by id. The cell `parameters` gets that tag. */
export const writeCells = (file: string, cells: Readonly<Record<string, string>>): void =>
  writeNotebook(file, {
    nbformat: 4,
    nbformat_minor: 5,
    metadata: { kernelspec: { name: "protolab", display_name: "Protolab", language: "typescript" } },
    cells: Object.entries(cells).map(([id, source]): CodeCell => {
      const metadata = id === "parameters" ? { tags: ["parameters"] } : {};
      return { cell_type: "code", id, source, metadata, execution_count: null, outputs: [] };
    }),
  });

/** Returns code for a cell that waits until a file exists, without using the CPU. */
export const waitsFor = (file: string): string =>
  `import { existsSync } from "node:fs"; while (!existsSync("${file}")) await new Promise((go) => setTimeout(go, 20));`;

export const kernelIsReady = (page: Page): Promise<unknown> =>
  page.waitForSelector('.kernel:text-is("Kernel ready")');

/** Opens a notebook in a new tab, as one that the user trusts. */
export async function openEditor(lab: LabInBrowser, name: string): Promise<Page> {
  const page = await lab.open(`/notebook?path=${name}`);
  await page.waitForSelector(".cell");
  await page.evaluate(`localStorage.setItem("trusted ${name}", "yes")`);
  return page;
}

/** Writes a notebook and opens it. */
export async function newEditor(
  lab: LabInBrowser,
  name: string,
  cells: Readonly<Record<string, string>>,
): Promise<Page> {
  writeCells(join(lab.folder, name), cells);
  await lab.logIn();
  return openEditor(lab, name);
}

export const cellAt = (page: Page, index: number): Locator => page.locator(".cell").nth(index);

export const press = (page: Page, button: string): Promise<void> =>
  page.getByRole("button", { name: button, exact: true }).click();

/** Replaces the source of a cell, and leaves the cursor at its end. */
export async function write(page: Page, index: number, source: string): Promise<void> {
  await cellAt(page, index).locator(".cm-content").focus();
  await page.keyboard.press("Control+a");
  await page.keyboard.press("Delete");
  if (source !== "") await page.keyboard.insertText(source);
}

/** Resolves when no cell is running or waiting to run. */
export const idle = (page: Page): Promise<unknown> =>
  page.waitForSelector(".cells:not(:has(.queued, .running))");

export async function run(page: Page, index: number): Promise<void> {
  await cellAt(page, index).press("Control+Enter");
  await idle(page);
}

export async function save(page: Page): Promise<void> {
  const isSave = (url: string): boolean => url.includes("/api/notebook?");
  await Promise.all([page.waitForResponse((reply) => isSave(reply.url())), page.keyboard.press("Control+s")]);
  await page.waitForSelector('.state:text-is("Saved")');
}

/** Returns the cells on the page. An error counts as the output `error`, and rendered text as no output. */
export const onPage = (page: Page): Promise<CellState[]> =>
  page.evaluate(`[...document.querySelectorAll(".cell")].map((cell) => [
    [...cell.querySelectorAll(".cm-line")].map((line) => line.textContent).join("\\n"),
    [...cell.querySelectorAll(".code .outputs pre")].map((one) => one.matches(".error") ? "error" : one.textContent).join(" "),
    cell.matches(".old"),
  ])`);

/** Returns the cells in a file, in the form of `onPage`. */
export const inFile = (file: string): CellState[] =>
  readNotebook(file).cells.map((cell) => {
    if (cell.cell_type !== "code") return [joined(cell.source), "", false];
    const texts = cell.outputs.map((one) =>
      "data" in one
        ? joined(one.data["text/plain"] as string)
        : "text" in one
          ? joined(one.text).trim()
          : "error",
    );
    return [joined(cell.source), texts.join(" "), isOutOfDate(cell)];
  });

/** Closes a tab as a user does. Returns true if it asked first. */
export async function close(page: Page): Promise<boolean> {
  let hasAsked = false;
  page.on("dialog", (dialog) => {
    hasAsked = true;
    void dialog.accept();
  });
  await Promise.all([page.waitForEvent("close"), page.close({ runBeforeUnload: true })]);
  return hasAsked;
}

/** Drags over the right half of the first panel of a chart that the pointer has woken. */
export async function zoomIn(chart: Locator): Promise<void> {
  const panel = chart.locator(".nsewdrag").first();
  await panel.scrollIntoViewIfNeeded();
  const { x, y, width, height } = (await panel.boundingBox()) ?? assert.fail("no panel");
  const { mouse } = chart.page();
  await mouse.move(x + width / 2, y + height / 2);
  await mouse.down();
  await mouse.move(x + width - 2, y + height / 2, { steps: 4 });
  await mouse.up();
}

/** Clicks one of a chart's buttons, and returns the bytes of the download as text. */
export async function downloaded(chart: Locator, button: string): Promise<string> {
  const [download] = await Promise.all([
    chart.page().waitForEvent("download"),
    chart.getByText(button).click(),
  ]);
  return readFileSync(await download.path(), "latin1");
}

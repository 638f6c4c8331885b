/**
 * Takes a notebook from a blank page to an app in Chromium, with only the workbench's controls. If `PROTOLAB_SCREENS`
 * names a folder, each screen is saved there, at the widths of a laptop and a phone.
 */

import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import type { Page } from "playwright-core";
import { sized } from "../../../lib/cases.fixture.ts";
import { launchBrowser } from "../../../lib/charts/export/browser.fixture.ts";
import { readNotebook } from "../../../lib/notebook/notebook-file.ts";
import { keyChartOf } from "../../../lib/notebook/summary-outputs.ts";
import { choose, ran } from "../../tests/e2e/lab.fixture.ts";
import { startWorkbench } from "./user-project.fixture.ts";

const PARAMETERS = "let servers = 4; // 4 to 8";
const MODEL = `import { formula, readRows, simulation } from "protolab";
const pool = simulation("pool", { servers, rate: "100/s", service: "exponential(mean=10 ms)" }, (sim) => {
  const slots = sim.resource("slots", sim.settings.servers);
  sim.arrivals(function* () {
    const start = sim.now;
    yield* slots.use(sim.settings.service);
    sim.record("response", sim.now - start);
  });
});
const erlang = formula("Erlang C", "a = rate * service; response = service + erlangC(servers, a) * service / (servers - a)");
erlang`;
const RUN = sized("{ seed: 1, runs: 5, operations: 300, warmUp: 50 }", "{ seed: 1 }");
const CHART = `const rate = readRows("rates.csv").map((row) => Number(row.rate));
const result = await study(pool).sweep({ rate }).compareWith(erlang).run(${RUN});
result.plot({ title: servers + " servers, " + rate.length + " rates" })`;

const press = (page: Page, name: string): Promise<void> =>
  page.getByRole("button", { name, exact: true }).click();

/** Checks that a screen fits each width. */
async function checkScreen(page: Page, name: string): Promise<void> {
  const folder = process.env["PROTOLAB_SCREENS"];
  for (const width of [390, 1100]) {
    await page.setViewportSize({ width, height: 900 });
    if (folder !== undefined) await page.screenshot({ path: join(folder, `${name}-${width}.png`) });
    assert.equal(await page.evaluate("document.documentElement.scrollWidth"), width, name);
  }
}

async function openApp(editor: Page): Promise<Page> {
  const [app] = await Promise.all([editor.context().waitForEvent("page"), choose(editor, "Open as app")]);
  await app.waitForSelector(".controls .actions");
  return app;
}

/** Renames the notebook while it is also open as an app. */
async function rename(editor: Page, folder: string): Promise<void> {
  const app = await openApp(editor);
  await app.getByText("Mark as parameters").waitFor();
  await checkScreen(app, "no-sliders");
  writeFileSync(join(folder, "taken.ipynb"), "mine");
  await press(editor, "Rename");
  await editor.keyboard.type("taken\n");
  await editor.getByText("taken.ipynb is taken").waitFor();
  await checkScreen(editor, "rename");
  await editor.getByLabel("Name of the notebook").fill("my pool");
  await press(editor, "Rename");
  await app.getByText("Edit my pool.ipynb").waitFor();
  await app.close();
  assert.equal(readFileSync(join(folder, "taken.ipynb"), "utf8"), "mine");
}

async function write(editor: Page): Promise<void> {
  await editor.locator(".cm-content").last().fill(PARAMETERS);
  await choose(editor, "Mark as parameters");
  // The second mark must replace the first.
  for (const code of [MODEL, CHART]) {
    await choose(editor, "+ Code");
    await editor.keyboard.insertText(code);
    await choose(editor, "Mark as key chart");
  }
  await press(editor, "Run all");
  await ran(editor);
  assert.deepEqual(await editor.locator(".error, .cm-tooltip").allTextContents(), []);
  await press(editor, "More");
  await checkScreen(editor, "written");
  await editor.keyboard.press("Escape");
}

async function useApp(app: Page, rates: string): Promise<void> {
  const download = async (button: string): Promise<string> => {
    const [file] = await Promise.all([app.waitForEvent("download"), press(app, button)]);
    return `${file.suggestedFilename()} ${readFileSync(await file.path(), "latin1")}`;
  };
  const shows = (title: string): Promise<unknown> =>
    app.waitForSelector(`.result:not(.old) :is(img[alt*="${title}"], svg[aria-label*="${title}"])`);
  assert.match(await download("Save PNG"), /^my pool-chart-1\.png .PNG/);
  await checkScreen(app, "app");
  await app.getByRole("slider").press("End");
  await shows("8 servers");
  assert.match(await download("Save SVG"), /^my pool-chart-1\.svg .*<svg.*8 servers/s);
  await checkScreen(app, "moved");
  await app.goto(app.url().split("#")[0]);
  await shows("4 servers");
  writeFileSync(rates, "rate\n100\n200\n");
  await shows("2 rates");
  await app.close();
}

/** @param folder a project in which Protolab is installed */
export async function fromBlankPageToApp(t: TestContext, folder: string): Promise<void> {
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const context = await browser.newContext();
  const errors: Error[] = [];
  context.on("weberror", (event) => errors.push(event.error()));
  const editor = await context.newPage();
  const address = await startWorkbench(t, folder);
  const rates = join(folder, "rates.csv");
  writeFileSync(rates, "rate\n100\n200\n300\n");
  await editor.goto(address);
  await editor.getByText("Blank notebook").click();
  await editor.waitForSelector(".cell");
  await rename(editor, folder);
  await write(editor);
  await useApp(await openApp(editor), rates);
  await press(editor, "Save");
  await editor.waitForSelector('.state:text-is("Saved")');

  await editor.goto(address);
  writeFileSync(rates, "rate\n150\n");
  await editor.locator('a[href*="my%20pool"]').first().click();
  await editor.getByText("Kernel ready").waitFor();
  assert.deepEqual(await editor.locator(".role").allTextContents(), ["", "Parameters", "", "Key chart"]);
  assert.deepEqual(await editor.locator(".old .role").allTextContents(), ["Key chart"]);
  await checkScreen(editor, "reopened");
  // Only the app has run with two rates.
  assert.match(keyChartOf(readNotebook(join(folder, "my pool.ipynb"))) ?? "", /4 servers, 3 rates/);
  assert.deepEqual([errors, existsSync(join(folder, "untitled.ipynb"))], [[], false]);
}

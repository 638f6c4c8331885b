/** Tests in a real browser that charts respond, that queued cells outlast their tab, and that long outputs fold. */

import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import type { Locator, Page } from "playwright-core";
import { thorough } from "../../../lib/cases.fixture.ts";
import { LONG, skip } from "../../../lib/charts/export/browser.fixture.ts";
import {
  cellAt,
  close,
  downloaded,
  idle,
  kernelIsReady,
  newEditor,
  onPage,
  openEditor,
  press,
  run,
  save,
  waitsFor,
  zoomIn,
} from "./editor.fixture.ts";
import { LabInBrowser, ran } from "./lab.fixture.ts";

let lab: LabInBrowser;
const pathOf = (name: string): string => join(lab.folder, name);

const SWEEP = `import { scenario, study } from "protolab";
const result = await study(scenario("raft", { payload: "8 kB" }))
  .sweep({ nodes: [3, 7], bandwidth: ["200 Mbit/s", "1 Gbit/s"], rate: [50, 150, 250] })
  .run({ seed: 1, runs: 3, operations: 300, warmUp: 50, workers: 1, progress: false, warn() {} });
const row = result.rows.find(({ point }) => point.nodes === 7 && point.bandwidth === 2e8 && point.rate === 150)!;
const { mean, low, high } = row.measures.commitLatency!;
console.log(JSON.stringify([mean, low, high, row.comparisons[0].prediction]));`;

/** Returns the lines of the tooltip of a marker. */
async function tooltipOf(chart: Locator, marker: Locator): Promise<string[]> {
  await marker.hover({ force: true });
  await chart.locator(".hovertext").waitFor();
  return chart.locator(".hovertext .line").allTextContents();
}

const counts = (page: Page): Promise<string[]> => page.locator(".count").allTextContents();
const outputs = async (page: Page): Promise<string[]> => (await onPage(page)).map(([, output]) => output);

describe("outputs in the workbench", { skip }, () => {
  before(async () => {
    lab = await LabInBrowser.start();
  });
  after(async () => {
    await lab?.end();
    assert.deepEqual(lab.wrong, []);
  });

  test("a chart shows the result's values on hover, zooms, hides a series, and downloads as it is shown", async () => {
    const lines = 'result.plot({ at: { bandwidth: "200 Mbit/s" } })';
    const page = await newEditor(lab, "charts.ipynb", { a: SWEEP, b: "result.overview()", c: lines });
    await press(page, "Run all");
    await ran(page);
    assert.deepEqual(await page.locator(".error").allTextContents(), []);
    await save(page);
    const saved = readFileSync(pathOf("charts.ipynb"), "utf8");
    await page.mouse.move(0, 0);
    await page.reload();
    await kernelIsReady(page);
    assert.equal(await page.evaluate("typeof Plotly"), "undefined", "opening a notebook loads no Plotly");

    const overview = cellAt(page, 1);
    const still = await downloaded(overview, "Save SVG");
    assert.match(still, /^<svg[\s\S]*>150</);
    await overview.locator(".overview > div").first().hover();
    const marker = overview.locator(".xy .trace:has(.errorbar)").last().locator(".point").nth(1);
    const tooltip = await tooltipOf(overview, marker);
    assert.deepEqual(tooltip.slice(1, 3), ["n = 7, bandwidth = 200 Mbit/s", "requests per second 150/s"]);
    const shown = tooltip
      .slice(3)
      .flatMap((line) => [...line.matchAll(/([\d.]+) ms/g)].map(([, ms]) => Number(ms)));
    const values: number[] = JSON.parse((await outputs(page))[0]);
    assert.equal(shown.length, 4, `${tooltip}`);
    for (const [i, seconds] of values.entries())
      assert.ok(Math.abs(shown[i] - 1000 * seconds) < 0.0051, `${tooltip}`);

    const firstTick = overview.locator(".subplot.xy3 .xtick, .subplot.x3y3 .x3tick").first();
    assert.ok(Number(await firstTick.textContent()) <= 100);
    await zoomIn(overview);
    await overview.locator(".x3tick >> text=/^(50|100)$/").first().waitFor({ state: "detached" });
    assert.notEqual(await downloaded(overview, "Save SVG"), still);
    assert.match(await downloaded(overview, "Save PNG"), /^.PNG/);
    assert.match(await downloaded(overview, "Save PDF"), /^%PDF/);

    const plot = cellAt(page, 2);
    await plot.locator(".picture").hover();
    await plot.locator(".point").nth(5).waitFor();
    await plot.getByLabel("n = 7", { exact: true }).uncheck();
    await plot.locator(".point").nth(3).waitFor({ state: "detached" });
    assert.deepEqual([...new Set((await downloaded(plot, "Save SVG")).match(/n = \d/g))], ["n = 3"]);
    await save(page);
    assert.equal(readFileSync(pathOf("charts.ipynb"), "utf8"), saved);
    await page.close();
  });

  thorough(
    "a zoom keeps numbers on the axes and names in the download, and a legend hides bars",
    async () => {
      const rows = `import { plot } from "protolab";
      const rows = ["a", "b"].flatMap((kind, i) => [1, 2, 3].map((x) => ({ kind, x, y: x * 10 ** i })));`;
      const page = await newEditor(lab, "own.ipynb", {
        a: `${rows} plot(rows, { x: "x", y: "y", series: "kind", xScale: "log" })`,
        b: 'plot(rows, { x: "x", y: "y", series: "kind", bars: true })',
      });
      await run(page, 1);
      const lines = cellAt(page, 0);
      await lines.locator(".picture").hover();
      for (let i = 0; i < 2; i++) await zoomIn(lines);
      await lines.locator(".xtick >> text=/\\./").first().waitFor();
      assert.match(await downloaded(lines, "Save SVG"), /a<\/tspan>.*b<\/tspan>/);
      await lines.getByText("Reset zoom").click();
      await lines.locator('.xtick >> text="1"').waitFor();
      const bars = cellAt(page, 1);
      await bars.locator(".picture").hover();
      await bars.locator(".js-fill").nth(5).waitFor();
      await bars.locator(".legendtoggle").last().click();
      await bars.locator(".js-fill").nth(3).waitFor({ state: "detached" });
      await page.close();
    },
  );

  test("a tab that opens during a closed tab's run has its outputs as unsaved work", async () => {
    const first = await newEditor(lab, "orphan.ipynb", { a: `${waitsFor("later")} 7` });
    await press(first, "Run all");
    await first.waitForSelector('.kernel:text-is("Kernel busy")');
    await close(first);
    const page = await openEditor(lab, "orphan.ipynb");
    await page.waitForSelector(".running");
    writeFileSync(pathOf("later"), "");
    await idle(page);
    assert.equal(await page.getByText("Not saved").count(), 1);
    await page.close();
  });

  test("Run all goes on after its tab has closed, and a new tab shows the outputs", async () => {
    const last = 'import { writeFileSync } from "node:fs"; writeFileSync("done", ""); k * 3';
    const first = await newEditor(lab, "queue.ipynb", {
      a: `${waitsFor("go")} const k = 2; k`,
      b: "k * 2",
      c: last,
    });
    await kernelIsReady(first);
    await press(first, "Run all");
    await first.waitForSelector(".cell.running:last-child");
    assert.deepEqual(await counts(first), ["[*]", "[*]", "[*]"]);
    await close(first);
    writeFileSync(pathOf("go"), "");
    const end = performance.now() + LONG / 4;
    while (!existsSync(pathOf("done")) && performance.now() < end) await pause(20);
    const page = await openEditor(lab, "queue.ipynb");
    await page.waitForSelector('.count:text-is("[3]")');
    assert.deepEqual(await outputs(page), ["2", "4", "6"]);
    assert.equal(await page.locator(".old").count(), 0);
    await page.close();
  });

  test("cells that were started one by one wait in the server, a needed one runs once, and Stop clears them", async () => {
    const cells = {
      a: `${waitsFor("next")} const k = 2; k`,
      b: "k * 2",
      c: `${waitsFor("never")} 1`,
      d: "k * 5",
    };
    const page = await newEditor(lab, "keys.ipynb", cells);
    for (const at of [0, 1, 2, 3]) await cellAt(page, at).press("Control+Enter");
    await page.waitForSelector(".cell.running:last-child");
    await page.reload();
    await page.waitForSelector(".cell.running:last-child");
    writeFileSync(pathOf("next"), "");
    await page.waitForSelector('.count:text-is("[2]")');
    assert.deepEqual(await counts(page), ["[1]", "[2]", "[*]", "[*]"]);
    await press(page, "Stop");
    await idle(page);
    assert.deepEqual(await outputs(page), ["2", "4", "error", ""]);
    await page.close();
  });

  test("a new notebook gives the figure and the formulas without a warning", async () => {
    const page = await lab.open(lab.address);
    // The cells arrive late, and Run all must not act before them.
    await page.route(/api\/notebook\?/, (route) => pause(1000).then(() => route.continue()));
    await press(page, "New notebook");
    await press(page, "Run all");
    await ran(page);
    assert.equal(await page.locator(".overview img").count(), 1);
    assert.match(
      await page.innerText(".overview"),
      /latency: the derived formula agrees at 18 of 18.*agrees at 18/s,
    );
    assert.doesNotMatch(await page.innerText(".cells"), /warning/i);
    assert.equal(await page.locator(".stderr, .error").count(), 0);
    await page.close();
  });

  test("a very long output is folded, and is saved whole", async () => {
    const page = await newEditor(lab, "long.ipynb", {
      a: "for (let i = 1; i <= 500; i++) console.log('line', String(i))",
    });
    await run(page, 0);
    assert.match((await outputs(page))[0], /^line 1\n.*line 30Show all 500 linesline 491\n.*line 500$/s);
    await save(page);
    assert.match(readFileSync(pathOf("long.ipynb"), "utf8"), /line 250/);
    await press(page, "Show all 500 lines");
    assert.equal((await outputs(page))[0].split("\n").length, 500);
    await press(page, "Show less");
    assert.equal(await page.getByText("Show all 500 lines").count(), 1);
    await page.close();
  });
});

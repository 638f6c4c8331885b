/**
 * Tests that a report renders in a real browser, loads nothing, and enforces its CSP. Skipped without a
 * browser.
 */

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { pathToFileURL } from "node:url";
import type { Browser, Page } from "playwright-core";
import { launchBrowser, skip } from "../../charts/export/browser.fixture.ts";
import { notebookReport } from "./report.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-browser-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const figure = {
  data: [{ type: "scatter", x: [1, 2, 3], y: [2, 1, 3] }],
  layout: { title: { text: "T" }, width: 5000, height: 320 },
};
const page = join(folder, "report.html");
const shown = (data: Record<string, unknown>) =>
  ({ output_type: "display_data", data, metadata: {} }) as const;
writeFileSync(
  page,
  notebookReport({
    nbformat: 4,
    nbformat_minor: 5,
    metadata: {},
    cells: [
      { cell_type: "markdown", id: "a", metadata: {}, source: "# Wait\n\n$$E[W]=\\frac{\\rho}{1-\\rho}$$" },
      {
        cell_type: "code",
        id: "b",
        metadata: {},
        source: "figure",
        execution_count: 1,
        outputs: [
          shown({
            "application/vnd.plotly.v1+json": figure,
            "image/png": "iVBORw0KGgo=",
          }),
          shown({
            "application/vnd.plotly.v1+json": {
              layout: { height: 320 },
              data: [
                {
                  type: "heatmap",
                  z: [
                    [1, 2],
                    [3, 4],
                  ],
                },
              ],
            },
          }),
          shown({ "text/html": "<table><tr><td onclick='window.ran=1'>cell</td></tr></table>" }),
        ],
      },
    ],
  }),
);

const unlike = join(folder, "unlike.html");
const layout = {
  title: "Broken",
  xaxis: { domain: 7, range: { length: 2 } },
  shapes: [{ type: "path", path: 5 }],
};
const unlikeFigures = [
  { data: [{ type: "bar", y: [1] }], layout },
  { data: [{ type: "scattergeo", lat: [50, 35], lon: [8, 139], mode: "lines" }], layout: { title: "Map" } },
];
writeFileSync(
  unlike,
  notebookReport({
    nbformat: 4,
    nbformat_minor: 5,
    metadata: {},
    cells: [
      {
        cell_type: "code",
        id: "a",
        metadata: {},
        source: "",
        execution_count: 1,
        outputs: unlikeFigures.map((one) => shown({ "application/vnd.plotly.v1+json": one })),
      },
    ],
  }),
);

describe("a report in a browser", { skip }, () => {
  let browser: Browser;
  const open = async (
    options: { javaScriptEnabled?: boolean } = {},
    path = page,
  ): Promise<{ view: Page; seen: string[] }> => {
    const context = await browser.newContext({ viewport: { width: 900, height: 800 }, ...options });
    const view = await context.newPage();
    const seen: string[] = [];
    view.on("request", (request) => seen.push(request.url()));
    view.on("console", (message) => seen.push(`console: ${message.text()}`));
    view.on("pageerror", (error) => seen.push(`error: ${error.message}`));
    await view.goto(pathToFileURL(path).href);
    return { view, seen };
  };
  before(async () => {
    browser = await launchBrowser();
  });
  after(async () => browser.close());

  test("draws both charts within the column and typesets the formula, with no requests or console output", async () => {
    const { view, seen } = await open();
    await view.waitForSelector("#figure-2 .heatmaplayer image");
    const widths = await view.$$eval(".plot .main-svg", (all) =>
      all.map((svg) => svg.getBoundingClientRect().width),
    );
    assert.ok(widths.length >= 2 && widths.every((width) => width > 300 && width <= 900), String(widths));
    const [fixed, free] = await view.$$eval(".plot", (all) =>
      all.map((plot) => plot.getBoundingClientRect().height),
    );
    assert.ok(fixed! < 80 && free! >= 320, `a 5000 px chart must be scaled down: ${fixed}, ${free}`);
    const buttons = await view.$$eval(".modebar-btn", (all) =>
      all.map((one) => one.getAttribute("data-title")),
    );
    assert.ok(buttons.length > 0 && !/cloud|share/i.test(buttons.join()), `an upload is offered: ${buttons}`);
    const formula = await view.$eval("mfrac", (fraction) => fraction.getBoundingClientRect().height);
    assert.ok(formula > 20, `a fraction ${formula} px high is not typeset`);
    assert.equal(await view.$eval("#figure-1 .gtitle", (title) => title.textContent), "T");
    assert.deepEqual(
      seen.filter((url) => !/^(?:file|data|blob):/.test(url)),
      [],
    );
  });

  test("reports a chart that cannot be drawn and still draws the map after it", async () => {
    const { view } = await open({}, unlike);
    await view.waitForSelector("#figure-2 .layer.coastlines path");
    const outline = await view.$eval(
      "#figure-2 .layer.coastlines path",
      (path) => path.getAttribute("d")?.length ?? 0,
    );
    assert.ok(outline > 1000, `an outline of ${outline} characters`);
    assert.match((await view.textContent(".chart .failed")) ?? "", /^Broken: this chart cannot be drawn \(/);
    assert.equal(await view.$eval("#figure-2 .gtitle", (title) => title.textContent), "Map");
  });

  test("the CSP blocks an injected script and a remote image", async () => {
    const { view, seen } = await open();
    // Pass the script as a string, because the project is compiled without DOM types.
    await view.evaluate(`
      const script = document.createElement("script");
      script.textContent = "window.ran = true";
      const image = document.createElement("img");
      image.src = "http://127.0.0.1:9/x.png";
      document.body.append(script, image);
    `);
    assert.equal(await view.evaluate('"ran" in window'), false);
    assert.equal(
      seen.filter((text) => /console: .*Content Security Policy/.test(text)).length,
      2,
      seen.join("\n"),
    );
  });

  test("without scripts, the static image replaces the chart", async () => {
    const { view } = await open({ javaScriptEnabled: false });
    const images = await view.locator("figure.chart img").count();
    assert.equal(images, 1);
    assert.equal(await view.locator("#figure-1").isVisible(), false);
    assert.equal(
      await view.locator("figure.chart p").textContent(),
      "Figure 2: enable JavaScript to see this interactive chart.",
    );
  });
});

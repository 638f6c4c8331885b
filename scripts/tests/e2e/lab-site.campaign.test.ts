/** Tests the published site in a real browser, both from disk and from a subdirectory of a web host. */

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import type { Browser, Page } from "playwright-core";
import { thorough } from "../../../lib/cases.fixture.ts";
import { launchBrowser, skip } from "../../../lib/charts/export/browser.fixture.ts";
import { queryOf, STORIES, subjectOf } from "../../../lib/lab/explore/stories.ts";
import { readState } from "../../../lib/lab/explore/table.ts";
import { writeSite } from "../../../lib/lab/site/site.ts";
import { writeNotebook } from "../../../lib/notebook/notebook-file.fixture.ts";
import { madePages, pagesWith } from "../../cli/commands/site.ts";

const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
const CURVE = ".answer .figure svg";

/** Writes a notebook of code cells. A cell that starts with `let` has the parameters. */
function notebookOf(file: string, ...sources: string[]): string {
  writeNotebook(file, {
    nbformat: 4,
    nbformat_minor: 5,
    metadata: { kernelspec: { name: "protolab", display_name: "Protolab", language: "typescript" } },
    cells: sources.map((source, i) => ({
      cell_type: "code",
      id: `c${i}`,
      source,
      metadata: source.startsWith("let ") ? { tags: ["parameters"] } : {},
      execution_count: null,
      outputs: [],
    })),
  });
  return file;
}

describe("the published site", { skip }, () => {
  const folder = mkdtempSync(join(tmpdir(), "protolab site "));
  let server: Server;
  let browser: Browser;
  let host = "";
  /** Uncaught page errors and requests to external URLs. */
  const wrong: string[] = [];

  before(async () => {
    await writeSite(folder, {
      pages: await (await pagesWith(["scripts/tests/e2e/lab-protocol.fixture.ts"], ".")).build(),
      notebooks: [
        "scripts/tests/e2e/published/start-here.ipynb",
        notebookOf(join(folder, "threads.ipynb"), 'import { cpus } from "node:os";\ncpus().length'),
        notebookOf(join(folder, "days.ipynb"), "let day = 24 * 3600;\nlet days = 2;", "days * day"),
      ],
    });
    server = createServer((request, response) => {
      const path = new URL(request.url ?? "/", "http://host").pathname;
      if (!path.startsWith("/some/where/")) response.writeHead(404).end();
      else
        response
          .setHeader("content-type", path.endsWith(".js") ? "text/javascript" : "text/html")
          .end(readFileSync(join(folder, path.slice(12))));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    host = `http://127.0.0.1:${(server.address() as AddressInfo).port}/some/where/`;
    browser = await launchBrowser();
  });
  after(async () => {
    await browser?.close();
    server?.close();
    rmSync(folder, { recursive: true, force: true });
    assert.deepEqual(wrong, []);
  });

  async function open(address: string, width = 1000): Promise<Page> {
    const page = await browser.newPage({ viewport: { width, height: 900 } });
    page.on("pageerror", ({ message }) => wrong.push(message));
    page.on("request", (request) => {
      const url = request.url();
      if (!/^(data|blob|file):/.test(url) && !url.startsWith(host)) wrong.push(url);
    });
    await page.goto(address);
    return page;
  }

  const complaints = async (page: Page): Promise<unknown> => {
    await page.evaluate(AXE);
    return page.evaluate(
      "axe.run().then(({ violations }) => violations.map(({ id, nodes }) => [id, nodes.map((node) => node.html)]))",
    );
  };

  test("from disk, a story works and links to the next one", async () => {
    const page = await open(pathToFileURL(join(folder, "index.html")).href);
    assert.deepEqual(await complaints(page), []);
    await page.click(`text=${STORIES[0].question}`);
    await page.waitForSelector(CURVE);
    assert.match((await page.textContent(".story")) ?? "", /100 ms at 90%/);
    const before = page.url();
    await page.focus('input[aria-label="Servers"]');
    await page.keyboard.press("ArrowRight");
    await page.waitForSelector(".points tbody tr:nth-child(8)");
    assert.notEqual(page.url(), before, "the URL reflects the moved slider");
    assert.match((await page.textContent(".verdict")) ?? "", /agree at [678] of 8 rates/);
    await page.click(`text=${STORIES[1].question}`);
    await page.waitForSelector(`h1:text-is(${JSON.stringify(STORIES[1].question)})`);
    await page.waitForSelector(CURVE);
    assert.deepEqual(await complaints(page), []);
    await page.close();
  });

  test("from a subdirectory, a link restores the full state and a notebook downloads without a server", async () => {
    const state = "system=mmc&servers=3&serviceTime=20ms&seed=9&v=1";
    const page = await open(`${host}explore.html#${state}`);
    await page.waitForSelector(".points tbody tr");
    assert.equal(await page.inputValue('input[aria-label="Servers"]'), "3");
    assert.equal(new URL(page.url()).hash, `#${state}`);
    const [download] = await Promise.all([page.waitForEvent("download"), page.click("text=Save notebook")]);
    const { cells } = JSON.parse(readFileSync(await download.path(), "utf8")) as {
      readonly cells: readonly object[];
    };
    assert.match(JSON.stringify(cells), /servers = 3;/);
    await page.close();
  });

  test("the animation plays, and a click crashes the leader", async () => {
    const page = await open(`${host}explore.html#system=raft&nodes=3`);
    await page.waitForSelector(CURVE);
    await page.click("text=Watch the messages");
    await page.click('text="Pause"');
    const canvas = page.locator(".motion canvas");
    const early = await canvas.boundingBox();
    await page.waitForSelector(".points tbody tr:nth-child(8)");
    const late = await canvas.boundingBox();
    assert.ok(early !== null && late !== null);
    assert.ok(
      Math.abs(late.y - early.y) < 8,
      `the table above moved the animation by ${late.y - early.y} px`,
    );
    const says = (words: RegExp): Promise<void> =>
      page.locator(".motion [role=status]", { hasText: words }).waitFor();
    await page.click("text=Next change");
    await says(/^Node 0 is the leader\./);
    await canvas.click({ position: { x: late.width / 2, y: 48 } });
    await says(/node 0 is down/);
    await page.click("text=Next change");
    await says(/^Node [12] is the leader, node 0 is down\./);
    await page.selectOption('select[aria-label="Node or link"]', { label: "Link 1 – 2" });
    await page.click("text=Fail or restore");
    await says(/link 1 – 2 is cut/);
    // Node 1 is on the right of the ring and node 2 is at the bottom. Clicking between them restores the
    // link.
    const across = late.width / 2 - 90;
    await canvas.click({ position: { x: late.width / 2 + across / 2, y: 210 + 75 } });
    await says(/^Node [12] is the leader, node 0 is down\./);
    const saved = async (button: string, start: string): Promise<void> => {
      const [download] = await Promise.all([page.waitForEvent("download"), page.click(`text="${button}"`)]);
      assert.equal(
        readFileSync(await download.path())
          .toString("latin1")
          .slice(0, start.length),
        start,
      );
    };
    await saved("Save frame", "\x89PNG");
    await saved("Save GIF", "GIF89a");
    await page.click("text=Record video");
    await page.waitForTimeout(1000);
    await saved("Pause", "\x1aE\xdf\xa3");
    assert.deepEqual(await complaints(page), []);
    await page.close();
  });

  thorough("one more retry keeps the service down, and the URL records the setting", async () => {
    const page = await open(`${host}index.html`);
    await page.click("text=What happens with one retry too many?");
    await page.waitForSelector('.storm [role=status]:text("the service recovers after")');
    // Move the slider and read the status in the same task, before the worker can reply.
    const atOnce = await page.evaluate(`{
      const slider = document.querySelector('input[aria-label="Retries"]');
      slider.stepUp();
      slider.dispatchEvent(new Event("input"));
      document.querySelector(".storm [role=status]").textContent;
    }`);
    assert.equal(atOnce, "Simulating…", "the result for two retries is not shown for three");
    await page.waitForSelector('.storm [role=status]:text("is still down")');
    assert.match((await page.textContent(".storm [role=status]")) ?? "", /at 25% load or more/);
    assert.match(page.url(), /&load=30&retries=3&/);
    assert.deepEqual(await complaints(page), []);
    await page.close();
  });

  thorough("at 1440 x 900, every story shows its subject without scrolling", async () => {
    const subjects = {
      curve: [".curve svg"],
      crash: [".motion canvas", ".time-line svg", '.motion button:text-is("Pause")'],
      storm: [".storm svg"],
      size: [".sizing svg"],
    };
    const page = await open(`${host}index.html`, 1440);
    assert.equal(await page.locator(".card img").count(), STORIES.length);
    const oneOfEach = new Map(STORIES.map((story) => [subjectOf(readState(story.state)), story]));
    for (const story of STORIES) {
      await page.goto(`${host}explore.html?${queryOf(story)}`);
      const selectors = subjects[subjectOf(readState(story.state))];
      for (const selector of selectors) await page.waitForSelector(selector);
      for (const selector of selectors) {
        // A chart is replaced whenever a point arrives, which can happen between finding and measuring it.
        let bottom = Number.NaN;
        for (let attempt = 0; attempt < 10 && Number.isNaN(bottom); attempt++)
          bottom = Number(
            await page
              .locator(selector)
              .evaluateAll(([one]) => (one.isConnected ? one.getBoundingClientRect().bottom : Number.NaN)),
          );
        assert.ok(bottom > 300 && bottom <= 900, `${story.id}: ${selector} ends at ${bottom} px`);
      }
      if (story !== oneOfEach.get("crash")) continue;
      // The animation would compete with the audit for the page's thread.
      await page.click('.motion button:text-is("Pause")');
      assert.deepEqual(await complaints(page), []);
    }
    await page.close();
  });

  test("from disk, a user's protocol has its sliders, its model, and the animation", async () => {
    const page = await open(pathToFileURL(join(folder, "index.html")).href);
    await page.click("text=Mirror:");
    await page.waitForSelector('.verdict:has-text("simulation agree at")');
    assert.equal(await page.inputValue("#rounds"), "2");
    assert.match((await page.textContent(".points tbody tr")) ?? "", /20\.0+ ms.*agrees/);
    await page.click("text=Watch the messages");
    await page.waitForSelector('.legend:has-text("ping")');
    await page.selectOption("#system", "mmc");
    await page.waitForSelector('h1:has-text("servers share a queue")');
    await page.close();
  });

  test("from disk, the manual's search leads to a section, and its pages are accessible", async () => {
    const page = await open(pathToFileURL(join(folder, "index.html")).href);
    await page.click('nav >> text="Manual"');
    const asked = {
      p99: /percentile|metrics/i,
      autosave: /Saving and recovery/,
      "keyboard shortcuts": /Keyboard shortcuts/,
    };
    for (const [query, title] of Object.entries(asked)) {
      await page.fill("#search", query);
      await page.locator("#results li:nth-child(-n + 5)").filter({ hasText: title }).first().waitFor();
    }
    await page.fill("#search", "slurm job arrray");
    await page.waitForSelector("#results li");
    assert.deepEqual(await complaints(page), []);
    await page.keyboard.press("Enter");
    await page.waitForURL(/manual\/guides\/many-machines\.html#slurm/);
    for (const path of ["start/tutorial", "gallery", "notebooks/start-here"]) {
      await page.setViewportSize({ width: 390, height: 844 });
      await page.goto(pathToFileURL(join(folder, "manual", `${path}.html`)).href);
      await page.waitForSelector("article img");
      assert.equal(await page.evaluate("document.documentElement.scrollWidth"), 390, path);
      assert.deepEqual(await complaints(page), [], path);
    }
    await page.close();
  });

  test("an embedded page shows the chart without controls", async () => {
    const page = await open(`${host}explore.html#system=raft&nodes=3&embed`);
    await page.waitForSelector(CURVE);
    assert.equal(await page.locator("input").count(), 0);
    await page.close();
  });

  test("a notebook's sliders recompute only dependent cells, and a link restores their values", async () => {
    const page = await open(`${host}notebooks/start-here.html`);
    assert.match((await page.textContent("h1")) ?? "", /How long does a write take/);
    assert.match((await page.textContent('[data-cell="c08"] table')) ?? "", /2000/);
    assert.deepEqual(await complaints(page), []);
    await page.fill("#rate", "3000");
    await page.keyboard.press("Tab");
    assert.equal(await page.locator("section.old").count(), 2, "results are marked immediately");
    await page.waitForSelector('.verdict:text-is("All results are up to date.")');
    assert.match((await page.textContent('[data-cell="c08"] table')) ?? "", /3000/);
    assert.match((await page.textContent('[data-cell="c12"]')) ?? "", /At 3000 writes per second/);
    assert.match((await page.textContent(".written-for")) ?? "", /results for rate = 2000/);
    assert.equal(await page.locator("section.old").count(), 0);
    assert.deepEqual(await complaints(page), []);
    const link = page.url();
    await page.close();
    const again = await open(link);
    assert.equal(await again.inputValue("#rate"), "3000");
    await again.close();
  });

  test("a parameter whose default is an expression keeps it when another one changes", async () => {
    const page = await open(`${host}notebooks/days.html#days=3`);
    await page.waitForSelector('.verdict:text-matches("up to date|Stopped")');
    assert.match((await page.textContent('[data-cell="c1"]')) ?? "", /259200/);
    await page.close();
  });

  test("a notebook that requires Node shows its saved results and the command to run it", async () => {
    const page = await open(`${host}notebooks/threads.html`);
    assert.match((await page.textContent(".old-note")) ?? "", /npx protolab lab threads\.ipynb --app/);
    assert.equal(await page.locator("input").count(), 0);
    await page.close();
  });

  test("the shipped Explore page is under 1 MB compressed, and a user's file adds little more than mathjs", async (t) => {
    const plain = join(folder, "shipped");
    await writeSite(plain, { pages: await madePages(), notebooks: [] });
    const [shipped, own] = [plain, folder].map(
      (site) => gzipSync(readFileSync(join(site, "explore.html"))).length,
    );
    t.diagnostic(`${shipped} bytes, and ${own} with a user's file`);
    assert.ok(shipped < 1e6, `${shipped} bytes`);
    assert.ok(own - shipped < 220_000, `${own - shipped} more bytes`);
  });
});

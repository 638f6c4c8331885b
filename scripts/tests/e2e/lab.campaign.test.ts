/**
 * Tests the workbench in a real browser: a new user's first steps, multiple tabs, security, and
 * accessibility.
 */

import assert from "node:assert/strict";
import fs, { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire, syncBuiltinESMExports } from "node:module";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import type { Page } from "playwright-core";
import { thorough } from "../../../lib/cases.fixture.ts";
import { LONG, skip } from "../../../lib/charts/export/browser.fixture.ts";
import { joined, readNotebook } from "../../../lib/notebook/notebook-file.ts";
import { choose, LabInBrowser, ran, textOf } from "./lab.fixture.ts";

const AXE = createRequire(import.meta.url).resolve("axe-core/axe.min.js");
/**
 * Tries `eval` from a served script, because code that Playwright evaluates is exempt from the page's
 * security policy.
 */
const CHECK = `try { new Function("return 1")(); globalThis.made = "ran"; } catch (error) { globalThis.made = error.name; }`;

const violations = async (on: Page): Promise<unknown> => {
  await on.evaluate(readFileSync(AXE, "utf8"));
  return on.evaluate(
    "axe.run().then(({ violations }) => violations.map(({ id, nodes }) => [id, nodes.map((node) => node.html)]))",
  );
};

// The two suites share one server and browser, and run concurrently. Within a suite, each test continues from
// the previous one.
describe("the workbench in a browser", { skip, concurrency: true }, () => {
  let lab: LabInBrowser;
  let first: Page;
  before(async () => {
    lab = await LabInBrowser.start({ "check.js": CHECK });
    first = await lab.open(lab.address);
  });
  after(async () => {
    await lab?.end();
    assert.deepEqual(lab.wrong, []);
  });

  describe("Home and Explore", { concurrency: false }, () => {
    let page: Page;
    before(() => {
      page = first;
    });

    test("the printed URL opens Home, with three ways in, notebook summaries, and a search field", async () => {
      await page.waitForSelector(".questions li");
      assert.equal(await page.locator(".ways li:has(img) h2 a").count(), 3);
      assert.equal(page.url(), `${lab.origin}/`, "the token is removed from the URL");
      await page.waitForSelector('.stories a:has-text("What happens when the leader dies?") img');
      assert.ok(await page.isVisible('.questions a:has-text("8. Which load balancing policy")'));
      assert.equal(await page.isVisible('.questions a:has-text("How many virtual nodes")'), false);
      await page.fill("#filter", "virtual nodes");
      assert.ok(await page.isVisible('.questions a:has-text("How many virtual nodes")'));
      assert.match(await textOf(page, ".questions"), /consistent hashing need\?About a hundred per server/);
      assert.doesNotMatch(await textOf(page, ".questions"), /gossip/i);
      for (const colorScheme of ["dark", "light"] as const) {
        await page.emulateMedia({ colorScheme });
        assert.deepEqual(await violations(page), [], colorScheme);
      }
    });

    test("a slider updates the curve, the URL, and the verdicts, and the chart can be saved", async () => {
      await page.goto(`${lab.origin}/explore?system=mmc&servers=2`);
      await page.waitForSelector(".points tbody tr");
      const before = await page.innerHTML(".figure");
      await page.focus('input[aria-label="Servers"]');
      await page.keyboard.press("ArrowRight");
      while ((await page.innerHTML(".figure")) === before) await page.waitForTimeout(20);
      assert.match(page.url(), /servers=3&/);
      await page.waitForSelector(".points tbody tr:nth-child(8)");
      assert.match(
        await textOf(page, ".verdict"),
        /^Model and simulation agree at [678] of 8 rates, within 10%/,
      );
      const [download] = await Promise.all([
        page.waitForEvent("download"),
        page.click(".curve >> text=Save SVG"),
      ]);
      assert.match(readFileSync(await download.path(), "utf8"), /^<svg [\s\S]*95% interval/);
      await page.fill("#serviceTime", "5 kB");
      await page.keyboard.press("Tab");
      assert.match(await textOf(page, ".wrong:not(:empty)"), /must be a time, got "5 kB" which is a size/);
    });

    test("a click sets the time of the crash, and a button draws the message diagram", async () => {
      const tab = await lab.open("/explore?system=raft&place=europe&nodes=3");
      await tab.waitForSelector(".points tbody tr");
      await tab.click("text=Crash the first node");
      await tab.waitForSelector(".time-line svg");
      await tab.click(".time-line .figure", { position: { x: 200, y: 100 } });
      await tab.waitForURL(/crash=(?!4s)[\d.]+s/);
      assert.match(
        await textOf(tab, ".time-line [role=status]"),
        /^A new leader takes over .* after the crash\. The slowest/,
      );
      await tab.click('button[aria-label^="Messages at"]');
      await tab.waitForSelector(".wide svg");
      assert.match(await textOf(tab, ".wide svg"), /node 2/);
      assert.deepEqual(await violations(tab), []);
      await tab.close();
    });

    test("a missing notebook gives a one-line error", async () => {
      const tab = await lab.open("/notebook?path=gone.ipynb");
      await tab.waitForSelector(".problem");
      assert.equal(await textOf(tab, "main"), `There is no notebook gone.ipynb in ${lab.folder}.`);
      await tab.close();
    });

    test("a page cannot use eval or reach other servers", async () => {
      let hits = 0;
      const other = createServer((_request, response) => {
        hits++;
        response.end();
      });
      await new Promise<void>((resolve) => other.listen(0, "127.0.0.1", resolve));
      const address = `http://127.0.0.1:${(other.address() as AddressInfo).port}/`;
      await page.addScriptTag({ url: "/check.js" });
      assert.equal(await page.evaluate("globalThis.made"), "EvalError");
      const went = `fetch(${JSON.stringify(address)}).then(() => "went", ({ name }) => name)`;
      assert.equal(await page.evaluate(went), "TypeError");
      other.close();
      assert.equal(hits, 0);
    });
  });

  describe("a notebook", { concurrency: false }, () => {
    let page: Page;

    test("a notebook from Explore can be edited, run, saved, and reported, and a full disk loses no edits", async (t) => {
      page = await lab.open("/explore?system=mmc&servers=3");
      await page.click("text=Open as notebook");
      await page.waitForURL(/path=mmc\.ipynb/);
      await page.click('[data-cell="parameters"] .cm-content');
      await page.keyboard.press("Control+End");
      await page.keyboard.type("\nlet mine = 6 * 7;\nmine");
      await page.click("text=Run all");
      await ran(page);
      await page.setViewportSize({ width: 1440, height: 900 });
      const bar = await page.locator(".bar").boundingBox();
      assert.ok(bar !== null && bar.height < 60, `the toolbar is ${bar?.height} px high`);
      assert.match(await textOf(page, '[data-cell="parameters"] .outputs'), /42/);
      assert.match(await textOf(page, '[data-cell="study"] table'), /agrees/);
      await page.waitForSelector('[data-cell="picture"] img');
      assert.deepEqual(await violations(page), []);
      const full = Object.assign(new Error("ENOSPC: no space left on device"), { code: "ENOSPC" });
      t.mock.method(fs, "fsyncSync", () => {
        throw full;
      });
      syncBuiltinESMExports();
      await page.keyboard.press("Control+s");
      await page.waitForSelector(".notice:not([hidden])");
      t.mock.restoreAll();
      syncBuiltinESMExports();
      assert.match(
        await textOf(page, ".notice span"),
        /^Not saved: mmc\.ipynb cannot be written \(ENOSPC.*still in this page/,
      );
      assert.match(await textOf(page, '[data-cell="parameters"] .source'), /let mine/);
      await page.click(".notice >> text=Close");
      await page.keyboard.press("Control+s");
      await page.waitForSelector('.state:text-is("Saved")');
      const cells = readNotebook(join(lab.folder, "mmc.ipynb")).cells;
      assert.match(joined(cells[2].source), /let mine = 6 \* 7;/);
      const [report] = await Promise.all([page.waitForEvent("popup"), choose(page, "Report")]);
      await report.waitForSelector(".chart img");
      await report.close();
    });

    test("a changed parameter marks dependent cells in the editor and the report, and fields keep the focus", async () => {
      const old = (): Promise<unknown> =>
        page.evaluate(
          "[...document.querySelectorAll('.old-note:not([hidden])')].map((note) => note.closest('.cell').dataset.cell)",
        );
      assert.deepEqual(await old(), []);
      await page.fill('[data-parameter="servers"]', "4");
      await page.keyboard.press("Tab");
      await page.keyboard.type("20 ms");
      assert.equal(await page.evaluate("document.activeElement.dataset.parameter"), "serviceTime");
      await page.keyboard.press("Control+Enter");
      await page.waitForSelector('[data-cell="parameters"]:not(.old):not(.running)');
      assert.match(
        await textOf(page, '[data-cell="parameters"] .source'),
        /servers = 4;[\s\S]*serviceTime = "20 ms"/,
      );
      assert.deepEqual(await old(), ["study", "picture"]);
      const [report] = await Promise.all([page.waitForEvent("popup"), choose(page, "Report")]);
      await report.waitForSelector(".failed:has-text('out of date')");
      assert.equal(await report.locator("main .old-note").count(), 2);
      await report.close();
      await page.click("text=Run all");
      await page.waitForSelector('[data-cell="picture"]:not(.old):not(.running)', { timeout: LONG });
      assert.deepEqual(await old(), []);
    });

    thorough("three tabs share a kernel, and can stop a cell, see a kernel crash, and restart", async () => {
      const others = [await lab.open("/notebook?path=mmc.ipynb"), await lab.open("/notebook?path=mmc.ipynb")];
      const [second] = others;
      const run = async (code: string, gives: string): Promise<void> => {
        await choose(page, "+ Code");
        await page.keyboard.type(code);
        await page.keyboard.press("Control+Enter");
        await page.waitForSelector(gives);
      };
      await run("mine + 1", '.selected .outputs:has-text("43")');
      await run("while (true) {}", ".running");
      await second.click("text=Stop");
      await page.waitForSelector(".selected .error");
      const count = '[data-cell="parameters"] .count';
      const before = await textOf(second, count);
      await page.hover('[data-cell="parameters"]');
      await page.click('[data-cell="parameters"] button[title="Run this cell"]');
      await second.waitForSelector(`${count}:text-matches("^.[0-9]+.$"):not(:text-is("${before}"))`);
      await run(
        'process.kill(process.pid, "SIGKILL")',
        '.selected .error:has-text("the kernel exited (SIGKILL)")',
      );
      assert.match(
        await textOf(second, ".kernel"),
        /^Kernel not running: .* Running a cell starts a new kernel/,
      );
      await choose(second, "Restart");
      await second.waitForSelector('.kernel:text-is("Kernel ready")', { timeout: LONG });
      assert.equal(await textOf(page, count), "saved");
      await run("mine + 2", '.selected .outputs:has-text("44")');
      for (const tab of others) await tab.close();
    });
  });
});

/**
 * Tests a notebook in more tabs than the browser's connection limit, a kernel crash, and a kernel restart.
 */

import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { sized } from "../../../lib/cases.fixture.ts";
import { LONG, skip } from "../../../lib/charts/export/browser.fixture.ts";
import { writeCells } from "./editor.fixture.ts";
import { choose, ran, textOf, withLab } from "./lab.fixture.ts";

test(
  "eight tabs show the same outputs, the next cell replaces a crashed kernel, and Restart clears variables",
  { skip },
  () =>
    withLab(async (lab) => {
      const file = join(lab.folder, "a.ipynb");
      if (sized(true, false)) writeCells(file, { a: "const k = 2;", b: "k * 3", c: "k * 5" });
      else copyFileSync(join("notebooks", "start-here.ipynb"), file);
      await lab.logIn();
      const tabs = [];
      for (let i = 0; i < 8; i++) tabs.push(await lab.open("/notebook?path=a.ipynb"));
      const [page, ...others] = tabs;
      const run = async (code: string): Promise<void> => {
        await choose(page, "+ Code");
        await page.keyboard.type(code);
        await page.keyboard.press("Control+Enter");
      };
      await page.click("text=Run all");
      await page.click(".notice >> text=/^Run/");
      await ran(page);
      for (const tab of others) await tab.waitForSelector('.count:text-is("[3]")');
      await run('process.kill(process.pid, "SIGKILL")');
      await page.waitForSelector('.selected .error:has-text("the kernel exited (SIGKILL)")');
      assert.match(
        await textOf(page, ".kernel"),
        /^Kernel not running: .* Running a cell starts a new kernel/,
      );
      await run("const answer = 6 * 7; answer");
      await page.waitForSelector('.selected .outputs:has-text("42")', { timeout: LONG });
      await page.hover(".selected");
      await page.click('.selected button[title="Delete this cell"]');
      await run("while (true) {}");
      await page.waitForSelector(".running");
      await choose(others[0], "Restart");
      await page.waitForSelector('.selected .error:has-text("the kernel exited")');
      await page.waitForSelector('.kernel:text-is("Kernel ready")', { timeout: LONG });
      await run("answer");
      await page.waitForSelector('.selected .error:has-text("answer")', { timeout: LONG });
    }),
);

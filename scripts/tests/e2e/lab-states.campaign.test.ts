/** Tests in a real browser that a page's messages match its state, and that its controls lead to a result. */

import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import type { Page } from "playwright-core";
import { skip } from "../../../lib/charts/export/browser.fixture.ts";
import { writeNotebook } from "../../../lib/notebook/notebook-file.fixture.ts";
import { readNotebook } from "../../../lib/notebook/notebook-file.ts";
import {
  cellAt,
  idle,
  kernelIsReady,
  newEditor,
  onPage,
  press,
  write,
  writeCells,
} from "./editor.fixture.ts";
import { LabInBrowser, ran, textOf } from "./lab.fixture.ts";

async function type(page: Page, field: string, text: string): Promise<void> {
  await page.fill(field, text);
  await page.press(field, "Tab");
}

describe("the state of a page", { skip }, () => {
  let lab: LabInBrowser;
  before(async () => {
    lab = await LabInBrowser.start();
    await lab.logIn();
  });
  after(async () => {
    await lab?.end();
    assert.deepEqual(lab.wrong, []);
  });

  test("a slider ends where the other settings allow, and a typed value beyond has its message there", async () => {
    const page = await lab.open("/explore?system=multi-paxos");
    await page.waitForSelector('#quorum + [max="5"]', { state: "attached" });
    await page.click("text=More settings");
    await type(page, "#initialLeader", "9");
    await page.waitForSelector('.knob:has(#initialLeader) .wrong:has-text("must be < nodes 5")');
    assert.match(await textOf(page, ".curve .verdict"), /^These values have no result/);
    assert.equal(await page.locator(".curve svg").count(), 0);
    await type(page, "#initialLeader", "1");
    await page.waitForSelector(".curve svg");
    const top = await page.locator(".curve .figure").evaluate((chart) => chart.getBoundingClientRect().top);
    assert.ok(top > 0, `the chart starts at ${top} px`);
    assert.equal(await page.locator(".wrong:not(:empty)").count(), 0);
    await page.close();
  });

  test("a line without a model is not counted, and a first point is provisional", async () => {
    const page = await lab.open("/explore?system=raft&nodes=4&vs=system:pbft");
    const first = await page.locator(".provisional").first().textContent();
    assert.doesNotMatch(first ?? "", /agrees|differs| to /);
    await page.waitForSelector('.points tr:has-text("PBFT"):has-text("no model")');
    const [verdict, rows]: [string, string[]] =
      await page.evaluate(`[document.querySelector(".verdict").textContent,
      [...document.querySelectorAll(".points tbody th")].map((one) => one.textContent)]`);
    const judged = rows.filter((name) => name.startsWith("Raft")).length;
    assert.match(verdict, new RegExp(`at \\d of ${judged} points.*no model for PBFT`));
    await page.close();
  });

  test("the sizing form reads rates as the page writes them, and drops its answer after a mistake", async () => {
    const page = await lab.open("/explore?system=mmc&serviceTime=1ms");
    for (const [typed, rate] of [
      ["900", 900],
      ["1,500/s", 1500],
    ] as const) {
      await page.fill("#need-rate", typed);
      await press(page, "Find the minimum");
      await page.waitForURL(new RegExp(`need=p99,100ms,${rate}/s`));
    }
    await page.fill("#need-limit", "2,5 ms");
    await press(page, "Find the minimum");
    assert.match(await textOf(page, ".sizing .problem"), /^The latency limit .*did you mean "2.5 ms"\?$/);
    assert.equal(await textOf(page, ".sizing .verdict"), "");
    await page.dblclick("text=Open as notebook");
    await page.waitForURL(/path=mmc\.ipynb/);
    assert.equal(readdirSync(lab.folder).filter((name) => name.startsWith("mmc")).length, 1);
    await page.close();
  });

  test("a story says when its text describes other settings, and leads back to them", async () => {
    const page = await lab.open("/explore?system=raft&place=europe&nodes=3&crash=3s&story=dead-leader");
    const back = page.getByRole("link", { name: "Restore them" });
    await page.waitForSelector(".story");
    assert.equal(await back.count(), 0);
    await type(page, "#nodes", "5");
    await back.waitFor();
    await type(page, "#nodes", "3");
    await back.waitFor({ state: "hidden" });
    await page.selectOption("#place", "here");
    await back.click();
    await page.waitForURL(/place=europe/);
    await page.waitForSelector(".story");
    assert.equal(await back.count(), 0);
    await page.close();
  });

  test("a story stays through its experiment, and a stranger's browser learns how to get in", async () => {
    const page = await lab.open("/explore?system=epaxos&place=regions&vs=system:raft&story=no-leader");
    await page.selectOption("#place", "lan");
    await page.waitForURL(/place=lan.*story=no-leader/);
    await page.waitForSelector(".story:not(.left)");
    const stranger = await lab.browser.newPage();
    await stranger.goto(page.url());
    assert.match(await textOf(stranger, "body"), /open the address with "\?token="/);
    for (const tab of [page, stranger]) await tab.close();
  });

  test("Back returns to a search of the manual, and a lesson opens in the workbench", async () => {
    const page = await lab.open("/manual/index.html");
    await page.fill("#search", "How do I cite Protolab?");
    await page.click("#results a");
    await page.waitForURL(/paper/);
    await page.goBack();
    await page.waitForSelector("#results li");
    assert.equal(await page.inputValue("#search"), "How do I cite Protolab?");
    await page.goto(`${lab.origin}/manual/notebooks/start-here.html`);
    await page.click("text=Open in the workbench");
    await page.waitForURL(/notebook\?path=start-here\.ipynb/);
    await page.close();
  });

  test("a notebook's messages follow a deleted variable, a stop, and a restart of the server", async () => {
    const page = await newEditor(lab, "state.ipynb", { a: "const k = 2;", b: "k * 3" });
    await page.dblclick("text=Run all");
    await ran(page);
    await idle(page);
    assert.deepEqual(await page.locator(".count").allTextContents(), ["[1]", "[2]"]);

    await write(
      page,
      0,
      'import { formula } from "protolab";\nformula("F", `commitLatency = payload / bandwidt',
    );
    await page.keyboard.type("h");
    await page.waitForSelector(".cm-tooltip-autocomplete");
    await page.waitForTimeout(100);
    await page.keyboard.press("Enter");
    assert.equal((await onPage(page))[0][0].split("\n").length, 3, "Enter starts a new line");

    await cellAt(page, 0).getByTitle("Delete this cell").click();
    await press(page, "Run all");
    await page.waitForSelector(`.error:has-text("'k'")`);

    await write(page, 0, 'console.log("begun"); while (true) {}');
    await page.keyboard.press("Control+Enter");
    await page.waitForSelector('.stdout:has-text("begun")');
    await press(page, "Stop");
    await page.waitForSelector('.old-note:text-is("Out of date: this cell was stopped.")');

    await write(page, 0, "const k = 2;");
    await lab.restart(async () => {
      await press(page, "Save");
      await press(page, "Run all");
      await page.locator('.notice:has-text("not responding")').nth(1).waitFor();
    });
    await kernelIsReady(page);
    assert.doesNotMatch(await page.innerText(".bar"), /not responding|access denied/);
    await page.close();
  });

  test("an app runs the cells that its own runs outdate, and reports a failure at the slider", async () => {
    const file = join(lab.folder, "app.ipynb");
    writeFileSync(join(lab.folder, "base.txt"), "10");
    writeCells(file, {
      parameters: "let n = 2;",
      base: 'import { readFileSync } from "node:fs";\nconst base = Number(readFileSync("base.txt", "utf8"));',
      sum: 'if (n === 1) throw new Error("one is too few");\nbase + n',
      twice: "2 * base",
    });
    // As in a copy of a lesson, the cells have run, but have no record of their files.
    const notebook = readNotebook(file);
    writeNotebook(file, {
      ...notebook,
      cells: notebook.cells.map((cell) => ({ ...cell, execution_count: 1 })),
    });
    const page = await lab.open("/app?path=app.ipynb");
    await page.evaluate('localStorage.setItem("trusted app.ipynb", "yes")');
    await type(page, "#n", "3");
    await page.waitForSelector('.verdict:text-matches("up to date|out of date")');
    assert.equal(await textOf(page, ".verdict"), "All results are up to date.");
    assert.deepEqual(await page.locator("pre.result").allTextContents(), ["13", "20"]);
    await type(page, "#n", "1");
    await page.waitForSelector('.knob .wrong:text-is("one is too few")');
    assert.equal(await textOf(page, "pre.error"), "one is too few");
    await page.close();
  });
});

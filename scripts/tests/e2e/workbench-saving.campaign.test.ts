/** Tests in a real browser that Save writes what the page shows, and that unsaved work survives. */

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import * as fc from "fast-check";
import type { Page } from "playwright-core";
import { sized, thorough } from "../../../lib/cases.fixture.ts";
import { LONG, skip } from "../../../lib/charts/export/browser.fixture.ts";
import {
  type CellState,
  cellAt,
  close,
  downloaded,
  idle,
  inFile,
  kernelIsReady,
  newEditor,
  onPage,
  openEditor,
  press,
  run,
  save,
  waitsFor,
  write,
  writeCells,
  zoomIn,
} from "./editor.fixture.ts";
import { choose, LabInBrowser } from "./lab.fixture.ts";

let lab: LabInBrowser;
const pathOf = (name: string): string => join(lab.folder, name);

const serverIsDown = (page: Page): Promise<unknown> =>
  page.waitForSelector('.kernel:has-text("not responding")');

async function restartServer(page: Page): Promise<void> {
  await lab.restart(async () => void (await serverIsDown(page)));
  await kernelIsReady(page);
}

async function restore(page: Page): Promise<void> {
  await Promise.all([
    page.waitForResponse((reply) => reply.request().method() === "PUT"),
    press(page, "Restore"),
  ]);
}

/** Returns true if a newly opened tab offers unsaved work. Reloads it, to see the request for the copies. */
async function isOffering(page: Page): Promise<boolean> {
  const isList = (url: string): boolean => /api\/recovery\?path=[^&]*$/.test(url);
  await Promise.all([page.waitForResponse((reply) => isList(reply.url())), page.reload()]);
  await kernelIsReady(page);
  // The page looks up its browser's locks after the reply, and lookups finish in order.
  for (let i = 0; i < 2; i++) await page.evaluate("navigator.locks.query().then(() => {})");
  return page.getByText("unsaved work").isVisible();
}

/** Returns the cells of each recovery copy of a notebook. */
function copiesOf(name: string): CellState[][] {
  const folder = pathOf(`.protolab/recovery/${name}`);
  const files = existsSync(folder) ? readdirSync(folder).filter((file) => file.endsWith(".ipynb")) : [];
  return files.map((file) => inFile(join(folder, file)));
}

async function copyShows(name: string, output: string): Promise<void> {
  const isKept = (): boolean => copiesOf(name).some((cells) => cells.some((cell) => cell[1] === output));
  const end = performance.now() + LONG / 4;
  while (!isKept() && performance.now() < end) await pause(20);
  assert.ok(isKept(), `no copy has the output ${output}`);
}

/** Adds a cell below the first one, and starts it. */
async function startBelowFirst(page: Page, code: string): Promise<void> {
  await cellAt(page, 0).press("b");
  await page.keyboard.insertText(code);
  await page.keyboard.press("Control+Enter");
}

/** Does something that must leave the cells as they are. */
async function unchangedBy(page: Page, act: () => Promise<unknown>): Promise<void> {
  const shown = async (): Promise<string[][]> =>
    (await onPage(page)).map(([source, output]) => [source, output]);
  const before = await shown();
  await act();
  await kernelIsReady(page);
  assert.deepEqual(await shown(), before);
}

/** The steps of a sequence. The first cell sets `k`, and each other cell multiplies it, or is empty. */
const STEPS: Readonly<Record<string, (page: Page, at: number, value: number) => Promise<unknown>>> = {
  edit: (page, at, value) => write(page, at, at === 0 ? `const k = ${value}; ${HOLD} k` : `k * ${value}`),
  empty: (page, at) => write(page, Math.max(1, at), ""),
  add: async (page, at, value) => {
    await cellAt(page, at).press("b");
    await page.keyboard.insertText(`k * ${value}`);
  },
  run: (page, at) => run(page, at),
  hover: (page) => unchangedBy(page, () => useChart(page)),
  save: (page) => save(page),
  reload: (page) => unchangedBy(page, () => page.reload()),
  restart: (page) => unchangedBy(page, () => restartServer(page)),
};
/** The steps of one round, which a seed shuffles. */
const ROUND = [...Object.keys(STEPS), "edit", "edit", "run", "run", "run", "run", "reload", "leave"];

/** Hovers over the chart of the last cell, zooms, and downloads it. */
async function useChart(page: Page): Promise<void> {
  const chart = page.locator(".cell").last();
  await chart.locator(".picture").hover();
  await zoomIn(chart);
  assert.match(await downloaded(chart, "Save SVG"), /^<svg/);
}

/** Makes a tab's recovery requests fail. After `page.route`, Playwright sometimes does not report the next request. */
async function loseRecoveryRequests(page: Page): Promise<void> {
  await page.evaluate(`{
    const send = fetch;
    window.fetch = (url, options) =>
      url.includes("/api/recovery") ? Promise.reject(new TypeError("lost")) : send(url, options);
    undefined;
  }`);
}

/** Closes the tab during Run all, and returns a new tab that has all outputs. */
async function leaveDuringRunAll(page: Page, name: string): Promise<Page> {
  await save(page);
  const cells = await onPage(page);
  writeFileSync(pathOf("hold"), "");
  await press(page, "Run all");
  await page.waitForSelector('.kernel:text-is("Kernel busy")');
  await close(page);
  const next = await openEditor(lab, name);
  await next.waitForSelector(".cell.running:last-child");
  rmSync(pathOf("hold"));
  await idle(next);
  const shown = await onPage(next);
  assert.deepEqual(
    shown.map(([source, output, isMarked]) => [source, output !== "", isMarked]),
    cells.map(([source]) => [source, source.startsWith("k") || source.startsWith("const k"), false]),
  );
  return next;
}

/** The last cell of a sequence's notebook, which draws a chart. */
const CHART = `import { plot } from "protolab"; plot([{ x: 1, y: 2 }, { x: 2, y: 3 }], { x: "x", y: "y" })`;
/** The start of the first cell, which waits while a test holds it. */
const HOLD = `import { existsSync } from "node:fs"; while (existsSync("hold")) await new Promise((go) => setTimeout(go, 20));`;

/** Checks each output without a mark against arithmetic. */
function assertMarked(cells: readonly CellState[], steps: string): void {
  const numberIn = (source: string): number => Number(/\d+/.exec(source)?.[0]);
  const k = numberIn(cells[0][0]);
  for (const [i, [source, output, isMarked]] of cells.entries())
    if (output !== "" && !isMarked)
      assert.equal(Number(output), i === 0 ? k : k * numberIn(source), `${source} after ${steps}`);
}

/** Checks that the file has the page's cells, and the chart's still image. */
function assertSaved(name: string, cells: readonly CellState[], steps: string): void {
  assert.deepEqual(inFile(pathOf(name)).slice(0, -1), cells.slice(0, -1), steps);
  assert.match(readFileSync(pathOf(name), "utf8"), /image\/svg\+xml/, steps);
}

describe("saving in the workbench", { skip }, () => {
  before(async () => {
    lab = await LabInBrowser.start();
  });
  after(async () => {
    await lab?.end();
    assert.deepEqual(lab.wrong, []);
  });

  for (let seed = 1; seed <= sized(0, 25); seed++)
    test(`sequence ${seed} of edit, run, hover, save, leave, reload, and restart ends with a file that equals the page`, async () => {
      const name = `sequence-${seed}.ipynb`;
      let page = await newEditor(lab, name, {
        a: `const k = 2; ${HOLD} k`,
        b: "k * 3",
        c: "k * 5",
        d: CHART,
      });
      await run(page, 3);
      await run(page, 2);
      const rounds = await fc.sample(fc.shuffledSubarray(ROUND, { minLength: ROUND.length }), {
        seed,
        numRuns: 3,
      });
      const steps = [...rounds.flat(), "save"];
      const picks = await fc.sample(fc.noBias(fc.nat(999)), { seed, numRuns: steps.length });
      for (const [i, step] of steps.entries()) {
        const before = readFileSync(pathOf(name), "utf8");
        if (step === "leave") page = await leaveDuringRunAll(page, name);
        else await STEPS[step](page, picks[i] % ((await page.locator(".cell").count()) - 1), 7 + i);
        const cells = await onPage(page);
        const done = steps.slice(0, i + 1).join(", ");
        assertMarked(cells, done);
        if (step === "save") assertSaved(name, cells, done);
        else if (step !== "leave") assert.equal(readFileSync(pathOf(name), "utf8"), before, done);
      }
      assert.equal(await close(page), false);
    });

  test("the outputs that a run removes from an emptied cell stay away after an immediate reload on a busy machine", async () => {
    const page = await newEditor(lab, "emptied.ipynb", { a: "6 * 7" });
    await run(page, 0);
    await write(page, 0, "");
    await run(page, 0);
    await page.addInitScript("AbortSignal.timeout = () => AbortSignal.abort()");
    await unchangedBy(page, () => page.reload());
    await page.close();
  });

  test("a tab that opens during Run all loses the saved outputs of an emptied cell", async () => {
    const cells = { a: `const k = 2; ${HOLD} k`, b: "k * 3", c: "k * 5" };
    const page = await newEditor(lab, "cleared.ipynb", cells);
    await run(page, 1);
    await write(page, 1, "");
    // The tab closes before its recovery copy arrives.
    await loseRecoveryRequests(page);
    const next = await leaveDuringRunAll(page, "cleared.ipynb");
    assert.deepEqual((await onPage(next))[1], ["", "", false]);
    await close(next);
  });

  test("after a restart, Save writes the page's outputs, and marks those of a run that the restart cut off", async () => {
    const page = await newEditor(lab, "restart.ipynb", { a: "6 * 7" });
    await run(page, 0);
    await save(page);
    await write(page, 0, "6 * 9");
    await run(page, 0);
    const endless = 'console.log("begun"); await new Promise(() => setInterval(() => {}, 50))';
    for (const code of ["1 + 1", endless]) {
      await choose(page, "+ Code");
      await page.keyboard.insertText(code);
      await page.keyboard.press("Control+Enter");
    }
    await page.waitForSelector('.outputs:has-text("begun")');
    await restartServer(page);
    await save(page);
    const expected = [
      ["6 * 9", "54", false],
      ["1 + 1", "2", false],
      [endless, "begun", true],
    ];
    assert.deepEqual([await onPage(page), inFile(pathOf("restart.ipynb"))], [expected, expected]);
    await page.close();
  });

  thorough("after a restart, an output is marked when a file that it read changes", async () => {
    writeFileSync(pathOf("read.csv"), "1");
    const code = 'import { readFileSync } from "node:fs"; readFileSync("read.csv", "utf8").length';
    const page = await newEditor(lab, "inputs.ipynb", { a: code });
    await run(page, 0);
    await save(page);
    await restartServer(page);
    writeFileSync(pathOf("read.csv"), "22");
    await page.getByRole("button", { name: "Run out-of-date cells" }).waitFor();
    await save(page);
    assert.deepEqual(inFile(pathOf("inputs.ipynb")), [[code, "1", true]]);
    await page.close();
  });

  test("a closed tab's work is offered after a restart and a rename, with what was typed while the server was down", async () => {
    const first = await newEditor(lab, "closed.ipynb", { a: "6 * 7", b: "1 + 1" });
    const before = readFileSync(pathOf("closed.ipynb"), "utf8");
    await write(first, 0, "6 * 9");
    for (const at of [0, 1]) await run(first, at);
    await lab.restart(async () => {
      await serverIsDown(first);
      await write(first, 1, "2 + 2");
      assert.equal(await close(first), true);
    });
    const second = await openEditor(lab, "closed.ipynb");
    assert.deepEqual(await onPage(second), inFile(pathOf("closed.ipynb")));
    await press(second, "Rename");
    await second.keyboard.type("renamed\n");
    await second.waitForURL(/renamed/);
    await restore(second);
    const expected = [
      ["6 * 9", "54", false],
      ["2 + 2", "2", true],
    ];
    assert.deepEqual(await onPage(second), expected);
    assert.equal(readFileSync(pathOf("renamed.ipynb"), "utf8"), before);
    await save(second);
    assert.deepEqual(inFile(pathOf("renamed.ipynb")), expected);
    assert.equal(existsSync(pathOf(".protolab/recovery/renamed.ipynb")), false);
    await second.close();
  });

  test("each tab keeps its own work, also from a run that outlasts it, and no save loses an outside edit", async () => {
    const waits = `${waitsFor("go")} 6 * 9`;
    const file = pathOf("tabs.ipynb");
    const one = await newEditor(lab, "tabs.ipynb", { a: "6 * 7" });
    const two = await openEditor(lab, "tabs.ipynb");
    await write(one, 0, waits);
    await one.keyboard.press("Control+Enter");
    await two.waitForSelector(".running");
    await close(one);
    writeFileSync(pathOf("go"), "");
    await two.waitForSelector(".old:not(.running)");
    await save(two);
    assert.deepEqual(inFile(file), [["6 * 7", "54", true]]);
    await two.close();

    // The kernel has run this code, but the file's output is not from that run.
    writeFileSync(
      file,
      readFileSync(file, "utf8").replace('"54"', '"42"').replace('"6 * 7"', JSON.stringify(waits)),
    );
    const outside = readFileSync(file, "utf8");
    const three = await openEditor(lab, "tabs.ipynb");
    await kernelIsReady(three);
    assert.equal(await three.textContent(".count"), "saved");
    await restore(three);
    await three.waitForSelector('.count:text-is("[1]")');
    await press(three, "Save");
    await three.getByText("the file has changed").waitFor();
    assert.equal(readFileSync(file, "utf8"), outside);
    await press(three, "Save anyway");
    await three.getByText("The previous file is now protolab-backups").waitFor();
    assert.equal(readFileSync(pathOf("protolab-backups/1/tabs.ipynb"), "utf8"), outside);
    assert.deepEqual(inFile(file), [[waits, "54", false]]);

    await write(three, 0, "3");
    await run(three, 0);
    await close(three);
    rmSync(file);
    const four = await openEditor(lab, "tabs.ipynb");
    assert.deepEqual(await onPage(four), [["3", "3", false]], "the work outlasts its file");
    await four.close();
  });

  for (const isOpen of sized([false], [true, false]))
    test(`a run that was restored midway ends in the ${isOpen ? "page" : "copy"}, and marks the outputs that depend on it`, async () => {
      const name = `midway-${isOpen}.ipynb`;
      const waits = `import { existsSync as has } from "node:fs"; console.log("begun");
while (!has("${name}.go")) await new Promise((go) => setTimeout(go, 20)); k.n = 9; k.n`;
      const first = await newEditor(lab, name, { a: "const k = { n: 2 }; 0", b: "k.n * 3" });
      await run(first, 1);
      await save(first);
      // The output that depends on the run is then from another kernel.
      if (isOpen) await restartServer(first);
      await startBelowFirst(first, waits);
      await copyShows(name, "begun");
      await close(first);
      let page = await openEditor(lab, name);
      await restore(page);
      await page.waitForSelector(".running");
      if (!isOpen) await close(page);
      writeFileSync(pathOf(`${name}.go`), "");
      await copyShows(name, "begun 9");
      if (!isOpen) {
        await lab.restart();
        page = await openEditor(lab, name);
        await restore(page);
      }
      await idle(page);
      await save(page);
      assert.deepEqual(inFile(pathOf(name)).slice(1), [
        [waits, "begun 9", false],
        ["k.n * 3", "6", true],
      ]);
      assert.deepEqual(copiesOf(name), []);
      await page.close();
    });

  test("an open tab's work is not offered to others, and its runs mark their outputs", async () => {
    const name = "shared.ipynb";
    const one = await newEditor(lab, name, {
      a: "const k = 2, list = [1]; function grow() { list.push(1) }; k",
      b: "k * 3",
      c: "list.length",
    });
    await run(one, 1);
    await save(one);
    const two = await openEditor(lab, name);
    await kernelIsReady(two);
    await startBelowFirst(one, "const k = 9; grow()");
    await idle(one);
    for (const at of [2, 3]) await run(one, at);
    await two.waitForSelector('.cell:nth-child(3):not(.running) .outputs:has-text("2")');
    await save(two);
    assert.deepEqual(inFile(pathOf(name)).slice(1), [
      ["k * 3", "27", true],
      ["list.length", "2", true],
    ]);
    assert.equal(await isOffering(two), false);

    const otherBrowser = await lab.browser.newContext();
    await otherBrowser.request.get(lab.address);
    const stranger = await otherBrowser.newPage();
    await stranger.goto(one.url());
    assert.equal(await isOffering(stranger), false);
    await close(one);
    assert.deepEqual([await isOffering(two), await isOffering(stranger)], [true, true]);
    await restore(two);
    await press(stranger, "Discard");
    await stranger.getByText("Another tab has already restored").waitFor();
    assert.equal(copiesOf(name).length, 1);
    await otherBrowser.close();
    await two.close();
  });

  /** Presses a button that discards work, and returns the sources in the backup that the page names. */
  async function discarded(page: Page, button: string): Promise<string[]> {
    await press(page, button);
    const notice = await page.getByText("The discarded work is now").textContent();
    await press(page, "Close");
    return inFile(pathOf(/now (.*)\.$/.exec(notice ?? "")?.[1] ?? "")).map(([source]) => source);
  }

  test("discarded work goes to the backups, with what was typed last", async () => {
    const page = await newEditor(lab, "discards.ipynb", { a: "1" });
    page.on("dialog", (dialog) => void dialog.accept());
    await write(page, 0, "2");
    await page.reload();
    await page.getByText("Restored your unsaved changes").waitFor();
    await cellAt(page, 0).press("b");
    await page.keyboard.insertText("3");
    assert.deepEqual(await discarded(page, "Discard changes and reload"), ["2", "3"]);
    assert.deepEqual(await onPage(page), [["1", "", false]]);

    // This edit reaches only the browser's draft.
    await loseRecoveryRequests(page);
    await write(page, 0, "4");
    await page.goto(page.url());
    assert.deepEqual(await discarded(page, "Discard"), ["4"]);
    assert.equal(await isOffering(page), false);
    await page.close();
  });

  for (const choice of ["Restore", "Discard"])
    test(`the outputs of a closed tab's edit are never offered below the saved code, after ${choice}`, async () => {
      const name = `${choice}.ipynb`;
      const waits = `${waitsFor(choice)} a * 2`;
      const one = await newEditor(lab, name, { a: "const a = 10", b: waits });
      await write(one, 0, "const a = 100");
      await press(one, "Run all");
      await one.waitForSelector(".cell:first-child:not(.running) ~ .cell.running");
      await close(one);
      const two = await openEditor(lab, name);
      await two.waitForSelector(".cell.running");
      if (choice === "Discard") await discarded(two, choice);
      writeFileSync(pathOf(choice), "");
      await two.waitForSelector('.cell:not(.running) .outputs:has-text("200")');
      if (choice === "Restore") {
        await restore(two);
        await save(two);
        assert.deepEqual(inFile(pathOf(name))[0][0], "const a = 100");
      }
      await close(two);
      const three = await openEditor(lab, name);
      assert.equal(await isOffering(three), false);
      assert.deepEqual(copiesOf(name), []);
      await three.close();
    });

  test("a cell with CRLF line ends splits at the cursor", async () => {
    const page = await newEditor(lab, "crlf.ipynb", { a: "1;\r\n2;\r\n3;\r\n45" });
    await cellAt(page, 0).locator(".cm-content").focus();
    for (const key of ["Control+End", "Home", "Control+Shift+Minus"]) await page.keyboard.press(key);
    await save(page);
    assert.deepEqual(inFile(pathOf("crlf.ipynb")), [
      ["1;\n2;\n3;", "", false],
      ["45", "", false],
    ]);
    await page.close();
  });

  test("a draft of version 0.4.0 is offered", async () => {
    writeCells(pathOf("draft.ipynb"), { a: "1" });
    const page = await openEditor(lab, "draft.ipynb");
    const draft = JSON.stringify({ seen: "0", cells: [{ id: "a", type: "code", source: "2", tags: [] }] });
    await page.evaluate(`localStorage.setItem("draft draft.ipynb", ${JSON.stringify(draft)})`);
    await page.reload();
    await restore(page);
    assert.deepEqual(await onPage(page), [["2", "", false]]);
  });
});

/**
 * Uses every key, button, and menu item of the notebook editor in a real browser. The keys come from their table
 * and the controls from the page, so one that is added without a check fails the test.
 */

import assert from "node:assert/strict";
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { Page } from "playwright-core";
import { LONG, skip } from "../../../lib/charts/export/browser.fixture.ts";
import { type Command, EDITOR_KEYS, keysIn } from "../../../lib/lab/editor-keys.ts";
import { readNotebook } from "../../../lib/notebook/notebook-file.ts";
import {
  cellAt,
  idle,
  inFile,
  kernelIsReady,
  onPage,
  press,
  run,
  save,
  write,
  writeCells,
} from "./editor.fixture.ts";
import { choose, type LabInBrowser, withLab } from "./lab.fixture.ts";

/** Reports the name of each control that appears on the page, and of each one that is clicked. */
const WATCH_CONTROLS = `{
  const CONTROLS = "main :is(button, select, input:not([data-parameter]), [role=menuitem]):not(.outputs *)";
  const nameOf = (one) => one.ariaLabel ?? one.labels?.[0]?.textContent ?? one.textContent;
  const known = new Set();
  new MutationObserver(() => {
    for (const name of [...document.querySelectorAll(CONTROLS)].map(nameOf))
      if (!known.has(name)) reportControl("shown", name, known.add(name).size);
  }).observe(document, { childList: true, subtree: true });
  for (const type of ["click", "input"])
    addEventListener(type, ({ target }) => target.matches(CONTROLS) && reportControl("used", nameOf(target)), true);
}`;

/**
 * Waits until the page shows these cells. Each is written as `SOURCE → OUTPUT`, with `>` before the selected one,
 * `✎` if it is being edited, `¶` if it is text, and `(old)` after a marked output.
 */
async function shows(page: Page, ...expected: readonly string[]): Promise<void> {
  const read = async (): Promise<string[]> => {
    const signs: string[] = await page.evaluate(`[...document.querySelectorAll(".cell")].map((cell) =>
      (cell.querySelector(".cm-content:focus") ? "✎" : cell.matches(".selected") ? ">" : "") + (cell.matches(".markdown") ? "¶" : ""))`);
    return (await onPage(page)).map(
      ([source, output, isMarked], i) =>
        `${signs[i]}${source}${output && ` → ${output}${isMarked ? " (old)" : ""}`}`,
    );
  };
  const end = performance.now() + LONG / 4;
  while (!isDeepStrictEqual(await read(), expected) && performance.now() < end) await pause(20);
  assert.deepEqual(await read(), expected);
}

interface KeyUse {
  readonly page: Page;
  readonly file: string;
  /** Presses the key under test. */
  readonly key: () => Promise<void>;
}

const keys = async (page: Page, ...names: readonly string[]): Promise<void> => {
  for (const name of names) await page.keyboard.press(name);
};

/** A check that expects these cells after the key, and the earlier ones after `z`. */
const undoable =
  (...expected: readonly string[]) =>
  async ({ page, key }: KeyUse): Promise<void> => {
    await key();
    await shows(page, ...expected);
    await keys(page, "Escape", "z");
    assert.deepEqual(
      (await onPage(page)).map(([source]) => source),
      ["1", "2", "3"],
    );
  };

/** A check of each command. It starts with the cells `1`, `2`, and `3`, at the end of the second. */
const KEY_CHECKS: Readonly<Record<Command, (use: KeyUse) => Promise<void>>> = {
  runAndAdvance: ({ page, key }) => key().then(() => shows(page, "1", "2 → 2", ">3")),
  run: async ({ page, key }) => {
    const sign = (await page.locator(".cm-content:focus").count()) === 1 ? "✎" : ">";
    await key();
    await shows(page, "1", `${sign}2 → 2`, "3");
    assert.match(String(await page.textContent(".selected .count")), /^\[\d+\]$/);
  },
  runAndInsert: undoable("1", "2 → 2", "✎", "3"),
  save: async ({ page, key, file }) => {
    await key();
    await page.waitForSelector('.state:text-is("Saved")');
    assert.deepEqual(inFile(file), await onPage(page));
  },
  complete: async ({ page, key }) => {
    await keys(page, "Home");
    await key();
    await shows(page, "1", "✎  2", "3");
    await write(page, 1, "Math.flo");
    await key();
    await shows(page, "1", "✎Math.floor", "3");
    await write(page, 1, "Math.lo");
    await page.waitForSelector(".cm-tooltip-autocomplete");
    await key();
    await shows(page, "1", "✎Math.log", "3");
  },
  help: async ({ page, key }) => {
    await write(page, 1, "  Math.floor(2)");
    await keys(page, "ArrowLeft", "ArrowLeft", "ArrowLeft", "ArrowLeft");
    await key();
    await page.waitForSelector('.help:has-text("greatest integer")');
    await keys(page, "Escape");
    await page.waitForSelector(".help", { state: "detached" });
    await keys(page, "Home");
    await key();
    await shows(page, "1", "✎Math.floor(2)", "3");
  },
  split: async ({ page, key }) => {
    await write(page, 1, "const a = 4;\na + 1");
    await keys(page, "Control+Enter", "Home");
    await idle(page);
    await key();
    await shows(page, "1", "const a = 4;", "✎a + 1 → 5 (old)", "3");
    await keys(page, "Escape", "z");
    await shows(page, "1", "const a = 4;\na + 1 → 5", ">3");
  },
  leave: ({ page, key }) => key().then(() => shows(page, "1", ">2", "3")),
  edit: ({ page, key }) => key().then(() => shows(page, "1", "✎2", "3")),
  next: ({ page, key }) => key().then(() => shows(page, "1", "2", ">3")),
  previous: ({ page, key }) => key().then(() => shows(page, ">1", "2", "3")),
  moveDown: undoable("1", "3", ">2"),
  moveUp: undoable(">2", "1", "3"),
  insertAbove: undoable("1", "✎", "2", "3"),
  insertBelow: undoable("1", "2", "✎", "3"),
  insertText: undoable("1", "2", "✎¶", "3"),
  toText: (use) => run(use.page, 1).then(() => undoable("1", ">¶2", "3")(use)),
  toCode: async ({ page, key }) => {
    await keys(page, "m", "Enter", "Control+Enter");
    await page.waitForSelector(".markdown:not(.editing)");
    await key();
    await shows(page, "1", ">2", "3");
  },
  copy: async ({ page, key, file }) => {
    await run(page, 1);
    await key();
    await write(page, 1, "4");
    await keys(page, "Escape", "v");
    await shows(page, "1", "4 → 2 (old)", ">2 → 2 (old)", "3");
    await save(page);
    assert.deepEqual(inFile(file), await onPage(page));
  },
  cut: async ({ page, key }) => {
    await run(page, 1);
    await key();
    await shows(page, "1", ">3");
    await keys(page, "v", "v");
    await shows(page, "1", "3", "2 → 2", ">2 → 2 (old)");
  },
  pasteBelow: (use) => keys(use.page, "c", "j").then(() => undoable("1", "2", "3", ">2")(use)),
  pasteAbove: (use) => keys(use.page, "c", "k").then(() => undoable(">2", "1", "2", "3")(use)),
  merge: (use) => run(use.page, 1).then(() => undoable("1", ">2\n\n3")(use)),
  remove: async (use) => {
    await keys(use.page, "d", "c", "d", "c");
    await undoable("1", ">3")(use);
    for (let i = 0; i < 3; i++) await use.key();
    await shows(use.page, ">");
  },
  undo: async ({ page, key }) => {
    await keys(page, "x", "x");
    for (let i = 0; i < 2; i++) await key();
    await shows(page, ">1", "2", "3");
    await keys(page, "j", "m");
    await write(page, 1, "typed");
    await keys(page, "Escape");
    await key();
    await shows(page, "1", ">¶typed", "2", "3");
  },
};

/** Replaces the cells with `1`, `2`, and `3`, and selects the second. */
async function reset(page: Page): Promise<void> {
  await idle(page);
  const count = await page.locator(".cell").count();
  await cellAt(page, 0).focus();
  await keys(page, ...Array<string>(2 * count).fill("d"), "Enter", "1");
  await keys(page, "Escape", "b", "2", "Escape", "b", "3", "Escape", "k");
}

async function useKeys(page: Page, file: string): Promise<void> {
  for (const mode of ["selected", "editing"] as const)
    for (const [name, command] of keysIn(mode)) {
      await reset(page);
      if (mode === "editing") await keys(page, "Enter");
      const presses = name
        .replace(/Mod|Ctrl/, "Control")
        .replace(/-(?!$)/g, "+")
        .replace(/-$/, "Minus");
      await KEY_CHECKS[command]({ page, file, key: () => keys(page, ...presses.split(" ")) }).catch(
        (cause) => {
          throw new Error(`${name} while ${mode}: ${cause}`, { cause });
        },
      );
    }
}

async function useCellButtons(page: Page): Promise<void> {
  const tool = (name: string): Promise<void> => page.click(`.selected button[title="${name}"]`);
  await reset(page);
  await tool("Move up");
  await shows(page, ">2", "1", "3");
  await tool("Move down");
  await tool("Run this cell");
  await shows(page, "1", ">2 → 2", "3");
  await tool("Delete this cell");
  await shows(page, "1", ">3");
  await choose(page, "Undo");
  await choose(page, "+ Text");
  await page.keyboard.insertText("*a*");
  await tool("Render this text");
  await page.waitForSelector('.markdown em:text-is("a")');
  await tool("Edit this text");
  await shows(page, "1", "2 → 2", "✎¶*a*", "3");
  await choose(page, "+ Code");
  await shows(page, "1", "2 → 2", "¶*a*", "✎", "3");
  await page.click('button:text-is("Add code")');
  await page.keyboard.insertText("4");
  await page.click('button:text-is("Add text")');
  await shows(page, "1", "2 → 2", "¶*a*", "", "3", "4", "✎¶");
}

async function useRunButtons(page: Page): Promise<void> {
  await reset(page);
  await press(page, "Run all");
  await shows(page, "1 → 1", ">2 → 2", "3 → 3");
  await write(page, 1, "4");
  await press(page, "Run out-of-date cells");
  await shows(page, "1 → 1", ">4 → 4", "3 → 3");
  const toggleAutoRun = (): Promise<void> => choose(page, "Auto-run").then(() => keys(page, "Escape"));
  await toggleAutoRun();
  await write(page, 1, "5");
  await shows(page, "1 → 1", "✎5 → 5", "3 → 3");
  await toggleAutoRun();
  const failing = 'const b = 6; JSON.parse("")';
  await write(page, 0, failing);
  await write(page, 1, "b + 0");
  await run(page, 1);
  await press(page, "Run it anyway");
  await page.waitForSelector('.selected .outputs:has-text("6")');
  await write(page, 2, 'console.log("begun"); while (true);');
  await keys(page, "Control+Enter");
  await page.waitForSelector('.outputs:has-text("begun")');
  await press(page, "Stop");
  await page.waitForSelector(".selected:not(.running) .error");
  await choose(page, "Restart");
  await page.waitForSelector('.selected .count:text-is("saved")');
  await kernelIsReady(page);
}

async function useFileButtons(lab: LabInBrowser, page: Page, file: string): Promise<void> {
  await reset(page);
  for (const [role, tag] of [
    ["parameters", "parameters"],
    ["key chart", "key-chart"],
  ])
    for (const verb of ["Mark", "Unmark"]) {
      await choose(page, `${verb} as ${role}`);
      await press(page, "Save");
      await page.waitForSelector('.state:text-is("Saved")');
      assert.deepEqual(readNotebook(file).cells[1].metadata.tags, verb === "Mark" ? [tag] : undefined);
    }
  for (const [item, route] of [
    ["Report", /\/report\?/],
    ["Open as app", /\/app\?/],
  ] as const) {
    const [tab] = await Promise.all([lab.context.waitForEvent("page"), choose(page, item)]);
    await tab.waitForURL(route);
    await tab.waitForSelector("main");
    await tab.close();
  }
  const conflict = async (source: string, choice: string): Promise<void> => {
    appendFileSync(file, "\n");
    await write(page, 1, source);
    await press(page, "Save");
    await press(page, choice);
  };
  await conflict("4", "Save anyway");
  await press(page, "Close");
  assert.deepEqual([inFile(file)[1][0], await page.locator(".notice:visible").count()], ["4", 0]);
  await conflict("5", "Discard changes and reload");
  await shows(page, ">1", "4", "3");
  for (const [choice, source, method] of [
    ["Discard", "4", "DELETE"],
    ["Restore", "6", "PUT"],
  ]) {
    await write(page, 1, "6");
    await page.goto(page.url());
    await Promise.all([
      page.waitForResponse((reply) => reply.request().method() === method),
      press(page, choice),
    ]);
    await shows(page, ">1", source, "3");
  }
  for (const finish of [
    () => keys(page, "Escape"),
    () => press(page, "Cancel"),
    () => press(page, "Rename"),
  ]) {
    assert.ok(existsSync(file));
    await press(page, "Rename");
    await page.keyboard.type("other");
    await finish();
  }
  await page.waitForURL(/other\.ipynb/);
  assert.deepEqual([existsSync(file), existsSync(join(lab.folder, "other.ipynb"))], [false, true]);
}

test("every key, button, and menu item of the editor does its job", { skip }, () =>
  withLab(async (lab) => {
    const controls = { shown: new Set<string>(), used: new Set<string>() };
    await lab.context.exposeFunction("reportControl", (kind: keyof typeof controls, name: string) => {
      controls[kind].add(name);
    });
    await lab.context.addInitScript(`if (location.pathname === "/notebook") ${WATCH_CONTROLS}`);
    const file = join(lab.folder, "controls.ipynb");
    writeCells(file, { a: "1" });
    await lab.logIn();
    const page = await lab.open("/notebook?path=controls.ipynb");
    for (const [answer, cell] of [
      ["Do not run it", ">1"],
      ["Run it", ">1 → 1"],
    ]) {
      await cellAt(page, 0).press("Control+Enter");
      await page.getByText("Run it only if you trust its author").waitFor();
      await press(page, answer);
      await idle(page);
      await shows(page, cell);
    }
    assert.deepEqual(Object.keys(KEY_CHECKS), Object.keys(EDITOR_KEYS));
    await useKeys(page, file);
    await useCellButtons(page);
    await useRunButtons(page);
    await useFileButtons(lab, page, file);
    assert.deepEqual(controls.used, controls.shown);
  }),
);

test("the reference lists every key", () => {
  const reference = readFileSync("docs/reference/notebooks.md", "utf8");
  const spelled = (key: string): string =>
    key
      .replace("Mod", "Ctrl")
      .replace(/-(?!$)/g, "+")
      .replace(/\+[a-z]$/, (end) => end.toUpperCase())
      .replace(" ", "");
  for (const key of Object.values(EDITOR_KEYS).flatMap((entry) => entry.keys))
    assert.ok(reference.includes(`\`${spelled(key)}\``), key);
});

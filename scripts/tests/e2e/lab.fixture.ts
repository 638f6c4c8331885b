/** Starts the workbench with a real browser, for browser tests. */

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { LONG, launchBrowser } from "../../../lib/charts/export/browser.fixture.ts";
import { type Lab, startLab } from "../../../lib/lab/server/server.ts";
import { buildPages } from "../../../lib/lab/site/build-pages.ts";
import { type Pages, readyPages } from "../../../lib/lab/site/pages.ts";

// The pages are bundled at run time. Naming their scripts here makes the campaigns due when a page changes.
for (const path of [
  "../../../lib/lab/pages/home.ts",
  "../../../lib/lab/pages/explore.ts",
  "../../../lib/lab/pages/notebook.ts",
  "../../../lib/lab/pages/app.ts",
  "../../../lib/lab/pages/manual.ts",
])
  assert.ok(existsSync(new URL(path, import.meta.url)), path);

/** A workbench server in a temporary folder, and a browser to use it with. */
export class LabInBrowser {
  readonly folder: string;
  readonly pages: Pages;
  readonly browser: Browser;
  readonly context: BrowserContext;
  /** The messages of uncaught page errors. */
  readonly wrong: string[] = [];
  #lab: Lab;

  private constructor(folder: string, pages: Pages, lab: Lab, browser: Browser, context: BrowserContext) {
    this.folder = folder;
    this.pages = pages;
    this.#lab = lab;
    this.browser = browser;
    this.context = context;
  }

  /** @param more additional scripts to serve */
  static async start(more: Pages = {}): Promise<LabInBrowser> {
    const folder = mkdtempSync(join(tmpdir(), "protolab-lab-"));
    const pages = { ...(readyPages() ?? (await buildPages())), ...more };
    const lab = await startLab({ folder, port: 0, pages: async () => pages });
    const browser = await launchBrowser();
    const context = await browser.newContext({ viewport: { width: 1100, height: 900 } });
    return new LabInBrowser(folder, pages, lab, browser, context);
  }

  /** The login URL, which contains the access token. */
  get address(): string {
    return this.#lab.address;
  }

  get origin(): string {
    return new URL(this.#lab.address).origin;
  }

  /** Opens a workbench page in a new tab. */
  async open(path: string): Promise<Page> {
    const tab = await this.context.newPage();
    tab.on("pageerror", ({ message }) => this.wrong.push(message));
    await tab.goto(new URL(path, this.address).href);
    return tab;
  }

  /**
   * Stops the server, and starts a new one at the same address, as a user does with Ctrl-C.
   *
   * @param meanwhile called while no server is running
   */
  async restart(meanwhile: () => Promise<void> = async () => {}): Promise<void> {
    const port = Number(new URL(this.address).port);
    await this.#lab.close();
    try {
      await meanwhile();
    } finally {
      this.#lab = await startLab({ folder: this.folder, port, pages: async () => this.pages });
    }
    await this.logIn();
  }

  /** Opens the printed address without loading Home, which would list all notebooks. */
  async logIn(): Promise<void> {
    await this.context.request.get(this.address);
  }

  async end(): Promise<void> {
    await this.browser.close();
    await this.#lab.close();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/**
 * Runs `act` with a fresh workbench, and checks that no page threw an error. Then stops the server and its
 * kernels.
 */
export async function withLab(act: (lab: LabInBrowser) => Promise<void>): Promise<void> {
  const lab = await LabInBrowser.start();
  try {
    await act(lab);
    assert.deepEqual(lab.wrong, []);
  } finally {
    await lab.end();
  }
}

export const textOf = async (on: Page, selector: string): Promise<string> =>
  (await on.textContent(selector)) ?? "";

/** Clicks an item of a notebook's menu. */
export async function choose(on: Page, item: string): Promise<void> {
  await on.getByRole("button", { name: "More", exact: true }).click();
  await on.click(`.menu >> text="${item}"`);
}

/** Resolves when all cells have run or one has failed. */
export const ran = (on: Page): Promise<unknown> =>
  on.waitForSelector('.state:text-is("All cells ran"), .error', { timeout: LONG });

/** Starts the browser of all tests that drive a page. */
import { existsSync } from "node:fs";
import { type Browser, chromium } from "playwright-core";
import { findBrowser, NO_BROWSER_HINT } from "./browser.ts";

const found = findBrowser();
/** The reason to skip browser tests, or false if they can run. */
export const skip: string | false = found === undefined && NO_BROWSER_HINT;
/** A timeout in milliseconds that is long enough for a page or a kernel to start on a busy machine. */
export const LONG = 180_000;

/** Debian's path of Chromium's headless shell, which opens a tab in about a third of the CPU time. */
const SHELL = `${found?.path}-headless-shell`;

export async function launchBrowser(...flags: readonly string[]): Promise<Browser> {
  const browser = await chromium.launch({
    executablePath: existsSync(SHELL) ? SHELL : (found?.path ?? ""),
    args: ["--disable-gpu", ...flags],
  });
  browser.on("context", (context) => context.setDefaultTimeout(LONG));
  return browser;
}

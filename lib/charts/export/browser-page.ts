/** Runs one offline page in a headless Chromium. The browser exits when its pipe closes, so it never outlives this process. */
import type { Page } from "playwright-core";
import { messageOf } from "../../core/errors.ts";
import { findBrowser, loadChromium, NO_BROWSER_HINT, NoBrowserError } from "./browser.ts";

/** A page without network access, in its own browser. */
export interface BrowserPage {
  /** Evaluates an expression in the page and awaits it. */
  evaluate(expression: string): Promise<unknown>;
  /** Prints the first page, at the size that its style gives. */
  pdf(): Promise<Uint8Array>;
  /** Stops the browser and deletes its profile. */
  close(): Promise<void>;
}

const FLAGS = [
  "--disable-gpu",
  "--disable-quic",
  "--host-resolver-rules=MAP * ~NOTFOUND",
  // Keep glyph positions identical across displays and runs.
  "--font-render-hinting=none",
];

/** Time that a browser has to start. */
const START_MS = 60_000;

/** Playwright appends a log to its messages. */
const firstLine = (error: unknown): string =>
  messageOf(error)
    .split("\n")[0]
    .replace(/^\w+\.\w+: /, "");
const rethrowBriefly = (error: unknown): never => {
  throw new Error(firstLine(error));
};

/**
 * Launches the browser that `findBrowser` finds, and opens a blank page. The caller must close it.
 *
 * @param signal stops the browser, which rejects all pending commands
 * @throws NoBrowserError if no browser is found or it fails to start
 */
export async function openPage(signal?: AbortSignal): Promise<BrowserPage> {
  signal?.throwIfAborted();
  const found = findBrowser();
  if (found === undefined) throw new NoBrowserError(NO_BROWSER_HINT);
  const launched = loadChromium().launch({
    executablePath: found.path,
    args: FLAGS,
    timeout: START_MS,
    // The caller decides what a signal means.
    handleSIGINT: false,
    handleSIGTERM: false,
    handleSIGHUP: false,
  });
  const close = (): Promise<void> => {
    signal?.removeEventListener("abort", close);
    return launched.then((browser) => browser.close()).catch(() => {});
  };
  signal?.addEventListener("abort", close);
  let page: Page;
  try {
    page = await (await launched).newPage({ offline: true });
  } catch (error) {
    await close();
    signal?.throwIfAborted();
    throw new NoBrowserError(
      `The browser ${found.path} (${found.source}) did not start: ${firstLine(error)}`,
    );
  }
  return {
    evaluate: (expression) => page.evaluate(expression).catch(rethrowBriefly),
    pdf: () =>
      page.pdf({ preferCSSPageSize: true, printBackground: true, pageRanges: "1" }).catch(rethrowBriefly),
    close,
  };
}

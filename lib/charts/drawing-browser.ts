/**
 * A browser shared by all exports in this process, so that Plotly is loaded only once.
 *
 * An idle browser neither keeps the process alive nor outlives it. It closes after a timeout, because a
 * notebook kernel may run for days.
 */
import {
  type BrowserSession,
  type FoundBrowser,
  findBrowser,
  type OpenBrowser,
  openBrowser,
  unlessAborted,
} from "./browser.ts";
import type { BrowserPage } from "./browser-page.ts";
import { plotlyLibrary } from "./plotly-file.ts";

/** The browser pages used for rendering. */
export interface DrawingPages {
  readonly session: BrowserSession;
  /** A page with Plotly loaded. */
  readonly plotter: BrowserPage;
  /** A second page with Plotly loaded, so that raster images can render in parallel with vector ones. */
  readonly painter: BrowserPage;
  /** A page for printing PDFs. */
  readonly printer: BrowserPage;
}

interface SharedBrowser {
  readonly path: string;
  readonly browser: Promise<OpenBrowser>;
  readonly pages: Promise<DrawingPages>;
}

/** Idle timeout, in milliseconds. It is long because the browser may be started early, while a study runs. */
const IDLE_TIMEOUT_MS = 60_000;

let shared: SharedBrowser | undefined;
let idleTimer: NodeJS.Timeout | undefined;
let queue: Promise<unknown> = Promise.resolve();

/**
 * Runs `work` with the shared browser, launching it if necessary. Calls are serialized, because a page draws
 * one figure at a time. Any error closes the browser.
 *
 * @throws NoBrowserError if the browser fails to start
 * @throws the signal's reason if it aborts
 */
export function withDrawingPages(
  found: FoundBrowser,
  signal: AbortSignal | undefined,
  work: (pages: DrawingPages) => Promise<void>,
): Promise<void> {
  const before = queue;
  const mine = unlessAborted(signal, () => before).then(() => drawNow(found, signal, work));
  queue = Promise.allSettled([before, mine]);
  return mine;
}

async function drawNow(
  found: FoundBrowser,
  signal: AbortSignal | undefined,
  work: (pages: DrawingPages) => Promise<void>,
): Promise<void> {
  try {
    const usable = shared?.path === found.path && (await shared.browser).isRunning();
    if (!usable) await closeDrawingBrowser();
    shared ??= open(found);
    const { browser, pages } = shared;
    markBusy(await browser);
    await unlessAborted(signal, async () => work(await pages));
    markIdle(await browser);
  } catch (error) {
    await closeDrawingBrowser();
    throw error;
  }
}

/** Launches the browser in the background, so that the first export does not have to wait for it. */
export function startDrawingBrowser(): void {
  if (shared !== undefined) return;
  try {
    const found = findBrowser();
    if (found === undefined) return;
    shared = open(found);
    shared.browser.then(markIdle, () => undefined);
  } catch {
    // Ignore the error here. The first export will report it.
  }
}

function markBusy(browser: OpenBrowser): void {
  clearTimeout(idleTimer);
  browser.holdProcess(true);
}

function markIdle(browser: OpenBrowser): void {
  browser.holdProcess(false);
  clearTimeout(idleTimer);
  idleTimer = setTimeout(closeDrawingBrowser, IDLE_TIMEOUT_MS).unref();
}

/** Closes the shared browser, if any. The next export launches a new one. */
async function closeDrawingBrowser(): Promise<void> {
  clearTimeout(idleTimer);
  const closing = shared;
  shared = undefined;
  await closing?.browser.then(
    (browser) => browser.close(),
    () => undefined,
  );
}

function open(found: FoundBrowser): SharedBrowser {
  const browser = openBrowser(found);
  const pages = browser.then(async ({ session }) => {
    const withPlotly = async (): Promise<BrowserPage> => {
      const page = await session.newPage();
      await page.setContent("<!DOCTYPE html><html><body></body></html>");
      await page.addScriptTag({ content: plotlyLibrary() });
      return page;
    };
    const [plotter, painter, printer] = await Promise.all([withPlotly(), withPlotly(), session.newPage()]);
    return { session, plotter, painter, printer };
  });
  pages.catch(() => undefined);
  return { path: found.path, browser, pages };
}

/**
 * Finds, launches, and closes a local Chromium for rendering figures to files. Its pages have no network
 * access.
 */
import { accessSync, constants, statSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, isAbsolute, join } from "node:path";
import { show, UsageError } from "../core/errors.ts";
import type { BrowserPage, Playwright, StartedBrowser } from "./browser-page.ts";

/** The path of a local browser. `source` is an environment variable's name, `system`, or `playwright`. */
export interface FoundBrowser {
  readonly path: string;
  readonly source: string;
}

/** The environment to search for a browser. Defaults to that of the current process. */
export interface BrowserPlace {
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly platform?: NodeJS.Platform;
}

const INSTALL: Readonly<Record<string, string>> = {
  darwin: "install one with: brew install --cask google-chrome",
  win32: "Microsoft Edge is used if it is installed; set PROTOLAB_BROWSER to use another browser",
  linux: "install one with: apt-get install -y chromium",
};

/** Returns the message shown when no browser is found, with installation advice for the platform. */
export function noBrowserHint(platform: NodeJS.Platform): string {
  return `No Chromium found, so no PNG or PDF was written; ${INSTALL[platform] ?? INSTALL["linux"]} (or set PROTOLAB_BROWSER to its path)`;
}

/** The message shown when no browser is found, with installation advice for the current platform. */
export const NO_BROWSER_HINT = noBrowserHint(process.platform);

const NAMES: Readonly<Record<string, readonly string[]>> = {
  linux: [
    "chromium",
    "chromium-browser",
    "google-chrome",
    "google-chrome-stable",
    "microsoft-edge",
    "microsoft-edge-stable",
  ],
  darwin: ["chromium", "google-chrome"],
  win32: [],
};

/** Returns well-known install locations that are not on the PATH. */
function installLocations(platform: string, env: Readonly<Record<string, string | undefined>>): string[] {
  if (platform === "darwin") {
    const names = ["Chromium", "Google Chrome", "Microsoft Edge"];
    return ["/Applications", join(env["HOME"] ?? "/", "Applications")].flatMap((folder) =>
      names.map((name) => `${folder}/${name}.app/Contents/MacOS/${name}`),
    );
  }
  if (platform === "win32") {
    const folders = [env["PROGRAMFILES"], env["PROGRAMFILES(X86)"], env["LOCALAPPDATA"]].filter(
      (folder): folder is string => folder !== undefined && folder !== "",
    );
    const names = ["Chromium\\Application\\chrome.exe", "Google\\Chrome\\Application\\chrome.exe"];
    return [...names, "Microsoft\\Edge\\Application\\msedge.exe"].flatMap((name) =>
      folders.map((folder) => `${folder}\\${name}`),
    );
  }
  return ["/snap/bin/chromium"];
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/**
 * Finds a browser for PNG and PDF export. It tries PROTOLAB_BROWSER, then CHROME_PATH and CHROMIUM, then the
 * system's Chromium, Chrome, or Edge, and finally the browser that Playwright installed.
 *
 * @returns the browser's path and how it was found, or `undefined` if there is none or PROTOLAB_BROWSER is
 *   `none`
 * @throws UsageError if PROTOLAB_BROWSER is not the path of an executable
 * @example
 * findBrowser({ env: { PROTOLAB_BROWSER: "none" } }); // => undefined
 */
export function findBrowser(place: BrowserPlace = {}): FoundBrowser | undefined {
  const { env = process.env, platform = process.platform } = place;
  const wanted = env["PROTOLAB_BROWSER"];
  if (wanted === "none") return undefined;
  if (wanted !== undefined && wanted !== "") {
    if (isExecutable(wanted)) return { path: wanted, source: "PROTOLAB_BROWSER" };
    throw new UsageError(
      `export: PROTOLAB_BROWSER must be the path of a browser or none, got ${show(wanted)}`,
    );
  }
  for (const source of ["CHROME_PATH", "CHROMIUM"]) {
    const path = env[source];
    if (path !== undefined && path !== "" && isExecutable(path)) return { path, source };
  }
  const folders = (env["PATH"] ?? "").split(delimiter).filter(isAbsolute);
  const onPath = (NAMES[platform] ?? NAMES["linux"]).flatMap((name) =>
    folders.map((folder) => join(folder, name)),
  );
  const system = [...onPath, ...installLocations(platform, env)].find(isExecutable);
  if (system !== undefined) return { path: system, source: "system" };
  const own = playwrightBrowser();
  return own !== undefined && isExecutable(own) ? { path: own, source: "playwright" } : undefined;
}

/** Loads Playwright lazily, because loading takes about 0.3 s. */
function playwright(): Playwright {
  return createRequire(import.meta.url)("playwright-core") as Playwright;
}

function playwrightBrowser(): string | undefined {
  try {
    return playwright().chromium.executablePath();
  } catch {
    return undefined; // Playwright has no browser for this platform.
  }
}

const FLAGS = [
  "--headless",
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  // Keep glyph positions identical across displays and runs.
  "--font-render-hinting=none",
];

/** A running browser whose pages have no network access. */
export interface BrowserSession {
  readonly path: string;
  /** Opens a page. The size is in CSS pixels, and `scale` is the device pixel ratio. */
  newPage(size?: {
    readonly width: number;
    readonly height: number;
    readonly scale?: number;
  }): Promise<BrowserPage>;
}

/** Thrown if no browser is found or the browser fails to start. The message is meant for the user. */
export class NoBrowserError extends Error {
  override readonly name = "NoBrowserError";
}

/** A browser that runs until it is closed. */
export interface OpenBrowser {
  readonly session: BrowserSession;
  /** Returns false once the browser has exited, for any reason. */
  isRunning(): boolean;
  /** Sets whether the browser keeps this process alive. By default, it does. */
  holdProcess(held: boolean): void;
  close(): Promise<void>;
}

/**
 * Launches a browser, which exits no later than this process.
 *
 * @throws NoBrowserError if the browser fails to start
 */
export async function openBrowser(found: FoundBrowser): Promise<OpenBrowser> {
  const browser = await start(found);
  const stopListening = exitOnSignals();
  const handles = handlesOf(browser);
  return {
    session: { path: found.path, newPage: (size) => newPage(browser, size) },
    isRunning: () => browser.isConnected(),
    holdProcess: (held) => {
      for (const handle of handles) handle[held ? "ref" : "unref"]?.();
    },
    close: async () => {
      stopListening();
      await browser.close().catch(() => undefined);
    },
  };
}

/**
 * Launches a browser, runs `work`, and closes the browser, even after an error or abort.
 *
 * @param work receives a session whose pages have no network access
 * @returns the result of `work`
 * @throws NoBrowserError if no browser is found or it fails to start
 * @throws the signal's reason if it aborts
 */
export async function withBrowser<T>(
  work: (session: BrowserSession) => Promise<T>,
  options: { readonly signal?: AbortSignal; readonly browser?: FoundBrowser } = {},
): Promise<T> {
  const { signal } = options;
  signal?.throwIfAborted();
  const found = options.browser ?? findBrowser();
  if (found === undefined) throw new NoBrowserError(NO_BROWSER_HINT);
  const browser = await openBrowser(found);
  try {
    return await unlessAborted(signal, () => work(browser.session));
  } finally {
    await browser.close();
  }
}

/** Returns the result of `work`, or rejects with the signal's reason as soon as the signal aborts. */
export async function unlessAborted<T>(signal: AbortSignal | undefined, work: () => Promise<T>): Promise<T> {
  signal?.throwIfAborted();
  if (signal === undefined) return work();
  let stop = (): void => {};
  const aborted = new Promise<never>((_, reject) => {
    stop = () => reject(signal.reason);
    signal.addEventListener("abort", stop, { once: true });
  });
  try {
    return await Promise.race([work(), aborted]);
  } finally {
    signal.removeEventListener("abort", stop);
  }
}

async function start(found: FoundBrowser): Promise<StartedBrowser> {
  try {
    return await playwright().chromium.launch({
      executablePath: found.path,
      args: FLAGS,
      timeout: 60_000,
      // Playwright's signal handlers would kill a process that should survive, such as a notebook kernel, or
      // keep alive one that should exit.
      handleSIGINT: false,
      handleSIGTERM: false,
      handleSIGHUP: false,
    });
  } catch (error) {
    const reason = (error instanceof Error ? error.message : String(error)).split("\n")[0];
    throw new NoBrowserError(
      `The browser ${found.path} (${found.source}) did not start, so no PNG or PDF was written: ${reason}`,
    );
  }
}

const SIGNALS = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

/**
 * Turns an otherwise unhandled signal into `process.exit`. Playwright closes the browser and removes its
 * files on exit, but not when a signal kills the process. Does nothing if the signal has another listener.
 * Returns a function that removes the handlers.
 */
function exitOnSignals(): () => void {
  const names = Object.keys(SIGNALS) as (keyof typeof SIGNALS)[];
  const onSignal = (name: keyof typeof SIGNALS): void => {
    if (process.listeners(name).every((listener) => listener === onSignal)) process.exit(SIGNALS[name]);
  };
  for (const name of names) process.on(name, onSignal);
  return () => {
    for (const name of names) process.off(name, onSignal);
  };
}

/** A handle that keeps Node's event loop alive. */
interface Handle {
  ref?(): void;
  unref?(): void;
}

/**
 * Returns the browser's child process and its pipes, using Playwright internals. Returns an empty list if
 * those internals have changed.
 */
function handlesOf(browser: StartedBrowser): Handle[] {
  type Inner = { options?: { browserProcess?: { process?: Handle & { stdio?: (Handle | null)[] } } } };
  const { _connection: connection } = browser as { _connection?: { toImpl?(browser: unknown): Inner } };
  const started = connection?.toImpl?.(browser).options?.browserProcess?.process;
  return started === undefined
    ? []
    : [started, ...(started.stdio ?? []).filter((stream): stream is Handle => stream !== null)];
}

async function newPage(
  browser: StartedBrowser,
  size: { readonly width: number; readonly height: number; readonly scale?: number } = {
    width: 1280,
    height: 800,
  },
): Promise<BrowserPage> {
  const { width, height, scale = 1 } = size;
  const page = await browser.newPage({
    viewport: { width, height },
    deviceScaleFactor: scale,
    offline: true,
    serviceWorkers: "block",
  });
  await page.route("**/*", (route) => route.abort());
  return page;
}

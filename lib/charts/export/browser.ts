/** Finds a local Chromium. `browser-images.ts` says which figures need one. */
import { accessSync, constants, statSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, isAbsolute, join } from "node:path";
import { show, UsageError } from "../../core/errors.ts";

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
  return `No Chromium found; ${INSTALL[platform] ?? INSTALL["linux"]} (or set PROTOLAB_BROWSER to its path)`;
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
 * Finds a browser for edited figures. It tries PROTOLAB_BROWSER, then CHROME_PATH and CHROMIUM, then the
 * system's Chromium, Chrome, or Edge, and finally the browser that Playwright installed.
 *
 * @returns the browser's path and how it was found, or `undefined` if there is none or PROTOLAB_BROWSER is
 *   `none`
 * @throws UsageError if PROTOLAB_BROWSER is not the path of an executable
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

/** Returns the path of Playwright's browser, if the user's project has Playwright. */
function playwrightBrowser(): string | undefined {
  try {
    const playwright = createRequire(import.meta.url)("playwright-core") as {
      chromium: { executablePath(): string };
    };
    return playwright.chromium.executablePath();
  } catch {
    return undefined;
  }
}

/** Thrown if no browser is found or the browser fails to start. The message is meant for the user. */
export class NoBrowserError extends Error {
  override readonly name = "NoBrowserError";
}

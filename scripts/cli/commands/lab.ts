/** `protolab lab`: serves the browser workbench until Ctrl-C. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { DomainError, UsageError, unknownName } from "../../../lib/core/errors.ts";
import { quoted } from "../../../lib/core/shell-word.ts";
import { isFolder } from "../../../lib/files/is-file.ts";
import { queryOf, STORIES } from "../../../lib/lab/explore/stories.ts";
import { startLab } from "../../../lib/lab/server/server.ts";
import { pagesOnDemand } from "../../../lib/lab/site/pages-on-demand.ts";
import { pagesWith } from "./site.ts";
import type { Terminal } from "./terminal.ts";

export interface LabFlags {
  /** False with `--no-open`. */
  readonly open: boolean;
  readonly port?: string;
  /** Whether to open the notebook as an app, with its code hidden. */
  readonly app?: true;
  /** The ID of the story to open first. */
  readonly story?: string;
}

const SOURCE_FILE = /\.[cm]?[jt]s$/;

/** Whether an argument names a source file instead of a folder or a notebook. */
const isSourceFile = (given: string): boolean => SOURCE_FILE.test(given) && !isFolder(given);

/**
 * Returns a line for each file in the folder that defines a protocol or a simulation. The files are not loaded,
 * because the workbench runs no code without being asked.
 */
function protocolHints(folder: string): string[] {
  const definesProtocol = (file: string): boolean => {
    try {
      return /\b(?:defineProtocol|simulation)[(<]/.test(readFileSync(file, "utf8"));
    } catch {
      return false;
    }
  };
  return readdirSync(folder)
    .map((name) => join(folder, name))
    .filter((file) => SOURCE_FILE.test(file) && definesProtocol(file))
    .map((file) => `To explore your own protocol, run: npx protolab lab ${quoted(file)}\n`);
}

/** Returns the folder to serve and, if `given` is a notebook, the page to open first. */
function resolveTarget(given: string, isApp: boolean): { readonly folder: string; readonly first?: string } {
  if (!given.endsWith(".ipynb") || !existsSync(given)) {
    if (isApp)
      throw new UsageError(
        `lab: --app needs a notebook, got ${given}; run npx protolab lab FILE.ipynb --app`,
      );
    return { folder: isSourceFile(given) ? dirname(given) : given };
  }
  const page = isApp ? "app" : "notebook";
  return { folder: dirname(given), first: `/${page}?path=${encodeURIComponent(basename(given))}` };
}

/** Returns the address of a story's page. */
function storyPage(id: string): string {
  const story = STORIES.find((one) => one.id === id);
  if (story !== undefined) return `/explore?${queryOf(story)}`;
  throw unknownName(
    "lab",
    "story",
    id,
    STORIES.map((one) => one.id),
  );
}

/** Serves the workbench. `given` is a folder of notebooks, or a notebook or protocol file to open first. */
export async function lab(terminal: Terminal, given: string, flags: LabFlags): Promise<number> {
  const port = flags.port === undefined ? {} : { port: readPort(flags.port) };
  const target = resolveTarget(given, flags.app === true);
  const story = flags.story === undefined ? {} : { first: storyPage(flags.story) };
  const { names, build } = await pagesWith(isSourceFile(given) ? [given] : [], target.folder);
  const first = names.length === 0 ? {} : { first: `/explore?system=${names[0]}` };
  // Bundle a user's file before the server starts, so that a failure ends the command.
  const own = names.length > 0 ? await build() : undefined;
  const pages = pagesOnDemand((error) => terminal.err(`protolab: ${error.message}\n`), own);
  const server = await startLab({ ...target, ...first, ...story, ...port, pages });
  const hints = names.length === 0 ? protocolHints(target.folder) : [];
  terminal.out(`Workbench: ${server.address}\n${hints.join("")}Press Ctrl-C to stop.\n`);
  if (flags.open) void openBrowser(server.address);
  await new Promise<void>((resolve) => {
    if (terminal.signal.aborted) resolve();
    else terminal.signal.addEventListener("abort", () => resolve(), { once: true });
  });
  await server.close();
  return 0;
}

function readPort(text: string): number {
  const port = Number(text);
  if (text.trim() === "" || !Number.isInteger(port) || port < 0 || port > 65_535)
    throw new DomainError(`lab: --port must be an integer from 0 to 65535, got ${text}`);
  return port;
}

/** Opens the default browser. Failures are ignored, because the address has already been printed. */
async function openBrowser(address: string): Promise<void> {
  const { default: open } = await import("open");
  await open(address).catch(() => {});
}

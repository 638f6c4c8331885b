/** `protolab site`: exports the Explore page, its stories, and notebooks as a static website. */
import { type Pages, readyPages } from "../../lib/lab/pages.ts";
import { writeSite } from "../../lib/lab/site.ts";
import type { Terminal } from "./terminal.ts";

export interface SiteFlags {
  readonly notebook: readonly string[];
}

/**
 * Returns the workbench's pages. Building the pages loads all models and takes a second, so the pages are
 * rebuilt only if they are stale.
 */
export async function madePages(): Promise<Pages> {
  return readyPages() ?? (await (await import("../../lib/lab/build-pages.ts")).buildPages());
}

export async function site(terminal: Terminal, folder: string, flags: SiteFlags): Promise<number> {
  const { files, fixed } = await writeSite(folder, { notebooks: flags.notebook, pages: await madePages() });
  for (const { notebook, why } of fixed)
    terminal.err(`protolab: ${notebook} needs Node, so its page has no sliders: ${why}\n`);
  terminal.out(
    `Wrote ${files.length} pages to ${folder}. Open ${folder}/index.html, or copy the folder to any web host.\n`,
  );
  return 0;
}

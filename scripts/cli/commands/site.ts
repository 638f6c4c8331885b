/** `protolab site`: exports the Explore page, its stories, and notebooks as a static website. */
import { UsageError } from "../../../lib/core/errors.ts";
import { type Pages, readyPages } from "../../../lib/lab/site/pages.ts";
import type { Terminal } from "./terminal.ts";

export interface SiteFlags {
  readonly notebook: readonly string[];
  readonly protocol?: readonly string[];
}

/**
 * Returns the workbench's pages. Building the pages loads all models and takes a few seconds, so the pages are
 * rebuilt only if they are stale.
 */
export async function madePages(): Promise<Pages> {
  return readyPages() ?? (await (await import("../../../lib/lab/site/build-pages.ts")).buildPages());
}

/**
 * Loads and validates the user's protocol files.
 *
 * @param folder the folder in which exported notebooks run
 * @returns the protocols' names, and a function that builds the pages with them
 * @throws DataError or UsageError if a file cannot be loaded, or Explore cannot show its protocol or model
 */
export async function pagesWith(
  paths: readonly string[],
  folder: string,
): Promise<{ readonly names: readonly string[]; readonly build: () => Promise<Pages> }> {
  if (paths.length === 0) return { names: [], build: madePages };
  const { protocolArgument } = await import("./protocol-argument.ts");
  const { loadUserModule } = await import("../../../lib/runs/code/user-module.ts");
  const { addOwnSystem, withOwnSystems } = await import("../../../lib/lab/explore/own-system.ts");
  const own: ReturnType<typeof addOwnSystem>[] = [];
  for (const path of paths) {
    const exports = await loadUserModule(path);
    const name = await protocolArgument(path);
    if (own.some(({ system }) => system.id === name))
      throw new UsageError(`${path}: another file already defines the protocol ${name}; rename one of them`);
    own.push(addOwnSystem({ path, name, exports }, folder));
  }
  return {
    names: own.map(({ system }) => system.id),
    build: async () => withOwnSystems(await madePages(), own),
  };
}

export async function site(terminal: Terminal, folder: string, flags: SiteFlags): Promise<number> {
  const { build } = await pagesWith(flags.protocol ?? [], ".");
  const { writeSite } = await import("../../../lib/lab/site/site.ts");
  const { files, notebooks, removed, edited, unknown } = await writeSite(folder, {
    notebooks: flags.notebook,
    pages: await build(),
    signal: terminal.signal,
  });
  const warn = (line: string): void => terminal.err(`protolab: ${line}\n`);
  for (const { notebook, files, doubts, whyFixed } of notebooks) {
    if (whyFixed !== undefined) warn(`${notebook} needs Node, so its page has no sliders: ${whyFixed}`);
    for (const doubt of doubts)
      warn(`${doubt}, so its page may lack a file; to publish one, read it by its name in every run`);
    terminal.out(`Published ${notebook}${files.length === 0 ? "" : ", with these files:"}\n`);
    for (const file of files) terminal.out(`  ${file}\n`);
  }
  for (const path of removed) terminal.out(`Removed ${path}, which is no longer part of the site\n`);
  for (const path of edited)
    warn(
      `${path} is no longer part of the site, but stays because you have changed it; delete it to withdraw it`,
    );
  for (const path of unknown) warn(`${path} is not part of this site, but stays; delete it to withdraw it`);
  terminal.out(
    `Wrote ${files.length} pages and the manual to ${folder}. Open ${folder}/index.html, or copy the folder to any web host.\n`,
  );
  return 0;
}

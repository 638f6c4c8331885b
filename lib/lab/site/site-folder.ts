/** Puts the files of a site into its folder, and withdraws those of an earlier site. */
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { isTaken } from "../../files/copy.ts";
import { isFolder } from "../../files/is-file.ts";
import { FileSaver, OutputFolder, removeIfUnedited } from "../../files/output-folder.ts";
import { readWritten } from "../../files/written-files.ts";

/** The files that the new site lacks, by their paths. */
export interface Leftovers {
  readonly removed: readonly string[];
  /** The files of an earlier site that stay, because the user has changed them. */
  readonly edited: readonly string[];
  /** The pages among the notebooks that stay, because nothing proves that a site wrote them. */
  readonly unknown: readonly string[];
}

/** Marks the files of a site in the folder's records. */
const SITE = "site";
const NOTEBOOKS = "notebooks";

/**
 * @param files the contents, by their paths in the folder
 * @param copiesIn the folder for copies of replaced pages. Within the site, they would be published.
 */
export function putSite(folder: string, files: ReadonlyMap<string, string>, copiesIn = "."): Leftovers {
  // Every site replaces the one before it, whichever command line or script wrote that.
  const author = { fullExport: SITE, source: { path: folder, detail: SITE }, copiesIn };
  const saver = new FileSaver(author);
  for (const [name, content] of files) saver.write(join(folder, name), content);
  saver.report();
  const written = new Set([...files.keys()].map((name) => join(folder, name)));
  const notebooks = join(folder, NOTEBOOKS);
  const earlier: string[] = [];
  for (const at of new Set([notebooks, ...[...written].map(dirname)])) {
    const stale = [...(readWritten(at) ?? [])].filter(
      ([name, { fullExport }]) => fullExport === SITE && !written.has(join(at, name)),
    );
    if (stale.length === 0) continue;
    new OutputFolder(at, author).update((records) => {
      for (const [name] of stale) {
        const path = join(at, name);
        if (isTaken(path)) earlier.push(path);
        removeIfUnedited(path);
        if (!isTaken(path)) records.delete(name);
      }
    });
  }
  const pages = (isFolder(notebooks) ? readdirSync(notebooks) : []).filter((name) => name.endsWith(".html"));
  return {
    removed: earlier.filter((path) => !isTaken(path)),
    edited: earlier.filter(isTaken),
    unknown: pages
      .map((name) => join(notebooks, name))
      .filter((path) => !written.has(path) && !earlier.includes(path)),
  };
}

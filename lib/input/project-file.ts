/**
 * Resolves the paths of data files, looking first in the working directory and then in the project's
 * directories.
 */
import { existsSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { packagePath } from "../files/package-paths.ts";

/**
 * Resolves a path to an absolute one.
 *
 * A relative path is tried in the working directory and then in the package and its parents. Notebooks,
 * scripts, tests, and projects that install the package therefore all find the same `data/rtt/x.csv`. A
 * bundled RTT table can also be given by name alone.
 *
 * @returns the first match, or the path in the working directory if there is none
 */
export function projectFile(path: string): string {
  const here = resolve(path);
  if (isAbsolute(path) || existsSync(here)) return here;
  for (let folder = packagePath(); ; folder = dirname(folder)) {
    const found = [path, `data/rtt/${path}.csv`].map((name) => join(folder, name)).find(existsSync);
    if (found !== undefined) return found;
    if (dirname(folder) === folder) return here;
  }
}

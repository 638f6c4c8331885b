/** Collects the data files that a published notebook reads. */
import { isUtf8 } from "node:buffer";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, relative, resolve, sep } from "node:path";
import { isFile } from "../../files/is-file.ts";
import { packagePath } from "../../files/package-paths.ts";
import type { CodeInputs } from "../../notebook/inputs/code-inputs.ts";
import { readPaths } from "../../notebook/inputs/read-paths.ts";
import { isInside } from "../../notebook/kernel/read-files.ts";
import type { EmbeddedFiles } from "./node-in-page.ts";

/** Larger files are read in pieces, which a page cannot do. */
const MAX_FILE_BYTES = 2e6;

export const nameIn = (root: string, path: string): string => relative(root, path).replaceAll(sep, "/");

function contentOf(path: string, name: string): EmbeddedFiles[string] {
  if (statSync(path).size >= MAX_FILE_BYTES)
    throw new Error(`it reads ${name}, and a page holds only files below ${MAX_FILE_BYTES / 1e6} MB`);
  const bytes = readFileSync(path);
  return isUtf8(bytes) ? bytes.toString() : [...bytes];
}

/**
 * Returns the user's files.
 *
 * @throws Error with a one-line reason if one is too large, or is outside the project
 */
export function ownFiles({ files, elsewhere }: CodeInputs, root: string): EmbeddedFiles {
  for (const path of elsewhere) throw new Error(`it reads ${path} by an absolute path`);
  return Object.fromEntries(
    [...files]
      .sort((a, b) => (a < b ? -1 : 1))
      .map((path) => {
        const name = nameIn(root, path);
        if (!isInside(root, path)) throw new Error(`it reads ${name}, which is outside the project`);
        return [name, contentOf(path, name)];
      }),
  );
}

/** Returns the tables that ship with Protolab. Every page has round trips and prices, which settings use indirectly. */
export function shippedFiles({ calls }: CodeInputs): EmbeddedFiles {
  const tablesIn = (folder: string): string[] =>
    readdirSync(packagePath(folder))
      .filter((name) => name.endsWith(".csv"))
      .sort((a, b) => (a < b ? -1 : 1))
      .map((name) => `${folder}/${name}`);
  const hasPublished = calls.some(({ name }) => ["publishedTable", "publishedNames"].includes(name));
  const named = calls
    .flatMap(readPaths)
    .map(({ text }) => text.split("#")[0])
    .filter((name) => isInside(packagePath("data"), resolve(packagePath(), name)))
    .filter((name) => isFile(resolve(packagePath(), name)));
  const names = [...tablesIn("data/prices"), ...(hasPublished ? tablesIn("data/published") : []), ...named];
  const entry = (key: string, name: string) => [key, contentOf(resolve(packagePath(), name), name)];
  return Object.fromEntries([
    // Settings name these tables without a path.
    ...tablesIn("data/rtt").map((name) => entry(basename(name, ".csv"), name)),
    ...names.map((name) => entry(name, name)),
  ]);
}

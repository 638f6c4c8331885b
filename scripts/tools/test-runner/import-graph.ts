/**
 * Builds the dependency graph of the source files.
 *
 * Any quoted path counts as a dependency, so the graph covers workers, commands, and data files as well as
 * imports. Type-only imports are ignored, because they cannot affect a test.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, posix } from "node:path";
import { filesIn } from "./test-files.ts";

const SOURCE = /\.(ts|mjs|cjs|js)$/;
/** The module that `import … from "protolab"` resolves to. */
const LIBRARY_INDEX = "lib/index.ts";

/** Maps each file to the paths that it depends on. All paths are relative to the project root. */
export type ImportGraph = ReadonlyMap<string, readonly string[]>;

/** Builds the graph of all source files under `lib` and `scripts`. */
export function importGraph(): ImportGraph {
  const sources = filesIn(["lib", "scripts"]).filter((file) => SOURCE.test(file));
  return new Map(sources.map((file) => [file, neededBy(file, readFileSync(file, "utf8"))]));
}

/** Removes comments that occupy whole lines. */
const withoutComments = (text: string): string =>
  text.replace(/^\s*\/\*[\s\S]*?\*\/\s*$/gm, "").replace(/^\s*\/\/.*\n/gm, "");

/**
 * Returns the paths that a source file mentions, resolved from the project root. Folder paths end with a
 * slash.
 */
export function neededBy(file: string, text: string): string[] {
  const code = withoutComments(text).replace(/^(?:import|export) type [^;]*;/gm, "");
  const relative = [...code.matchAll(/["'`](\.\.?\/[^"'`\s$]*|\.)["'`]/g)].map(([, path]) =>
    posix.normalize(`${dirname(file)}/${path}`),
  );
  const folders = relative.map(asNeed);
  // Ignore the project root. A file that only locates the root does not depend on everything in it.
  const named = folders.filter((path) => path !== "./" && !path.startsWith("../"));
  const fromRoot = [...code.matchAll(/["'`]([\w-]+(?:\/[\w.-]+)*\.\w+)["'`]/g)]
    .map(([, path]) => path)
    .filter((path) => existsSync(path));
  // For a path that is built at run time, depend on its folder.
  const templates = [...code.matchAll(/`([\w-]+\/(?:[\w.-]+\/)*)[\w.-]*\$\{/g)]
    .map(([, folder]) => folder)
    .filter(isFolder);
  const located = [...code.matchAll(/\b(?:code|package)Path\("([^"]+)"/g)].map(([, path]) => asNeed(path));
  const library = /(from |import\(?)\s*["']protolab["']/.test(code) ? [LIBRARY_INDEX] : [];
  return [...new Set([...named, ...fromRoot, ...templates, ...located, ...library])];
}

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
const asNeed = (path: string): string => (isFolder(path) && !path.endsWith("/") ? `${path}/` : path);

/**
 * Maps each file that depends on a changed file to its distance in the graph. The changed files have distance
 * 0.
 */
export function distances(graph: ImportGraph, changed: readonly string[]): Map<string, number> {
  const dependents = new Map<string, string[]>();
  for (const [file, needs] of graph)
    for (const need of needs) dependents.set(need, [...(dependents.get(need) ?? []), file]);
  const steps = new Map(changed.map((file) => [file, 0]));
  // Breadth-first search: iterating over a Map also visits the entries added along the way.
  for (const [file, step] of steps)
    for (const user of namesOf(file).flatMap((name) => dependents.get(name) ?? []))
      if (!steps.has(user)) steps.set(user, step + 1);
  return steps;
}

/**
 * Returns the paths through which code can depend on a file. For a data file, these include its parent
 * folders.
 */
function namesOf(file: string): string[] {
  if (SOURCE.test(file)) return [file];
  const parts = file.split("/");
  return [file, ...parts.slice(1).map((_, i) => `${parts.slice(0, i + 1).join("/")}/`)];
}

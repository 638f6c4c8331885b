/**
 * Determines a notebook's working directory, which is the same in Protolab's runner, Jupyter, and VS Code.
 */
import { existsSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";

/**
 * Returns the nearest folder at or above `folder` that has a `package.json`, or `folder` itself if there is
 * none. Folders under `node_modules` are skipped, so a notebook shipped in a package runs in the project that
 * installed it.
 *
 * Notebooks run in this folder, so relative paths keep working when a notebook moves within the project.
 */
export function projectRoot(folder: string): string {
  const start = resolve(folder);
  for (let at = start; ; at = dirname(at)) {
    if (existsSync(join(at, "package.json")) && !at.split(sep).includes("node_modules")) return at;
    if (dirname(at) === at) return start;
  }
}

/**
 * Locates Protolab's own files, in a checkout and in the built package. No other module derives a path from
 * its own location, except the plain JavaScript loaders, which run before any TypeScript can.
 */
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** Returns the extension of Protolab's modules: TypeScript in a checkout, JavaScript in the built package. */
export const moduleExtension = (): "ts" | "js" => (/\.js(\?|$)/.test(import.meta.url) ? "js" : "ts");

/** Resolves a path from the folder that contains `lib`: the checkout, or `build` in the package. */
export const codePath = (path = ""): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));

/** Resolves a path from the folder that contains `package.json`, `data`, and `notebooks`. */
export const packagePath = (path = ""): string => codePath(moduleExtension() === "js" ? `../${path}` : path);

/** Resolves a module that is given without its extension, such as `lib/study/backends/worker`. */
export const modulePath = (module: string): string => codePath(`${module}.${moduleExtension()}`);

/**
 * Resolves a path in the folder of cached files, which can be deleted at any time.
 *
 * An installed package uses `node_modules/.cache`. Stock tslab watches the rest of `node_modules`, and a new
 * folder there breaks its compiler. `runs/code/program.cjs` follows the same rule.
 *
 * @param root the folder that contains `lib`
 */
export function cachePath(path: string, root: string = codePath()): string {
  const packages = /^.*[\\/]node_modules(?=[\\/])/.exec(root)?.[0];
  return packages === undefined ? join(root, ".protolab", path) : join(packages, ".cache", "protolab", path);
}

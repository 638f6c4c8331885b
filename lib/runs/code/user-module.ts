/** Imports a user's TypeScript or JavaScript file from any folder. */
import { existsSync, readFileSync, statSync } from "node:fs";
import nodeModule, { type ResolveFnOutput, type ResolveHookSync } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { DataError, show } from "../../core/errors.ts";
import { modulePath } from "../../files/package-paths.ts";

/** Whether a file outside `node_modules` has the syntax of an ES module. */
const hasModuleSyntax = (url: string): boolean =>
  !url.includes("/node_modules/") && /^(import|export)\b/m.test(readFileSync(new URL(url), "utf8"));

/**
 * Returns a module resolution hook that lets a user's file load from any folder.
 *
 * - Without a package.json that sets `"type": "module"`, a `.ts` or `.js` file would load as CommonJS, which
 *   cannot import Protolab. The hook loads it as an ES module. `.cts` files are left alone.
 * - Without a node_modules folder, the name "protolab" would not resolve. The hook resolves it to this
 *   package.
 * - The user's file gets the copy of the library that is already loaded: the one in the single-file bundle
 *   (`running`), or else the separate modules.
 */
function resolverOf(entryPoint: string, running = entryPoint): ResolveHookSync {
  const adjusted = (found: ResolveFnOutput): ResolveFnOutput => {
    // Strip the marker with which tsx would load this file's imports as CommonJS.
    const url = found.url.replace(/(%3F|[?])tsx-commonjs.*/, "");
    if (url === entryPoint || url === new URL("entry.js", entryPoint).href)
      return { url: running, format: "module", shortCircuit: true };
    const [, ending] = /^file:.*[.]([tj]s)([?]|$)/.exec(url) ?? [];
    const isModule =
      ending === "ts" || (ending === "js" && found.format === "commonjs" && hasModuleSyntax(url));
    return isModule ? { ...found, url, format: "module" } : found;
  };
  return (specifier, context, next) => {
    // The hook also sees each call of require, which needs no help.
    if (![...context.conditions].includes("import")) return next(specifier, context);
    try {
      return adjusted(next(specifier, context));
    } catch (error) {
      if (specifier !== "protolab") throw error;
      return adjusted(next(entryPoint, context));
    }
  };
}

let hooks: Promise<void> | undefined;

async function registerHooks(): Promise<void> {
  const entryPoint = pathToFileURL(modulePath("lib/index")).href;
  const running = await runningLibrary();
  // When Protolab runs from source, a TypeScript loader is already registered. Otherwise, register a loader
  // for the user's file.
  if (entryPoint.endsWith(".js") || running !== undefined) (await import("tsx/esm/api")).register();
  nodeModule.registerHooks({ resolve: resolverOf(entryPoint, running) });
}

/**
 * If Protolab is running as the single-file bundle `runs/code/program.cjs`, returns the URL of a module that
 * re-exports the library in that bundle. Returns undefined otherwise.
 */
async function runningLibrary(): Promise<string | undefined> {
  const key = "protolab.library";
  const load = (globalThis as Record<symbol, unknown>)[Symbol.for(key)] as
    | (() => Promise<object>)
    | undefined;
  if (load === undefined) return undefined;
  const library = await load();
  const text = `export const { ${Object.keys(library).join(", ")} } = await globalThis[Symbol.for("${key}")]();`;
  return `data:text/javascript,${encodeURIComponent(text)}`;
}

/**
 * Imports a user's module from any folder.
 *
 * @param check validates the file before it is executed
 * @param copied returns the path of a copy to import instead of the file
 * @throws DataError if the file is missing or fails to load
 */
export async function loadUserModule(
  path: string,
  check: (path: string, file: string) => void = () => {},
  copied: (file: string) => Promise<string> = async (file) => file,
): Promise<Readonly<Record<string, unknown>>> {
  const file = resolve(path);
  if (!existsSync(file)) throw new DataError(`${path}: cannot be read (ENOENT: no such file or directory)`);
  if (statSync(file).isDirectory()) throw new DataError(`${path}: must be a file, got a folder`);
  check(path, file);
  const loaded = await copied(file);
  hooks ??= registerHooks();
  await hooks;
  try {
    return (await import(pathToFileURL(loaded).href)) as Readonly<Record<string, unknown>>;
  } catch (error) {
    const reason = error instanceof Error ? error.message : `it threw ${show(error)}`;
    throw new DataError(`${path}: cannot be loaded (${reason})`, { cause: error });
  }
}

/** Imports a user's TypeScript or JavaScript file from any folder. */
import { existsSync, statSync } from "node:fs";
import nodeModule from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { DataError, show } from "../../core/errors.ts";
import { modulePath } from "../../files/package-paths.ts";

/**
 * Module resolution hooks that let a user's file load from any folder.
 *
 * - Without a package.json that sets `"type": "module"`, a `.ts` or `.js` file would load as CommonJS, which
 *   cannot import Protolab. The hooks load it as an ES module. `.cts` files are left alone.
 * - Without a node_modules folder, the name "protolab" would not resolve. The hooks resolve it to this
 *   package.
 * - The user's file gets the copy of the library that is already loaded: the one in the single-file bundle
 *   (`running`), or else the separate modules.
 *
 * They are source text, because older versions of Node run them in a thread of their own.
 */
const HOOKS = `
  import { readFileSync } from "node:fs";
  let entryPoint, running;
  export const initialize = (data) => { ({ entryPoint, running } = data); };
  const isLibrary = (url) => url === entryPoint || url === new URL("entry.js", entryPoint).href;
  const imports = (url) => !url.includes("/node_modules/") && /^(import|export)\\b/m.test(readFileSync(new URL(url), "utf8"));
  const orLibrary = (error, specifier, context, next) => {
    if (specifier === "protolab") return next(entryPoint, context);
    throw error;
  };
  export const resolve = (specifier, context, next) =>
    next(specifier, context).catch((error) => orLibrary(error, specifier, context, next)).then(adjusted);
  export function resolveSync(specifier, context, next) {
    // Synchronous hooks also see each call of require, which needs no help.
    if (![...context.conditions].includes("import")) return next(specifier, context);
    try {
      return adjusted(next(specifier, context));
    } catch (error) {
      return adjusted(orLibrary(error, specifier, context, next));
    }
  }
  function adjusted(found) {
    // Strip the marker with which tsx would load this file's imports as CommonJS.
    const url = found.url.replace(/(%3F|[?])tsx-commonjs.*/, "");
    if (isLibrary(url)) return { url: running ?? entryPoint, format: "module", shortCircuit: true };
    const [, ending] = /^file:.*[.]([tj]s)([?]|$)/.exec(url) ?? [];
    const isModule = ending === "ts" || (ending === "js" && found.format === "commonjs" && imports(url));
    return isModule ? { ...found, url, format: "module" } : found;
  }`;
let hooks: Promise<void> | undefined;

/**
 * Whether to use `module.registerHooks`, the successor of `module.register`. These are the versions of Node from which
 * tsx uses it. Both must use the same kind, or our hooks would not see the results of tsx's.
 */
function hasSyncHooks(): boolean {
  const { node } = process.versions;
  const first = { "22": "22.22.3", "24": "24.11.1" }[node.split(".")[0]] ?? "25.1.0";
  return node.localeCompare(first, "en", { numeric: true }) >= 0;
}

async function registerHooks(): Promise<void> {
  const entryPoint = pathToFileURL(modulePath("lib/index")).href;
  const running = await runningLibrary();
  // When Protolab runs from source, a TypeScript loader is already registered. Otherwise, register a loader
  // for the user's file.
  if (entryPoint.endsWith(".js") || running !== undefined) (await import("tsx/esm/api")).register();
  const url = `data:text/javascript,${encodeURIComponent(HOOKS)}`;
  const data = { entryPoint, running };
  if (!hasSyncHooks()) return nodeModule.register(url, { data });
  const { initialize, resolveSync } = await import(url);
  initialize(data);
  (nodeModule as unknown as { registerHooks(hooks: object): void }).registerHooks({ resolve: resolveSync });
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

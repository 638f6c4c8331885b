/** Bundles code for a browser. A bundle may replace whole modules, but never edits their text. */
import { existsSync } from "node:fs";
import { builtinModules, createRequire } from "node:module";
import { basename, join, relative, resolve } from "node:path";
import type { BuildOptions, OnResolveResult, PluginBuild } from "esbuild";
import { DataError } from "../../core/errors.ts";
import { withNotices } from "../../files/license-notices.ts";
import { packageFile } from "../../files/package-file.ts";
import { codePath, modulePath } from "../../files/package-paths.ts";
import { loadEsbuild } from "../../runs/code/esbuild.ts";

export const ROOT = codePath();

/** Returns the absolute path of a module, given its path within `lib` without an extension. */
export const libraryFile = (name: string): string => modulePath(`lib/${name}`);
/** Returns a library module's path as a string literal, for an import in generated code. */
export const importPath = (name: string): string => JSON.stringify(libraryFile(name));

/** Packages that require Node. `node-in-page.ts` replaces them and Node's own modules. */
export const ONLY_IN_NODE =
  /^(?:node:.*|esbuild|mathjs|piscina|playwright-core|tslab|tsx|typescript|write-file-atomic|ws|zeromq)(?:\/.*)?$/;
/** The modules that need files or threads. `browser-stubs.ts` replaces them. */
const STUBBED = [
  "charts/export/plotly-file",
  "charts/export/save-figure",
  "charts/space-time/html",
  "input/tables/headed-table",
  "public-library",
  "runs/backends",
  "runs/code/protocol-code",
  "runs/run-progress",
  "scenario/files",
  "measure/comparison/model-file",
  "measure/comparison/protocol-formulas",
  "measure/costs/prices",
  "views/export/references",
  "views/export/result-export",
  "views/export/row-export",
  "views/export/save-table",
  "measure/progress/forecast",
  "study/stored-result",
];
/** The modules that load a package on first use, and their replacements, which import it. */
const IN_EVERY_PAGE = { "runs/code/lezer": "lab/app/page-lezer" };
/** Marks nested `resolve` calls, so that the plugin does not recurse. */
const RESOLVED = Symbol("resolved");

/** The modules in which a bundle differs from the library. Names are paths within `lib` without an extension. */
export interface Modules {
  /** The module that replaces each given one. A module that maps to itself is kept despite `STUBBED`. */
  readonly replaced?: Readonly<Record<string, string>>;
  /** The code of generated modules, such as tables of precompiled models. A name need not exist as a file. */
  readonly generated?: Readonly<Record<string, string>>;
}

/**
 * Returns the generated module with which a user's code can define models in a page. It adds mathjs, which is large and
 * starts on first use. Pages forbid `eval`, so these models are interpreted.
 */
export const parsingEquations = (): NonNullable<Modules["generated"]> => ({
  "formula/mathjs": `export const loadMathjs = () => require(${JSON.stringify(packageFile("mathjs/lib/browser/math.js"))});`,
});

function resolvePackages(build: PluginBuild): void {
  // Users' files share this copy of Protolab, wherever they are.
  build.onResolve({ filter: /^protolab$/ }, () => ({ path: libraryFile("index") }));
  build.onResolve({ filter: /^csv-parse\/sync$/ }, () => ({
    path: createRequire(import.meta.url).resolve("csv-parse/browser/esm/sync"),
    sideEffects: false,
  }));
  build.onResolve({ filter: /^[^./]/ }, ({ path }) =>
    builtinModules.includes(path) || ONLY_IN_NODE.test(path)
      ? { path: path.replace(/^node:/, ""), namespace: "node" }
      : undefined,
  );
  build.onLoad({ filter: /.*/, namespace: "node" }, ({ path }) => ({
    contents: `module.exports = require(${importPath("lab/app/node-in-page")}).nodeModule(${JSON.stringify(path)});`,
    resolveDir: ROOT,
  }));
}

function replaceModules(build: PluginBuild, { replaced = {}, generated = {} }: Modules): void {
  const names = new Map(Object.keys(generated).map((name) => [libraryFile(name), name]));
  const pairs = [
    ...STUBBED.map((name) => [name, "browser-stubs"]),
    ...Object.entries({ ...IN_EVERY_PAGE, ...replaced }),
  ];
  const stale = pairs.flat().find((name) => !existsSync(libraryFile(name)));
  if (stale !== undefined)
    throw new Error(`a page's bundle replaces or uses lib/${stale}, which is no module`);
  const others = new Map(pairs.map(([name, by]) => [libraryFile(name), libraryFile(by)]));
  build.onResolve({ filter: /\.[jt]s$/ }, ({ path, resolveDir }) => {
    const file = resolve(resolveDir, path);
    const name = names.get(file);
    if (name !== undefined) return { path: name, namespace: "generated" };
    const other = others.get(file);
    return other === undefined ? undefined : { path: other, sideEffects: false };
  });
  build.onLoad({ filter: /.*/, namespace: "generated" }, ({ path }) => ({
    contents: generated[path],
    resolveDir: ROOT,
  }));
}

/** Declares that only `lib/index` has side effects within the library, so that esbuild drops unused modules. */
function dropUnusedModules(build: PluginBuild): void {
  // Each call of `resolve` reads the folders again, so resolve every file only once.
  const resolved = new Map<string, Promise<OnResolveResult>>();
  build.onResolve({ filter: /^\.\.?\// }, async ({ path, ...from }) => {
    const file = join(from.resolveDir, path);
    const isPure = file.startsWith(codePath("lib/")) && file !== libraryFile("index");
    if (!isPure || from.pluginData === RESOLVED) return undefined;
    if (!resolved.has(file)) resolved.set(file, build.resolve(path, { ...from, pluginData: RESOLVED }));
    return { ...(await resolved.get(file)), sideEffects: false };
  });
}

/** The outputs of the bundler, each with the licenses of its packages, and the source files. */
export interface Bundle {
  readonly outputs: readonly { readonly name: string; readonly code: string }[];
  readonly inputs: readonly string[];
}

type Options = Omit<BuildOptions, "write" | "metafile">;

/**
 * Runs esbuild.
 *
 * @param options esbuild options, in addition to the usual ones
 * @throws esbuild's `BuildFailure`
 */
export async function bundleForPage(options: Options, modules: Modules = {}): Promise<Bundle> {
  const { outputFiles, metafile } = await loadEsbuild().build({
    absWorkingDir: ROOT,
    outdir: join(ROOT, "out"),
    bundle: true,
    minify: true,
    format: "esm",
    platform: "browser",
    target: "es2022",
    metafile: true,
    write: false,
    logLevel: "silent",
    legalComments: "none",
    ...options,
    plugins: [
      { name: "packages", setup: resolvePackages },
      { name: "modules", setup: (build: PluginBuild) => replaceModules(build, modules) },
      ...(options.plugins ?? []),
    ],
  });
  const outputs = outputFiles.map(({ path, text }) => ({
    name: basename(path),
    code: withNotices(text, metafile.outputs[relative(ROOT, path).replaceAll("\\", "/")], ROOT),
  }));
  const inputs = Object.keys(metafile.inputs).map((input) => join(ROOT, input));
  return { outputs, inputs: inputs.filter((input) => existsSync(input)) };
}

/**
 * Returns the options for a web worker that runs studies.
 *
 * @param folder the folder from which the imports of `entry` are resolved
 * @param constants the values of global constants that the bundled modules declare
 */
export function workerOptions(entry: string, folder: string, constants: Record<string, unknown>): Options {
  const values = Object.entries({ "import.meta.url": "file:///page", PAGE_FILES: {}, ...constants });
  return {
    stdin: { contents: entry, resolveDir: folder },
    // A page that is opened from disk cannot start a module as a worker. A classic script also loads faster.
    format: "iife",
    banner: { js: '"use strict";var process={platform:"browser",version:"",env:{}};' },
    define: Object.fromEntries(values.map(([name, value]) => [name, JSON.stringify(value)])),
    plugins: [{ name: "unused", setup: dropUnusedModules }],
  };
}

/** Rethrows a failure to bundle the workbench's own assets as a DataError. */
export function cannotBundle(error: Error): never {
  const [, reason = error.message] = error.message.split("\n");
  const advice = /^lib\/.*Could not resolve/.test(reason)
    ? " (run npm ci to install their dependencies)"
    : "";
  throw new DataError(`lab: cannot bundle the pages: ${reason.trim()}${advice}`);
}

/**
 * Bundles a notebook's cells, and the parts of Protolab that they use, into one web worker script.
 *
 * The bundle includes only the protocols and models that the cells or their imported files mention. Including
 * all of them would triple its size.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { builtinModules, createRequire } from "node:module";
import { basename, dirname, join } from "node:path";
import type { PluginBuild } from "esbuild";
import { codePath, moduleExtension, modulePath } from "../../files/package-paths.ts";
import type { AnyDefinition } from "../../formula/model-program.ts";
import { preparedSource } from "../../formula/prepared-source.ts";
import { projectFile } from "../../input/project-file.ts";
import { modelIndex } from "../../models/index.ts";
import { importsOf } from "../../notebook/archive-files.ts";
import { isRelative, isUserFile } from "../../notebook/compiler/imported-files.ts";
import { projectRoot } from "../../notebook/project-root.ts";
import { loadEsbuild } from "../../runs/code/esbuild.ts";
import { declaredIn, withValue } from "../cell-parameters.ts";
import type { WrittenCode } from "../messages.ts";
import { withNotices } from "../site/license-notices.ts";
import { hasStub } from "./node-in-page.ts";
import { pageCells } from "./page-cells.ts";

const module = (name: string): string => JSON.stringify(modulePath(`lib/lab/app/${name}`));

/** Packages that require Node. The bundle replaces them with stubs. */
const ONLY_IN_NODE =
  /^(?:node:.*|esbuild|katex|marked|mathjs|piscina|playwright-core|tslab|tsx|typescript|ws|zeromq)(?:\/.*)?$/;
const BUILT_IN = new Set(builtinModules);

/**
 * Calls that cannot run in the worker, because they need the formula compiler, all published tables, or a
 * separate page.
 */
const NEEDS_NODE = /\b(defineModel|publishedTable|spaceTime)\(/;
/** Matches quoted names of data files. Only files smaller than `MAX_FILE_BYTES` are embedded. */
const DATA_FILE = /"([\w./ -]+\.(?:csv|tsv|json|txt))"/g;
const MAX_FILE_BYTES = 2e6;

/** The price tables. Cells use them indirectly, by naming a machine type. */
const PRICES = ["data/prices/machines.csv", "data/prices/traffic.csv"];
const RTT_TABLES = ["azure-regions-2026", "ibm-cloud-regions-2026", "ibm-cloud-zones-2026"];
const USES_PRICES = /"(?:aws|azure|gcp)\/|\b(?:prices|rentedMachines?)\b/;

/**
 * Reads the data files that the code mentions. Returns their contents, keyed by the name used in the code.
 */
function readDataFiles(code: string, folder: string): Record<string, string> {
  const files: Record<string, string> = {};
  const named = [...code.matchAll(DATA_FILE)].map(([, name]) => name);
  // Scenarios and testbeds name the shipped round-trip tables without a path.
  if (/\b(?:rttMatrix|testbed)\b/.test(code)) named.push(...RTT_TABLES);
  for (const name of USES_PRICES.test(code) ? [...named, ...PRICES] : named) {
    // Never publish files from outside the project.
    if (name.startsWith("/") || name.includes("..")) continue;
    const path = existsSync(join(folder, name)) ? join(folder, name) : projectFile(name);
    const size = statSync(path, { throwIfNoEntry: false })?.size ?? Number.POSITIVE_INFINITY;
    if (size < MAX_FILE_BYTES) files[name.replace(/^(?:\.\/)+/, "")] = readFileSync(path, "utf8");
  }
  return files;
}

/** The text `import.meta.url`, built from parts so that a bundler does not replace it in this file. */
const IMPORT_META_URL = ["import", "meta", "url"].join(".");

/** Marks nested `resolve` calls, so that the plugin does not recurse. */
const RESOLVED = Symbol("resolved");

/** Precompiles the given models to JavaScript, because the page's security policy forbids `eval`. */
const formulas = (ids: ReadonlySet<string>): string =>
  preparedSource(
    [...modelIndex.values()].filter(({ id }) => ids.has(id)) as unknown as AnyDefinition[],
    "no slopes",
  );

function setUpBrowserPlugin(build: PluginBuild, code: string, models: ReadonlySet<string>): void {
  const mentions = (name: string): boolean => new RegExp(`\\b${name}\\b`).test(code);
  // A scenario finds its protocol and its default models at run time.
  const keep = (line: string, name: string): string => (mentions(name) || mentions("scenario") ? line : "");
  const replace = (file: RegExp, contents: (text: string) => string): void =>
    build.onLoad({ filter: file }, ({ path }) => ({
      contents: contents(readFileSync(path, "utf8")),
      loader: moduleExtension(),
    }));
  build.onResolve({ filter: /^csv-parse\/sync$/ }, () => ({
    path: createRequire(import.meta.url).resolve("csv-parse/browser/esm/sync"),
    sideEffects: false,
  }));
  // The cells and the user's files share this copy of Protolab, wherever the notebook is.
  build.onResolve({ filter: /^protolab$/ }, () => ({ path: modulePath("lib/index") }));
  build.onResolve({ filter: /^[^./]/ }, ({ path }) => {
    const name = path.replace(/^node:/, "");
    return BUILT_IN.has(name) || ONLY_IN_NODE.test(path) ? { path: name, namespace: "node" } : undefined;
  });
  // Keep these real modules instead of their browser stubs. The files that they read are embedded.
  build.onResolve({ filter: /[\\/](?:prices|protocol-formulas|files)\.[jt]s$/ }, ({ path, resolveDir }) => {
    const file = join(resolveDir, path);
    const isNeeded = /prices\.[jt]s$/.test(file) || (mentions("scenario") && !isUserFile(file));
    return isNeeded ? { path: file } : undefined;
  });
  // Within Protolab, only `lib/index` has side effects. Declaring this lets esbuild drop modules that the
  // notebook does not use.
  build.onResolve({ filter: /^\.\.?\// }, async ({ path, ...from }) => {
    if (from.pluginData === RESOLVED) return undefined;
    const found = await build.resolve(path, { ...from, pluginData: RESOLVED });
    return { ...found, sideEffects: isUserFile(found.path) || /lib[\\/]index\.[jt]s$/.test(found.path) };
  });
  build.onLoad({ filter: /.*/, namespace: "node" }, ({ path }) => ({
    contents: `module.exports = require(${module("node-in-page")}).nodeModule(${JSON.stringify(path)});`,
    resolveDir: codePath(),
    loader: "js",
  }));
  replace(/lib[\\/]protocols[\\/]index\.[jt]s$/, (text) => text.replace(/^ +erased\((\w+)\),/gm, keep));
  replace(/lib[\\/]models[\\/]index\.[jt]s$/, (text) => text.replace(/^ +(\w+),\n/gm, keep));
  replace(/lib[\\/]models[\\/]\w+[\\/].+\.[jt]s$/, (text) =>
    text.replace(/^(export const \w+ = )(?=define\w*\()/gm, "$1/* @__PURE__ */ "),
  );
  replace(/formula[\\/]prepared-formulas\.[jt]s$/, () => formulas(models));
}

/** A file that a cell imports by a relative path. */
interface OwnImport {
  readonly path: string;
  /** The file and the user's files that it imports, directly or transitively. */
  readonly files: readonly string[];
}

/** Resolves a relative import as the kernel does: from the notebook's folder, and then from the project root. */
async function resolveOwnImport(specifier: string, notebook: string): Promise<OwnImport> {
  const importFrom = async (folder: string): Promise<OwnImport> => {
    const path = join(folder, specifier);
    const { files } = await importsOf(`import ${JSON.stringify(path)};`, notebook);
    return { path, files };
  };
  return importFrom(dirname(notebook))
    .catch(() => importFrom(projectRoot(dirname(notebook))))
    .catch(() =>
      Promise.reject(new Error(`a cell imports ${specifier}, which is missing or does not compile`)),
    );
}

/** A notebook bundled to run in a browser. */
export interface PageNotebook {
  /** The source of the web worker. */
  readonly script: string;
  /** The names of the embedded data files. */
  readonly files: readonly string[];
}

/**
 * Bundles a notebook's cells into a web worker script.
 *
 * @param cells the code cells, in notebook order
 * @param parameters the id of the cell that declares the parameters
 * @param notebook the absolute path of the notebook
 * @throws Error with a one-line reason if the cells require Node
 */
export async function bundleNotebook(
  cells: readonly WrittenCode[],
  parameters: string | undefined,
  notebook: string,
): Promise<PageNotebook> {
  const folder = projectRoot(dirname(notebook));
  const given = cells.map((cell) => (cell.id === parameters ? withParameterOverrides(cell) : cell));
  const { functions, imports } = pageCells(given);
  for (const [module, names] of imports) {
    if (module === "mathjs") throw new Error("a cell imports mathjs");
    const own = module.replace(/^node:/, "");
    const missing = [...(names ?? [])].find((name) => !hasStub(own, name));
    if (BUILT_IN.has(own) && (missing !== undefined || !["fs", "path"].includes(own)))
      throw new Error(`a cell imports ${missing ?? "everything"} from ${module}`);
  }
  const own = new Map<string, OwnImport>();
  for (const name of [...imports.keys()].filter(isRelative))
    own.set(name, await resolveOwnImport(name, notebook));
  const sources = [
    ...cells.map(({ source }) => ["a cell", source]),
    ...[...own.values()].flatMap(({ files }) =>
      files.map((file) => [basename(file), readFileSync(file, "utf8")]),
    ),
  ];
  for (const [where, source] of sources) {
    const [, call] = NEEDS_NODE.exec(source) ?? [];
    if (call !== undefined) throw new Error(`${where} calls ${call}`);
  }
  const code = sources.map(([, source]) => source).join("\n");
  const files = readDataFiles(code, folder);
  const modules = [...imports].map(([name, names], i) => {
    const from = JSON.stringify(own.get(name)?.path ?? name);
    const parts =
      names === null ? `m${i}` : `{ ${[...names].map((one) => `${one}: m${i}.${one}`).join(", ")} }`;
    return { line: `import * as m${i} from ${from};`, entry: `${JSON.stringify(name)}: ${parts}` };
  });
  const entry = [
    `import { startCells } from ${module("cell-runtime")};`,
    ...modules.map(({ line }) => line),
    `startCells({ ${[...functions].map(([id, text]) => `${JSON.stringify(id)}: ${text}`).join(",\n")} },`,
    `{ ${modules.map(({ entry }) => entry).join(", ")} });`,
  ].join("\n");
  const known = new Set(
    [...modelIndex.keys()].filter((id) => new RegExp(`\\b(?:scenario|${id})\\b`).test(code)),
  );
  const bundle = (): Promise<string> => buildBundle({ entry, code, files, folder }, known);
  let script = await bundle();
  // Protolab calls some models internally. If the bundle contains any of them, rebuild with those compiled
  // too.
  const used = [...script.matchAll(/\bid:"(\w+)",title:/g)].map(([, id]) => id);
  const more = used.filter((id) => modelIndex.has(id) && !known.has(id));
  for (const id of more) known.add(id);
  if (more.length > 0) script = await bundle();
  return { script, files: Object.keys(files) };
}

interface Entry {
  readonly entry: string;
  readonly code: string;
  readonly files: Readonly<Record<string, string>>;
  readonly folder: string;
}

async function buildBundle(
  { entry, code, files, folder }: Entry,
  models: ReadonlySet<string>,
): Promise<string> {
  const { outputFiles, metafile } = await loadEsbuild()
    .build({
      stdin: { contents: entry, resolveDir: folder, sourcefile: "notebook.js", loader: "js" },
      bundle: true,
      minify: true,
      format: "esm",
      platform: "browser",
      target: "es2022",
      define: { [IMPORT_META_URL]: '"file:///page"', PAGE_FILES: JSON.stringify(files) },
      banner: { js: '"use strict";var process={platform:"browser",version:"",env:{}};' },
      absWorkingDir: codePath(),
      metafile: true,
      write: false,
      logLevel: "silent",
      legalComments: "none",
      plugins: [{ name: "for-page", setup: (build: PluginBuild) => setUpBrowserPlugin(build, code, models) }],
    })
    .catch((error: Error) => {
      const [, reason = error.message] = error.message.split("\n");
      throw new Error(reason.trim().replace(/^.*ERROR: /, ""));
    });
  return withNotices(outputFiles[0].text, Object.values(metafile.outputs)[0], codePath());
}

/** Rewrites the parameters cell so that values from the page override the declared defaults. */
function withParameterOverrides({ id, source }: WrittenCode): WrittenCode {
  const given = declaredIn(source).reduce(
    (code, { name, value }) => withValue(code, name, `__tslab__.given("${name}", ${value})`),
    source,
  );
  return { id, source: given };
}

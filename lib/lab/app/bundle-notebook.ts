/**
 * The cells of a notebook as one script for a worker of a page, with all that they use of this library.
 *
 * Which protocols and formulas are named in the cells decides what the script holds: all of them would be three times as much.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { builtinModules, createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { AnyDefinition } from "../../formula/model-program.ts";
import { preparedSource } from "../../formula/prepared-source.ts";
import { projectFile } from "../../input/project-file.ts";
import { modelIndex } from "../../models/index.ts";
import { loadEsbuild, type PluginBuild } from "../../runs/code/esbuild.ts";
import { declaredIn, withValue } from "../cell-parameters.ts";
import type { WrittenCode } from "../messages.ts";
import { isInPage } from "./node-in-page.ts";
import { pageCells } from "./page-cells.ts";

const HERE = fileURLToPath(new URL(".", import.meta.url));
/** Modules are sources in a checkout and JavaScript in the package. */
const ENDING = existsSync(join(HERE, "cell-runtime.ts")) ? "ts" : "js";
const module = (path: string): string => JSON.stringify(`${path}.${ENDING}`);

/** Packages that need Node, and that no cell calls in a page. */
const ONLY_IN_NODE =
  /^(?:node:.*|esbuild|katex|marked|mathjs|piscina|playwright-core|tslab|tsx|typescript|ws|zeromq)(?:\/.*)?$/;
const BUILT_IN = new Set(builtinModules);

/** What needs a compiler of formulas, all published tables, or a page of its own. */
const NEEDS_NODE = /\b(defineModel|publishedTable|spaceTime)\(/;
/** Files that a cell may name, and the largest that goes into a page. */
const DATA = /"([\w./ -]+\.(?:csv|tsv|json|txt))"/g;
const MOST_BYTES = 2e6;

/** The tables of prices, which cells name by their machines. */
const PRICES = ["data/prices/machines.csv", "data/prices/traffic.csv"];
const NAMES_PRICES = /"(?:aws|azure|gcp)\/|\b(?:prices|rentedMachines?)\b/;

/** The data files that cells name, by the names that they use. */
function filesNamed(code: string, folder: string): Record<string, string> {
  const files: Record<string, string> = {};
  const named = [...code.matchAll(DATA)].map(([, name]) => name);
  for (const name of NAMES_PRICES.test(code) ? [...named, ...PRICES] : named) {
    // What lies outside of the project is nobody's to publish.
    if (name.startsWith("/") || name.includes("..")) continue;
    const path = existsSync(join(folder, name)) ? join(folder, name) : projectFile(name);
    const size = statSync(path, { throwIfNoEntry: false })?.size ?? Number.POSITIVE_INFINITY;
    if (size < MOST_BYTES) files[name.replace(/^(?:\.\/)+/, "")] = readFileSync(path, "utf8");
  }
  return files;
}

/** What a module calls its own address. In parts: where this file is bundled itself, its whole name is replaced. */
const ADDRESS = ["import", "meta", "url"].join(".");

/** Marks imports that esbuild resolves for us. */
const RESOLVED = Symbol("resolved");

/** Formulas as JavaScript: a page may not make code of text. */
const formulas = (ids: ReadonlySet<string>): string =>
  preparedSource(
    [...modelIndex.values()].filter(({ id }) => ids.has(id)) as unknown as AnyDefinition[],
    "no slopes",
  );

function forPage(build: PluginBuild, code: string, models: ReadonlySet<string>): void {
  const names = (name: string): boolean => new RegExp(`\\b${name}\\b`).test(code);
  const keep = (line: string, name: string): string => (names(name) ? line : "");
  const replace = (file: RegExp, contents: (text: string) => string): void =>
    build.onLoad({ filter: file }, ({ path }) => ({
      contents: contents(readFileSync(path, "utf8")),
      loader: ENDING,
    }));
  build.onResolve({ filter: /^csv-parse\/sync$/ }, () => ({
    path: createRequire(import.meta.url).resolve("csv-parse/browser/esm/sync"),
    sideEffects: false,
  }));
  build.onResolve({ filter: /^[^./]/ }, ({ path }) => {
    const name = path.replace(/^node:/, "");
    return BUILT_IN.has(name) || ONLY_IN_NODE.test(path) ? { path: name, namespace: "node" } : undefined;
  });
  // Prices are read from files, which the page brings along.
  build.onResolve({ filter: /[\\/]prices\.[jt]s$/ }, ({ path, resolveDir }) => ({
    path: join(resolveDir, path),
  }));
  // Modules of the library only define things, but for the one that begins: what a notebook does not name stays out.
  build.onResolve({ filter: /^\.\.?\// }, async ({ path, ...from }) => {
    if (from.pluginData === RESOLVED) return undefined;
    const found = await build.resolve(path, { ...from, pluginData: RESOLVED });
    return { ...found, sideEffects: /lib[\\/]index\.[jt]s$/.test(found.path) };
  });
  build.onLoad({ filter: /.*/, namespace: "node" }, ({ path }) => ({
    contents: `module.exports = require(${module("./node-in-page")}).nodeModule(${JSON.stringify(path)});`,
    resolveDir: HERE,
    loader: "js",
  }));
  replace(/lib[\\/]protocols[\\/]index\.[jt]s$/, (text) => text.replace(/^ +erased\((\w+)\),/gm, keep));
  replace(/lib[\\/]models[\\/]index\.[jt]s$/, (text) => text.replace(/^ +(\w+),\n/gm, keep));
  replace(/lib[\\/]models[\\/]\w+[\\/].+\.[jt]s$/, (text) =>
    text.replace(/^(export const \w+ = )(?=define\w*\()/gm, "$1/* @__PURE__ */ "),
  );
  replace(/formula[\\/]prepared-formulas\.[jt]s$/, () => formulas(models));
}

/** A notebook that computes in a page. */
export interface PageNotebook {
  /** The worker's script. */
  readonly script: string;
  /** Data files that are part of it. */
  readonly files: readonly string[];
}

/**
 * Makes the script.
 *
 * @param cells those with code, in their order
 * @param parameters id of the cell that declares the parameters
 * @param folder in which the kernel works
 * @throws Error with the reason in one line where the cells need Node
 */
export async function bundleNotebook(
  cells: readonly WrittenCode[],
  parameters: string | undefined,
  folder: string,
): Promise<PageNotebook> {
  const given = cells.map((cell) => (cell.id === parameters ? withGivenValues(cell) : cell));
  const { functions, imports } = pageCells(given);
  for (const [module, names] of imports) {
    const own = module.replace(/^node:/, "");
    const missing = [...(names ?? [])].find((name) => !isInPage(own, name));
    if (BUILT_IN.has(own) && (missing !== undefined || !["fs", "path"].includes(own)))
      throw new Error(`a cell imports ${missing ?? "all"} of ${module}`);
  }
  const code = cells.map(({ source }) => source).join("\n");
  const [, call] = NEEDS_NODE.exec(code) ?? [];
  if (call !== undefined) throw new Error(`a cell calls ${call}`);
  const files = filesNamed(code, folder);
  const modules = [...imports].map(([name, names], i) => {
    const from = name === "protolab" ? module("../../index") : JSON.stringify(name);
    const parts =
      names === null ? `m${i}` : `{ ${[...names].map((one) => `${one}: m${i}.${one}`).join(", ")} }`;
    return { line: `import * as m${i} from ${from};`, entry: `${JSON.stringify(name)}: ${parts}` };
  });
  const entry = [
    `import { startCells } from ${module(join(HERE, "cell-runtime").replaceAll("\\", "/"))};`,
    ...modules.map(({ line }) => line.replace('"../../index', `"${HERE.replaceAll("\\", "/")}../../index`)),
    `startCells({ ${[...functions].map(([id, text]) => `${JSON.stringify(id)}: ${text}`).join(",\n")} },`,
    `{ ${modules.map(({ entry }) => entry).join(", ")} });`,
  ].join("\n");
  const known = new Set([...modelIndex.keys()].filter((id) => new RegExp(`\\b${id}\\b`).test(code)));
  const bundle = (): Promise<string> => bundled({ entry, code, files, folder }, known);
  let script = await bundle();
  // The library itself uses some formulas, too.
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

async function bundled({ entry, code, files, folder }: Entry, models: ReadonlySet<string>): Promise<string> {
  const { outputFiles } = await loadEsbuild()
    .build({
      stdin: { contents: entry, resolveDir: folder, sourcefile: "notebook.js", loader: "js" },
      bundle: true,
      minify: true,
      format: "esm",
      platform: "browser",
      target: "es2022",
      define: { [ADDRESS]: '"file:///page"', PAGE_FILES: JSON.stringify(files) },
      banner: { js: '"use strict";var process={platform:"browser",version:"",env:{}};' },
      write: false,
      logLevel: "silent",
      legalComments: "none",
      plugins: [{ name: "for-page", setup: (build: PluginBuild) => forPage(build, code, models) }],
    })
    .catch((error: Error) => {
      const [, reason = error.message] = error.message.split("\n");
      throw new Error(reason.trim().replace(/^.*ERROR: /, ""));
    });
  return outputFiles[0].text;
}

/** The cell with each parameter as the page gives it, else as it is written. */
function withGivenValues({ id, source }: WrittenCode): WrittenCode {
  const given = declaredIn(source).reduce(
    (code, { name, value }) => withValue(code, name, `__tslab__.given("${name}", ${value})`),
    source,
  );
  return { id, source: given };
}

/**
 * Compiles the test files to plain JavaScript.
 *
 * Loading hundreds of source files through a TypeScript loader takes longer than most tests. Instead, all
 * tests are compiled together, and the test processes share the output. Models are precompiled, as in the
 * built package.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { PluginBuild } from "esbuild";
import { loadEsbuild } from "../../../lib/runs/code/esbuild.ts";
import { freshModels } from "./cached-steps.ts";

const LIBRARY_INDEX = resolve("lib/index.ts");
/** Output folder. It is inside the project so that the compiled files can resolve `node_modules`. */
const CACHE = ".protolab";
const quotedPath = (file: string): string => JSON.stringify(resolve(file));
const PREAMBLE = quotedPath("scripts/tools/test-runner/preamble.ts");

/** Replacement for `lib/formula/mathjs.ts` that loads mathjs only for equations that are not precompiled. */
const LAZY_MATHJS = `import { createRequire } from "node:module";
const require = createRequire(import.meta.url);
export const loadMathjs = () => require("mathjs/lib/browser/math.js");`;

const restoring = (...maps: readonly string[]): string =>
  `import { restoreAfterEachFile } from ${PREAMBLE}; restoreAfterEachFile(${maps.join(", ")});`;

/** Code that is appended to modules of the library, so that a test pays for it only if it imports them. */
export const APPENDED: Readonly<Record<string, string>> = {
  // Study files that tests write must use this process's copy of the library.
  "lib/runs/code/user-module.ts": 'globalThis[Symbol.for("protolab.library")] = () => import("protolab");',
  // These maps remember a script's earlier calls, and change the results of later ones.
  "lib/charts/series-colors.ts": restoring("firstColors"),
  "lib/lab/explore/catalog.ts": restoring("described", "ownModels"),
  "lib/protocols/registry.ts": restoring("defined", "standIns"),
  "lib/scenario/source.ts": restoring("protocolFiles"),
  "lib/results/record-origin.ts": restoring("results"),
};

/** Matches the comments and imports at the start of a file, up to the end of the last import. */
const IMPORTS = /^(?:(?:\s|\/\/.*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*import\s[^;]*;)*/;

/** Turns the statements of a test file into a function, on the same lines. See `runFiles`. */
export const deferred = (text: string): string =>
  `${text.replace(IMPORTS, "$& export const declareTests = async () => {")}\n};`;

/**
 * Compiles lists of test files. The output is deleted when this process exits.
 *
 * @param models returns the precompiled models, and is called only if a test needs them
 * @returns the path of a compiled entry point for each list
 * @throws Error with esbuild's messages, if a source file does not compile
 */
export async function compileTests(
  lists: readonly (readonly string[])[],
  models: () => Promise<string> = freshModels,
): Promise<string[]> {
  mkdirSync(CACHE, { recursive: true });
  const folder = mkdtempSync(resolve(CACHE, "tests-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  const entryPoints = lists.map((files, i) => {
    const source = join(folder, `source-${i}.ts`);
    writeFileSync(source, entrySource(files));
    return { in: source, out: `tests-${i}` };
  });
  await loadEsbuild().build({
    entryPoints,
    outdir: folder,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    target: "node26",
    packages: "external",
    sourcemap: true,
    sourcesContent: false,
    logLevel: "silent",
    define: { "import.meta.url": "__source" },
    plugins: [{ name: "sources", setup: (build: PluginBuild) => readSources(build, models) }],
  });
  return lists.map((_, i) => join(folder, `tests-${i}.mjs`));
}

const entrySource = (files: readonly string[]): string =>
  [
    `import { runFiles } from ${PREAMBLE};`,
    ...files.map((file, i) => `import { declareTests as file${i} } from ${quotedPath(file)};`),
    `void runFiles({ ${files.map((file, i) => `${JSON.stringify(file)}: file${i}`).join(", ")} });`,
  ].join("\n");

/**
 * Sets up module loading for esbuild. Each module keeps its original `import.meta.url`, so it can find
 * neighboring files.
 */
function readSources(build: PluginBuild, models: () => Promise<string>): void {
  build.onResolve({ filter: /^protolab$/ }, () => ({ path: LIBRARY_INDEX }));
  build.onLoad({ filter: /[\\/]formula[\\/]prepared-formulas\.ts$/ }, async () => ({
    contents: await models(),
  }));
  build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
    const name = relative(".", path).replaceAll("\\", "/");
    const original = readFileSync(path, "utf8");
    let text = name === "lib/formula/mathjs.ts" ? LAZY_MATHJS : original + (APPENDED[name] ?? "");
    if (name.endsWith(".test.ts")) text = deferred(text);
    if (text.includes("import.meta.url"))
      text = `const __source = ${JSON.stringify(pathToFileURL(path).href)};${text}`;
    return text === original ? undefined : { contents: text, loader: "ts" };
  });
}

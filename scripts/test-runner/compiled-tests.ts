/**
 * Compiles the test files to plain JavaScript.
 *
 * Loading hundreds of source files through a TypeScript loader takes longer than most tests. Instead, all
 * tests are compiled together, and the test processes share the output. Models are precompiled, as in the
 * built package.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { PluginBuild } from "esbuild";
import { loadEsbuild } from "../../lib/runs/code/esbuild.ts";

const { preparedFormulas } = createRequire(import.meta.url)("../../lib/runs/code/program.cjs") as {
  preparedFormulas(root: string): Promise<{ readonly text: string }>;
};

const LIBRARY_INDEX = resolve("lib/index.ts");
/** Output folder. It is inside the project so that the compiled files can resolve `node_modules`. */
const CACHE = ".protolab";

/** Replacement for `lib/formula/mathjs.ts` that loads mathjs only for equations that are not precompiled. */
const LAZY_MATHJS = `import { createRequire } from "node:module";
const require = createRequire(import.meta.url);
export const loadMathjs = () => require("mathjs/lib/browser/math.js");`;

/**
 * Compiles lists of test files. The output is deleted when this process exits.
 *
 * @returns the path of a compiled entry point for each list
 * @throws Error with esbuild's messages, if a source file does not compile
 */
export async function compileTests(lists: readonly (readonly string[])[]): Promise<string[]> {
  mkdirSync(CACHE, { recursive: true });
  const folder = mkdtempSync(resolve(CACHE, "tests-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  const importLine = (file: string): string => `import ${JSON.stringify(resolve(file))};\n`;
  const entryPoints = lists.map((files, i) => {
    const source = join(folder, `source-${i}.ts`);
    writeFileSync(source, ["scripts/test-runner/preamble.ts", ...files].map(importLine).join(""));
    return { in: source, out: `tests-${i}` };
  });
  const { text } = await preparedFormulas(resolve("."));
  await loadEsbuild().build({
    entryPoints,
    outdir: folder,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    target: "node20.19",
    packages: "external",
    sourcemap: true,
    sourcesContent: false,
    logLevel: "silent",
    define: { "import.meta.url": "__source" },
    plugins: [{ name: "sources", setup: (build: PluginBuild) => readSources(build, text) }],
  });
  return lists.map((_, i) => join(folder, `tests-${i}.mjs`));
}

/**
 * Sets up module loading for esbuild. Each module keeps its original `import.meta.url`, so it can find
 * neighboring files.
 */
function readSources(build: PluginBuild, formulas: string): void {
  build.onResolve({ filter: /^protolab$/ }, () => ({ path: LIBRARY_INDEX }));
  build.onLoad({ filter: /[\\/]formula[\\/]prepared-formulas\.ts$/ }, () => ({ contents: formulas }));
  build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
    const isMathjs = /[\\/]formula[\\/]mathjs\.ts$/.test(path);
    const text = isMathjs ? LAZY_MATHJS : readFileSync(path, "utf8");
    if (!text.includes("import.meta.url")) return undefined;
    const source = `const __source = ${JSON.stringify(pathToFileURL(path).href)};`;
    return { contents: source + text, loader: "ts" };
  });
}

/**
 * Test files as plain JavaScript.
 *
 * Reading some hundred sources through a loader of TypeScript took most processes longer than their tests. Here all tests
 * are compiled at once; processes share the compiled files. Formulas are read once, as in the built package.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { loadEsbuild, type PluginBuild } from "../../lib/runs/code/esbuild.ts";

const { preparedFormulas } = createRequire(import.meta.url)("../../lib/runs/program.cjs") as {
  preparedFormulas(root: string): Promise<{ readonly text: string }>;
};

const DOOR = resolve("lib/index.ts");
/** In the project, so that the compiled files find its packages. */
const CACHE = ".protolab";

/** Takes the place of `lib/formula/mathjs.ts`: loads mathjs when a formula is read that is not prepared. */
const LAZY_MATHJS = `import { createRequire } from "node:module";
const require = createRequire(import.meta.url);
export const loadMathjs = () => require("mathjs/lib/browser/math.js");`;

/**
 * Compiles lists of test files; they are removed when this process exits.
 *
 * @returns for each list the file that runs it
 * @throws Error with esbuild's messages when a source does not compile
 */
export async function compileTests(lists: readonly (readonly string[])[]): Promise<string[]> {
  mkdirSync(CACHE, { recursive: true });
  const folder = mkdtempSync(resolve(CACHE, "tests-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  const importLine = (file: string): string => `import ${JSON.stringify(resolve(file))};\n`;
  // Studies that tests write into files get the library of the process that loads them: see `study/study-file.ts`.
  const offer = `globalThis[Symbol.for("protolab.library")] = () => import(${JSON.stringify(DOOR)});\n`;
  writeFileSync(join(folder, "library.ts"), offer);
  const entryPoints = lists.map((files, i) => {
    const source = join(folder, `source-${i}.ts`);
    writeFileSync(source, importLine(join(folder, "library.ts")) + files.map(importLine).join(""));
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

/** Each module keeps finding the files next to its source. */
function readSources(build: PluginBuild, formulas: string): void {
  build.onResolve({ filter: /^protolab$/ }, () => ({ path: DOOR }));
  build.onLoad({ filter: /[\\/]formula[\\/]prepared-formulas\.ts$/ }, () => ({ contents: formulas }));
  build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
    const isMathjs = /[\\/]formula[\\/]mathjs\.ts$/.test(path);
    const text = isMathjs ? LAZY_MATHJS : readFileSync(path, "utf8");
    if (!text.includes("import.meta.url")) return undefined;
    const source = `const __source = ${JSON.stringify(pathToFileURL(path).href)};`;
    return { contents: source + text, loader: "ts" };
  });
}

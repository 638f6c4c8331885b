/**
 * Builds the installable package into `build/`: JavaScript with type declarations, precompiled models,
 * bundles for the worker threads and the CLI, the Plotly files for charts, the workbench pages, and the
 * licenses of the packages in these bundles.
 *
 * Only code that is reachable from the public API, the CLI, or the worker threads is built. Tests and
 * benchmarks are not.
 */

import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { copyTree } from "../../../lib/files/copy.ts";
import { licenseNotices } from "../../../lib/files/license-notices.ts";
import { INCLUDED_FILES, includedPath } from "../../../lib/files/package-file.ts";
import { codePath } from "../../../lib/files/package-paths.ts";
import { PageBuilder } from "../../../lib/lab/site/build-pages.ts";
import { WORK_MODULES } from "../../../lib/runs/code/work-modules.ts";
import { BUILT_SCRIPT, reportScript } from "../../../lib/views/export/report-parts.ts";
import { writeFormulas } from "./formulas.ts";
import { inlinePackages } from "./inlined.ts";
import { writeWorkers } from "./workers.ts";

const ROOT = codePath();
const { bundleProgram } = createRequire(import.meta.url)("../../../lib/runs/code/program.cjs") as {
  bundleProgram(
    root: string,
    ending: "ts" | "js",
  ): Promise<{ readonly text: string; readonly packaged: readonly string[] }>;
};

/** The modules that worker threads load. */
const BUNDLED = WORK_MODULES.map((module) => `${module}.ts`);
/** Other modules that are loaded by path instead of being imported. */
const LOADED = [
  "lib/notebook/kernel/kernel.ts",
  "lib/lab/app/cell-runtime.ts",
  "lib/lab/app/node-in-page.ts",
  "lib/lab/app/page-lezer.ts",
  ...[
    "worker",
    "page-analyses",
    "page-catalog",
    "page-files",
    "page-mathjs",
    "page-readers",
    "page-views",
  ].map((name) => `lib/lab/explore/${name}.ts`),
];
/** The compiler's entry points. */
const ENTRIES = ["lib/index.ts", "scripts/cli/cli.ts", ...BUNDLED, ...LOADED];
/** Files and folders that are copied unchanged. */
const COPIED = [
  "lib/entry.js",
  "lib/notebook/kernel-launcher.cjs",
  "lib/runs/code/code-cache.cjs",
  "lib/runs/code/crash-report.cjs",
  "lib/runs/code/program.cjs",
  "lib/charts/space-time/page",
  "scripts/cli/new-project",
];
/** The Plotly files that generated pages use. */
const PLOTLY = ["plotly-cartesian.min.js", "plotly-strict.min.js", "plotly-geo-assets.js"];

/**
 * Builds the package.
 *
 * @param folder the output folder. Its current contents are deleted.
 * @throws Error with the first five diagnostics, if a source file does not compile
 */
export async function buildPackage(folder = join(ROOT, "build")): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  compile(folder);
  // TypeScript 6 and later load Node's types only on request, and some declarations use them.
  const types = join(folder, "lib", "index.d.ts");
  writeFileSync(types, `/// <reference types="node" />\n${readFileSync(types, "utf8")}`);
  writeFormulas(folder);
  for (const path of COPIED) copyTree(join(ROOT, path), join(folder, path));
  const bundledFiles: string[] = [];
  for (const [name, files] of Object.entries(INCLUDED_FILES))
    for (const specifier of files.map((file) => `${name}/${file}`)) {
      // Join the path, because a package's `exports` may hide its license files.
      const source = join(ROOT, "node_modules", specifier);
      copyTree(source, join(folder, includedPath(specifier)));
      bundledFiles.push(source);
    }
  // With a manifest, cells can import the included mathjs by its name.
  const mathjs = { main: "lib/browser/math.cjs", types: "types/index.d.ts" };
  writeFileSync(join(folder, includedPath("mathjs/package.json")), JSON.stringify(mathjs));
  bundledFiles.push(...writeWorkers(folder), ...(await inlinePackages(folder, ROOT)));
  const program = await bundleProgram(folder, "js");
  writeFileSync(join(folder, "program.cjs"), program.text);
  const { pages, inputs } = await new PageBuilder().all();
  writeFileSync(join(folder, "lib", "lab", "pages.json.gz"), gzipSync(JSON.stringify(pages)));
  writeFileSync(join(folder, BUILT_SCRIPT), reportScript());
  const plotly = dirname(createRequire(import.meta.url).resolve("plotly.js/package.json"));
  bundledFiles.push(...program.packaged, ...inputs, plotly);
  writeFileSync(join(folder, "THIRD-PARTY-NOTICES.txt"), `${licenseNotices(bundledFiles)}\n`);
  mkdirSync(join(folder, "plotly", "dist"), { recursive: true });
  copyTree(join(plotly, "LICENSE"), join(folder, "plotly", "LICENSE"));
  for (const file of PLOTLY)
    writeFileSync(
      join(folder, "plotly", "dist", `${file}.gz`),
      gzipSync(readFileSync(join(plotly, "dist", file))),
    );
}

/** Compiles with TypeScript 7, which takes a sixth of the time. It skips type checking, which `npm run check` covers. */
function compile(folder: string): void {
  const config = join(folder, "tsconfig.json");
  const compilerOptions = {
    noEmit: false,
    noCheck: true,
    declaration: true,
    rewriteRelativeImportExtensions: true,
    rootDir: ROOT,
    outDir: folder,
    typeRoots: [join(ROOT, "node_modules", "@types")],
  };
  const files = ENTRIES.map((entry) => join(ROOT, entry));
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    config,
    JSON.stringify({ extends: join(ROOT, "tsconfig.json"), compilerOptions, include: [], files }),
  );
  const compiler = join(ROOT, "node_modules", "typescript-7", "bin", "tsc");
  const { status, stdout, stderr } = spawnSync(process.execPath, [compiler, "-p", config], {
    encoding: "utf8",
  });
  if (status !== 0)
    throw new Error(`pack: the sources do not compile\n${(stdout + stderr).split("\n", 5).join("\n")}`);
  rmSync(join(folder, "tsconfig.json"));
  // TypeScript before 5.7 rejects the type argument of typed arrays, and later versions use its default.
  for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    if (!name.endsWith(".d.ts")) continue;
    const text = readFileSync(join(folder, name), "utf8");
    writeFileSync(
      join(folder, name),
      text.replace(/\b(\w+Array|Buffer|DataView)<ArrayBuffer(?:Like)?>/g, "$1"),
    );
  }
}

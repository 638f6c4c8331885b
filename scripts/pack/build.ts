/**
 * Builds what is installed elsewhere: JavaScript with declarations, formulas ready to be computed, the code of worker
 * threads as one file each, the command as one file, the browser file of the charts, and the workbench's pages, all under
 * `build/`.
 *
 * Only what the library's door, the command and the threads reach is built: no tests, no benchmark.
 */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import ts from "typescript";
import { buildPages } from "../../lib/lab/build-pages.ts";
import { WORK_MODULES } from "../../lib/runs/work-modules.ts";
import { bundle } from "../../lib/runs/worker-bundle.ts";
import { writeFormulas } from "./formulas.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const { bundleProgram } = createRequire(import.meta.url)("../../lib/runs/program.cjs") as {
  bundleProgram(root: string, ending: "ts" | "js"): Promise<{ readonly text: string }>;
};

/** Modules that threads load as one file each: such a thread starts, and simulates, faster. */
const BUNDLED = WORK_MODULES.map((module) => `${module}.ts`);
/** Other modules that are found by their paths. */
const LOADED = ["lib/notebook/kernel-entry.ts", "lib/lab/app/cell-runtime.ts", "lib/lab/app/node-in-page.ts"];
/** Where compiling begins; what these import follows. */
const ENTRIES = ["lib/index.ts", "scripts/cli.ts", ...BUNDLED, ...LOADED];
/** What needs sources that the package does not have: compilers' inputs, other engines. */
const LEFT_OUT = /\/scripts\/(bench\/|commands\/bench\.ts$)/;
/** Files and folders that are read as they are. */
const AS_THEY_ARE = [
  "lib/notebook/kernel-launcher.cjs",
  "lib/runs/program.cjs",
  "lib/charts/space-time-page",
  "scripts/new-project",
];
/** Plotly's files that pages are made with. */
const PLOTLY = ["plotly-cartesian.min.js", "plotly-strict.min.js", "plotly-geo-assets.js"];

/**
 * Builds the package.
 *
 * @param folder where to; whatever is there is replaced
 * @throws Error with the first complaints when a source does not compile
 */
export async function buildPackage(folder = join(ROOT, "build")): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  compile(folder);
  writeFormulas(folder);
  for (const path of AS_THEY_ARE) cpSync(join(ROOT, path), join(folder, path), { recursive: true });
  for (const source of BUNDLED)
    writeFileSync(join(folder, source.replace(/ts$/, "cjs")), bundle(join(ROOT, source)).contents);
  const program = await bundleProgram(folder, "js");
  writeFileSync(join(folder, "program.cjs"), program.text);
  writeFileSync(join(folder, "lib", "lab", "pages.json"), JSON.stringify(await buildPages()));
  const plotly = dirname(createRequire(import.meta.url).resolve("plotly.js/package.json"));
  mkdirSync(join(folder, "plotly", "dist"), { recursive: true });
  cpSync(join(plotly, "LICENSE"), join(folder, "plotly", "LICENSE"));
  for (const file of PLOTLY)
    writeFileSync(
      join(folder, "plotly", "dist", `${file}.gz`),
      gzipSync(readFileSync(join(plotly, "dist", file))),
    );
}

/**
 * Writes what the compiler makes. Declarations lose the type parameter of typed arrays, which compilers before TypeScript 5.7
 * refuse; later ones take its default.
 */
const write: ts.WriteFileCallback = (path, text) => {
  const isDeclaration = path.endsWith(".d.ts");
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(
    path,
    isDeclaration ? text.replace(/\b(\w+Array|Buffer|DataView)<ArrayBuffer(?:Like)?>/g, "$1") : text,
  );
};

function compile(folder: string): void {
  const { config } = ts.readConfigFile(join(ROOT, "tsconfig.json"), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, ROOT);
  const program = ts.createProgram(
    ENTRIES.map((entry) => join(ROOT, entry)),
    {
      ...options,
      noEmit: false,
      // `npm run check` checks the types.
      noCheck: true,
      declaration: true,
      rewriteRelativeImportExtensions: true,
      rootDir: ROOT,
      outDir: folder,
    },
  );
  const isOurs = (file: ts.SourceFile): boolean =>
    !file.isDeclarationFile &&
    !program.isSourceFileFromExternalLibrary(file) &&
    !LEFT_OUT.test(file.fileName);
  const complaints = program
    .getSourceFiles()
    .filter(isOurs)
    .flatMap((file) => {
      const { diagnostics } = program.emit(file, write);
      return [...program.getSyntacticDiagnostics(file), ...diagnostics];
    });
  if (complaints.length === 0) return;
  const host = {
    getCanonicalFileName: (name: string) => name,
    getCurrentDirectory: () => ROOT,
    getNewLine: () => "\n",
  };
  throw new Error(`pack: the sources do not compile\n${ts.formatDiagnostics(complaints.slice(0, 5), host)}`);
}

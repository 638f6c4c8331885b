/** Builds the workbench's assets: a bundle for each page, a bundle for the worker, and the stylesheet. */
import { readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { DataError } from "../core/errors.ts";
import type { AnyDefinition } from "../formula/model-program.ts";
import { preparedSource } from "../formula/prepared-source.ts";
import { loadEsbuild, type PluginBuild } from "../runs/code/esbuild.ts";
import { keepBundle } from "../runs/worker-bundle.ts";
import { EXPLORED_MODELS } from "./explore-systems.ts";
import { EXPLORED } from "./explore-table.ts";
import { type BundleOutput, withNotices } from "./license-notices.ts";
import { measuredRoundTrips } from "./measured-regions.ts";
import { PAGES_FOLDER, PAGES_SOURCE, type Pages } from "./pages.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const HERE = fileURLToPath(new URL(".", import.meta.url));
const ENTRIES = [
  "pages/home.ts",
  "pages/explore.ts",
  "pages/notebook.ts",
  "pages/app.ts",
  "explore-worker.ts",
];
const STYLE = join(HERE, "pages", "lab.css");

/** Modules that Explore never calls: history checkers, result tables and figures, and derivatives. */
const UNUSED_MODULES =
  /lib[\\/](?:checkers[\\/].+|study[\\/](?:results[\\/](?:comparison-figures|knee|replay|result-(?:figures|tables?))|(?:paired|day|derived|sensitivity|validity)[\\/].+)|scenario[\\/]source|formula[\\/]model-slope)\.ts$/;

/**
 * Constraints on the settings of protocol families that Explore does not offer. Their stubs have no entries.
 */
const UNEXPLORED_CONDITIONS =
  /lib[\\/]protocols[\\/]conditions[\\/](?:applications|clocks|ledger|locks|service.+|sharding|transactions)\.ts$/;

/** Returns a stub module with the same export names as `source`. Each export throws when called. */
function stubModule(source: string): string {
  const names = source.matchAll(/^export (?:async )?(?:function\*?|class|const) (\w+)/gm);
  const none = 'function none() { throw new Error("this function is not included in the page bundle"); }';
  return [none, ...[...names].map(([, name]) => `export { none as ${name} };`)].join("\n");
}

/**
 * Replaces modules that cannot work in a page. Pages forbid `eval`, so models are precompiled and mathjs is
 * omitted. Pages have no file system, so the measured round-trip times are inlined.
 */
function replaceModules(build: PluginBuild): void {
  build.onResolve({ filter: /^\.\/files\.ts$/ }, ({ resolveDir }) =>
    basename(resolveDir) === "scenario" ? { path: join(HERE, "page-files.ts") } : undefined,
  );
  build.onLoad({ filter: /lab[\\/]measured-regions\.ts$/ }, () => ({
    contents: `export const measuredRoundTrips = () => (${JSON.stringify(measuredRoundTrips())});`,
    loader: "js",
  }));
  build.onLoad({ filter: /lib[\\/]protocols[\\/](?:index|builders)\.ts$/ }, ({ path }) => ({
    contents: onlyExplored(readFileSync(path, "utf8")),
    loader: "ts",
  }));
  for (const filter of [UNUSED_MODULES, UNEXPLORED_CONDITIONS])
    build.onLoad({ filter }, ({ path }) => ({
      contents: stubModule(readFileSync(path, "utf8")),
      loader: "js",
    }));
  const definitions = EXPLORED_MODELS as unknown as AnyDefinition[];
  build.onLoad({ filter: /formula[\\/]prepared-formulas\.ts$/ }, () => ({
    contents: preparedSource(definitions, "never"),
    loader: "js",
  }));
  build.onLoad({ filter: /formula[\\/]mathjs\.ts$/ }, () => ({
    contents:
      'export const loadMathjs = () => { throw new Error("formulas cannot be compiled in a page"); };',
    loader: "js",
  }));
}

/**
 * Removes the protocols that Explore does not offer from the index of protocols or of builders. They would
 * make up an eighth of the page's code.
 */
function onlyExplored(index: string): string {
  const explored = EXPLORED.map(({ builder }) => builder);
  const keep = (found: string, name: string): string => (explored.includes(name) ? found : "");
  return index
    .replace(/^import \{ (\w+)(?: as \w+)? \} from "\.\/\w+\/[^"]+";\n/gm, keep)
    .replace(/^ {2}erased\((\w+)\),/gm, keep)
    .replace(/^export const (\w+): \(given[\s\S]*?systemBuilder\(\w+\);\n/gm, keep);
}

/**
 * Bundles the scripts and reads the stylesheet. Also returns the source files, for cache invalidation.
 *
 * @param entries entry points, relative to this directory
 * @throws DataError if bundling fails, for example because a development dependency is missing
 */
export async function makePages(
  entries: readonly string[] = ENTRIES,
): Promise<{ readonly pages: Pages; readonly inputs: readonly string[] }> {
  const built = (await loadEsbuild()
    .build({
      entryPoints: entries.map((entry) => join(HERE, entry)),
      absWorkingDir: ROOT,
      outdir: join(PAGES_FOLDER, "out"),
      bundle: true,
      minify: true,
      format: "esm",
      platform: "browser",
      target: "es2022",
      // Workers load a third faster as classic scripts than as modules, so strict mode must be explicit.
      banner: { js: '"use strict";' },
      metafile: true,
      write: false,
      logLevel: "silent",
      legalComments: "none",
      plugins: [{ name: "prepared-parts", setup: replaceModules }],
    })
    .catch((error: Error) => {
      const [, reason = error.message] = error.message.split("\n");
      throw new DataError(
        `lab: cannot bundle the pages: ${reason.trim()} (run npm ci to install their dependencies)`,
      );
    })) as Awaited<ReturnType<ReturnType<typeof loadEsbuild>["build"]>> & {
    readonly metafile: { readonly inputs: object; readonly outputs: Readonly<Record<string, BundleOutput>> };
  };
  const scripts = built.outputFiles.map(({ path, text }) => {
    const output = built.metafile.outputs[relative(ROOT, path).replaceAll("\\", "/")];
    return [basename(path), withNotices(text, output, ROOT)] as const;
  });
  const inputs = Object.keys(built.metafile.inputs).map((input) => join(ROOT, input));
  return {
    pages: { ...Object.fromEntries(scripts), "lab.css": readFileSync(STYLE, "utf8") },
    inputs: [...inputs, STYLE, PAGES_SOURCE],
  };
}

/** Builds the pages and caches them on disk. */
export async function buildPages(): Promise<Pages> {
  const begun = Date.now();
  const { pages, inputs } = await makePages();
  const contents = Buffer.from(JSON.stringify(pages));
  keepBundle(PAGES_SOURCE, PAGES_FOLDER, { contents, inputs, begun, ending: "json" });
  return pages;
}

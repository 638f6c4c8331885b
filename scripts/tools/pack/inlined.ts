/** Puts small parts of large packages into the built modules that use them, so that users need not install those packages. */
import { join, resolve } from "node:path";
import type { Plugin } from "esbuild";
import { loadEsbuild } from "../../../lib/runs/code/esbuild.ts";

/** The built modules, and the development dependencies that they import. */
const MODULES = ["lib/lab/server/server.js", "scripts/cli/commands/package-tarball.js"];
const PACKAGES = /^(?:hono|@hono\/node-server|tar)(?:\/|$)/;

/**
 * Rewrites the modules in the built package.
 *
 * @param root the checkout, which has the packages
 * @returns the paths of the packages' files that were used
 */
export async function inlinePackages(folder: string, root: string): Promise<string[]> {
  const entryPoints = MODULES.map((module) => join(folder, module));
  const keepOtherImports: Plugin = {
    name: "other imports",
    setup: (bundler) =>
      bundler.onResolve({ filter: /./ }, ({ path, importer }) =>
        entryPoints.includes(importer) && !PACKAGES.test(path) ? { external: true } : undefined,
      ),
  };
  const { metafile } = await loadEsbuild().build({
    entryPoints,
    absWorkingDir: root,
    nodePaths: [join(root, "node_modules")],
    outdir: folder,
    outbase: folder,
    allowOverwrite: true,
    preserveSymlinks: true,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node26",
    metafile: true,
    logLevel: "silent",
    plugins: [keepOtherImports],
  });
  return Object.keys(metafile.inputs)
    .map((path) => resolve(root, path))
    .filter((path) => !entryPoints.includes(path));
}

/** Loads esbuild, and configures it for bundles of users' modules. */
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { PluginBuild } from "esbuild";
import { codePath } from "../../files/package-paths.ts";

const LIBRARY = codePath("lib/");

/** Loads esbuild on first use. A static import would put it into Protolab's bundles, where it cannot run. */
export const loadEsbuild = (): typeof import("esbuild") => createRequire(import.meta.url)("esbuild");

/** Marks Protolab as external, so that every import of it becomes `import … from "protolab"`. */
export function leaveLibraryOut(build: PluginBuild): void {
  const library = { path: "protolab", external: true };
  build.onResolve({ filter: /^protolab$/ }, () => library);
  build.onResolve({ filter: /^(\.\.?\/|file:)/ }, ({ path, resolveDir }) => {
    const file = path.startsWith("file:") ? fileURLToPath(path) : resolve(resolveDir, path);
    if (file.startsWith(LIBRARY)) return library;
    return path.startsWith("file:") ? { path: file } : undefined;
  });
}

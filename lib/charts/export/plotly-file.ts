/**
 * Loads Plotly's browser bundles, from Protolab's built package if present and otherwise from `plotly.js`.
 */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { codePath } from "../../files/package-paths.ts";

/**
 * Reads a file from Plotly's `dist` folder. Protolab's package ships these files gzipped, which saves 8 MB.
 */
export function plotlyFile(name: string): string {
  const bundled = codePath(`plotly/dist/${name}.gz`);
  if (existsSync(bundled)) return gunzipSync(readFileSync(bundled)).toString("utf8");
  const folder = dirname(createRequire(import.meta.url).resolve("plotly.js/package.json"));
  return readFileSync(join(folder, "dist", name), "utf8");
}

let library: string | undefined;

/** Returns the source of Plotly's cartesian bundle, cached after the first call. */
export function plotlyLibrary(): string {
  library ??= plotlyFile("plotly-cartesian.min.js");
  return library;
}

/**
 * Loads the workbench's bundled assets. The package ships them prebuilt, and a checkout rebuilds them when
 * their sources change.
 */
import { existsSync, readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { cachePath, codePath } from "../../files/package-paths.ts";
import { keptBundle } from "../../runs/code/worker-bundle.ts";

/** Scripts and stylesheets, keyed by file name, such as `home.js` or `lab.css`. */
export type Pages = Readonly<Record<string, string>>;

/** The module that builds the pages. Its path identifies the cached build. */
export const PAGES_SOURCE = codePath("lib/lab/site/build-pages.ts");
export const PAGES_FOLDER = cachePath("lab");
const BUILT = codePath("lib/lab/pages.json.gz");

/** Returns the prebuilt or cached pages, or null if `buildPages` must run first. */
export function readyPages(): Pages | null {
  if (existsSync(BUILT)) return JSON.parse(gunzipSync(readFileSync(BUILT)).toString()) as Pages;
  const file = keptBundle(PAGES_SOURCE, PAGES_FOLDER);
  return file === null ? null : (JSON.parse(readFileSync(file, "utf8")) as Pages);
}

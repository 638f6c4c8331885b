/**
 * Loads the TypeScript compiler that ships with tslab (5.0.4). It compiles notebook cells and parses user
 * protocols.
 */
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { createRequire, Module } from "node:module";
import { dirname } from "node:path";
import type ts from "typescript";
import { cachePath } from "../../files/package-paths.ts";

/** Returns a `require` function that resolves modules from tslab's location. */
export const tslabRequire = (): NodeJS.Require =>
  createRequire(createRequire(import.meta.url).resolve("tslab"));

/** Returns the path of the compiler's only source file. */
export const compilerPath = (): string => tslabRequire().resolve("@tslab/typescript-for-tslab");

/** Returns tslab's copy of the TypeScript compiler. In a kernel, this is the patched copy. */
export function loadCompiler(): typeof ts {
  const path = compilerPath();
  const { cache } = tslabRequire();
  cache[path] ??= Object.assign(new Module(path), { exports: readCompiler("parser"), loaded: true });
  return cache[path]?.exports as typeof ts;
}

/**
 * Loads a new copy of the compiler from V8's code cache. `require` would parse its 9 MB on every start, and
 * tsx would also transform them.
 *
 * @param use selects the cache, because parsing and type checking call different functions
 */
export function readCompiler(use: "parser" | "kernel"): typeof ts {
  const { runCached } = createRequire(import.meta.url)("./code-cache.cjs") as {
    runCached(text: string, filename: string, name: string): (...given: unknown[]) => void;
  };
  const path = compilerPath();
  const version = createHash("sha256")
    .update(`${path} ${statSync(path).mtimeMs}`)
    .digest("hex")
    .slice(0, 8);
  const cache = cachePath(`compiler/${use}-${version}`);
  const text = `(function (require, module, __filename, __dirname) {${readFileSync(path, "utf8")}\n})`;
  const module = { exports: {} };
  runCached(text, path, cache)(createRequire(path), module, path, dirname(path));
  return module.exports as typeof ts;
}

/**
 * Reduces Protolab's sources to their types for the kernel's compiler, and caches the results in one file.
 * The built package does not need this, because it ships declaration files.
 */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import type ts from "typescript";
import writeFileAtomic from "write-file-atomic";
import { cachePath, codePath } from "../../files/package-paths.ts";
import { moduleTypes } from "./module-types.ts";

const LIBRARY = codePath("lib/").replaceAll("\\", "/");
const FILE = cachePath("module-types.json");

/** The hash of each source and its type-only text, keyed by its path in `lib`. */
type TypeCache = Record<string, readonly [hash: string, types: string]>;

const hashOf = (text: string): string => createHash("sha256").update(text).digest("base64url");

/**
 * Returns a file reader that strips Protolab's sources down to their types and passes other files through.
 *
 * @param compiler loads the compiler; called only on a cache miss
 * @param file path of the cache
 */
export function typesOfLibrary(
  compiler: () => typeof ts,
  file = FILE,
): (path: string, read: () => string | undefined) => string | undefined {
  let cache: TypeCache | undefined;
  let saving = false;
  const save = (): void => {
    saving = false;
    writeCache(file, cache ?? {});
  };
  return (path, read) => {
    const text = read();
    if (text === undefined || !path.startsWith(LIBRARY) || !/(?<!\.d)\.ts$/.test(path)) return text;
    const hash = hashOf(text);
    cache ??= readCache(file);
    const name = path.slice(LIBRARY.length);
    if (cache[name]?.[0] === hash) return cache[name][1];
    const types = moduleTypes(compiler(), path, text);
    cache[name] = [hash, types];
    if (!saving) {
      saving = true;
      setImmediate(save);
    }
    return types;
  };
}

function readCache(file: string): TypeCache {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as TypeCache;
  } catch {
    return {}; // The cache is missing or corrupt.
  }
}

function writeCache(file: string, types: TypeCache): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    // Write atomically, because another kernel may be reading the file.
    writeFileAtomic.sync(file, JSON.stringify(types), { fsync: false });
  } catch {
    // The cache is not writable, so the next kernel will regenerate the types.
  }
}

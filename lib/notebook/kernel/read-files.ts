/**
 * Tracks the files that each cell reads, so that the cell's outputs can be marked stale when one of those
 * files changes.
 *
 * This module wraps the read functions of `node:fs` in the kernel process. `IGNORED_PATHS` matches the files
 * that it does not track: tool and system files, and source code, which `imported-files.ts` tracks. Nor does it track a
 * path that is given as a buffer, as Protolab does when it checks its earlier outputs (`asOutput`).
 */
import { createHash } from "node:crypto";
import fs from "node:fs";
import nodeModule from "node:module";
import { isAbsolute, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";

const IGNORED_PATHS =
  /[\\/](?:node_modules|\.protolab|\.git|tsx-[^\\/]*)[\\/]|\.(?:[cm]?[jt]sx?|node|wasm|map|ipynb)$|[\\/](?:package(?:-lock)?|tsconfig|\.protolab-files)\.json$|^\/(?:proc|sys|dev|etc)\//;
/** Files larger than this are fingerprinted by size and modification time instead of by hash. */
const MAX_HASHED_BYTES = 64e6;

type Open = (path: unknown, ...rest: unknown[]) => unknown;

/** Returns true if the `open` flags are write-only. */
const onlyWrites = (flags: unknown): boolean => typeof flags === "string" && /^[wa]x?$/.test(flags);

type OnFile = (path: string) => void;

/** The position of the written file among the arguments of each function that writes one. */
const WRITERS = { writeFile: 0, appendFile: 0, createWriteStream: 0, rename: 1, copyFile: 1 } as const;

/**
 * Reports the absolute path of each input file that is used from now on.
 *
 * @param onSeek called if the file is only looked for
 */
export function watchReads(onRead: OnFile, onSeek: OnFile, onWrite: OnFile = () => {}): void {
  const note = (path: unknown, onFile: OnFile): void => {
    if (typeof path !== "string" && !(path instanceof URL)) return;
    const file = resolve(path instanceof URL ? fileURLToPath(path) : path);
    if (!IGNORED_PATHS.test(file)) onFile(file);
  };
  const watch = (name: string, onCall: Open): void => {
    for (const [owner, key] of [
      [fs, name],
      [fs, `${name}Sync`],
      [fs.promises, name],
    ] as const) {
      const functions = owner as unknown as Record<string, Open | undefined>;
      const original = functions[key];
      if (original === undefined) continue;
      const watched: Open = (...given) => {
        onCall(...given);
        return Reflect.apply(original, owner, given);
      };
      // A bound function hides its source, so a protocol's copy treats it as the native function of this name.
      functions[key] = Object.defineProperty(watched.bind(owner), "name", { value: key });
    }
  };
  for (const name of ["readFile", "createReadStream"]) watch(name, (path) => note(path, onRead));
  watch("existsSync", (path) => note(path, onSeek));
  watch("open", (path, flags) => {
    if (!onlyWrites(flags)) note(path, onRead);
    if (typeof flags === "string" && /[wa+]/.test(flags)) note(path, onWrite);
  });
  for (const [name, at] of Object.entries(WRITERS)) watch(name, (...given) => note(given[at], onWrite));
  // Deno lacks this function, so a named import of it would keep the whole library from loading.
  nodeModule.syncBuiltinESMExports?.();
}

/** Returns a hint for each file that is missing at its path from `root`, but lies at that path from `folder`. */
export function besideNotebook(files: Iterable<string>, root: string, folder: string): string[] {
  return [...new Set(files)].flatMap((file) => {
    const beside = resolve(folder, relative(root, file));
    if (fs.existsSync(file) || !fs.existsSync(beside)) return [];
    const path = JSON.stringify(relative(root, beside).replaceAll(sep, "/"));
    return `Paths start at the project's root, ${root}. For the file beside this notebook, write ${path}.`;
  });
}

/** Returns a fingerprint of a file's content, or `none` if it is not a readable regular file. */
export function fileState(path: string): string {
  try {
    const found = fs.statSync(path);
    const { size, mtimeMs } = found;
    // Reading a pipe or device might never finish.
    if (!found.isFile()) return "none";
    if (size > MAX_HASHED_BYTES) return `${size} ${Math.round(mtimeMs)}`;
    return createHash("sha256")
      .update(fs.readFileSync(Buffer.from(path)))
      .digest("hex")
      .slice(0, 12);
  } catch {
    return "none";
  }
}

/**
 * Fingerprints the given files. Keys are relative to `folder` for files inside it, and absolute otherwise.
 *
 * @param stateOf returns the fingerprint of one file
 */
export function statesOf(
  paths: Iterable<string>,
  folder: string,
  stateOf = fileState,
): Record<string, string> {
  const names = [...paths].map((path) => {
    const inside = relative(folder, path);
    const isInside = !inside.startsWith("..") && !isAbsolute(inside);
    return [isInside ? inside.replaceAll(sep, "/") : path, stateOf(path)] as const;
  });
  return Object.fromEntries(
    names.filter(([, state]) => state !== "none").sort(([a], [b]) => (a < b ? -1 : 1)),
  );
}

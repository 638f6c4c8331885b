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
import { basename, dirname, isAbsolute, relative, resolve, sep } from "node:path";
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

const note = (path: unknown, onFile: OnFile): void => {
  if (typeof path !== "string" && !(path instanceof URL)) return;
  const file = resolve(path instanceof URL ? fileURLToPath(path) : path);
  if (!IGNORED_PATHS.test(file)) onFile(file);
};

const watch = (name: string, onCall: Open, counts = (_: Open): boolean => true): void => {
  for (const [owner, key] of [
    [fs, name],
    [fs, `${name}Sync`],
    [fs.promises, name],
  ] as const) {
    const functions = owner as unknown as Record<string, Open | undefined>;
    const original = functions[key];
    if (original === undefined) continue;

    const watched: Open = (...given) => {
      if (counts(watched)) onCall(...given);
      return Reflect.apply(original, owner, given);
    };
    // A bound function hides its source, so a protocol's copy treats it as the native function of this name.
    functions[key] = Object.defineProperty(watched.bind(owner), "name", { value: key });
  }
};

/**
 * Reports the absolute path of each input file that is used from now on.
 *
 * @param onSeek called if the file is only looked for
 */
export function watchReads(onRead: OnFile, onSeek: OnFile, onWrite: OnFile = () => {}): void {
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

/** As the last part of a path, this stands for the names in its folder. */
export const LISTING = "*";

/** Whether a cell's code called a running function. Only one frame is read, because a whole stack is slow. */
function isCalledByCell(running: Open): boolean {
  const limit = Error.stackTraceLimit;
  const trace = { stack: "" };
  Error.stackTraceLimit = 1;
  Error.captureStackTrace(trace, running);
  Error.stackTraceLimit = limit;
  return trace.stack.includes("evalmachine");
}

/**
 * Reports each folder that a cell's code lists, and each file that it looks for. Protolab does both for its outputs,
 * which are no inputs.
 */
export function watchLookups(onLookup: OnFile): void {
  const isFolder = (path: string): boolean => fileState(resolve(path, LISTING)) !== "none";
  watch("readdir", (path) => note(path, (folder) => onLookup(resolve(folder, LISTING))), isCalledByCell);
  watch("existsSync", (path) => note(path, (file) => isFolder(file) || onLookup(file)), isCalledByCell);
  nodeModule.syncBuiltinESMExports?.();
}

const digestOf = (content: string | Buffer): string =>
  createHash("sha256").update(content).digest("hex").slice(0, 12);

/** Returns a hint for each file that is missing at its path from `root`, but lies at that path from `folder`. */
export function besideNotebook(files: Iterable<string>, root: string, folder: string): string[] {
  return [...new Set(files)].flatMap((file) => {
    const beside = resolve(folder, relative(root, file));
    if (fs.existsSync(file) || !fs.existsSync(beside)) return [];
    const path = JSON.stringify(relative(root, beside).replaceAll(sep, "/"));
    return `Paths start at the project's root, ${root}. For the file beside this notebook, write ${path}.`;
  });
}

/** Returns a fingerprint of a file's content or of a listing, or `none` if it is not a readable regular file. */
export function fileState(path: string): string {
  try {
    if (basename(path) === LISTING)
      return digestOf(
        fs
          .readdirSync(dirname(path))
          .filter((name) => !/^\.|\.ipynb$/.test(name))
          .join("/"),
      );
    const found = fs.statSync(path);
    const { size, mtimeMs } = found;
    // Reading a pipe or device might never finish.
    if (!found.isFile()) return "none";
    if (size > MAX_HASHED_BYTES) return `${size} ${Math.round(mtimeMs)}`;
    return digestOf(fs.readFileSync(Buffer.from(path)));
  } catch {
    return "none";
  }
}

export function isInside(folder: string, path: string): boolean {
  const inside = relative(folder, path);
  return !inside.startsWith("..") && !isAbsolute(inside);
}

/**
 * Fingerprints the given files. Keys are relative to `folder` for files inside it, and absolute otherwise.
 *
 * @param stateOf returns the fingerprint of one file
 * @param sought the paths that count even if they do not exist
 */
export function statesOf(
  paths: Iterable<string>,
  folder: string,
  stateOf = fileState,
  sought: ReadonlySet<string> = new Set(),
): Record<string, string> {
  const names = [...paths].map((path) => {
    const inside = relative(folder, path);
    return [isInside(folder, path) ? inside.replaceAll(sep, "/") : path, stateOf(path)] as const;
  });
  return Object.fromEntries(
    names
      .filter(([name, state]) => state !== "none" || sought.has(resolve(folder, name)))
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );
}

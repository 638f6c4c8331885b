/**
 * An on-disk cache of compiled cells. Loading Protolab's types and type-checking each cell is the slowest
 * part of a notebook's startup.
 *
 * The cache key is the cell's text plus the declarations of earlier cells. An entry stays valid while the
 * files that its types came from are unchanged. Cells that fail to compile or that import the user's own
 * files are not cached.
 */
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import writeFileAtomic from "write-file-atomic";
import { cachePath, modulePath } from "../../files/package-paths.ts";
import type { PreparedCell } from "./cell-source.ts";
import { sourcesOfCell } from "./typescript.ts";

type ConvertResult = import("tslab/dist/converter.js").ConvertResult;

export interface CompiledCell {
  /** The source as rewritten for tslab. `column` is omitted because only compile errors need it. */
  readonly prepared: Omit<PreparedCell, "column">;
  readonly result: ConvertResult;
}

/** The contents of a cache file. */
interface CacheEntry extends CompiledCell {
  /** File name of the manifest that lists the entry's type dependencies. */
  readonly sources: string;
}

/** The modification time and size of each file, keyed by path. */
type States = Readonly<Record<string, string>>;

const HERE = dirname(modulePath("lib/notebook/compiler/compiled-cells"));
const FOLDER = cachePath("cells");
/**
 * If a source file was modified this many milliseconds or less before startup, the kernel may have read
 * either the old or the new version. Nothing is cached in that case.
 */
const RECENT_CHANGE_MS = 2000;
/** Cache files that have not been rewritten for this long are deleted. */
const MAX_AGE_MS = 30 * 86_400_000;

const hashOf = (...texts: readonly string[]): string =>
  createHash("sha256").update(JSON.stringify(texts)).digest("hex").slice(0, 32);

function stateOf(path: string): string {
  const state = statSync(path, { throwIfNoEntry: false });
  return state === undefined ? "none" : `${state.mtimeMs} ${state.size}`;
}

/** One kernel's view of the compiled-cell cache. */
export class CompiledCells {
  readonly #folder: string;
  readonly #cacheFolder: string;
  readonly #sources: typeof sourcesOfCell;
  /**
   * For each manifest (a list of the files that a cell's types came from), whether those files are unchanged.
   * Each manifest is checked only once, because a kernel loads those files only once.
   */
  readonly #isValid = new Map<string, boolean>();
  readonly #startedAt = Date.now();
  #pruned = false;

  /**
   * @param folder the kernel's working directory, from which imports are resolved
   * @param cacheFolder the cache directory
   * @param sources returns the files that the types of the last compiled cell came from
   */
  constructor(folder: string, cacheFolder = FOLDER, sources = sourcesOfCell) {
    this.#folder = folder;
    this.#cacheFolder = cacheFolder;
    this.#sources = sources;
  }

  /** Returns the cached compilation of a cell, or undefined if it is missing or stale. */
  find(declarations: string, text: string): CompiledCell | undefined {
    const entry = this.#read<CacheEntry>(this.#nameOf(declarations, text));
    return entry !== undefined && this.#isManifestValid(entry.sources) ? entry : undefined;
  }

  /** Caches a compiled cell, unless it has compile errors or imports the user's own files. */
  keep(declarations: string, text: string, { prepared, result }: CompiledCell): void {
    if (result.diagnostics.length > 0 || result.sideOutputs !== undefined) return;
    this.#write(this.#nameOf(declarations, text), { prepared, result });
  }

  #nameOf(declarations: string, text: string): string {
    return `${hashOf(process.version, this.#folder, declarations, text)}.json`;
  }

  #isManifestValid(sources: string): boolean {
    const known = this.#isValid.get(sources);
    if (known !== undefined) return known;
    const states = this.#read<States>(sources);
    const same =
      states !== undefined && Object.entries(states).every(([path, state]) => stateOf(path) === state);
    this.#isValid.set(sources, same);
    return same;
  }

  #read<Content>(name: string): Content | undefined {
    try {
      return JSON.parse(readFileSync(join(this.#cacheFolder, name), "utf8")) as Content;
    } catch {
      return undefined; // The entry is missing or corrupt.
    }
  }

  #write(name: string, cell: CompiledCell): void {
    const types = this.#sources();
    if (types === undefined) return;
    // The modules in this folder patch the compiler's library and output, so they are dependencies too.
    const own = readdirSync(HERE).map((file) => join(HERE, file));
    // After a reinstall, the same package names may resolve to different versions.
    const paths = [...types, ...own, join(this.#folder, "node_modules", ".package-lock.json")];
    if (
      paths.some(
        (path) =>
          (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) > this.#startedAt - RECENT_CHANGE_MS,
      )
    )
      return;
    const states = JSON.stringify(Object.fromEntries(paths.map((path) => [path, stateOf(path)])));
    const sources = `sources-${hashOf(states)}.json`;
    try {
      mkdirSync(this.#cacheFolder, { recursive: true });
      this.#prune();
      if (!this.#isValid.get(sources)) this.#writeAtomic(sources, states);
      this.#isValid.set(sources, true);
      this.#writeAtomic(name, JSON.stringify({ sources, ...cell } satisfies CacheEntry));
    } catch {
      // The cache is not writable, so the next kernel will compile the cell again.
    }
  }

  /** Writes a file atomically, because another kernel may be reading it. */
  #writeAtomic(name: string, text: string): void {
    writeFileAtomic.sync(join(this.#cacheFolder, name), text, { fsync: false });
  }

  #prune(): void {
    if (this.#pruned) return;
    this.#pruned = true;
    for (const name of readdirSync(this.#cacheFolder)) {
      const path = join(this.#cacheFolder, name);
      if ((statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) < Date.now() - MAX_AGE_MS)
        rmSync(path, { force: true });
    }
  }
}

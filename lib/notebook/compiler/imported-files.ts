/**
 * Resolves and loads the user's files that cells import, and reloads them after an edit to them or to the data that
 * they read while loading.
 *
 * Node loads them through tsx, so they behave as in a script, and stack traces point to their sources.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { createRequire } from "node:module";
import { isAbsolute, join, relative, sep } from "node:path";
import { codePath } from "../../files/package-paths.ts";
import { fileState } from "../kernel/read-files.ts";

const LIBRARY = codePath("lib/");

export const isRelative = (specifier: string): boolean => /^\.\.?(?:\/|$)/.test(specifier);

/** Returns true unless an absolute path belongs to Protolab or to an installed package. */
export const isUserFile = (path: string): boolean =>
  !/[\\/]node_modules(?:[\\/]|$)/.test(path) && !join(path).startsWith(LIBRARY);

/** Registers tsx's loader. It takes 0.1 s to start, so a notebook that imports only Protolab goes without. */
const useTypeScriptLoader = (): void => void createRequire(import.meta.url)("tsx/cjs");

/** Resolves a specifier as a TypeScript file in `folder` would. Returns undefined if there is no such file. */
function resolveFrom(folder: string, specifier: string): string | undefined {
  useTypeScriptLoader();
  try {
    return createRequire(join(folder, "cell.ts")).resolve(specifier);
  } catch {
    return undefined;
  }
}

/** Returns a module's file and the user's files that it imports, directly or transitively. */
function filesBehind(module: NodeJS.Module, found = new Set<string>()): Set<string> {
  if (found.has(module.filename) || !isUserFile(module.filename)) return found;
  found.add(module.filename);
  for (const child of module.children) filesBehind(child, found);
  return found;
}

interface LoadedFile {
  readonly module: NodeJS.Module;
  /** The file's fingerprint when it was loaded. */
  readonly state: string;
  /** The data files that were read during the import that loaded it. */
  readonly data: DataStates;
}

/** The fingerprint that each data file had when it was read, keyed by path. */
type DataStates = Map<string, string>;

/** The user's files that one kernel has loaded. */
export class ImportedFiles {
  readonly #root: string;
  readonly #notebookFolder: string;
  readonly #cache = createRequire(import.meta.url).cache;
  /** The most recently loaded version of each file, keyed by path. */
  readonly #loaded = new Map<string, LoadedFile>();
  readonly #loading = new AsyncLocalStorage<DataStates>();

  /** @param root the kernel's working directory, from which tslab resolves imports */
  constructor(root: string, notebookFolder: string) {
    this.#root = root;
    this.#notebookFolder = notebookFolder;
  }

  /**
   * Returns the prefix that makes an import path relative to the kernel's working directory instead of the
   * notebook's folder. The prefix is empty if the notebook's folder has no such file, so that imports
   * relative to the working directory also work.
   */
  prefixOf(specifier: string): string {
    const path = relative(this.#root, this.#notebookFolder).replaceAll(sep, "/");
    return path === "" || resolveFrom(this.#notebookFolder, specifier) === undefined ? "" : `./${path}/`;
  }

  /**
   * Wraps the cells' `require`. For each import, calls `onImport` with the path and fingerprint of the
   * imported file, of each user file that it imports in turn, and of the data that they read while loading.
   */
  track(require: NodeJS.Require, onImport: (path: string, state: string) => void): NodeJS.Require {
    const load = (specifier: string): unknown => {
      if (specifier !== "protolab") useTypeScriptLoader();
      const isPath = isRelative(specifier) || isAbsolute(specifier);
      const file = isPath ? resolveFrom(this.#root, specifier) : undefined;
      if (file === undefined || !isUserFile(file)) return require(specifier);
      this.#evictEdited();
      const before = new Set(Object.keys(this.#cache));
      const data: DataStates = new Map();
      try {
        return this.#loading.run(data, () => require(file));
      } finally {
        // If the imported file throws, the files that it imported stay loaded, and one of those files may
        // have caused the error.
        const added = Object.keys(this.#cache).filter((path) => !before.has(path) && isUserFile(path));
        for (const path of added) this.#remember(path, data);
        const module = this.#cache[file];
        for (const path of module === undefined ? [file, ...added] : filesBehind(module))
          for (const input of this.#inputsOf(path)) onImport(...input);
      }
    };
    return new Proxy(require, { apply: (_, __, [specifier]) => load(specifier) });
  }

  /** Records that a data file is about to be read or looked for, if the loading of a module caused that. */
  noteRead(path: string): void {
    this.#loading.getStore()?.set(path, fileState(path));
  }

  /** Returns the paths and fingerprints of a module and its data, as they were loaded. */
  #inputsOf(path: string): [string, string][] {
    const { state = fileState(path), data = [] } = this.#loaded.get(path) ?? {};
    return [[path, state], ...data];
  }

  #remember(path: string, data: DataStates): void {
    const module = this.#cache[path];
    const state = fileState(path);
    if (module !== undefined && state !== "none") this.#loaded.set(path, { module, state, data });
  }

  /** Removes each edited file from Node's module cache, along with every file that imports an edited file. */
  #evictEdited(): void {
    const loaded = [...this.#loaded];
    const isEdited = (path: string): boolean =>
      this.#inputsOf(path).some(([input, state]) => fileState(input) !== state);
    const edited = new Set([...this.#loaded.keys()].filter(isEdited));
    for (const [path, { module }] of loaded) {
      if (![...filesBehind(module)].some((file) => edited.has(file))) continue;
      delete this.#cache[path];
    }
  }
}

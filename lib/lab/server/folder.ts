/**
 * Confines the workbench's file access to one folder. Symbolic links are resolved before paths are checked.
 */

import { randomUUID } from "node:crypto";
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { dirname, extname, join, relative, resolve, sep } from "node:path";
import { DataError } from "../../core/errors.ts";
import { isTaken } from "../../files/copy.ts";
import { BACKUPS, followed, saveDocument } from "../../files/output-folder.ts";
import { attempt } from "../../files/written-files.ts";
import { type Notebook, notebookText, readNotebook } from "../../notebook/notebook-file.ts";
import { HttpError } from "./http-error.ts";

/** Hidden and generated directories, which are not searched for notebooks. */
const SKIPPED_FOLDERS = new RegExp(`^(?:\\..*|node_modules|build|dist|report|${BACKUPS})$`);
/** The maximum number of directories to search, in case the workbench is started in a home directory. */
const MAX_FOLDERS = 2000;

export class Folder {
  /** The absolute path, with symbolic links resolved. */
  readonly root: string;

  /** @throws DataError if the path is not a readable directory */
  constructor(path: string) {
    try {
      this.root = realpathSync(path);
      readdirSync(this.root);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      const found = { ENOENT: "no such folder", ENOTDIR: "a file" }[code ?? ""] ?? code;
      throw new DataError(`lab: FOLDER must be a folder that can be read, got ${path} (${found})`);
    }
  }

  /**
   * Resolves and validates a path sent by a page. The file need not exist.
   *
   * @param given a path relative to the folder
   * @param ending the required file extension
   * @returns the absolute path, with symbolic links resolved
   * @throws HttpError if the extension is wrong or the path leads outside the folder
   */
  file(given: string | null, ending: string): string {
    if (given === null || given.includes("\0") || extname(given) !== ending)
      throw new HttpError(400, `path must name a file that ends in ${ending}`);
    const path = resolve(this.root, given);
    this.#checkInside(path, given);
    const target = followed(path);
    let existingAncestor = target;
    while (!existsSync(existingAncestor)) existingAncestor = dirname(existingAncestor);
    const real = join(realpathSync(existingAncestor), relative(existingAncestor, target));
    this.#checkInside(real, given);
    return real;
  }

  #checkInside(path: string, given: string): void {
    const begin = this.root.endsWith(sep) ? this.root : this.root + sep;
    if (!path.startsWith(begin)) throw new HttpError(403, `path must be inside ${this.root}, got ${given}`);
  }

  /** Returns the path as pages use it: relative to the folder, with forward slashes. */
  nameOf(path: string): string {
    return relative(this.root, path).replaceAll(sep, "/");
  }

  /**
   * Saves a new notebook under an unused name, such as `raft.ipynb` or `raft-2.ipynb`, and returns its path for pages.
   * Its first cell gets a random ID, so that it never counts as the source of another notebook's report.
   *
   * @param options.reuses whether an unchanged file of this notebook serves instead
   */
  add(name: string, notebook: Notebook, { reuses = false } = {}): string {
    const textOf = ({ cells, ...head }: Notebook, id: string): string =>
      notebookText({ ...head, cells: cells.map((cell, i) => (i === 0 ? { ...cell, id } : cell)) });
    for (let i = 1; ; i++) {
      const path = join(this.root, `${name}${i === 1 ? "" : `-${i}`}.ipynb`);
      if (!isTaken(path)) saveDocument(path, textOf(notebook, randomUUID().slice(0, 8)), null);
      else if (!reuses || attempt(() => textOf(readNotebook(path), "")) !== textOf(notebook, "")) continue;
      return this.nameOf(path);
    }
  }
}

/** The longest name of a notebook, in bytes. File systems allow 255, and a save appends a temporary ending. */
const MAX_NAME_BYTES = 200;

/**
 * Returns the file name for a name that a user typed, with or without its ending.
 *
 * @throws HttpError unless the name is valid on Linux, macOS, and Windows
 */
export function notebookFileName(given: unknown): string {
  const name = typeof given === "string" ? given.trim().replace(/\.ipynb$/i, "") : "";
  const reject = (rule: string): never => {
    throw new HttpError(400, `the name must not ${rule}`);
  };
  const [forbidden] = /[\\/:*?"<>|\p{Cc}]/u.exec(name) ?? [];
  if (name === "") reject("be empty");
  if (forbidden !== undefined) reject(`contain ${JSON.stringify(forbidden)}`);
  if (name.startsWith(".")) reject("start with a dot");
  if (/^(?:con|prn|aux|nul|com\d|lpt\d)(?:\.|$)/i.test(name)) reject(`be ${name}, which Windows reserves`);
  if (Buffer.byteLength(name) > MAX_NAME_BYTES) reject(`be longer than ${MAX_NAME_BYTES} bytes`);
  return `${name}.ipynb`;
}

/** Lists all notebooks under a directory, in breadth-first order. */
export function notebooksIn(root: string): string[] {
  const found: string[] = [];
  const folders = [root];
  for (let i = 0; i < folders.length && i < MAX_FOLDERS; i++) {
    let entries: ReturnType<typeof entriesOf>;
    try {
      entries = entriesOf(folders[i]);
    } catch {
      continue; // Skip unreadable directories.
    }
    for (const entry of entries) {
      const path = join(folders[i], entry.name);
      if (entry.isDirectory() && !SKIPPED_FOLDERS.test(entry.name)) folders.push(path);
      else if (entry.isFile() && entry.name.endsWith(".ipynb")) found.push(path);
    }
  }
  return found;
}

const entriesOf = (folder: string) =>
  readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));

/**
 * Confines the workbench's file access to one folder. Symbolic links are resolved before paths are checked.
 */
import { existsSync, lstatSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { dirname, extname, join, relative, resolve, sep } from "node:path";
import { DataError } from "../../core/errors.ts";
import { BACKUPS } from "../../files/output-folder.ts";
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
    let existingAncestor = path;
    while (!existsSync(existingAncestor)) existingAncestor = dirname(existingAncestor);
    const real = join(realpathSync(existingAncestor), relative(existingAncestor, path));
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
   * Returns an unused path, such as `raft.ipynb` or, if that exists, `raft-2.ipynb`.
   *
   * @param text what will be written there. A file that has exactly this text counts as unused.
   */
  unusedPath(name: string, ending: string, text?: string): string {
    for (let i = 1; ; i++) {
      const path = join(this.root, `${name}${i === 1 ? "" : `-${i}`}${ending}`);
      if (!existsSync(path)) return path;
      if (text !== undefined && lstatSync(path).isFile() && readFileSync(path, "utf8") === text) return path;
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

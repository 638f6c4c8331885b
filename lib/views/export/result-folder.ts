/**
 * Writes a result's files into a folder.
 *
 * If one file fails, the others are still written, and all failures are reported at the end. If the folder
 * already holds a complete result, the new files wait in a hidden subfolder until all of them are ready. If they
 * are incomplete, they go to the subfolder `unfinished`, so that the complete result stays.
 */
import { readFileSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import { DataError, messageOf } from "../../core/errors.ts";
import { listed } from "../../core/words.ts";
import { type Author, OutputFolder, type StagedFile } from "../../files/output-folder.ts";
import { createStaging, removeStaging } from "../../files/staging.ts";
import { writeStaged } from "../../files/temporary-file.ts";
import { asOutput, attempt } from "../../files/written-files.ts";
import { reasonOf } from "../../runs/file-error.ts";
import { EarlierFiles, type Leftovers, PROVENANCE, UNFINISHED } from "./earlier-files.ts";

/** A file's contents. An iterable supports contents that exceed the maximum string length. */
type Content = string | Uint8Array | Iterable<string>;

/** The abort signal and callbacks of an export. */
export interface FolderOptions {
  readonly signal?: AbortSignal;
  readonly onFile?: (path: string) => void;
  readonly warn?: (line: string) => void;
}

/** The changes that an export made to a folder. The last three fields are absent if they would be empty. */
export interface FolderChanges {
  readonly files: readonly string[];
  /** Unedited files of an earlier full export, which this full export removed. */
  readonly removed?: readonly string[];
  /** Files that show another result, or may do so. */
  readonly stale?: readonly string[];
  /** Copies of the files that the export overwrote, other than those that it replaces by design. */
  readonly backups?: readonly string[];
}

/** Returns whether a folder holds the result of a study that ran to completion. */
const holdsCompleteResult = (folder: string): boolean =>
  attempt(() => JSON.parse(readFileSync(asOutput(join(folder, PROVENANCE)), "utf8")).complete) === true;

/** The destination folder of one export. */
export class ResultFolder {
  readonly earlier: EarlierFiles;
  readonly #folder: OutputFolder;
  readonly #author: Author;
  readonly #options: FolderOptions;
  /** Whether the new files must wait until all are ready. */
  readonly #waits: boolean;
  #staging: string | undefined;
  readonly #staged: StagedFile[] = [];
  /** Names of the new files that are in place. */
  readonly #written: string[] = [];
  /** Names of the files that failed, grouped by reason. */
  readonly #missing = new Map<string, string[]>();
  #allWritten = true;

  constructor(folder: string, author: Author, options: FolderOptions) {
    this.#folder = new OutputFolder(folder, author);
    this.#author = author;
    this.#options = options;
    this.#waits = holdsCompleteResult(folder);
    this.earlier = new EarlierFiles(this.#folder, author);
  }

  /**
   * Generates and writes a file. A failure is recorded instead of thrown, so that other files can still be
   * written.
   *
   * @param name the file's path in the folder, with forward slashes
   */
  async write(name: string, make: () => Content | Promise<Content>): Promise<void> {
    this.#options.signal?.throwIfAborted();
    let content: Content;
    try {
      content = await make();
    } catch (error) {
      this.recordFailure(name, `cannot be generated (${firstLineOf(error)})`);
      return;
    }
    try {
      this.#staging ??= createStaging(this.#folder.path);
      await writeStaged(join(this.#staging, name), content);
    } catch (error) {
      this.#notWritten(name, error);
      return;
    }
    const file = { name, path: join(this.#staging, name) };
    if (this.#waits) this.#staged.push(file);
    else this.#putAlone(file);
  }

  /**
   * Records a file that could not be generated. A retry would fail too, so this does not block publishing the
   * result.
   */
  recordFailure(name: string, reason: string): void {
    this.#missing.set(reason, [...new Set([...(this.#missing.get(reason) ?? []), name])]);
  }

  /**
   * Calls a function that writes the files, puts them in place, and says what became of the earlier ones.
   *
   * @param complete whether the study ran to completion
   * @throws DataError listing the files that failed; any error of `writeAll`, after keeping its files
   */
  async fill(complete: boolean, writeAll: () => Promise<void>): Promise<FolderChanges> {
    const { warn = console.error } = this.#options;
    const { path, unrestored } = this.#folder;
    const stopped = await writeAll().then(
      () => undefined,
      (error: unknown) => ({ error }),
    );
    let keeps = false;
    try {
      keeps =
        this.#waits && !(stopped === undefined && complete && this.#allWritten && this.#put(this.#staged));
      if (keeps)
        for (const file of this.#staged.filter(({ name }) => !this.#written.includes(name)))
          this.#putAlone({ name: `${UNFINISHED}/${file.name}`, path: file.path });
    } finally {
      if (this.#staging !== undefined) removeStaging(this.#staging);
    }
    const isWhole = !keeps && stopped === undefined && this.#missing.size === 0;
    const changes = this.#settle(isWhole && this.#author.fullExport !== undefined, keeps, warn);
    if (stopped !== undefined) throw stopped.error;
    const except = unrestored.length === 0 ? "" : `, except for ${listed(unrestored)}`;
    const kept = `${path} keeps its previous complete result${except}; the new, partial result is in ${join(path, UNFINISHED)}`;
    if (this.#missing.size > 0) {
      const lines = [...this.#missing].map(
        ([why, names]) => `${join(path, names[0])}${others(names)}: ${why}`,
      );
      throw new DataError([...lines, ...(keeps ? [kept] : [])].join("; "));
    }
    if (keeps) warn(kept);
    return changes;
  }

  /** Removes or names the earlier files. Those of a result that is kept on purpose are not stale. */
  #settle(replaces: boolean, keeps: boolean, warn: (line: string) => void): FolderChanges {
    const { path, copies } = this.#folder;
    const none: Leftovers = { removed: [], stale: [], doubtful: [] };
    const found = this.#written.length === 0 ? none : this.earlier.settle(this.#written, replaces);
    const isConcerned = (name: string): boolean => !keeps || name.startsWith(`${UNFINISHED}/`);
    const stale = found.stale.filter(isConcerned);
    const doubtful = found.doubtful.filter(isConcerned);
    const lines = [
      this.#folder.copiesNote(),
      found.removed.length > 0 && `removed from ${path}, with the earlier result: ${listed(found.removed)}`,
      stale.length > 0 && `still from another result in ${path}: ${listed(stale)}`,
      doubtful.length > 0 && `not updated in ${path}, and possibly stale: ${listed(doubtful)}`,
    ];
    for (const line of lines) if (line) warn(`export: ${line}`);
    const paths = (names: readonly string[]): string[] => names.map((name) => join(path, name));
    return {
      files: paths(this.#written),
      ...(found.removed.length > 0 && { removed: paths(found.removed) }),
      ...(stale.length + doubtful.length > 0 && { stale: paths([...stale, ...doubtful]) }),
      ...(copies.size > 0 && { backups: [...copies.values()] }),
    };
  }

  /** Puts files in place, and returns whether all of them are. */
  #put(files: readonly StagedFile[]): boolean {
    const { path } = this.#folder;
    try {
      this.#folder.put(files);
    } catch (error) {
      this.#notWritten(relative(path, (error as NodeJS.ErrnoException).path ?? path), error);
    }
    const placed = files.filter((file) => file.path === join(path, file.name));
    this.#written.push(...placed.map(({ name }) => name));
    for (const file of placed) this.#options.onFile?.(file.path);
    return placed.length === files.length;
  }

  #putAlone(file: StagedFile): void {
    if (!this.#put([file])) attempt(() => rmSync(file.path));
  }

  /** Records a failed write, which makes the result incomplete. */
  #notWritten(name: string, error: unknown): void {
    this.#allWritten = false;
    this.recordFailure(name, `cannot be written (${reasonOf(error)})`);
  }
}

const others = (names: readonly string[]): string =>
  names.length === 1 ? "" : ` (and ${names.slice(1).join(", ")})`;

/** Returns the first line of an error's message. */
export function firstLineOf(error: unknown): string {
  return messageOf(error).split("\n")[0];
}

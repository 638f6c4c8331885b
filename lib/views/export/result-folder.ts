/**
 * Writes a result's files into a folder.
 *
 * The new files wait in a hidden subfolder until all of them are ready, and are then put in place under the folder's
 * lock. If one file fails, the others are still written, and all failures are reported at the end. If the folder holds a
 * complete result and the new one is incomplete, the new files go to the subfolder `unfinished`.
 */
import { readFileSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import { DataError, messageOf } from "../../core/errors.ts";
import { listed } from "../../core/words.ts";
import { FOLDER_LOCK, lockFolder } from "../../files/folder-lock.ts";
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

interface NewFile extends StagedFile {
  /** Whether to drop it if the folder has the data files of another result. */
  readonly yieldsToOtherData?: boolean;
}

/** What became of the new files. */
interface Outcome {
  readonly changes: FolderChanges;
  /** Says where the new result is, unless it is in the folder itself. */
  readonly whereabouts?: string | undefined;
}

const NOTHING_SAVED =
  "nothing of the new result was saved; export it again, or repeat the command with its seed";

/** The destination folder of one export. */
export class ResultFolder {
  readonly #folder: OutputFolder;
  readonly #author: Author;
  readonly #options: FolderOptions;
  #staging: string | undefined;
  readonly #staged: NewFile[] = [];
  /** Names of the new files that are in place. */
  readonly #written: string[] = [];
  /** Names of the files that failed, grouped by reason. */
  readonly #missing = new Map<string, string[]>();
  #allWritten = true;

  constructor(folder: string, author: Author, options: FolderOptions) {
    this.#folder = new OutputFolder(folder, author);
    this.#author = author;
    this.#options = options;
  }

  /**
   * Generates and writes a file. A failure is recorded instead of thrown, so that other files can still be
   * written.
   *
   * @param name the file's path in the folder, with forward slashes
   */
  async write(
    name: string,
    make: () => Content | Promise<Content>,
    traits: Pick<NewFile, "yieldsToOtherData"> = {},
  ): Promise<void> {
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
    this.#staged.push({ ...traits, name, path: join(this.#staging, name) });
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
    const stopped = await writeAll().then(
      () => undefined,
      (error: unknown) => ({ error }),
    );
    let outcome: Outcome;
    try {
      outcome = await this.#publish(complete, stopped === undefined);
    } finally {
      if (this.#staging !== undefined) removeStaging(this.#staging);
    }
    const { changes, whereabouts } = outcome;
    for (const file of changes.files) this.#options.onFile?.(file);
    if (stopped !== undefined) throw stopped.error;
    if (this.#missing.size > 0) {
      const lines = [...this.#missing].map(
        ([why, names]) => `${join(this.#folder.path, names[0])}${others(names)}: ${why}`,
      );
      throw new DataError([...lines, ...(whereabouts ? [whereabouts] : [])].join("; "));
    }
    if (whereabouts !== undefined) this.#warn(whereabouts);
    return changes;
  }

  #warn(line: string): void {
    (this.#options.warn ?? console.error)(line);
  }

  /** @param hasEnded whether every file was attempted */
  async #publish(complete: boolean, hasEnded: boolean): Promise<Outcome> {
    const { path } = this.#folder;
    const nothing = (): Outcome => ({
      changes: { files: [] },
      whereabouts: this.#whereabouts(holdsCompleteResult(path)),
    });
    if (this.#staged.length === 0) return this.#missing.size > 0 ? nothing() : { changes: { files: [] } };
    let release: () => Promise<void>;
    try {
      release = await lockFolder(path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ELOCKED") throw this.#setAside();
      for (const { name } of this.#staged) this.#notWritten(name, error);
      return nothing();
    }
    try {
      return this.#place(complete, hasEnded);
    } finally {
      await release();
    }
  }

  /** Saves the new files outside the locked folder's result, and returns the error that says so. */
  #setAside(): DataError {
    const { path } = this.#folder;
    const aside = new OutputFolder(this.#folder.backupsFolder(), this.#author);
    aside.put(this.#staged);
    return new DataError(
      `${path}: another export is writing to this folder, so the new result is in ${aside.path}; if none is running, delete ${join(path, FOLDER_LOCK)}`,
    );
  }

  /** Puts the new files in place. Everything that depends on the folder's contents is decided here, under its lock. */
  #place(complete: boolean, hasEnded: boolean): Outcome {
    const earlier = new EarlierFiles(this.#folder, this.#author);
    const files = this.#staged.filter(
      ({ yieldsToOtherData }) => !(yieldsToOtherData && earlier.hasOtherData),
    );
    const isProtected = holdsCompleteResult(this.#folder.path);
    const keeps = isProtected && !(hasEnded && complete && this.#allWritten && this.#put(files));
    for (const { name, path } of files.filter(({ isPlaced }) => !isPlaced))
      this.#putAlone({ name: keeps ? `${UNFINISHED}/${name}` : name, path });
    const isWhole = !keeps && hasEnded && this.#missing.size === 0;
    const changes = this.#settle(earlier, isWhole && this.#author.fullExport !== undefined, keeps);
    return { changes, whereabouts: this.#whereabouts(keeps) };
  }

  /** @param keeps whether the folder keeps its previous result */
  #whereabouts(keeps: boolean): string | undefined {
    const { path, unrestored } = this.#folder;
    if (!keeps) return this.#written.length === 0 && this.#missing.size > 0 ? NOTHING_SAVED : undefined;
    const except = unrestored.length === 0 ? "" : `, except for ${listed(unrestored)}`;
    const isSaved = this.#written.some((name) => name.startsWith(`${UNFINISHED}/`));
    const rest = isSaved ? `the new, partial result is in ${join(path, UNFINISHED)}` : NOTHING_SAVED;
    return `${path} keeps its previous complete result${except}; ${rest}`;
  }

  /** Removes or names the earlier files. Those of a result that is kept on purpose are not stale. */
  #settle(earlier: EarlierFiles, replaces: boolean, keeps: boolean): FolderChanges {
    const { path, copies } = this.#folder;
    const none: Leftovers = { removed: [], stale: [], doubtful: [] };
    const found = this.#written.length === 0 ? none : earlier.settle(this.#written, replaces);
    const isConcerned = (name: string): boolean => !keeps || name.startsWith(`${UNFINISHED}/`);
    const stale = found.stale.filter(isConcerned);
    const doubtful = found.doubtful.filter(isConcerned);
    const lines = [
      this.#folder.copiesNote(),
      found.removed.length > 0 && `removed from ${path}, with the earlier result: ${listed(found.removed)}`,
      stale.length > 0 && `still from another result in ${path}: ${listed(stale)}`,
      doubtful.length > 0 && `not updated in ${path}, and possibly stale: ${listed(doubtful)}`,
    ];
    for (const line of lines) if (line) this.#warn(`export: ${line}`);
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
    const placed = files.filter(({ isPlaced }) => isPlaced);
    this.#written.push(...placed.map(({ name }) => name));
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

/**
 * Writes a result's files into a folder.
 *
 * If one file fails, the others are still written, and all failures are reported at the end. If the folder
 * already holds a complete result, new files are staged in the subfolder `unfinished` until the new result is
 * complete. The remaining files of the replaced result are then removed.
 */
import { mkdirSync, readFileSync, renameSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { DataError } from "../../core/errors.ts";
import { writeAtomic } from "../../files/atomic-file.ts";
import { reasonOf } from "../../runs/file-error.ts";
import { readWritten, replaceWritten, WRITTEN_FILES } from "./written-files.ts";

/** The file that records, among other things, whether a folder's result is complete. */
export const PROVENANCE = "provenance.json";
const UNFINISHED = "unfinished";

/** A file's contents. An iterable supports contents that exceed the maximum string length. */
type Content = string | Uint8Array | Iterable<string>;

/** The abort signal and callbacks of an export. */
export interface FolderOptions {
  readonly signal?: AbortSignal;
  readonly onFile?: (path: string) => void;
  readonly warn?: (line: string) => void;
}

/** Returns whether a folder holds the result of a study that ran to completion. */
function holdsCompleteResult(folder: string): boolean {
  try {
    const stored = JSON.parse(readFileSync(join(folder, PROVENANCE), "utf8")) as {
      complete?: unknown;
    } | null;
    return stored?.complete === true;
  } catch {
    return false;
  }
}

/** The destination folder of one export. */
export class ResultFolder {
  /**
   * The folder that files are first written to. This is the destination itself, unless the destination
   * already holds a complete result. In that case, it is a subfolder.
   */
  readonly place: string;
  private readonly folder: string;
  private readonly options: FolderOptions;
  private files: string[] = [];
  /** Names of the files that failed, grouped by reason. */
  private readonly missing = new Map<string, string[]>();
  private readonly stale: string[] = [];
  private allWritten = true;
  private readonly before: ReturnType<typeof readWritten>;

  constructor(folder: string, options: FolderOptions) {
    this.folder = folder;
    this.options = options;
    this.before = readWritten(folder);
    this.place = holdsCompleteResult(folder) ? join(folder, UNFINISHED) : folder;
  }

  /**
   * Generates and writes a file. A failure is recorded instead of thrown, so that other files can still be
   * written.
   */
  async write(name: string, make: () => Content | Promise<Content>): Promise<void> {
    this.options.signal?.throwIfAborted();
    let content: Content;
    try {
      content = await make();
    } catch (error) {
      this.recordFailure(name, `cannot be generated (${messageOf(error)})`);
      return;
    }
    const path = join(this.place, name);
    try {
      await writeAtomic(path, content);
    } catch (error) {
      this.notWritten(path, error);
      return;
    }
    this.wrote(path);
  }

  /** Records a file that has been written into `place`. */
  wrote(path: string): void {
    this.files.push(path);
    if (this.place === this.folder) this.options.onFile?.(path);
  }

  /** Records a failed write, which makes the result incomplete. */
  notWritten(path: string, error: unknown): void {
    this.allWritten = false;
    this.recordFailure(relative(this.place, path), `cannot be written (${reasonOf(error)})`);
  }

  /**
   * Records a file that could not be generated. A retry would fail too, so this does not block publishing the
   * result.
   */
  recordFailure(name: string, reason: string): void {
    this.missing.set(reason, [...new Set([...(this.missing.get(reason) ?? []), name])]);
  }

  /**
   * Marks a file for deletion because this result lacks it. A copy from an earlier export would be
   * misleading.
   */
  markStale(name: string): void {
    this.stale.push(name);
  }

  /**
   * Passes the files in the staging folder to `onFile`. Call it if they will not be moved to the destination,
   * such as after an abort.
   */
  reportStaged(): void {
    if (this.place !== this.folder) for (const file of this.files) this.options.onFile?.(file);
  }

  /**
   * Moves the staged files into the destination if the result is complete, and reports any failures.
   *
   * @param complete whether the study ran to completion
   * @param result a checksum of the result. Earlier files of the same result stay, such as other formats.
   * @returns the final paths of the files
   * @throws DataError listing the files that failed
   */
  finish(complete: boolean, result: string): readonly string[] {
    const keeps = this.place !== this.folder && !(complete && this.allWritten);
    if (keeps) this.reportStaged();
    else {
      if (this.place !== this.folder) this.publish();
      for (const name of this.stale) rmSync(join(this.folder, name), { force: true });
      const names = this.files.map((file) => relative(this.folder, file).replaceAll(sep, "/"));
      try {
        if (names.length > 0) replaceWritten(this.folder, this.before, result, names);
      } catch (error) {
        this.notWritten(join(this.place, WRITTEN_FILES), error);
      }
    }
    const kept = `${this.folder} keeps its previous complete result; the new, partial result is in ${this.place}`;
    if (this.missing.size > 0) {
      const lines = [...this.missing].map(
        ([reason, names]) => `${join(keeps ? this.place : this.folder, names[0])}${others(names)}: ${reason}`,
      );
      throw new DataError([...lines, ...(keeps ? [kept] : [])].join("; "));
    }
    if (keeps) (this.options.warn ?? console.error)(kept);
    return this.files;
  }

  private publish(): void {
    this.files = this.files.map((file) => {
      const path = join(this.folder, relative(this.place, file));
      mkdirSync(dirname(path), { recursive: true });
      try {
        renameSync(file, path);
      } catch (error) {
        this.notWritten(file, error);
        return file;
      }
      this.options.onFile?.(path);
      return path;
    });
    const folders = new Set(this.files.map((file) => dirname(relative(this.folder, file))));
    for (const folder of [...folders].filter((one) => one !== ".").concat(".")) {
      try {
        rmdirSync(join(this.place, folder));
      } catch {
        // The folder is not empty or was never created.
      }
    }
  }
}

const others = (names: readonly string[]): string =>
  names.length === 1 ? "" : ` (and ${names.slice(1).join(", ")})`;

/** Returns the first line of an error's message. */
export function messageOf(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).split("\n")[0];
}

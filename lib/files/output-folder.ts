/**
 * Puts files into a user's folder without losing any of its contents.
 *
 * Every change is synchronous, from reading the folder's list to writing it, so concurrent exports of one process
 * cannot interleave. A record that another process or a crash loses only leads to a needless copy.
 */
import * as fs from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { listed } from "../core/words.ts";
import { copyDurably, isTaken } from "./copy.ts";
import { type FileSource, sourceIn } from "./file-source.ts";
import { atPath, tempPathFor } from "./temporary-file.ts";
import {
  attempt,
  type Contents,
  checksumOf,
  readWritten,
  WRITTEN_FILES,
  type WrittenFile,
  writtenText,
} from "./written-files.ts";

/** The subfolder for copies of replaced files. It gets a numbered folder for each export that needs one. */
export const BACKUPS = "protolab-backups";
/** The subfolder for the charts of an export. */
export const FIGURES = "figures";

/** The origin of some files. The source defaults to the running script, notebook, or command. */
export interface Author extends Contents {
  readonly source?: FileSource;
  /** The folder that gets the `protolab-backups`, if it must not be that of the files. */
  readonly copiesIn?: string;
  /** The file that has a whole result. It always gets a copy when a result of other settings replaces it. */
  readonly resultFile?: string;
}

/** A complete file that waits to be put into the folder. */
export interface StagedFile {
  /** Its future path in the folder, with forward slashes. */
  readonly name: string;
  /** Its present path, which `put` updates. */
  path: string;
  /** Whether `put` has moved it to its destination. */
  isPlaced?: boolean;
  /**
   * Present if the file is the user's own, such as a notebook. It is then not recorded as Protolab's output. The value is
   * its checksum when Protolab read it, or null if Protolab has not read it.
   */
  readonly read?: string | null | undefined;
}

const PERMISSIONS = 0o777;

/** The most links that a path may lead through, as on Linux. */
const MAX_LINKS = 40;

/** Returns the path that a link leads to, even if no file is there yet. Any other path stays as it is. */
export function followed(path: string): string {
  let present = path;
  for (let links = 0; links < MAX_LINKS; links++) {
    const target = attempt(() => fs.readlinkSync(present));
    if (target === undefined) return present;
    present = resolve(fs.realpathSync(dirname(present)), target);
  }
  return path;
}

/** Returns the permissions of a regular file. */
function permissionsOf(path: string): number | undefined {
  const state = attempt(() => fs.lstatSync(path));
  return state?.isFile() ? state.mode & PERMISSIONS : undefined;
}

/**
 * Moves a staged file into the directory of its destination, from where a rename is atomic. It gets the
 * permissions of the file that it will replace.
 */
function moveNear(file: StagedFile, destination: string): void {
  fs.mkdirSync(dirname(destination), { recursive: true });
  if (attempt(() => fs.lstatSync(destination))?.isDirectory())
    throw Object.assign(new Error("EISDIR: a folder has this name"), { code: "EISDIR" });
  const near = tempPathFor(destination);
  try {
    fs.renameSync(file.path, near);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EXDEV") throw error;
    try {
      copyDurably(file.path, near);
    } catch (failure) {
      fs.rmSync(near, { force: true });
      throw failure;
    }
    fs.rmSync(file.path);
  }
  file.path = near;
  const mode = permissionsOf(destination);
  if (mode !== undefined) attempt(() => fs.chmodSync(near, mode));
}

/** Gives a file a second, temporary path, from which it can be restored. Returns undefined if there is no file. */
function spareOf(path: string): string | undefined {
  if (!isTaken(path)) return undefined;
  const spare = tempPathFor(path);
  try {
    fs.linkSync(path, spare);
  } catch {
    // Some file systems have no hard links.
    copyDurably(path, spare);
  }
  return spare;
}

/** Returns the path of a backup in `folder` with a name that has the bytes of a file, if there is one. */
function equalBackup(folder: string, name: string, original: string): string | undefined {
  const sizeOf = (path: string): number | undefined => attempt(() => fs.lstatSync(path).size);
  const size = sizeOf(original);
  const checksum = checksumOf(original);
  if (checksum === undefined) return undefined;
  return attempt(() => fs.readdirSync(join(folder, BACKUPS)))
    ?.map((number) => join(folder, BACKUPS, number, name))
    .find((copy) => sizeOf(copy) === size && checksumOf(copy) === checksum);
}

/** A folder to which one export, or one call that saves files, writes. */
export class OutputFolder {
  readonly path: string;
  /** The path of the copy of each replaced file, by that file's name. */
  readonly copies = new Map<string, string>();
  /** The names that a failed `put` could not return to their earlier state. */
  readonly unrestored: string[] = [];
  readonly #author: Contents & { readonly source: string };
  readonly #copiesIn: string;
  readonly #resultFile: string | undefined;
  #backups: string | undefined;

  constructor(path: string, { copiesIn = path, resultFile, ...author }: Author = {}) {
    this.path = path;
    this.#copiesIn = copiesIn;
    this.#resultFile = resultFile;
    this.#author = { ...author, source: sourceIn(path, author.source) };
  }

  /**
   * Moves files to their names. This is the only function that replaces a file in a user's folder. It keeps a copy, unless
   * the file is unchanged since Protolab read it, or is Protolab's own output of the same source. A link stays,
   * and its target is replaced.
   *
   * It replaces nothing until all of them have arrived and all copies are made. If one
   * cannot be replaced, as when a viewer has locked it, the earlier files return.
   *
   * @throws the system's error, whose `path` is the destination that failed
   */
  put(files: readonly StagedFile[]): void {
    const forAll = (step: (file: StagedFile, destination: string) => void): void => {
      for (const file of files) {
        const named = join(this.path, file.name);
        try {
          step(file, followed(named));
        } catch (error) {
          throw atPath(error, named);
        }
      }
    };
    forAll(moveNear);
    const checksums = new Map(files.map(({ name, path }) => [name, checksumOf(path)]));
    const before = readWritten(this.path);
    forAll((file, destination) => {
      if (!isTaken(destination)) return;
      const found = checksumOf(destination);
      const record = file.read === undefined ? before?.get(file.name) : undefined;
      const isUnedited = record !== undefined && found === record.checksum;
      if (isUnedited && this.#supersedes(file.name, record)) return;
      if (found !== undefined && found === file.read) return;
      if (found === undefined || found !== checksums.get(file.name)) this.keepCopy(file.name, destination);
    });
    const spares = new Map<StagedFile, string | undefined>();
    const placed = (): StagedFile[] => files.filter(({ isPlaced }) => isPlaced);
    try {
      forAll((file, destination) => {
        if (files.length > 1) spares.set(file, spareOf(destination));
        fs.renameSync(file.path, destination);
        file.path = destination;
        file.isPlaced = true;
      });
    } catch (error) {
      for (const file of placed()) {
        this.#takeBack(file, spares.get(file));
        spares.delete(file);
      }
      throw error;
    } finally {
      for (const spare of spares.values()) if (spare !== undefined) attempt(() => fs.rmSync(spare));
      const outputs = placed().filter(({ read }) => read === undefined);
      if (outputs.length > 0) this.#record(outputs, checksums);
    }
  }

  /** Stages a placed file again, and restores the earlier one. If that fails, the spare stays as its copy. */
  #takeBack(file: StagedFile, spare: string | undefined): void {
    const destination = file.path;
    const near = tempPathFor(file.path);
    try {
      fs.renameSync(destination, near);
      file.path = near;
      file.isPlaced = false;
      if (spare !== undefined) fs.renameSync(spare, destination);
    } catch {
      this.unrestored.push(file.name);
      if (spare !== undefined) this.copies.set(file.name, spare);
    }
  }

  #record(files: readonly StagedFile[], checksums: ReadonlyMap<string, string | undefined>): void {
    this.update((records) => {
      for (const { name } of files) {
        const checksum = checksums.get(name) ?? null;
        const earlier = records.get(name);
        // A file that is written again with the same bytes still belongs to its full export.
        const kept = earlier?.checksum === checksum && earlier.result === this.#author.result ? earlier : {};
        records.set(name, { ...kept, checksum, ...this.#author });
      }
    });
  }

  /** Lets a function change the folder's records, and stores them even if it throws. */
  update(change: (records: Map<string, WrittenFile>) => void): void {
    const list = join(this.path, WRITTEN_FILES);
    const found = readWritten(this.path);
    const records = found ?? new Map<string, WrittenFile>();
    const temp = tempPathFor(list);
    try {
      change(records);
    } finally {
      attempt(() => {
        if (found === undefined && isTaken(list)) this.keepCopy(WRITTEN_FILES);
        fs.writeFileSync(temp, writtenText(records));
        fs.renameSync(temp, list);
      });
      attempt(() => fs.rmSync(temp));
    }
  }

  /** Returns a sentence that says where the copies are, or undefined if there are none. */
  copiesNote(): string | undefined {
    const copies = [...this.copies].filter(([name]) => name !== WRITTEN_FILES);
    const byFolder = Map.groupBy(copies, ([name, copy]) =>
      copy.endsWith(join(name)) ? copy.slice(0, -name.length - 1) : copy,
    );
    const clauses = [...byFolder].map(([folder, own]) => {
      const where = own.length === 1 ? `is now ${own[0][1]}` : `are now in ${folder}`;
      return `the previous ${listed(own.map(([name]) => name))} ${where}`;
    });
    return clauses.join(", and ") || undefined;
  }

  /** Whether an unedited file may be overwritten or removed without a copy. */
  #supersedes(name: string, record: WrittenFile): boolean {
    const { result, fullExport, source, settings } = this.#author;
    if (result !== undefined && record.result === result) return true;
    if (record.source !== source) return false;
    if (basename(name) === this.#resultFile && record.settings !== settings) return false;
    return result === undefined || (fullExport !== undefined && record.fullExport === fullExport);
  }

  /** Removes a file if it matches its record, and keeps a copy if it comes from another source. */
  remove(name: string, record: WrittenFile): void {
    if (record.checksum !== checksumOf(join(this.path, name))) return;
    if (!this.#supersedes(name, record)) this.keepCopy(name);
    fs.rmSync(join(this.path, name));
  }

  /**
   * Backs up one of the folder's files, and returns the path of the copy.
   *
   * @param original the version to copy, if it is kept elsewhere
   */
  keepCopy(name: string, original: string = join(this.path, name)): string {
    const copy = equalBackup(this.#copiesIn, name, original) ?? this.#newCopy(name, original);
    this.copies.set(name, copy);
    return copy;
  }

  /** Returns the numbered folder for this export's copies, and creates it on first use. */
  backupsFolder(): string {
    for (let number = 1; this.#backups === undefined; number++) {
      const free = join(this.#copiesIn, BACKUPS, String(number));
      // The call returns undefined if another process has just created the folder.
      if (!isTaken(free) && fs.mkdirSync(free, { recursive: true }) !== undefined) this.#backups = free;
    }
    return this.#backups;
  }

  #newCopy(name: string, original: string): string {
    const copy = join(this.backupsFolder(), name);
    copyDurably(original, copy);
    return copy;
  }
}

/** Returns the folder whose list records a file, and the file's name there. An export's list covers its charts. */
function listedAs(given: string): readonly [folder: string, name: string] {
  const path = followed(given);
  const folder = dirname(path);
  const name = basename(path);
  const isExported = basename(folder) === FIGURES && readWritten(dirname(folder)) !== undefined;
  return isExported && readWritten(folder)?.has(name) !== true
    ? [dirname(folder), `${FIGURES}/${name}`]
    : [folder, name];
}

/** Writes the files that a user asked for by name. `OutputFolder.put` decides which ones need a copy. */
export class FileSaver {
  readonly #folders = new Map<string, OutputFolder>();

  readonly #author: Author;

  constructor(author: Author = {}) {
    this.#author = author;
  }

  /**
   * Writes a file atomically. Returns the path of the copy, if it kept one.
   *
   * @param read see `StagedFile`
   */
  write(path: string, content: string | Uint8Array, read?: StagedFile["read"]): string | undefined {
    const [folder, name] = listedAs(path);
    const into = this.#folders.get(folder) ?? new OutputFolder(folder, this.#author);
    this.#folders.set(folder, into);
    const target = join(folder, name);
    const file = { name, path: tempPathFor(target), read };
    try {
      fs.mkdirSync(dirname(target), { recursive: true });
      // A private file must not be readable even while it is written.
      fs.writeFileSync(file.path, content, { flush: true, mode: permissionsOf(target) });
      into.put([file]);
    } catch (error) {
      attempt(() => fs.rmSync(file.path));
      throw atPath(error, path);
    }
    return into.copies.get(name);
  }

  /** Says where the copies are. */
  report(warn: (line: string) => void = console.error): void {
    for (const folder of this.#folders.values()) {
      const note = folder.copiesNote();
      if (note !== undefined) warn(`Note: ${note}`);
    }
  }
}

/** Writes one file that a user asked for by name, as `FileSaver` does. */
export function saveFile(
  path: string,
  content: string | Uint8Array,
  warn?: (line: string) => void,
  author?: Author,
): void {
  const saver = new FileSaver(author);
  try {
    saver.write(path, content);
  } finally {
    saver.report(warn);
  }
}

/** Returns the checksum of a file, or of the target of a link. `saveDocument` needs the one from before the file was read. */
export const checksumBeforeReading = (path: string): string | null => checksumOf(followed(path)) ?? null;

/**
 * Writes a file that belongs to the user, such as a notebook.
 *
 * @param read the file's checksum when Protolab read it, or null if it has not read it
 * @returns the path of the copy, if the file had changed since then
 */
export function saveDocument(
  path: string,
  content: string,
  read: string | null,
  warn: (line: string) => void = console.error,
): string | undefined {
  const copy = new FileSaver().write(path, content, read);
  const name = basename(path);
  const earlier =
    read === null ? `the previous ${name}` : `${name} changed after it was read, and that version`;
  if (copy !== undefined) warn(`Note: ${earlier} is now ${copy}`);
  return copy;
}

/** Returns the record of a file, or undefined if Protolab is not known to have written it. */
export function recordOf(path: string): WrittenFile | undefined {
  const [folder, name] = listedAs(path);
  return readWritten(folder)?.get(name);
}

/** Returns the other files that are left of the export that wrote a file, by their paths in its folder. */
export function exportedWith(path: string): string[] {
  const [folder, name] = listedAs(path);
  const result = recordOf(path)?.result;
  return [...(result === undefined ? [] : (readWritten(folder) ?? []))].flatMap(([other, record]) =>
    other !== name && record.result === result && isTaken(join(folder, other)) ? [other] : [],
  );
}

/** Removes a file if Protolab wrote it and it is unedited. */
export function removeIfUnedited(path: string): void {
  const record = recordOf(path);
  if (record !== undefined && record.checksum === checksumOf(path)) fs.rmSync(path);
}

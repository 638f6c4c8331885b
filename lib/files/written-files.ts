/** The list in which a folder records the files that Protolab wrote there. Only a matching checksum proves that. */
import { createHash } from "node:crypto";
import { closeSync, lstatSync, openSync, readFileSync, readSync } from "node:fs";
import { join } from "node:path";
import { FILE_FORMATS } from "../core/file-format.ts";

/** The name of the list. */
export const WRITTEN_FILES = ".protolab-files.json";

/** The contents of some files. A file that the user saved by name has at most `values`. */
export interface Contents {
  /** A checksum of the result that the files show. */
  readonly result?: string;
  /** A checksum of the settings of that result, apart from its seed. */
  readonly settings?: string;
  /** The kind of result, if the files come from a full export. The next such export removes them. */
  readonly fullExport?: string;
  /** A checksum of the values that a saved chart shows. */
  readonly values?: string;
}

/** The record of one file. */
export interface WrittenFile extends Contents {
  /** A checksum of the script, notebook, or command that wrote the file. */
  readonly source?: string;
  /** Null for a file that may come from an export, but was there before the list. */
  readonly checksum: string | null;
}

/** Returns a checksum of some values, without holding all of their text at once. */
export function checksum(parts: Iterable<string | Uint8Array>): string {
  const hash = createHash("sha256");
  for (const part of parts) hash.update(part);
  return hash.digest("hex").slice(0, 32);
}

/** Returns the outcome of a file operation, or undefined if it fails. */
export function attempt<T>(operation: () => T): T | undefined {
  try {
    return operation();
  } catch {
    return undefined;
  }
}

function* chunksOf(path: string): Generator<Uint8Array> {
  const file = openSync(asOutput(path), "r");
  const buffer = Buffer.allocUnsafe(2 ** 18);
  try {
    for (let size = readSync(file, buffer); size > 0; size = readSync(file, buffer))
      yield buffer.subarray(0, size);
  } finally {
    closeSync(file);
  }
}

/** Marks a read of an earlier output. The kernel takes only paths that are strings or URLs for a cell's inputs. */
export const asOutput = (path: string): Buffer => Buffer.from(path);

/** Returns the checksum of a regular file. A link has none, because Protolab writes no links. */
export const checksumOf = (path: string): string | undefined =>
  attempt(() => (lstatSync(path).isFile() ? checksum(chunksOf(path)) : undefined));

/**
 * Returns a folder's records by their paths in it, which have forward slashes. Returns undefined if the list is
 * missing, damaged, or in another format. A list without a version may include users' files.
 */
export const readWritten = (folder: string): Map<string, WrittenFile> | undefined =>
  attempt(() => {
    const { format, files } = JSON.parse(readFileSync(join(folder, WRITTEN_FILES), "utf8")) as {
      format?: unknown;
      files: Record<string, WrittenFile>;
    };
    const records = Object.entries(files).filter(([, record]) => record.checksum !== undefined);
    return format === FILE_FORMATS.writtenFiles ? new Map(records) : undefined;
  });

/** Returns the contents of a list. */
export function writtenText(records: ReadonlyMap<string, WrittenFile>): string {
  const files = Object.fromEntries([...records].sort(([a], [b]) => (a < b ? -1 : 1)));
  return `${JSON.stringify({ format: FILE_FORMATS.writtenFiles, files }, null, 1)}\n`;
}

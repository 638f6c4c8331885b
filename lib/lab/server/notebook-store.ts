/** Reads and saves a notebook's file, and detects edits that were made outside the page. */
import { createHash } from "node:crypto";
import { accessSync, constants, existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, relative } from "node:path";
import { DataError } from "../../core/errors.ts";
import { checksumBeforeReading, saveDocument } from "../../files/output-folder.ts";
import { attempt } from "../../files/written-files.ts";
import { type Notebook, notebookText, readNotebook } from "../../notebook/notebook-file.ts";
import { reasonOf } from "../../runs/file-error.ts";
import type { SavedNotebook } from "../messages.ts";
import { HttpError } from "./http-error.ts";

/** A notebook, with the hash of the file that it is based on. */
export interface BasedNotebook {
  readonly notebook: Notebook;
  readonly seen: string;
}

function hashOf(file: string): string {
  if (!existsSync(file)) return "gone";
  return createHash("sha256").update(readFileSync(file)).digest("hex").slice(0, 16);
}

/** @throws DataError if the file is not a notebook */
export const readBased = (file: string): BasedNotebook => ({
  seen: hashOf(file),
  notebook: readNotebook(file),
});

/** Returns true if the file has this notebook, in any formatting. */
export const fileHolds = (file: string, notebook: Notebook): boolean =>
  attempt(() => notebookText(readNotebook(file))) === notebookText(notebook);

/** Checks write permission explicitly, because the rename that saves a file ignores it. */
function isReadOnly(file: string): boolean {
  const isWritable = attempt(() => accessSync(file, constants.W_OK) === undefined) === true;
  return !isWritable || (statSync(file).mode & 0o222) === 0;
}

/**
 * Saves a notebook, unless the file already has it.
 *
 * @param seen the hash of the file as the page last saw it. If it is null, the file is backed up and replaced.
 * @throws HttpError if the file has changed since then, or is read-only
 * @throws DataError if the file cannot be written
 */
export function saveNotebook(file: string, notebook: Notebook, seen: string | null): SavedNotebook {
  const read = seen === null ? null : checksumBeforeReading(file);
  if (fileHolds(file, notebook)) return { seen: hashOf(file) };
  const exists = existsSync(file);
  if (seen !== null && seen !== hashOf(file))
    throw new HttpError(
      409,
      `the file ${exists ? "has changed since this page read it" : "no longer exists"}`,
    );
  if (seen !== null && exists && isReadOnly(file)) throw new HttpError(409, "the file is read-only");
  const folder = dirname(file);
  const name = basename(file);
  try {
    const backup = saveDocument(file, notebookText(notebook), read, () => {});
    return { seen: hashOf(file), backup: backup && relative(folder, backup) };
  } catch (error) {
    throw new DataError(`${name} cannot be written (${reasonOf(error)})`);
  }
}

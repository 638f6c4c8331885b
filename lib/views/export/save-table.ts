/** Writes a table to a file. */

import { DataError } from "../../core/errors.ts";
import { listed } from "../../core/words.ts";
import { checksumBeforeReading, exportedWith, saveFile } from "../../files/output-folder.ts";
import { reasonOf } from "../../runs/file-error.ts";

/** Writes a table's text, creating its folder if necessary, and returns the path. Names the rest of an export that it changes. */
export async function saveTable(file: string, text: string): Promise<string> {
  const others = exportedWith(file);
  const before = checksumBeforeReading(file);
  try {
    saveFile(file, text.endsWith("\n") ? text : `${text}\n`);
  } catch (error) {
    throw new DataError(`${file}: cannot be written (${reasonOf(error)})`);
  }
  if (others.length > 0 && checksumBeforeReading(file) !== before)
    console.error(
      `Note: ${file} was part of an export, whose other files may now be stale: ${listed(others)}`,
    );
  return file;
}

/** Writes a table to a file. */

import { DataError } from "../../core/errors.ts";
import { writeAtomic } from "../../files/atomic-file.ts";
import { reasonOf } from "../../runs/file-error.ts";

/** Writes a table's text, creating its folder if necessary, and returns the path. */
export async function saveTable(file: string, text: string): Promise<string> {
  try {
    await writeAtomic(file, text.endsWith("\n") ? text : `${text}\n`);
  } catch (error) {
    throw new DataError(`${file}: cannot be written (${reasonOf(error)})`);
  }
  return file;
}

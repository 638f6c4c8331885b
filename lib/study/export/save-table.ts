/** Writes a table to a file. */

import { DataError } from "../../core/errors.ts";
import { saveFile } from "../../files/output-folder.ts";
import { reasonOf } from "../../runs/file-error.ts";

/** Writes a table's text, creating its folder if necessary, and returns the path. */
export async function saveTable(file: string, text: string): Promise<string> {
  try {
    saveFile(file, text.endsWith("\n") ? text : `${text}\n`);
  } catch (error) {
    throw new DataError(`${file}: cannot be written (${reasonOf(error)})`);
  }
  return file;
}

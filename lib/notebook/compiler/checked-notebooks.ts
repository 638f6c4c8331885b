/** Recognizes the shipped notebooks, whose types the project's tests check, so that a user's machine need not. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { packagePath } from "../../files/package-paths.ts";
import { joined, type Notebook } from "../notebook-file.ts";
import { FOLDER_PARAMETER } from "../notebook-parameters.ts";

/** Has a line for each shipped notebook, with its fingerprint and its path. `npm run format` writes it. */
export const CHECKED_NOTEBOOKS: string = packagePath("data/checked-notebooks.txt");

/** Returns the text of a notebook's code cells. */
export const codeOf = ({ cells }: Notebook): string[] =>
  cells.flatMap(({ cell_type, source }) => (cell_type === "code" ? joined(source) : []));

export const fingerprintOf = (notebook: Notebook): string =>
  createHash("sha256")
    .update(JSON.stringify(codeOf(notebook)))
    .digest("hex")
    .slice(0, 32);

/** Whether a notebook is a shipped one without any edit. Of its parameters, only the folder of a report may be given. */
export const isChecked = (notebook: Notebook, parameters: object = {}): boolean =>
  Object.entries(parameters).every(
    ([name, value]) => name === FOLDER_PARAMETER && typeof value === "string",
  ) &&
  existsSync(CHECKED_NOTEBOOKS) &&
  readFileSync(CHECKED_NOTEBOOKS, "utf8").includes(fingerprintOf(notebook));

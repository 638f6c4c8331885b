/** Recognizes the shipped notebooks, whose types the project's tests check, so that a user's machine need not. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { packagePath } from "../../files/package-paths.ts";

/** Has a line for each shipped notebook, with its fingerprint and its path. `npm run format` writes it. */
export const CHECKED_NOTEBOOKS: string = packagePath("data/checked-notebooks.txt");

/** Returns a hash of a notebook's code cells. */
export const fingerprintOf = (cells: readonly string[]): string =>
  createHash("sha256")
    .update(JSON.stringify(cells.filter((cell) => cell.trim() !== "")))
    .digest("hex")
    .slice(0, 32);

/** Whether these are all the code cells of a shipped notebook, without any edit. */
export const isChecked = (cells: readonly string[]): boolean =>
  existsSync(CHECKED_NOTEBOOKS) && readFileSync(CHECKED_NOTEBOOKS, "utf8").includes(fingerprintOf(cells));

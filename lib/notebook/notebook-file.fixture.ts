import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { type Notebook, notebookText } from "./notebook-file.ts";

/** Writes a notebook as another program would. */
export function writeNotebook(path: string, notebook: Notebook): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, notebookText(notebook));
}

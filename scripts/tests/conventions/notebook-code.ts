/** Formats the code cells of notebooks with Biome, which cannot read notebooks. */
import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import { fingerprintOf } from "../../../lib/notebook/compiler/checked-notebooks.ts";
import { joined, type Notebook, readNotebook } from "../../../lib/notebook/notebook-file.ts";

/** A statement between cells, so that one process formats them all. */
const BOUNDARY = "\nendOfCell();\n";

/** Returns copies of the notebooks with formatted code. */
export function formatted(notebooks: readonly Notebook[]): Notebook[] {
  const code = notebooks.flatMap(({ cells }) => cells.filter(({ cell_type }) => cell_type === "code"));
  const biome = createRequire(import.meta.url).resolve("@biomejs/biome/bin/biome");
  const texts = execFileSync(process.execPath, [biome, "format", "--stdin-file-path=lib/cells.ts"], {
    input: code.map(({ source }) => joined(source)).join(BOUNDARY),
    encoding: "utf8",
  }).split(BOUNDARY);
  return notebooks.map((notebook) => ({
    ...notebook,
    cells: notebook.cells.map((cell) =>
      cell.cell_type === "code" ? { ...cell, source: texts[code.indexOf(cell)].trim() } : cell,
    ),
  }));
}

/** Returns the list of the shipped notebooks that spares users the check of their types. */
export const checkedList = (files: readonly string[]): string =>
  files.map((file) => `${fingerprintOf(readNotebook(file))} ${file}\n`).join("");

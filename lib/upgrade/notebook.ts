/** Turns an executed notebook of any version into the present shape. */
import type { Cell, Notebook } from "../notebook/notebook-file.ts";
import { markOf, storedMark, withMark } from "../notebook/out-of-date.ts";

/** Renews an out-of-date mark that hashes the outputs with their keys unsorted. */
function upgradeCell(cell: Cell): Cell {
  if (cell.cell_type !== "code" || storedMark(cell) === undefined) return cell;
  return storedMark(cell) === markOf(cell, JSON.stringify) ? withMark(cell, true) : cell;
}

export const upgradeNotebook = (notebook: Notebook): Notebook => ({
  ...notebook,
  cells: notebook.cells.map(upgradeCell),
});

/**
 * The ordered list of cells, with selection, insertion, reordering, and deletion. Its undo history is
 * separate from the editors' histories of text edits.
 */
import type { Cell } from "./cell.ts";

export class CellList {
  cells: readonly Cell[] = [];
  readonly #container: HTMLElement;
  readonly #changed: () => void;
  /** Every cell since the last `fill`, by id. A deleted cell still gets its outputs, because it can return. */
  readonly known = new Map<string, Cell>();
  readonly #undoStack: (readonly Cell[])[] = [];
  #selectedIndex = 0;

  constructor(container: HTMLElement, changed: () => void) {
    this.#container = container;
    this.#changed = changed;
  }

  /** Replaces all cells and clears the undo history. */
  fill(cells: readonly Cell[]): void {
    this.#undoStack.length = 0;
    this.known.clear();
    this.#selectedIndex = 0;
    this.#draw(cells);
  }

  /** Updates the DOM. Reuses existing elements, so that editors keep their text, cursor, and history. */
  #draw(cells: readonly Cell[]): void {
    this.cells = cells;
    for (const cell of cells) this.known.set(cell.id, cell);
    this.#container.replaceChildren(...cells.map(({ box }) => box));
    const chosen = cells[Math.min(this.#selectedIndex, cells.length - 1)];
    if (chosen !== undefined) this.select(chosen);
  }

  #change(cells: readonly Cell[]): void {
    this.#undoStack.push(this.cells);
    this.#draw(cells);
    this.#changed();
  }

  /** Reverts the last change to the list. A cell with typed text stays, unless a further undo brings it back. */
  undo(): void {
    const before = this.#undoStack.pop();
    if (before === undefined) return;
    const cells = [...before];
    for (const [i, cell] of this.cells.entries())
      if (cell.hasTypedText && ![before, ...this.#undoStack].some((earlier) => earlier.includes(cell)))
        cells.splice(i, 0, cell);
    this.#draw(cells);
    this.selected?.box.focus();
    this.#changed();
  }

  select(cell: Cell): void {
    this.#selectedIndex = Math.max(0, this.cells.indexOf(cell));
    for (const one of this.cells) one.isSelected = one === cell;
  }

  get selected(): Cell | undefined {
    return this.cells[this.#selectedIndex];
  }

  /** Moves a tag to the selected cell, or removes it from there. Deleted cells lose it too, because they can return. */
  toggleTag(tag: string): void {
    for (const cell of this.known.values())
      cell.setTag(tag, cell === this.selected && !cell.tags.includes(tag));
    this.selected?.box.focus();
    this.#changed();
  }

  /** Inserts a cell below the selected one, or above it, and selects it. */
  insert(cell: Cell, isAbove = false): void {
    const at = this.cells.length === 0 || isAbove ? this.#selectedIndex : this.#selectedIndex + 1;
    this.#splice(at, 0, [cell]);
  }

  /** Inserts a cell and starts editing it. */
  add(cell: Cell, isAbove = false): void {
    this.insert(cell, isAbove);
    cell.edit();
  }

  /** Replaces adjacent cells in one step that can be undone, and selects the cell that takes their position. */
  replace(old: readonly Cell[], cells: readonly Cell[]): void {
    this.#splice(this.cells.indexOf(old[0]), old.length, cells);
  }

  #splice(at: number, count: number, cells: readonly Cell[]): void {
    this.#selectedIndex = at;
    this.#change([...this.cells.slice(0, at), ...cells, ...this.cells.slice(at + count)]);
    this.selected?.box.focus();
  }

  move(cell: Cell, by: -1 | 1): void {
    const from = this.cells.indexOf(cell);
    const to = from + by;
    if (to < 0 || to >= this.cells.length) return;
    const rest = this.cells.filter((one) => one !== cell);
    this.#selectedIndex = to;
    this.#change([...rest.slice(0, to), cell, ...rest.slice(to)]);
    cell.box.focus();
  }

  /** Focuses the cell after `cell`, or a new one after the last, and keeps the outputs of `cell` in view. */
  next(cell: Cell, make: () => Cell): void {
    const following = this.cells[this.cells.indexOf(cell) + 1];
    if (following === undefined) this.add(make());
    else following.box.focus({ preventScroll: true });
    cell.box.scrollIntoView({ block: "nearest" });
  }

  step(by: -1 | 1): void {
    this.cells[this.#selectedIndex + by]?.box.focus();
  }
}

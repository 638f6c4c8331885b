/**
 * The ordered list of cells, with selection, insertion, reordering, and deletion. Its undo history is
 * separate from the editors' histories of text edits.
 */
import type { CellView } from "../../messages.ts";
import type { Cell, CellOwner } from "./cell.ts";

/** The notebook actions that keyboard shortcuts trigger. */
export interface KeyActions extends Pick<CellOwner, "run" | "save"> {
  make(type: CellView["type"]): Cell;
}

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

  undo(): void {
    const before = this.#undoStack.pop();
    if (before === undefined) return;
    this.#draw(before);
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

  /** Inserts a cell after the selected one, or before it if `before` is true. */
  add(cell: Cell, before = false): void {
    const at = this.cells.length === 0 || before ? this.#selectedIndex : this.#selectedIndex + 1;
    this.#selectedIndex = at;
    this.#change([...this.cells.slice(0, at), cell, ...this.cells.slice(at)]);
    cell.edit();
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

  remove(cell: Cell): void {
    this.#change(this.cells.filter((one) => one !== cell));
    this.cells[this.#selectedIndex]?.box.focus();
  }

  /** Focuses the cell after `cell`, or a new one after the last, and keeps the outputs of `cell` in view. */
  next(cell: Cell, make: () => Cell): void {
    const following = this.cells[this.cells.indexOf(cell) + 1];
    if (following === undefined) this.add(make());
    else following.box.focus({ preventScroll: true });
    cell.box.scrollIntoView({ block: "nearest" });
  }

  #step(by: -1 | 1): void {
    this.cells[this.#selectedIndex + by]?.box.focus();
  }

  /** Installs Jupyter-style keyboard shortcuts, which apply when a cell is selected but not being edited. */
  listen({ run, save, make }: KeyActions): void {
    document.addEventListener("keydown", (event) => {
      const { key, target } = event;
      const mod = event.ctrlKey || event.metaKey;
      if (event.defaultPrevented) return; // An editor has already handled the key.
      if (mod && key === "s") {
        event.preventDefault();
        save();
        return;
      }
      const cell = this.cells.find(({ box }) => box === target);
      if (cell === undefined) return;
      const acts: Readonly<Record<string, () => void>> = {
        j: () => this.#step(1),
        ArrowDown: () => this.#step(1),
        k: () => this.#step(-1),
        ArrowUp: () => this.#step(-1),
        J: () => this.move(cell, 1),
        K: () => this.move(cell, -1),
        a: () => this.add(make("code"), true),
        b: () => this.add(make("code")),
        t: () => this.add(make("markdown")),
        x: () => this.remove(cell),
        z: () => this.undo(),
        Enter: () => (event.shiftKey ? run(cell, "next") : mod ? run(cell, "stay") : cell.edit()),
      };
      if (!Object.hasOwn(acts, key) || (mod && key !== "Enter")) return;
      event.preventDefault();
      acts[key]();
    });
  }
}

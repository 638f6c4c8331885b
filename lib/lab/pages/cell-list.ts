/** The cells in their order: which is chosen, and adding, moving, removing with an undo of its own. Text has the editors'. */
import type { CellView } from "../messages.ts";
import type { Cell, CellOwner } from "./cell.ts";

/** What keys ask of the notebook around the list. */
export interface KeyActions extends Pick<CellOwner, "run" | "save"> {
  make(type: CellView["type"]): Cell;
}

export class CellList {
  cells: readonly Cell[] = [];
  readonly #place: HTMLElement;
  readonly #changed: () => void;
  readonly #past: (readonly Cell[])[] = [];
  #at = 0;

  constructor(place: HTMLElement, changed: () => void) {
    this.#place = place;
    this.#changed = changed;
  }

  /** Other cells in place of all, without an undo. */
  fill(cells: readonly Cell[]): void {
    this.#past.length = 0;
    this.#at = 0;
    this.#draw(cells);
  }

  /** Moves what is there and adds what is new: editors keep their text, their cursor and their history. */
  #draw(cells: readonly Cell[]): void {
    this.cells = cells;
    this.#place.replaceChildren(...cells.map(({ box }) => box));
    const chosen = cells[Math.min(this.#at, cells.length - 1)];
    if (chosen !== undefined) this.select(chosen);
  }

  #change(cells: readonly Cell[]): void {
    this.#past.push(this.cells);
    this.#draw(cells);
    this.#changed();
  }

  undo(): void {
    const before = this.#past.pop();
    if (before === undefined) return;
    this.#draw(before);
    this.#changed();
  }

  select(cell: Cell): void {
    this.#at = Math.max(0, this.cells.indexOf(cell));
    for (const one of this.cells) one.isSelected = one === cell;
  }

  /** Adds a cell behind the chosen one, or before it. */
  add(cell: Cell, before = false): void {
    const at = this.cells.length === 0 || before ? this.#at : this.#at + 1;
    this.#at = at;
    this.#change([...this.cells.slice(0, at), cell, ...this.cells.slice(at)]);
    cell.edit();
  }

  move(cell: Cell, by: -1 | 1): void {
    const from = this.cells.indexOf(cell);
    const to = from + by;
    if (to < 0 || to >= this.cells.length) return;
    const rest = this.cells.filter((one) => one !== cell);
    this.#at = to;
    this.#change([...rest.slice(0, to), cell, ...rest.slice(to)]);
    cell.box.focus();
  }

  remove(cell: Cell): void {
    this.#change(this.cells.filter((one) => one !== cell));
    this.cells[this.#at]?.box.focus();
  }

  /** Goes to the cell behind one; behind the last a new one is made. */
  next(cell: Cell, make: () => Cell): void {
    const following = this.cells[this.cells.indexOf(cell) + 1];
    if (following === undefined) this.add(make());
    else following.box.focus();
  }

  #step(by: -1 | 1): void {
    this.cells[this.#at + by]?.box.focus();
  }

  /** Selects a text in the next cell that has it. @returns how many cells have it */
  findNext(text: string): number {
    const having = this.cells.filter(({ source }) => source.toLowerCase().includes(text.toLowerCase()));
    const next = having.find((cell) => this.cells.indexOf(cell) > this.#at) ?? having[0];
    next?.find(text);
    return having.length;
  }

  /** Keys of a chosen cell that is not being written in, as notebooks have them. */
  listen({ run, save, make }: KeyActions): void {
    document.addEventListener("keydown", (event) => {
      const { key, target } = event;
      const mod = event.ctrlKey || event.metaKey;
      if (event.defaultPrevented) return; // An editor has taken it.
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

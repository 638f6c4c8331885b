/** The commands that select, insert, and rearrange cells, and the keys that trigger commands outside an editor. */
import { type Command, keysIn } from "../../editor-keys.ts";
import type { CellView } from "../../messages.ts";
import { isRole } from "../cell-roles.ts";
import type { Cell } from "./cell.ts";
import type { CellList } from "./cell-list.ts";

export type Commands = Readonly<Record<Command, (cell: Cell) => void>>;

/** The notebook's actions that commands build on. */
export interface NotebookActions {
  /** Creates a cell with a new id. It is an empty code cell by default. */
  make(view?: Partial<CellView>): Cell;
  run(cell: Cell): void;
  save(): void;
}

/** The longest pause between the two presses of a key such as `d d`, in milliseconds. */
const SEQUENCE_TIMEOUT_MS = 1000;
/** The fields of a cell that has neither run nor been rendered. */
const UNRUN = { html: "", result: undefined } as const;

export function cellCommands(list: CellList, { make, run, save }: NotebookActions): Commands {
  /** The copied cell as it was then, and the cell itself if it was cut. */
  let clipboard: { readonly view: CellView; readonly cut?: Cell } | undefined;
  const paste = (isAbove: boolean): void => {
    if (clipboard === undefined) return;
    const { view, cut } = clipboard;
    // A moved cell keeps its identity. A copy has not run, and only one cell can have a role.
    const isMove = cut !== undefined && list.known.get(cut.id) === cut && !list.cells.includes(cut);
    list.insert(isMove ? cut : make({ ...view, tags: view.tags.filter((tag) => !isRole(tag)) }), isAbove);
  };
  const remove = (cell: Cell): void => list.replace([cell], list.cells.length === 1 ? [make()] : []);
  const convert = (cell: Cell, type: Cell["type"]): void => {
    const tags = cell.tags.filter((tag) => !isRole(tag));
    if (cell.type !== type) list.replace([cell], [make({ ...cell.view, ...UNRUN, type, tags })]);
  };
  return {
    run,
    runAndAdvance: (cell) => {
      run(cell);
      list.next(cell, make);
    },
    runAndInsert: (cell) => {
      run(cell);
      list.add(make());
    },
    save,
    complete: (cell) => cell.complete(),
    help: (cell) => cell.help(),
    split: (cell) => {
      const halves = halvesOf(cell).map(make);
      list.replace([cell], halves);
      halves[1].edit();
    },
    leave: (cell) => cell.leave(),
    edit: (cell) => cell.edit(),
    next: () => list.step(1),
    previous: () => list.step(-1),
    moveDown: (cell) => list.move(cell, 1),
    moveUp: (cell) => list.move(cell, -1),
    insertAbove: () => list.add(make(), true),
    insertBelow: () => list.add(make()),
    insertText: () => list.add(make({ type: "markdown" })),
    toText: (cell) => convert(cell, "markdown"),
    toCode: (cell) => convert(cell, "code"),
    copy: ({ view }) => {
      clipboard = { view };
    },
    cut: (cell) => {
      clipboard = { view: cell.view, cut: cell };
      remove(cell);
    },
    pasteBelow: () => paste(false),
    pasteAbove: () => paste(true),
    merge: (cell) => {
      const below = list.cells[list.cells.indexOf(cell) + 1];
      if (below !== undefined) list.replace([cell, below], [make(merged(cell.view, below.view))]);
    },
    remove,
    undo: () => list.undo(),
  };
}

/** Splits a cell at its cursor. The upper half keeps the parameters, and the lower one the outputs and other tags. */
function halvesOf({ view, aroundCursor: [upper, lower] }: Cell): CellView[] {
  const tags = (isUpper: boolean): string[] => view.tags.filter((tag) => (tag === "parameters") === isUpper);
  return [
    { ...view, ...UNRUN, source: upper.replace(/\n+$/, ""), tags: tags(true) },
    { ...view, ...(view.type !== "code" && UNRUN), source: lower.replace(/^\n+/, ""), tags: tags(false) },
  ];
}

/** Joins two cells into one of the upper cell's type. Neither one's outputs are those of the joined code. */
function merged(upper: CellView, lower: CellView): CellView {
  const source = [upper.source, lower.source].filter((text) => text !== "").join("\n\n");
  const tags = [...new Set([...upper.tags, ...lower.tags])].filter(
    (tag) => upper.type === "code" || !isRole(tag),
  );
  const attachments = (upper.attachments ?? lower.attachments) && {
    ...lower.attachments,
    ...upper.attachments,
  };
  return { ...upper, ...UNRUN, source, tags, attachments };
}

/** Returns the name of a key press, in the notation of `EDITOR_KEYS`. */
function nameOf({ key, altKey, ctrlKey, metaKey, shiftKey }: KeyboardEvent): string {
  const held = `${altKey ? "Alt-" : ""}${ctrlKey || metaKey ? "Mod-" : ""}${shiftKey ? "Shift-" : ""}`;
  return `${held}${key?.length === 1 ? key.toLowerCase() : key}`;
}

/** Handles the keys of a selected cell and of a field in a cell. The key that saves works everywhere. */
export function listenForKeys(list: CellList, commands: Commands, save: () => void): void {
  const selected = new Map(keysIn("selected"));
  const everywhere = new Map(keysIn("both"));
  let last: KeyboardEvent | undefined;
  document.addEventListener("keydown", (event) => {
    const name = nameOf(event);
    const before = last;
    last = undefined;
    if (event.defaultPrevented) return; // An editor has already handled the key.
    const target = event.target as HTMLElement;
    const cell = list.cells.find(({ box }) => box.contains(target));
    const keys = target === cell?.box ? selected : everywhere;
    const isSecond =
      before?.target === target && !event.repeat && event.timeStamp - before.timeStamp < SEQUENCE_TIMEOUT_MS;
    const command = (isSecond ? keys.get(`${nameOf(before)} ${name}`) : undefined) ?? keys.get(name);
    if (command === undefined) last = event;
    if (command === undefined || (cell === undefined && command !== "save")) return;
    event.preventDefault();
    // A field commits its value only when it loses the focus.
    if (cell !== undefined && target instanceof HTMLInputElement) target.dispatchEvent(new Event("change"));
    if (cell === undefined) return save();
    list.select(cell);
    commands[command](cell);
  });
}

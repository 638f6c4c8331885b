/** The keys of the notebook editor. Most are Jupyter's. */

/** Whether a key works while a cell's text has the focus, while the cell is only selected, or in both cases. */
export type KeyMode = "editing" | "selected" | "both";

/**
 * The keys of each command, in CodeMirror's notation. `Mod` is Ctrl, or Cmd on macOS, and a space separates two
 * presses.
 */
export const EDITOR_KEYS = {
  runAndAdvance: { mode: "both", keys: ["Shift-Enter"] },
  run: { mode: "both", keys: ["Mod-Enter"] },
  runAndInsert: { mode: "both", keys: ["Alt-Enter"] },
  save: { mode: "both", keys: ["Mod-s"] },
  complete: { mode: "editing", keys: ["Tab"] },
  help: { mode: "editing", keys: ["Shift-Tab"] },
  split: { mode: "editing", keys: ["Ctrl-Shift--"] },
  leave: { mode: "editing", keys: ["Escape"] },
  edit: { mode: "selected", keys: ["Enter"] },
  next: { mode: "selected", keys: ["j", "ArrowDown"] },
  previous: { mode: "selected", keys: ["k", "ArrowUp"] },
  moveDown: { mode: "selected", keys: ["Shift-j"] },
  moveUp: { mode: "selected", keys: ["Shift-k"] },
  insertAbove: { mode: "selected", keys: ["a"] },
  insertBelow: { mode: "selected", keys: ["b"] },
  insertText: { mode: "selected", keys: ["t"] },
  toText: { mode: "selected", keys: ["m"] },
  toCode: { mode: "selected", keys: ["y"] },
  copy: { mode: "selected", keys: ["c"] },
  cut: { mode: "selected", keys: ["x"] },
  pasteBelow: { mode: "selected", keys: ["v"] },
  pasteAbove: { mode: "selected", keys: ["Shift-v"] },
  merge: { mode: "selected", keys: ["Shift-m"] },
  remove: { mode: "selected", keys: ["d d"] },
  undo: { mode: "selected", keys: ["z"] },
} as const satisfies Readonly<Record<string, { readonly mode: KeyMode; readonly keys: readonly string[] }>>;

export type Command = keyof typeof EDITOR_KEYS;

/** Returns each key that works in a mode, with its command. */
export const keysIn = (mode: KeyMode): (readonly [key: string, command: Command])[] =>
  Object.entries(EDITOR_KEYS)
    .filter(([, entry]) => entry.mode === mode || entry.mode === "both")
    .flatMap(([command, { keys }]) => keys.map((key) => [key, command as Command] as const));

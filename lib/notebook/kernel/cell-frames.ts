/** Translates the stack frames of compiled cells to the cells' execution counts and their lines of TypeScript. */
import { type LineMap, sourceLine } from "../compiler/line-map.ts";

/** A line of a cell. */
export interface CellLine {
  /** The cell's execution count. */
  readonly cell: number;
  /** The 1-based line of the cell's source. */
  readonly line: number;
}

interface CellScript {
  readonly count: number;
  readonly source: string;
  readonly lines: LineMap;
  /** Number of lines of the JavaScript. tslab's wrapper follows them. */
  readonly length: number;
}

/** The start of each script's name. Other code recognizes a cell's frames by Node's default, `evalmachine`. */
const SCRIPT = "evalmachine.cell";
/** Matches a frame in such a script, and captures the function, the script, the line, and the column. */
const CELL_FRAME = new RegExp(`^ +at (?:async )?(?:(.*) \\()?(${SCRIPT}\\d+):(\\d+):(\\d+)\\)?$`);
/** Number of frames that errors record. With V8's 10, an error from deep in the library would lack its cell. */
export const STACK_DEPTH = 100;

/** The scripts that one kernel has run. */
export class CellFrames {
  readonly #scripts = new Map<string, CellScript>();
  /** The frames of the `await`s through which each error has passed since the latest cell started. */
  #awaits = new WeakMap<object, Set<string>>();

  /** Records a cell that is about to run. Returns its JavaScript, with a name for its frames. */
  named(javascript: string, cell: Omit<CellScript, "length">): string {
    const name = `${SCRIPT}${this.#scripts.size + 1}`;
    this.#scripts.set(name, { ...cell, length: javascript.split("\n").length });
    this.#awaits = new WeakMap();
    return `${javascript}\n//# sourceURL=${name}`;
  }

  /**
   * Records the `await` of a cell that is about to throw a value. An error's own stack lacks that frame if it comes
   * from a callback, a worker, or an earlier `await`.
   */
  noteAwait(thrown: unknown): void {
    if (typeof thrown !== "object" || thrown === null) return;
    const frame = new Error().stack?.split("\n").find((one) => one.includes(SCRIPT));
    if (frame !== undefined) this.#awaits.set(thrown, (this.#awaits.get(thrown) ?? new Set()).add(frame));
  }

  /** Returns an error's stack, followed by the `await`s that it lacks. */
  stackOf(error: Error): string[] {
    const own = String(error.stack).split("\n");
    const isListed = (frame: string): boolean => {
      const at = this.lineOf(frame);
      return own
        .map((one) => this.lineOf(one))
        .some((one) => one?.cell === at?.cell && one?.line === at?.line);
    };
    return [...own, ...[...(this.#awaits.get(error) ?? [])].filter((frame) => !isListed(frame))];
  }

  /** Returns the line that a frame refers to, with its text, or undefined if it is not in a cell's source. */
  lineOf(frame: string): (CellLine & { readonly text: string }) | undefined {
    const [, , name, row, column] = CELL_FRAME.exec(frame) ?? [];
    const script = this.#scripts.get(name);
    if (script === undefined || Number(row) > script.length) return undefined;
    const line = sourceLine(script.lines, Number(row), Number(column));
    const text = line === undefined ? undefined : script.source.split("\n")[line - 1];
    return line === undefined || text === undefined ? undefined : { cell: script.count, line, text };
  }

  /** Rewrites one line of a stack. A cell's frame gains its source, and a frame of generated code is dropped. */
  translate(frame: string): string | undefined {
    const [, called, name] = CELL_FRAME.exec(frame) ?? [];
    if (!this.#scripts.has(name)) return frame;
    const at = this.lineOf(frame);
    // An earlier cell's function is called as a method of `exports`, which is a proxy.
    return at && frameText(at, at.text, /^ */.exec(frame)?.[0], called?.replace(/^Proxy\./, ""));
  }
}

/** Formats a frame in a cell, followed by the line's source. */
export function frameText({ cell, line }: CellLine, text: string, indent = "    ", called?: string): string {
  const where = `cell ${cell}, line ${line}`;
  return `${indent}at ${called ? `${called} (${where})` : where}\n${indent}    ${text.trim()}`;
}

/**
 * Tracks stale cells inside the kernel, for JupyterLab and VS Code, which do not support Protolab's
 * out-of-date markers.
 *
 * Both frontends send a cell ID with each request. When a cell is rerun with different code, inputs, or
 * files, every cell that read its old values becomes stale. So does a cell whose files have changed since it
 * ran. Redefining a name in a different cell makes nothing stale, because the kernel does not know the order
 * of the cells.
 */
import { createHash, randomUUID } from "node:crypto";
import type { CellContext } from "./cell-streams.ts";

interface RanCell {
  /** The cell's execution count. */
  readonly count: number;
  readonly version: string;
  /** For each name that the cell read, the cell that defined it and that cell's version at the time. */
  readonly reads: ReadonlyMap<string, Definition>;
  readonly files: Readonly<Record<string, string>>;
}

/** A stale cell's ID and execution count. */
export interface StaleCell {
  readonly cell: string;
  readonly count: number;
}

interface Definition {
  readonly cell: string;
  readonly version: string;
}

/** Finds the names that a compiled cell reads and defines. Both appear as properties of `exports`. */
function namesIn(javascript: string): {
  readonly reads: ReadonlySet<string>;
  readonly makes: ReadonlySet<string>;
} {
  const makes = new Set<string>();
  const reads = new Set<string>();
  const assigned =
    /\bexports\.([\p{ID_Continue}$]+)(?:(\s*=(?![=>]))|(\s*(?:[-+*/%&|^?]+=|\+\+|--)))?|defineProperty\(exports, "([\p{ID_Continue}$]+)"/gu;
  for (const [, name, isSet, isChanged, imported] of javascript.matchAll(assigned)) {
    if (imported !== undefined) makes.add(imported);
    else if (isSet !== undefined) makes.add(name!);
    else reads.add(name!);
    if (isChanged !== undefined) makes.add(name!);
  }
  return { makes, reads };
}

export class StaleCellTracker {
  readonly #cells = new Map<string, RanCell>();
  readonly #definitions = new Map<string, Definition>();

  /**
   * Records that a cell has run.
   *
   * @param cell the frontend's ID for the cell
   * @param javascript the compiled code
   * @param files the fingerprint of each file that the cell read
   * @param ok false if the cell threw, and so may have assigned only some of its names
   */
  recordRun(
    cell: string,
    count: number,
    javascript: string,
    files: Readonly<Record<string, string>>,
    ok = true,
  ): void {
    const { reads, makes } = namesIn(javascript);
    const made = [...reads].flatMap((name) => {
      const definition = this.#definitions.get(name);
      return definition === undefined || definition.cell === cell ? [] : [[name, definition] as const];
    });
    const key = JSON.stringify([javascript, made, files, ok]);
    const version = createHash("sha256").update(key).digest("hex").slice(0, 16);
    this.#cells.set(cell, { count, version, reads: new Map(made), files });
    for (const name of makes) this.#definitions.set(name, { cell, version });
  }

  /** Forgets a deleted cell. The cells that read its names are stale until they are rerun. */
  forget(cell: string): void {
    this.#cells.delete(cell);
    for (const [name, definition] of this.#definitions)
      if (definition.cell === cell) this.#definitions.delete(name);
  }

  /**
   * Returns the stale cells in execution order.
   *
   * @param stateOf returns a file's current fingerprint
   */
  old(stateOf: (path: string) => string): StaleCell[] {
    const known = new Map<string, boolean>();
    const isStale = (cell: string): boolean => {
      const cached = known.get(cell);
      if (cached !== undefined) return cached;
      // Guard against cycles, which occur when two cells modify the same name.
      known.set(cell, false);
      const reads = [...(this.#cells.get(cell)?.reads.values() ?? [])];
      const files = Object.entries(this.#cells.get(cell)?.files ?? {});
      const stale =
        files.some(([path, state]) => stateOf(path) !== state) ||
        reads.some(
          (definition) =>
            this.#cells.get(definition.cell)?.version !== definition.version || isStale(definition.cell),
        );
      known.set(cell, stale);
      return stale;
    };
    return [...this.#cells]
      .filter(([cell]) => isStale(cell))
      .map(([cell, { count }]) => ({ cell, count }))
      .sort((a, b) => a.count - b.count);
  }
}

/**
 * An "Out of date" line, shown under the cell that made other cells stale. The line is updated as the stale
 * cells are rerun, and cleared when no stale cells remain.
 */
export class StaleNotice {
  #id: string | undefined;
  #known: readonly StaleCell[] = [];

  update(old: readonly StaleCell[], { publish }: CellContext): void {
    const text = old.length === 0 ? "" : `Out of date: ${old.map(({ count }) => `[${count}]`).join(", ")}`;
    const show = (type: "display_data" | "update_display_data", message: string): void =>
      publish(type, { data: { "text/plain": message }, metadata: {}, transient: { display_id: this.#id } });
    // If the cell that just ran made more cells stale, move the "Out of date" line under that cell.
    const hasNewStaleCells = old.some(({ cell }) => !this.#known.some((known) => known.cell === cell));
    if (this.#known.length > 0) show("update_display_data", hasNewStaleCells ? "" : text);
    if (hasNewStaleCells) {
      this.#id = randomUUID();
      show("display_data", text);
    }
    this.#known = old;
  }
}

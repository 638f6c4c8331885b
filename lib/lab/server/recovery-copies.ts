/**
 * The recovery copies of a notebook, which hold unsaved work with its outputs. Each page has its own copy, so
 * that tabs cannot overwrite each other's work. A copy is an ordinary notebook.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, rmdirSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import writeFileAtomic from "write-file-atomic";
import { DataError } from "../../core/errors.ts";
import { OutputFolder } from "../../files/output-folder.ts";
import { attempt } from "../../files/written-files.ts";
import {
  type Cell,
  joined,
  type Notebook,
  notebookText,
  readNotebook,
} from "../../notebook/notebook-file.ts";
import { filesOf, hasWritten, isOutOfDate, withFiles, withMark } from "../../notebook/out-of-date.ts";
import { reasonOf } from "../../runs/file-error.ts";
import type { CellResult, ListedCopy, RanCode } from "../messages.ts";
import { HttpError } from "./http-error.ts";
import { type BasedNotebook, fileHolds, readBased } from "./notebook-store.ts";
import { asExecuted, withResult } from "./notebook-view.ts";

/** The key in a copy's metadata for the hash of the file that it is based on. */
const BASED_ON = "protolabBasedOn";

/** Returns all that a user can edit in a notebook. */
const writtenIn = ({ notebook }: BasedNotebook): string =>
  JSON.stringify(
    notebook.cells.map(({ cell_type, source, metadata }) => [cell_type, joined(source), metadata.tags ?? []]),
  );

export class RecoveryCopies {
  readonly #file: string;
  readonly #folder: string;

  /** @param file the path of the notebook, which need not exist */
  constructor(file: string) {
    this.#file = file;
    this.#folder = join(dirname(file), ".protolab", "recovery", basename(file));
  }

  #pathOf(page: string): string {
    if (!/^[\w-]{1,64}$/.test(page)) throw new HttpError(400, "page must be 1 to 64 letters, digits, - or _");
    return join(this.#folder, `${page}.ipynb`);
  }

  /** Returns a page's copy, or undefined if it has none or the file has all of its work. */
  read(page: string): BasedNotebook | undefined {
    const path = this.#pathOf(page);
    if (!existsSync(path)) return undefined;
    const copy = readNotebook(path);
    const { [BASED_ON]: seen, ...metadata } = copy.metadata;
    const notebook = { ...copy, metadata };
    if (!fileHolds(this.#file, notebook)) return { notebook, seen: String(seen) };
    this.drop(page);
    return undefined;
  }

  #pages(): string[] {
    const names = attempt(() => readdirSync(this.#folder)) ?? [];
    return names.filter((name) => name.endsWith(".ipynb")).map((name) => basename(name, ".ipynb"));
  }

  /** Lists the readable copies that differ from the file. */
  list(): ListedCopy[] {
    const file = attempt(() => readBased(this.#file));
    return this.#pages().flatMap((page) => {
      const copy = attempt(() => this.read(page));
      if (copy === undefined) return [];
      const hasOnlyOutputs = copy.seen === file?.seen && writtenIn(copy) === writtenIn(file);
      return { page, time: statSync(this.#pathOf(page)).mtimeMs, hasOnlyOutputs };
    });
  }

  /** @throws DataError if the copy cannot be written */
  write(page: string, { notebook, seen }: BasedNotebook): void {
    const path = this.#pathOf(page);
    const text = notebookText({ ...notebook, metadata: { ...notebook.metadata, [BASED_ON]: seen } });
    try {
      mkdirSync(this.#folder, { recursive: true });
      // The notebook may be private.
      writeFileAtomic.sync(path, text, { mode: 0o600 });
    } catch (error) {
      throw new DataError(`.protolab/recovery cannot be written (${reasonOf(error)})`);
    }
  }

  /**
   * Moves a page's work to the backups. Returns its new path within the notebook's folder, if there was any.
   *
   * @throws DataError if the backup cannot be written
   */
  discard(page: string): string | undefined {
    const copy = this.read(page);
    if (copy === undefined) return undefined;
    const folder = dirname(this.#file);
    try {
      writeFileAtomic.sync(this.#pathOf(page), notebookText(copy.notebook));
      const backup = new OutputFolder(folder).keepCopy(basename(this.#file), this.#pathOf(page));
      this.drop(page);
      return relative(folder, backup);
    } catch (error) {
      this.write(page, copy);
      throw new DataError(
        `the work was not discarded, because its backup cannot be written (${reasonOf(error)})`,
      );
    }
  }

  /**
   * Adds a finished run to the copy of the page that started it, because that page may have closed. Without the
   * page, dependencies are unknown, so the outputs are marked if any cell above them is, and all outputs below
   * them are marked. A page that is still open replaces these marks with its own.
   */
  addRun(page: string, { id, ok, source }: RanCode, results: ReadonlyMap<string, CellResult>): void {
    const copy = this.read(page);
    const { notebook, seen } = copy ?? readBased(this.#file);
    const ran = notebook.cells.find((cell) => cell.id === id);
    // Without a copy, the page's code is known only if it is that of the file.
    if (copy === undefined && (ran === undefined || joined(ran.source) !== source)) return;
    if (!notebook.cells.some((cell) => results.has(cell.id))) return;
    let isBelowMark = false;
    let isBelowRun = false;
    const cells = notebook.cells.map((cell): Cell => {
      if (cell.cell_type !== "code") return cell;
      const result = results.get(cell.id);
      const isOld = isBelowMark || isBelowRun || (cell.id === id ? !ok : isOutOfDate(cell));
      isBelowRun ||= cell.id === id;
      if (result !== undefined)
        return withResult(cell, result, isOld || result.source !== joined(cell.source));
      isBelowMark ||= isOutOfDate(cell);
      const hasRun = cell.execution_count !== null || cell.outputs.length > 0;
      return isBelowRun && hasRun ? withMark(cell, true) : cell;
    });
    this.write(page, { notebook: asExecuted({ ...notebook, cells }), seen });
  }

  /** Flags the cells that wrote a file in an unsaved run, so that an app does not overwrite that file. */
  withWrites(notebook: Notebook): Notebook {
    const unsaved = this.#pages().flatMap((page) => attempt(() => this.read(page))?.notebook.cells ?? []);
    const ids = new Set(
      unsaved.flatMap((cell) => (cell.cell_type === "code" && hasWritten(cell) ? cell.id : [])),
    );
    const cells = notebook.cells.map((cell) =>
      cell.cell_type === "code" && ids.has(cell.id)
        ? withFiles(cell, { files: filesOf(cell), writes: true })
        : cell,
    );
    return { ...notebook, cells };
  }

  drop(page: string): void {
    rmSync(this.#pathOf(page), { force: true });
    attempt(() => rmdirSync(this.#folder));
  }

  /** Hands the copies to the notebook's new name. */
  moveTo(file: string): void {
    const renamed = new RecoveryCopies(file);
    for (const page of this.#pages()) {
      mkdirSync(renamed.#folder, { recursive: true });
      renameSync(this.#pathOf(page), renamed.#pathOf(page));
    }
    attempt(() => rmdirSync(this.#folder));
  }
}

/**
 * The server-side state of an open notebook: its kernel, its outputs, and its file.
 *
 * Outputs stay on the server and are sent to browser pages as HTML. Pages send back only cell ids, tags, and
 * sources, so saving from a page cannot drop outputs in formats that the page does not support. An unchanged
 * notebook is never rewritten.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { DataError, messageOf } from "../../core/errors.ts";
import { FILE_FORMATS } from "../../core/file-format.ts";
import { type CellOutputs, OutputCollector, withoutProgress } from "../../notebook/cell-outputs.ts";
import { KernelClient, KernelDied } from "../../notebook/kernel/client.ts";
import type { WireContent, WireMessage } from "../../notebook/kernel/jupyter-wire.ts";
import { charactersBefore, unitsBefore } from "../../notebook/kernel/positions.ts";
import {
  type Cell,
  type CodeCell,
  joined,
  type Notebook,
  notebookText,
  readNotebook,
  writeNotebook,
} from "../../notebook/notebook-file.ts";
import { type FileUse, withFiles, withMark } from "../../notebook/out-of-date.ts";
import { projectRoot } from "../../notebook/project-root.ts";
import { reasonOf } from "../../runs/file-error.ts";
import { newNotebook } from "../explore/explored-notebook.ts";
import type { FileStates, NotebookEvent, RanCode, WrittenCell, WrittenCode } from "../messages.ts";
import { HttpError } from "./http-error.ts";
import { InputFiles } from "./input-files.ts";
import { outputsHtml } from "./notebook-view.ts";

interface Execution {
  readonly outputs: CellOutputs;
  count: number | null;
  use?: FileUse;
  /** The code that ran, until a page saves the outputs together with their marks. */
  unsavedCode: string | undefined;
}

/** Minimum time between output updates of a running cell, in milliseconds. */
const UPDATE_INTERVAL_MS = 60;
/**
 * Milliseconds between attempts to interrupt a cell. The interrupt is repeated because Node loses a signal
 * that arrives just as the cell starts to wait.
 */
const INTERRUPT_RETRY_MS = 600;
const MAX_INTERRUPTS = 6;
/**
 * The maximum number of recent cell executions that are sent to a newly connected page. The page does not
 * learn of older executions, so it treats those cells as never run on this kernel.
 */
const MAX_HISTORY = 1000;

export class LiveNotebook {
  /** The path of the notebook. A rename keeps its folder, in which the kernel started. */
  file: string;
  readonly #emit: (event: NotebookEvent) => void;
  readonly #collector = new OutputCollector();
  /** Maps the id of each execute request to its cell id. */
  readonly #cellOf = new Map<string, string>();
  readonly #executions = new Map<string, Execution>();
  /** Every cell read so far, so that undoing a deletion restores the cell's outputs and metadata. */
  readonly #knownCells = new Map<string, Cell>();
  readonly #changed = new Set<string>();
  #kernel: Promise<KernelClient> | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** The id of the cell that the kernel is running. */
  #current: string | undefined;
  /** One token for each running or queued cell. */
  readonly #running = new Set<symbol>();
  /** Resolves when the most recently queued cell finishes. */
  #queueTail: Promise<unknown> = Promise.resolve();
  /** The cells executed on the current kernel, in order. */
  #history: RanCode[] = [];
  readonly #inputs: InputFiles;
  #state: "starting" | "ready" | "ended" = "ended";

  /** @param emit called with each kernel, cell, and file event */
  constructor(file: string, emit: (event: NotebookEvent) => void) {
    this.file = file;
    this.#emit = (event) => {
      if ("kernel" in event) this.#state = event.kernel;
      emit(event);
    };
    this.#inputs = new InputFiles(projectRoot(dirname(file)), (files) => this.#emit({ files }));
  }

  /** The event that brings a newly connected page up to date. */
  get kernelState(): NotebookEvent {
    return { kernel: this.#state, ran: this.#history };
  }

  /** The event that tells a newly connected page the current state of the files that this kernel has read. */
  get fileStates(): NotebookEvent {
    const paths = new Set(this.#history.flatMap(({ files = {} }) => Object.keys(files)));
    return { files: this.#inputs.watch([...paths]) };
  }

  /** Returns the current fingerprints of input files, and starts notifying pages when they change. */
  watchFiles(paths: readonly string[]): FileStates {
    return this.#inputs.watch(paths);
  }

  get isRunning(): boolean {
    return this.#running.size > 0;
  }

  /**
   * Reads the notebook from disk and merges in unsaved outputs. Also returns `seen`, a hash of the file that
   * lets a later save detect whether the file has changed.
   */
  read(): { readonly notebook: Notebook; readonly seen: string } {
    const seen = this.#fileHash();
    const notebook = readNotebook(this.file);
    for (const cell of notebook.cells) this.#knownCells.set(cell.id, cell);
    // An app's slider or a discarded edit leaves outputs of code that the file does not have.
    let ranOtherCode = false;
    const cells = notebook.cells.map((cell) => {
      const [shown, code] = [this.#withOutputs(cell), this.#executions.get(cell.id)?.unsavedCode];
      if (code === undefined || shown.cell_type !== "code") return shown;
      ranOtherCode ||= code !== joined(cell.source);
      return ranOtherCode ? withMark(shown, true) : shown;
    });
    return { notebook: { ...notebook, cells }, seen };
  }

  /**
   * Saves a page's cells, unless nothing has changed. Returns the file's new hash.
   *
   * @param seen the hash of the file as the page last saw it, or null to overwrite unconditionally
   * @throws HttpError if the file has changed since then
   * @throws DataError if the file cannot be written
   */
  save(cells: readonly WrittenCell[], seen: string | null): string {
    const exists = existsSync(this.file);
    if (seen !== null && seen !== this.#fileHash())
      throw new HttpError(
        409,
        `the file ${exists ? "has changed since this page read it" : "no longer exists"}`,
      );
    const before = exists ? readNotebook(this.file) : newNotebook([]);
    for (const cell of before.cells) if (!this.#knownCells.has(cell.id)) this.#knownCells.set(cell.id, cell);
    const after = { ...before, cells: cells.map((cell) => this.#cell(cell)) };
    if (notebookText(after) === notebookText(before)) return this.#fileHash();
    const own = { ...(before.metadata["protolab"] as object | undefined), format: FILE_FORMATS.notebook };
    const metadata = this.#executions.size === 0 ? before.metadata : { ...before.metadata, protolab: own };
    try {
      writeNotebook(this.file, { ...after, metadata });
    } catch (error) {
      throw new DataError(`${basename(this.file)} cannot be written (${reasonOf(error)})`);
    }
    for (const cell of after.cells) this.#knownCells.set(cell.id, cell);
    for (const execution of this.#executions.values()) execution.unsavedCode = undefined;
    return this.#fileHash();
  }

  #fileHash(): string {
    if (!existsSync(this.file)) return "gone";
    return createHash("sha256").update(readFileSync(this.file)).digest("hex").slice(0, 16);
  }

  #cell({ id, type, source, tags, outOfDate = false }: WrittenCell): Cell {
    const known = this.#knownCells.get(id);
    const metadata = withTags(known?.metadata ?? {}, tags);
    const base = { ...(known?.cell_type === type ? known : { cell_type: type, id }), metadata };
    if (type !== "code") return { ...base, cell_type: type, source } as Cell;
    const blank = { execution_count: null, outputs: [] };
    const written = { ...blank, ...base, cell_type: type, source } as CodeCell;
    return withMark(this.#withOutputs(written), outOfDate);
  }

  #withOutputs<Some extends Cell>(cell: Some): Some {
    const ran = this.#executions.get(cell.id);
    if (cell.cell_type !== "code" || ran === undefined) return cell;
    const shown: CodeCell = {
      ...cell,
      outputs: withoutProgress(ran.outputs.outputs),
      execution_count: ran.count,
    };
    return withFiles(shown, ran.use) as Some & CodeCell;
  }

  /** Starts the kernel if it is not running, and preloads Protolab so that the first cell runs quickly. */
  start(): Promise<KernelClient> {
    this.#kernel ??= this.#launch().catch((error: unknown) => {
      this.#kernel = undefined;
      this.#emit({ kernel: "ended", why: messageOf(error) });
      throw error;
    });
    return this.#kernel;
  }

  async #launch(): Promise<KernelClient> {
    this.#history = [];
    this.#emit({ kernel: "starting" });
    const kernel = await KernelClient.start({ folder: dirname(this.file) });
    kernel.onMessage = (message) => this.#handleMessage(message);
    const warm = { code: 'import "protolab";', silent: true, store_history: false, allow_stdin: false };
    void kernel.request("execute_request", warm).then(
      () => this.#emit({ kernel: "ready" }),
      () => {},
    );
    return kernel;
  }

  /**
   * Queues a cell, which runs after earlier cells finish or fail. Calling `stop` or restarting the kernel
   * cancels queued cells.
   *
   * @returns true if the cell succeeded
   */
  async run(cell: string, code: string): Promise<boolean> {
    const run = Symbol(cell);
    this.#running.add(run);
    this.#emit({ cell, is: "running" });
    const started = this.start();
    const before = this.#queueTail;
    let end = (): void => {};
    this.#queueTail = new Promise<void>((resolve) => {
      end = resolve;
    });
    try {
      await before;
      const isCanceled = !this.#running.has(run) || this.#kernel !== started;
      if (!isCanceled) return await this.#run(cell, code, started);
      this.#emit({ cell, is: "finished", ok: false });
      return false;
    } finally {
      this.#running.delete(run);
      end();
    }
  }

  async #run(cell: string, code: string, started: Promise<KernelClient>): Promise<boolean> {
    let execution: Execution | undefined;
    let ran: RanCode = { id: cell, source: code, ok: false };
    try {
      const kernel = await started;
      const reply = await kernel.execute(
        code,
        (request) => {
          execution = { outputs: this.#collector.open(request), count: null, unsavedCode: code };
          this.#executions.set(cell, execution);
          this.#cellOf.set(request, cell);
          this.#current = cell;
        },
        cell,
      );
      const files = (reply["files"] ?? {}) as FileStates;
      ran = { ...ran, ok: reply["status"] === "ok", files };
      const paths = Object.keys(files);
      if (paths.length > 0) this.#emit({ files: this.#inputs.watch(paths) });
      this.#history = [...this.#history, ran].slice(-MAX_HISTORY);
      const count = reply["execution_count"];
      if (execution !== undefined && typeof count === "number")
        Object.assign(execution, { count, use: reply });
    } catch (error) {
      if (!(error instanceof KernelDied)) throw error;
      const { message } = error;
      execution?.outputs.add({
        output_type: "error",
        ename: "KernelDied",
        evalue: message,
        traceback: [message],
      });
      this.#handleExit(started, message);
    } finally {
      this.#current = undefined;
      this.#show(cell);
      this.#emit({ cell, is: "finished", count: execution?.count ?? null, ok: ran.ok === true, ran });
    }
    return ran.ok === true;
  }

  /**
   * Cleans up after a kernel exits. Unless another kernel has already taken its place, the next cell to run
   * starts a new kernel.
   */
  #handleExit(kernel: Promise<KernelClient>, why: string): void {
    // The process is gone, but its sockets must still be closed.
    kernel.then(
      (ended) => ended.kill(),
      () => {},
    );
    if (this.#kernel !== kernel) return;
    this.#kernel = undefined;
    this.#emit({ kernel: "ended", why });
  }

  #handleMessage(message: WireMessage): void {
    this.#collector.take(message);
    // A cell can update a display that belongs to another cell, so refresh the outputs of all cells.
    if (message.header.msg_type === "update_display_data")
      for (const cell of this.#executions.keys()) this.#changed.add(cell);
    const cell = this.#cellOf.get(message.parent.msg_id ?? "");
    if (cell === undefined || message.header.msg_type === "status") return;
    this.#changed.add(cell);
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      for (const one of [...this.#changed]) this.#show(one);
    }, UPDATE_INTERVAL_MS);
  }

  #show(cell: string): void {
    this.#changed.delete(cell);
    const outputs = this.#executions.get(cell)?.outputs.outputs;
    if (outputs === undefined) return;
    const shown = cell === this.#current ? outputs : withoutProgress(outputs);
    this.#emit({ cell, is: "shown", html: outputsHtml(shown) });
  }

  /** Interrupts the running cell and cancels the queued ones. Returns false if the cell is still running. */
  async stop(): Promise<boolean> {
    this.#emit({ stopped: true });
    const [running, ...waiting] = this.#running;
    for (const run of waiting) this.#running.delete(run);
    const isStillRunning = (): boolean => running !== undefined && this.#running.has(running);
    for (let i = 0; i < MAX_INTERRUPTS && isStillRunning(); i++) {
      (await this.#kernel)?.interrupt();
      await new Promise((resolve) => setTimeout(resolve, INTERRUPT_RETRY_MS));
    }
    return !isStillRunning();
  }

  /** Kills the kernel, discarding its variables, and starts a new one. */
  async restart(): Promise<void> {
    this.#emit({ stopped: true });
    const old = this.#kernel;
    this.#kernel = undefined;
    (await old?.catch(() => undefined))?.kill();
    await this.start();
  }

  /**
   * Requests completions or documentation from the kernel.
   *
   * @param cursor the offset in UTF-16 code units, as editors count. Positions in the reply use the same
   *   units.
   * @param above the preceding cells. Those that have not run are prepended to the code, so that their names
   *   resolve.
   */
  async introspect(
    type: "complete_request" | "inspect_request",
    code: string,
    cursor: number,
    above: readonly WrittenCode[] = [],
  ): Promise<WireContent> {
    const kernel = await this.start();
    const hasRun = (id: string): boolean => this.#history.some((ran) => ran.id === id && ran.ok === true);
    const before = above.filter(({ id }) => !hasRun(id)).map(({ source }) => `${source}\n;\n`);
    const start = before.join("").length;
    const all = `${before.join("")}${code}`;
    const cursor_pos = charactersBefore(all, start + cursor);
    const reply = await kernel.request(type, { code: all, cursor_pos, detail_level: 0 });
    const positions = ["cursor_start", "cursor_end"].filter((name) => typeof reply[name] === "number");
    return {
      ...reply,
      ...Object.fromEntries(positions.map((name) => [name, unitsBefore(all, Number(reply[name])) - start])),
    };
  }

  async end(): Promise<void> {
    clearTimeout(this.#timer);
    this.#inputs.end();
    const kernel = await this.#kernel?.catch(() => undefined);
    this.#kernel = undefined;
    await kernel?.shutdown();
  }
}

/** Returns a cell's metadata with the given tags. Metadata whose tags are the same stays as it was written. */
function withTags(metadata: Cell["metadata"], tags: readonly string[] | undefined): Cell["metadata"] {
  const { tags: before = [], ...rest } = metadata;
  if (tags === undefined || JSON.stringify(tags) === JSON.stringify(before)) return metadata;
  if (!Array.isArray(tags) || tags.some((tag) => typeof tag !== "string"))
    throw new HttpError(400, "tags must be a list of strings");
  return tags.length === 0 ? rest : { ...rest, tags };
}

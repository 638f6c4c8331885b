/**
 * A notebook's kernel: it queues and runs cells, and reports their outputs as events. It never reads or writes the
 * notebook's file, because the page owns the cells and their outputs.
 */
import { dirname } from "node:path";
import { messageOf } from "../../core/errors.ts";
import { type FileSource, sourceEnvironment } from "../../files/file-source.ts";
import { type CellOutputs, OutputCollector, withoutProgress } from "../../notebook/cell-outputs.ts";
import { KernelClient, KernelDied } from "../../notebook/kernel/client.ts";
import type { WireContent, WireMessage } from "../../notebook/kernel/jupyter-wire.ts";
import { charactersBefore, unitsBefore } from "../../notebook/kernel/positions.ts";
import type { Output } from "../../notebook/notebook-file.ts";
import { projectRoot } from "../../notebook/project-root.ts";
import type {
  CellResult,
  FileStates,
  NotebookEvent,
  RanCode,
  RunOutcome,
  RunRequest,
  WrittenCode,
} from "../messages.ts";
import { CellQueue } from "./cell-queue.ts";
import { InputFiles } from "./input-files.ts";
import { outputsHtml, resultOf } from "./notebook-view.ts";

type ShownEvent = Extract<NotebookEvent, { readonly is: "shown" }>;

/** The latest run of a cell. */
interface Execution {
  readonly outputs: CellOutputs;
  readonly by: string | undefined;
  run: Omit<CellResult, "outputs" | "fingerprint">;
  /** The last event about the outputs, and the outputs at that time. */
  shown?: { readonly event: ShownEvent; readonly outputs: readonly Output[] };
}

/**
 * Called when a page's run ends, before any page learns of it.
 *
 * @param results the result of the cell that ran, and of those whose displays it updated, by id
 */
export type RunListener = (page: string, ran: RanCode, results: ReadonlyMap<string, CellResult>) => void;

/** Returns the time in milliseconds since 1970. Within a process, it never goes back. */
export const serverTime = (): number => performance.timeOrigin + performance.now();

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

export class LiveKernel {
  readonly #source: FileSource;
  readonly #onRun: RunListener;
  readonly #emit: (event: NotebookEvent) => void;
  readonly #collector = new OutputCollector();
  readonly #executions = new Map<string, Execution>();
  #kernel: Promise<KernelClient> | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** The id of the cell that the kernel is running. */
  #current: string | undefined;
  readonly #queue = new CellQueue(
    ({ id, source }, page) => this.#run(id, source, page),
    (queue) => this.#emit({ queue }),
  );
  /** The cells executed on the current kernel, in order. */
  #history: RanCode[] = [];
  readonly #inputs: InputFiles;
  #state: "starting" | "ready" | "ended" = "ended";

  /** Resolves when the kernel has exited for good. */
  #ending: Promise<void> | undefined;

  /**
   * @param source the notebook
   * @param emit called with each kernel, cell, and file event
   */
  constructor(source: FileSource, emit: (event: NotebookEvent) => void, onRun: RunListener = () => {}) {
    this.#source = source;
    this.#onRun = onRun;
    this.#emit = (event) => {
      if ("kernel" in event) this.#state = event.kernel;
      emit(event);
    };
    this.#inputs = new InputFiles(projectRoot(dirname(source.path)), (files) => this.#emit({ files }));
  }

  /**
   * Returns the events that bring a page up to date after it has loaded or reconnected.
   *
   * @param since the `serverTime` of the newest outputs that the page has
   * @param inputs the files that those outputs depend on
   */
  catchUp(since: number, inputs: readonly string[] = []): NotebookEvent[] {
    const ids = new Set(this.#history.map(({ id }) => id));
    const finished = this.#shownSince(0).filter(({ cell, isPartial }) => ids.has(cell) && !isPartial);
    const results = Object.fromEntries(finished.map(({ cell, result }) => [cell, result.fingerprint]));
    const paths = new Set([...inputs, ...this.#history.flatMap(({ files = {} }) => Object.keys(files))]);
    return [
      { queue: this.#queue.cells },
      ...this.#shownSince(since),
      { kernel: this.#state, ran: this.#history, results },
      { files: this.#inputs.watch([...paths]) },
    ];
  }

  #shownSince(time: number): ShownEvent[] {
    return [...this.#executions.values()]
      .flatMap(({ shown }) => shown?.event ?? [])
      .filter(({ at }) => at > time);
  }

  /** Returns the current fingerprints of input files, and starts notifying pages when they change. */
  watchFiles(paths: readonly string[]): FileStates {
    return this.#inputs.watch(paths);
  }

  get isRunning(): boolean {
    return this.#queue.cells.length > 0;
  }

  /** Starts the kernel if it is not running, and preloads Protolab so that the first cell runs quickly. */
  start(): Promise<KernelClient> {
    if (this.#ending !== undefined) return Promise.reject(new Error("the notebook is closed"));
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
    const kernel = await KernelClient.start({
      folder: dirname(this.#source.path),
      environment: sourceEnvironment(this.#source),
    });
    kernel.onMessage = (message) => this.#handleMessage(message);
    const warm = { code: 'import "protolab";', silent: true, store_history: false, allow_stdin: false };
    void kernel.request("execute_request", warm).then(
      () => this.#emit({ kernel: "ready" }),
      () => {},
    );
    return kernel;
  }

  /** Queues cells. Calling `stop` or restarting the kernel cancels them. */
  run(request: RunRequest): Promise<RunOutcome> {
    return this.#queue.add(request);
  }

  /** Removes a waiting cell from the queue. */
  skip(cell: string): void {
    this.#queue.skip(cell);
  }

  async #run(cell: string, code: string, by: string | undefined): Promise<boolean> {
    const started = this.start();
    const begun = serverTime();
    let execution: Execution | undefined;
    let ran: RanCode = { id: cell, source: code, ok: false };
    try {
      const kernel = await started;
      const reply = await kernel.execute(
        code,
        (request) => {
          const run = { source: code, count: null, files: {}, writes: false, isNew: true } as const;
          execution = { outputs: this.#collector.open(request), by, run };
          this.#executions.set(cell, execution);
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
        execution.run = { ...execution.run, count, files, writes: reply["writes"] === true };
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
      this.#showChanges(cell);
      this.#current = undefined;
      if (execution !== undefined) {
        const event = this.#shownEvent(cell, execution);
        const results = new Map(this.#shownSince(begun).map((one) => [one.cell, one.result]));
        if (by !== undefined) this.#onRun(by, ran, results);
        this.#emit(event);
      }
      this.#emit({ cell, is: "finished", ran });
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
    this.#queue.cancelWaiting();
    this.#emit({ kernel: "ended", why });
  }

  #handleMessage(message: WireMessage): void {
    this.#collector.take(message);
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#showChanges();
    }, UPDATE_INTERVAL_MS);
  }

  /** Sends the outputs that have changed. A cell can update a display of another cell, so all cells are checked. */
  #showChanges(except?: string): void {
    for (const [cell, execution] of this.#executions) {
      const now = execution.outputs.outputs;
      const before = execution.shown?.outputs ?? [];
      const isSame = now.length === before.length && now.every((output, i) => output === before[i]);
      if (!isSame && cell !== except) this.#emit(this.#shownEvent(cell, execution));
    }
  }

  /** Returns the event for a cell's present outputs, and remembers it for pages that catch up. */
  #shownEvent(cell: string, execution: Execution): ShownEvent {
    const outputs = [...execution.outputs.outputs];
    const isPartial = cell === this.#current;
    const lasting = withoutProgress(outputs);
    const { by } = this.#executions.get(this.#current ?? cell) ?? execution;
    const html = outputsHtml(isPartial ? outputs : lasting, lasting);
    const result = resultOf(execution.run, lasting);
    const event = { cell, is: "shown", html, result, isPartial, by, at: serverTime() } as const;
    execution.shown = { event, outputs };
    return event;
  }

  /** Interrupts the running cell and cancels the queued ones. Returns false if the cell is still running. */
  async stop(): Promise<boolean> {
    const isStillRunning = this.#queue.stop();
    for (let i = 0; i < MAX_INTERRUPTS && isStillRunning(); i++) {
      (await this.#kernel)?.interrupt();
      await new Promise((resolve) => setTimeout(resolve, INTERRUPT_RETRY_MS));
    }
    return !isStillRunning();
  }

  /** Kills the kernel, discarding its variables, and starts a new one. */
  async restart(): Promise<void> {
    this.#queue.stop();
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

  /** Stops the kernel for good. */
  end(): Promise<void> {
    this.#ending ??= this.#shutDown();
    return this.#ending;
  }

  async #shutDown(): Promise<void> {
    clearTimeout(this.#timer);
    this.#queue.cancelWaiting();
    this.#inputs.end();
    const kernel = await this.#kernel?.catch(() => undefined);
    this.#kernel = undefined;
    await kernel?.shutdown();
  }
}

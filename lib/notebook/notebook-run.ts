/**
 * Runs a notebook from top to bottom on a fresh kernel, without Python or Jupyter.
 *
 * The working directory is the project root (`projectRoot`), so relative paths such as `data/rtt/x.csv` work
 * from any notebook. A notebook outside any project runs in its own folder.
 *
 * All cells are type-checked first, and none runs if one has a type error. An unedited shipped notebook is not.
 *
 * A run stops at the first error output, late exception, cell timeout, or kernel crash. It keeps the outputs
 * so far and clears those of later cells. A failed run never overwrites the last successful output file (see
 * `failedFile`).
 */

import { dirname, parse, relative, resolve } from "node:path";
import { checkKeys } from "../core/errors.ts";
import { FILE_FORMATS } from "../core/file-format.ts";
import { checkNumber } from "../core/settings/parameters.ts";
import { type FileSource, sourceEnvironment } from "../files/file-source.ts";
import { checksumBeforeReading, removeIfUnedited, saveDocument, saveFile } from "../files/output-folder.ts";
import { type CellOutputs, OutputCollector, withoutProgress } from "./cell-outputs.ts";
import { isChecked } from "./compiler/checked-notebooks.ts";
import { type CellFailure, errorContent, type FailureLines } from "./kernel/cell-failure.ts";
import { KernelClient, KernelDied } from "./kernel/client.ts";
import {
  type Cell,
  type CodeCell,
  type ErrorOutput,
  joined,
  type Notebook,
  notebookSource,
  notebookText,
  readNotebook,
} from "./notebook-file.ts";
import { injectParameters, type ParameterValue, resultNames } from "./notebook-parameters.ts";
import { type FileUse, withFiles, withMark } from "./out-of-date.ts";
import { projectRoot } from "./project-root.ts";
import { FALSE_CLAIM, withoutSpareLayouts } from "./summary-outputs.ts";

export interface NotebookProgress {
  /** 1-based index among the non-empty code cells, as in `In [1]`. */
  readonly index: number;
  readonly total: number;
  readonly id: string;
  readonly state: "started" | "printed" | "finished";
  /** Seconds since the run started. */
  readonly elapsed: number;
  /**
   * For `printed`, the cell's latest line of output or the text of an updated display. For `finished`, all of
   * the cell's stdout.
   */
  readonly text?: string;
  /** True if `text` announces that a study will take more than a minute. */
  readonly isNotice?: true;
}

export interface RunOptions {
  /** Values for the cell tagged `parameters`. Strings are parsed according to the declared type. */
  readonly parameters?: Readonly<Record<string, ParameterValue>>;
  /**
   * Path for the executed notebook. A failed run is written to `*.failed.ipynb` instead. By default, nothing
   * is written.
   */
  readonly output?: string;
  /** Timeout per cell, in seconds. Defaults to 600. */
  readonly cellTimeout?: number;
  /** Seconds to wait after the last cell for late exceptions, measured in the kernel. Defaults to 0.3. */
  readonly grace?: number;
  /**
   * Aborting this signal interrupts the running cell. The kernel is killed if the cell does not stop within 3
   * s.
   */
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: NotebookProgress) => void;
  /** Extra environment variables for the kernel. */
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Whether to record parameters and timings in the notebook's metadata, as papermill does. Defaults to true.
   */
  readonly record?: boolean;
}

const RUN_KEYS = [
  "parameters",
  "output",
  "cellTimeout",
  "grace",
  "signal",
  "onProgress",
  "environment",
  "record",
];

export interface CellRun {
  readonly index: number;
  readonly id: string;
  readonly ok: boolean;
  readonly seconds: number;
}

/**
 * The cell at which a run failed. `ename` is the error's name, `Timeout`, `KernelDied`, `Interrupted`, or
 * `FalseClaim`.
 */
export interface FailedCell extends FailureLines {
  readonly index: number;
  readonly id: string;
  readonly ename: string;
  readonly evalue: string;
  readonly traceback: readonly string[];
}

export interface NotebookRun {
  /** The executed notebook. */
  readonly notebook: Notebook;
  readonly ok: boolean;
  readonly failedCell?: FailedCell;
  /** True if the run's signal was aborted. */
  readonly interrupted: boolean;
  readonly seconds: number;
  readonly started: string;
  readonly ended: string;
  /** The parsed parameter values. Quantities are in SI units. */
  readonly parameters: Readonly<Record<string, ParameterValue>>;
  /**
   * The numbers, strings, and booleans declared in the cell tagged `results`. An object contributes its
   * numeric fields as `name_field`. Empty if there is no such cell or a cell failed.
   */
  readonly results: Readonly<Record<string, ParameterValue>>;
  /** The kernel's working directory. */
  readonly folder: string;
  readonly cells: readonly CellRun[];
}

const DEFAULT_CELL_SECONDS = 600;
/** Node's timers overflow after 24.8 days and then fire immediately. */
const MAX_SECONDS = 2_000_000;
/** Time that an interrupted cell has to stop before the kernel is killed. */
const INTERRUPT_SECONDS = 3;

/** Returns the output path for a failed run, such as `run.failed.ipynb` for `run.ipynb`. */
export function failedFile(path: string): string {
  const { ext } = parse(path);
  return `${path.slice(0, path.length - ext.length)}.failed${ext}`;
}

/**
 * Runs a notebook from top to bottom on a fresh Protolab kernel.
 *
 * @returns the run, even if a cell failed; check `ok`
 * @throws DataError if the file is not a valid notebook
 * @throws UsageError or DomainError for invalid parameters
 */
export async function runNotebook(path: string, options: RunOptions = {}): Promise<NotebookRun> {
  checkKeys("runNotebook", "option", options, RUN_KEYS);
  const time = {
    dimension: "time",
    above: 0,
    max: MAX_SECONDS,
    meaning: "timeout per cell, in seconds",
  } as const;
  checkNumber("runNotebook", "cellTimeout", options.cellTimeout ?? DEFAULT_CELL_SECONDS, time);
  const read = checksumBeforeReading(path);
  const stored = readNotebook(path);
  const { notebook, values } = injectParameters(stored, options.parameters ?? {}, path);
  const folder = projectRoot(dirname(resolve(path)));
  const source = notebookSource(path, stored);
  const run = new Run(notebook, source, options, resultNames(notebook, path));
  const failed = await run.execute(isChecked(stored, options.parameters));
  const { started, ended, seconds } = run.times();
  const executed = run.executed();
  const output =
    options.output === undefined || failed === undefined ? options.output : failedFile(options.output);
  const copy =
    options.record === false
      ? executed
      : {
          ...executed,
          metadata: {
            ...executed.metadata,
            papermill: {
              input_path: relative(folder, resolve(path)),
              ...(output === undefined ? {} : { output_path: relative(folder, resolve(output)) }),
              parameters: values,
              start_time: started,
              end_time: ended,
              duration: seconds,
              exception: failed !== undefined,
            },
          },
        };
  if (output !== undefined && resolve(output) === resolve(path))
    saveDocument(path, notebookText(withoutSpareLayouts(copy)), read);
  else if (output !== undefined)
    saveFile(output, notebookText(withoutSpareLayouts(copy)), undefined, { source });
  if (options.output !== undefined && failed === undefined) removeIfUnedited(failedFile(options.output));
  return {
    notebook: copy,
    ok: failed === undefined,
    ...(failed === undefined ? {} : { failedCell: failed }),
    interrupted: options.signal?.aborted ?? false,
    seconds,
    started,
    ended,
    parameters: values,
    results: run.results,
    folder,
    cells: run.cells,
  };
}

/** The state of one notebook execution. */
class Run {
  readonly cells: CellRun[] = [];
  results: NotebookRun["results"] = {};
  readonly #resultVariables: readonly string[];
  readonly #notebook: Notebook;
  readonly #source: FileSource;
  readonly #options: RunOptions;
  readonly #collector = new OutputCollector();
  readonly #done = new Map<string, { readonly index: number; readonly outputs: CellOutputs }>();
  readonly #counts = new Map<string, number>();
  readonly #files = new Map<string, FileUse>();
  readonly #started = new Date();
  readonly #clock = performance.now();

  constructor(
    notebook: Notebook,
    source: FileSource,
    options: RunOptions,
    resultVariables: readonly string[],
  ) {
    this.#resultVariables = resultVariables;
    this.#notebook = notebook;
    this.#source = source;
    this.#options = options;
  }

  /** @param isChecked whether the cells' types are known to be correct */
  async execute(isChecked: boolean): Promise<FailedCell | undefined> {
    const todo = this.#notebook.cells.filter(
      (cell): cell is CodeCell => cell.cell_type === "code" && joined(cell.source).trim() !== "",
    );
    const { environment } = this.#options;
    const kernel = await KernelClient.start({
      folder: dirname(resolve(this.#source.path)),
      environment: { PROTOLAB_LIVE_CHARTS: "off", ...sourceEnvironment(this.#source), ...environment },
    });
    kernel.onMessage = this.#collector.take;
    try {
      const illTyped = await this.#check(kernel, todo, isChecked);
      if (illTyped !== undefined) return illTyped;
      for (const [i, cell] of todo.entries()) {
        if (this.#options.signal?.aborted === true) return interrupted(i + 1, cell.id);
        const failed = await this.#cell(kernel, cell, i + 1, todo.length);
        if (failed !== undefined) return failed;
      }
      if (this.#resultVariables.length > 0) this.results = await readResults(kernel, this.#resultVariables);
      await this.#settle(kernel);
      return this.#lateFailure() ?? this.#falseClaims();
    } finally {
      await kernel.shutdown();
    }
  }

  /** Returns one failure that lists all false claims, at the cell of the first. */
  #falseClaims(): FailedCell | undefined {
    const all = [...this.#done].flatMap(([id, { index, outputs }]) =>
      printedBy(outputs.outputs)
        .split("\n")
        .flatMap((line) => (line.startsWith(FALSE_CLAIM) ? [{ index, id, line }] : [])),
    );
    if (all.length === 0) return undefined;
    const evalue = `all cells ran, but ${all.length === 1 ? "this claim does" : "these claims do"} not hold: ${all.map(({ line }) => line.slice(FALSE_CLAIM.length)).join("; ")}`;
    return { index: all[0].index, id: all[0].id, ename: "FalseClaim", evalue, traceback: [] };
  }

  /** Type-checks all cells, and returns the first one with an error. */
  async #check(
    kernel: KernelClient,
    cells: readonly CodeCell[],
    isChecked: boolean,
  ): Promise<FailedCell | undefined> {
    // Kill the kernel instead of interrupting it, because the compiler cannot be interrupted. No cell has run
    // yet, so no work is lost.
    const kill = (): void => kernel.kill();
    this.#options.signal?.addEventListener("abort", kill);
    // Ignore errors here. If the kernel crashes, the crash is reported when the first cell runs.
    const reply = await kernel
      .request("expect_request", { cells: cells.map(({ source }) => joined(source)), isChecked })
      .catch(() => undefined);
    this.#options.signal?.removeEventListener("abort", kill);
    if (reply?.["failure"] === undefined) return undefined;
    const { at, ...failure } = reply["failure"] as CellFailure & { readonly at: number };
    const index = at + 1;
    const { id } = cells[at];
    const outputs = this.#collector.open(id);
    outputs.add({ output_type: "error", ...errorContent(failure) });
    this.#done.set(id, { index, outputs });
    this.cells.push({ index, id, ok: false, seconds: 0 });
    return { index, id, ...failure };
  }

  /** Waits for late exceptions. If the kernel crashes or hangs meanwhile, the last cell fails. */
  async #settle(kernel: KernelClient): Promise<void> {
    const limits = new CellLimits(kernel, this.#options);
    try {
      await kernel.settle(this.#options.grace ?? 0.3);
    } catch (error) {
      if (!(error instanceof KernelDied)) throw error;
      const last = [...this.#done.values()].at(-1);
      last?.outputs.add(limits.failure() ?? errorOutput("KernelDied", error.message));
    } finally {
      limits.end();
    }
  }

  times(): { readonly started: string; readonly ended: string; readonly seconds: number } {
    const seconds = Number(this.#elapsed().toFixed(3));
    const started = this.#started.toISOString();
    return { started, ended: new Date(this.#started.getTime() + seconds * 1000).toISOString(), seconds };
  }

  /** Returns the notebook with this run's outputs. Cells that were not reached have none. */
  executed(): Notebook {
    const cells = this.#notebook.cells.map((cell): Cell => {
      if (cell.cell_type !== "code") return cell;
      const outputs = this.#done.get(cell.id)?.outputs.outputs ?? [];
      const execution_count = this.#counts.get(cell.id) ?? null;
      const ran = withFiles(withMark(cell, false), this.#files.get(cell.id));
      return { ...ran, outputs: withoutProgress(outputs), execution_count };
    });
    const { metadata } = this.#notebook;
    const own = { ...(metadata["protolab"] as object | undefined), format: FILE_FORMATS.notebook };
    return { ...this.#notebook, metadata: { ...metadata, protolab: own }, cells };
  }

  #elapsed(): number {
    return (performance.now() - this.#clock) / 1000;
  }

  async #cell(
    kernel: KernelClient,
    cell: CodeCell,
    index: number,
    total: number,
  ): Promise<FailedCell | undefined> {
    const report = (state: NotebookProgress["state"], text?: string, isNotice?: true): void => {
      const progress = {
        index,
        total,
        id: cell.id,
        state,
        elapsed: this.#elapsed(),
        ...(isNotice && { isNotice }),
      };
      this.#options.onProgress?.(text === undefined ? progress : { ...progress, text });
    };
    const begin = performance.now();
    const limits = new CellLimits(kernel, this.#options);
    report("started");
    this.#collector.onText = (text) => report("printed", text);
    this.#collector.onNotice = (text) => report("printed", text, true);
    let outputs: CellOutputs | undefined;
    let died: KernelDied | undefined;
    let lines: FailureLines = {};
    try {
      const reply = await kernel.execute(joined(cell.source), (request) => {
        outputs = this.#collector.open(request);
        this.#done.set(cell.id, { index, outputs });
      });
      if (typeof reply["execution_count"] === "number") this.#counts.set(cell.id, reply["execution_count"]);
      this.#files.set(cell.id, reply);
      const { line, thrownAt }: FailureLines = reply;
      lines = { ...(line && { line }), ...(thrownAt && { thrownAt }) };
    } catch (error) {
      if (!(error instanceof KernelDied)) throw error;
      died = error;
    } finally {
      limits.end();
    }
    this.#collector.onText = () => {};
    const ended =
      limits.failure() ?? (died === undefined ? undefined : errorOutput("KernelDied", died.message));
    if (ended !== undefined && outputs?.failure() === undefined) outputs?.add(ended);
    const failed = this.#lateFailure();
    this.cells.push({
      index,
      id: cell.id,
      ok: failed === undefined,
      seconds: Number(((performance.now() - begin) / 1000).toFixed(3)),
    });
    report("finished", outputs === undefined ? "" : printedBy(outputs.outputs));
    return failed?.id === cell.id ? { ...failed, ...lines } : failed;
  }

  /**
   * Returns the first failed cell. Checks all cells, because a cell that succeeded may have thrown
   * asynchronously since it finished.
   */
  #lateFailure(): FailedCell | undefined {
    for (const [id, { index, outputs }] of this.#done) {
      const failure = outputs.failure();
      if (failure === undefined) continue;
      const { ename, evalue, traceback } = failure;
      return { index, id, ename, evalue, traceback };
    }
    return undefined;
  }
}

/** Reads the values of variables from the kernel without adding output to the notebook. */
async function readResults(kernel: KernelClient, names: readonly string[]): Promise<NotebookRun["results"]> {
  const collect = kernel.onMessage;
  let printed = "";
  kernel.onMessage = (message) => {
    if (message.header.msg_type === "stream") printed += String(message.content["text"]);
    else collect(message);
  };
  const code = `console.log(JSON.stringify({ ${names.map((name) => `${name}: ${name}`).join(", ")} }))`;
  try {
    await kernel.request("execute_request", { code, silent: false, store_history: false });
  } finally {
    kernel.onMessage = collect;
  }
  const found = /^\{.*\}$/m.exec(printed)?.[0];
  if (found === undefined) return {};
  const plain = (value: unknown): value is ParameterValue =>
    ["number", "string", "boolean"].includes(typeof value);
  const entries = Object.entries(JSON.parse(found) as Record<string, unknown>).flatMap(([name, value]) => {
    if (plain(value)) return [[name, value] as const];
    const fields = Object.entries((value ?? {}) as object).filter(([, field]) => typeof field === "number");
    return Array.isArray(value)
      ? []
      : fields.map(([field, number]) => [`${name}_${field}`, number as number] as const);
  });
  return Object.fromEntries(entries);
}

/** Returns everything that a cell wrote to stdout. */
export function printedBy(outputs: CodeCell["outputs"]): string {
  return outputs
    .map((output) => (output.output_type === "stream" && output.name === "stdout" ? joined(output.text) : ""))
    .join("");
}

/** Stops a cell when it times out or when the run's signal aborts. */
class CellLimits {
  readonly #signal: AbortSignal | undefined;
  readonly #seconds: number;
  readonly #timer: NodeJS.Timeout;
  readonly #onAbort: () => void;
  #killTimer: NodeJS.Timeout | undefined;
  #retryTimer: NodeJS.Timeout | undefined;
  #timedOut = false;

  constructor(kernel: KernelClient, { cellTimeout = DEFAULT_CELL_SECONDS, signal }: RunOptions) {
    this.#seconds = cellTimeout;
    this.#signal = signal;
    this.#timer = setTimeout(() => {
      this.#timedOut = true;
      kernel.kill();
    }, cellTimeout * 1000);
    this.#onAbort = () => {
      kernel.interrupt();
      // Repeat the interrupt, because Node drops a signal that arrives just as the cell starts to await.
      this.#retryTimer = setInterval(() => kernel.interrupt(), INTERRUPT_SECONDS * 200);
      this.#killTimer = setTimeout(() => kernel.kill(), INTERRUPT_SECONDS * 1000);
    };
    signal?.addEventListener("abort", this.#onAbort);
  }

  end(): void {
    clearTimeout(this.#timer);
    clearTimeout(this.#killTimer);
    clearInterval(this.#retryTimer);
    this.#signal?.removeEventListener("abort", this.#onAbort);
  }

  failure(): ErrorOutput | undefined {
    if (this.#timedOut) return errorOutput("Timeout", `the cell timed out after ${this.#seconds} s`);
    return this.#signal?.aborted === true ? errorOutput("Interrupted", "the run was interrupted") : undefined;
  }
}

function errorOutput(ename: string, evalue: string): ErrorOutput {
  return { output_type: "error", ename, evalue, traceback: [`${ename}: ${evalue}`] };
}

function interrupted(index: number, id: string): FailedCell {
  const { ename, evalue, traceback } = errorOutput("Interrupted", "the run was interrupted");
  return { index, id, ename, evalue, traceback };
}

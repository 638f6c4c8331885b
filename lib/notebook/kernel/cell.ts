/** Runs cells on tslab's executor and captures their output, displays, result, and errors. */

import { AsyncLocalStorage } from "node:async_hooks";
import { format } from "node:util";
import { warnOfTextComparisons } from "../../measure/planning/text-comparisons.ts";
import { CellCompiler, type Compilation } from "../compiler/cell-compiler.ts";
import { packageAdvice } from "../compiler/habits.ts";
import { ImportedFiles } from "../compiler/imported-files.ts";
import { loadTslab, type TslabParts } from "../compiler/tslab-parts.ts";
import { shareVariables } from "../compiler/variables.ts";
import { asMimeBundle, type MimeBundle } from "../mime.ts";
import { withPlotlyPage } from "../report/figures.ts";
import {
  type CellFailure,
  compileFailure,
  type Diagnostic,
  describeThrown,
  errorContent,
  readableStack,
  withHints,
} from "./cell-failure.ts";
import { CellFrames, frameText, STACK_DEPTH } from "./cell-frames.ts";
import { CellInputs } from "./cell-inputs.ts";
import { type CellContext, CellStreams } from "./cell-streams.ts";
import { SHARED } from "./control.ts";
import { enclosingCall, namesInResult } from "./enclosing-call.ts";
import type { WireContent } from "./jupyter-wire.ts";
import { inEquations, modelHelp } from "./model-help.ts";
import { charactersBefore, unitsBefore } from "./positions.ts";
import { documentedAt, withinQuotes } from "./quoted-names.ts";
import { besideNotebook, watchLookups, watchReads } from "./read-files.ts";
import { Interrupted, interruptHelpers, type OwningCell, stopControl } from "./stop.ts";

type Converter = import("tslab/dist/converter.js").Converter;
type Executor = import("tslab/dist/executor.js").Executor;

/** Per-cell state that async callbacks can still reach after the cell has finished. */
interface StartedCell extends OwningCell {
  readonly context: CellContext;
  readonly inputs: CellInputs;
}

const NO_CELL: Compilation = {
  cell: {
    code: "",
    lastLine: 1,
    endsInAssignment: false,
    awaitsAtTop: false,
    importsFiles: false,
    disposables: [],
    column: (_, column) => column,
  },
  result: { diagnostics: [] },
};

/** Runs cells sequentially in one JavaScript context. */
export class CellRunner {
  readonly #tslab: TslabParts = loadTslab();
  readonly #compiler: CellCompiler;
  readonly #executor: Executor;
  #streams: CellStreams | undefined;
  #context: CellContext | undefined;
  readonly #owningCell = new AsyncLocalStorage<StartedCell>();
  readonly #folder: string;
  readonly #notebookFolder: string;
  readonly #frames = new CellFrames();
  #inputs = new CellInputs();
  readonly #shared: Int32Array;
  #stop: AbortController | undefined;
  /** Type declarations accumulated from earlier cells. */
  #declarations = "";
  #compiled = NO_CELL;
  #source = "";
  #interrupted = false;
  #problems: Problem[] = [];
  #pending: Promise<void> | undefined;

  /**
   * @param folder the working directory
   * @param notebookFolder the folder from which relative imports are resolved
   * @param shared flags shared with the control thread; see `SHARED`
   */
  constructor(folder: string, notebookFolder: string, shared: Int32Array) {
    this.#shared = shared;
    this.#folder = folder;
    this.#notebookFolder = notebookFolder;
    const imported = new ImportedFiles(folder, notebookFolder);
    this.#compiler = new CellCompiler(this.#tslab, folder, (specifier) => imported.prefixOf(specifier));
    const node: Converter = {
      convert: () => this.#runnable(),
      inspect: (...given) => this.#compiler.inspect(...given),
      complete: (...given) => this.#compiler.converter().complete(...given),
      addModule: (...given) => this.#compiler.addModule(...given),
      close: () => this.#compiler.close(),
    };
    const converters = { node, browser: node, close: () => node.close() };
    this.#executor = this.#tslab.executor.createExecutor(folder, converters, {
      log: (value: unknown) => this.#showResult(value),
      error: (...values: unknown[]) => this.#problems.push(readProblem(values)),
    });
    shareVariables();
    Error.stackTraceLimit = STACK_DEPTH;
    const inputs = (): CellInputs | undefined => this.#owningCell.getStore()?.inputs;
    Object.assign(
      cellScope(),
      interruptHelpers(this.#owningCell, shared, (thrown) => this.#frames.noteAwait(thrown)),
      {
        require: imported.track(cellScope().require, (path, state) => inputs()?.imported.set(path, state)),
      },
    );
    watchReads(
      (path) => {
        imported.noteRead(path);
        inputs()?.noteRead(path);
      },
      (path) => {
        imported.noteRead(path);
        this.#inputs.sought.add(path);
      },
      (path) => this.#inputs.written.add(path),
    );
    watchLookups((path) => this.#inputs.lookedUp.add(path));
  }

  /** The JavaScript that the last cell compiled to. Empty if it did not compile. */
  get javascript(): string {
    return this.#compiled.result.output ?? "";
  }

  /** Returns the files that the last cell read or imported, and whether it wrote any. */
  fileUse(): ReturnType<CellInputs["use"]> {
    return this.#inputs.use(this.#folder);
  }

  /**
   * Type-checks the upcoming cells without running them. Returns the first failure and its cell's index.
   *
   * @param isChecked whether their types are known to be correct, so that they are only compiled
   */
  check(cells: readonly string[], isChecked: boolean): (CellFailure & { readonly at: number }) | undefined {
    if (isChecked) this.#compiler.skipTypes();
    let failed: ReturnType<CellCompiler["check"]>;
    try {
      failed = this.#compiler.check(this.#declarations, cells);
    } catch {
      // tslab threw an exception. The same exception will occur when the cell runs, and it will be reported
      // then.
      this.#compiler.close();
    }
    if (failed === undefined) return undefined;
    const { at, result } = failed;
    const messages = result.diagnostics.map(({ fileName = "", start, messageText }) => ({
      file: fileName,
      line: start.line + 1,
      column: start.character + 1,
      message: messageText,
    }));
    return { at, ...compileFailure(messages, cells[at], failed) };
  }

  /** Runs one cell. Resolves to its failure, or to `undefined` if it succeeded. */
  async run(code: string, context: CellContext): Promise<CellFailure | undefined> {
    this.#streams?.flush();
    this.#source = code;
    this.#compiled = NO_CELL;
    this.#context = context;
    this.#problems = [];
    this.#pending = undefined;
    this.#interrupted = false;
    this.#shared.fill(0, 0, SHARED.closed);
    const stop = stopControl();
    this.#stop = stop;
    const streams = new CellStreams(context);
    this.#streams = streams;
    // As in IPython, later output from a timer is attributed to the most recent cell.
    process.stdout.write = streams.writer("stdout");
    process.stderr.write = streams.writer("stderr");
    this.#tslab.jupyter.lastWriteDisplayData = (display, update) => {
      streams.flush();
      const { data, metadata = {}, transient = {} } = display;
      context.publish(update ? "update_display_data" : "display_data", {
        data: withPlotlyPage(data),
        metadata,
        transient,
      });
    };
    const { cells = [] } = cellScope();
    cellScope().running = { id: context.id, code };
    // Evict the previous cell's JSON imports, so that they are read from disk again.
    for (const file of this.#inputs.read.keys()) delete cellScope().require.cache[file];
    this.#inputs = new CellInputs();
    let earlier: readonly unknown[] = [];
    let ok = false;
    try {
      this.#compiled = this.#compiler.compile(this.#declarations, code);
      const { cell } = this.#compiled;
      // A cell that is rerun moves to the end of the list. See `runs/code/source-places.ts`.
      const ran = { name: `cell ${context.count}`, code: cell.code, javascript: this.javascript };
      cellScope().cells = [...cells.filter((other) => other.code !== ran.code), ran];
      if ([...cells, ran].some((one) => one.code.includes("scenario(")))
        warnOfTextComparisons(code, (_, isOfPoint) => isOfPoint);
      earlier = cell.disposables.map((name) => cellScope().exports[name]);
      const started = { context, signal: stop.signal, inputs: this.#inputs };
      ok = await this.#owningCell.run(started, () => this.#execute(stop.signal));
      await this.#pending;
    } catch (error) {
      // tslab threw, or the cell was interrupted before it started. Fail the cell, but keep the kernel running.
      this.#problems.push({ thrown: error });
    }
    // A cell that failed to compile declared nothing, so remove it from the list.
    if (this.#problems.some((problem) => "message" in problem)) cellScope().cells = cells;
    this.#dispose(earlier);
    this.#stop = undefined;
    this.#shared.fill(0, 0, SHARED.closed);
    streams.flush();
    return ok && this.#problems.length === 0 ? undefined : this.#failure();
  }

  /**
   * Evaluates an expression and returns its display data or its error. It is not recorded as a cell that ran.
   */
  async evaluate(expression: string, { count, publish }: CellContext): Promise<WireContent> {
    const { cells = [] } = cellScope();
    let value: WireContent = { data: { "text/plain": "undefined" }, metadata: {} };
    const failure = await this.run(`(${expression}\n)`, {
      count,
      publish: (type, content) => {
        if (type !== "execute_result") publish(type, content);
        else value = { data: content["data"], metadata: content["metadata"] };
      },
    });
    cellScope().cells = cells;
    return failure === undefined ? { status: "ok", ...value } : { status: "error", ...errorContent(failure) };
  }

  /**
   * Loads the compiled cell's packages, and runs it.
   *
   * Interrupts take effect only between these steps. A module that is interrupted while loading stays half
   * initialized, and every later import of it would fail.
   */
  async #execute(signal: AbortSignal): Promise<boolean> {
    const { cell, result } = this.#compiled;
    for (const name of importedPackages(result.output ?? "")) {
      await drainSignals();
      signal.throwIfAborted();
      try {
        cellScope().require(name);
      } catch (error) {
        // The cell's own import will fail too and report the error.
        const isMissing = (error as NodeJS.ErrnoException | undefined)?.code === "MODULE_NOT_FOUND";
        const hint = packageAdvice(name, isMissing);
        if (hint !== undefined) this.#compiled = { ...this.#compiled, hints: [hint] };
      }
    }
    await drainSignals();
    signal.throwIfAborted();
    Atomics.store(this.#shared, SHARED.inCell, 1);
    // As in Python, a cell that throws keeps what it has defined, such as a finished simulation.
    this.#declarations = result.declOutput ?? this.#declarations;
    return this.#executor.execute(cell.code);
  }

  /** Returns the compiled cell as a script whose stack frames can be traced to its source. */
  #runnable(): Compilation["result"] {
    const { result } = this.#compiled;
    if (!result.output) return result;
    const cell = { count: this.#context?.count ?? 0, source: this.#source, lines: result.lines ?? [] };
    return { ...result, output: this.#frames.named(result.output, cell) };
  }

  /**
   * Disposes of the cell's top-level `using` declarations, skipping any that execution did not reach.
   *
   * @param earlier the values of those variables before the cell ran
   */
  #dispose(earlier: readonly unknown[]): void {
    const { exports } = cellScope();
    for (const [i, name] of this.#compiled.cell.disposables.entries()) {
      if (exports[name] === earlier[i]) continue;
      try {
        (exports[name] as Partial<Disposable> | undefined)?.[Symbol.dispose]?.();
      } catch (error) {
        this.#problems.push({ thrown: error });
      }
      delete exports[name];
    }
  }

  /**
   * Reports an exception that was thrown after its cell finished. The report goes to the stderr of the cell
   * that started the failing task. It starts with `kind`, by which the notebook runner recognizes it.
   */
  reportLateError(kind: "UncaughtException" | "UnhandledRejection", thrown: unknown): void {
    if (thrown instanceof Interrupted) return;
    const text = `${kind}: ${readableStack(thrown, this.#frames).join("\n")}\n`;
    const cell = this.#owningCell.getStore()?.context;
    if (cell === undefined || cell === this.#context) process.stderr.write(text);
    else cell.publish("stream", { name: "stderr", text });
  }

  /** Publishes any buffered output. */
  flush(): void {
    this.#streams?.flush();
  }

  /** Interrupts the running cell and aborts the work that it is awaiting. */
  interrupt(): void {
    if (this.#stop === undefined) return;
    this.#interrupted = true;
    this.#stop.abort(new Interrupted());
    this.#executor.interrupt();
  }

  close(): void {
    this.#executor.close();
  }

  info(): WireContent {
    const { tslab, typescript, node } = this.#tslab.versions;
    return {
      status: "ok",
      protocol_version: "5.3",
      implementation: "protolab",
      implementation_version: tslab,
      banner: `Protolab: TypeScript ${typescript} on Node ${node}`,
      help_links: [],
      language_info: {
        name: "typescript",
        version: typescript,
        mimetype: "text/typescript",
        file_extension: ".ts",
        // JupyterLab and the classic notebook use this for syntax highlighting.
        codemirror_mode: { mode: "typescript", name: "javascript", typescript: true },
      },
    };
  }

  isComplete(code: string): WireContent {
    const { completed, indent = "" } = this.#tslab.converter.isCompleteCode(code);
    return completed ? { status: "complete" } : { status: "incomplete", indent };
  }

  /**
   * @param cursor offset in Unicode code points, as in all Jupyter messages, rather than in UTF-16 code units
   */
  inspect(code: string, cursor: number): WireContent {
    const at = unitsBefore(code, cursor);
    const model = modelHelp(code, at, cellScope().exports);
    if (model !== undefined)
      return { status: "ok", found: true, data: { "text/plain": model }, metadata: {} };
    const info =
      this.#executor.inspect(code, at) ??
      this.#executor.inspect(...documentedAt(code, at)) ??
      this.#executor.inspect(code, enclosingCall(code, at)?.nameAt ?? at);
    if (!info) return { status: "ok", found: false, data: {}, metadata: {} };
    // The documentation comes first, because a generic signature can fill the whole tooltip.
    const { displayParts, ...documentation } = info;
    const parts = [documentation, { displayParts }].map((part) =>
      this.#tslab.inspect.printQuickInfo(part).trim(),
    );
    return { status: "ok", found: true, data: { "text/plain": parts.join("\n\n").trim() }, metadata: {} };
  }

  complete(code: string, cursor: number): WireContent {
    const position = unitsBefore(code, cursor);
    const { start, end, candidates } =
      inEquations(code, position) ??
      withinQuotes(
        code,
        position,
        (closed) => this.#executor.complete(closed, position),
        (names) => namesInResult(names, enclosingCall(code, position) ?? {}, cellScope().exports),
      );
    const [cursor_start, cursor_end] = [start, end].map((at) => charactersBefore(code, at));
    return { status: "ok", cursor_start, cursor_end, matches: candidates, metadata: {} };
  }

  /**
   * Publishes the value of a cell's last expression, as rich output if the value supports it and otherwise as
   * text.
   */
  #showResult(value: unknown): void {
    const context = this.#context;
    if (context === undefined || this.#compiled.cell.endsInAssignment) return;
    const publish = (data: MimeBundle): void => {
      if (Object.keys(data).length === 0) return;
      this.#streams?.flush();
      context.publish("execute_result", {
        execution_count: context.count,
        data: withPlotlyPage(data),
        metadata: {},
      });
    };
    const show = async (): Promise<void> => {
      const bundle = asMimeBundle(value) ?? { "text/plain": format(value) };
      publish(bundle instanceof Promise ? await bundle : bundle);
    };
    this.#pending = show().catch(
      (thrown: unknown) => void this.#problems.push({ thrown, isOfDisplay: true }),
    );
  }

  #failure(): CellFailure {
    if (this.#interrupted || this.#problems.some(isSignalInterrupt))
      return { ename: "Interrupted", evalue: "the cell was interrupted", traceback: ["Interrupted"] };
    const thrown = this.#problems.find((problem) => "thrown" in problem);
    if (thrown !== undefined && "thrown" in thrown) {
      const paths = besideNotebook(
        [...this.#inputs.read.keys(), ...this.#inputs.sought],
        this.#folder,
        this.#notebookFolder,
      );
      return withHints(this.#describe(thrown), { hints: [...paths, ...(this.#compiled.hints ?? [])] });
    }
    const messages = this.#problems.filter((problem): problem is Diagnostic => "message" in problem);
    return compileFailure(messages, this.#source, this.#compiled);
  }

  #describe({ thrown, isOfDisplay }: Thrown): CellFailure {
    const cell = this.#context?.count ?? 0;
    const failure = describeThrown(thrown, this.#frames, cell);
    if (!isOfDisplay) return failure;
    // The value is displayed after the cell has returned, so the stack lacks its last statement.
    const line = this.#compiled.cell.lastLine;
    const frame = frameText({ cell, line }, this.#source.split("\n")[line - 1]);
    return { line, ...failure, traceback: [...failure.traceback, ...frame.split("\n")] };
  }
}

/** Returns the global from which tslab's cells get `exports` and `require`. */
function cellScope(): CellScope {
  return (globalThis as unknown as { __tslab__: CellScope }).__tslab__;
}

interface CellScope {
  /** The cells that have run, in execution order. */
  cells?: readonly { readonly name: string; readonly code: string; readonly javascript: string }[];
  /** Tells the registry of protocols whether a cell is being rerun. */
  running?: { readonly id: string | undefined; readonly code: string };
  readonly require: NodeJS.Require;
  readonly exports: Record<string, unknown>;
}

/** Returns the packages that a compiled cell imports at the top level. */
function importedPackages(javascript: string): string[] {
  const imports = /^(?:const [\w$]+ = )?(?:__import\w+\()?require\("([^"\\./][^"\\]*)"\)/gm;
  return [...javascript.matchAll(imports)].map((found) => found[1]!);
}

/**
 * Waits two event loop iterations, so that any signal received while the thread was busy has been handled.
 */
async function drainSignals(): Promise<void> {
  for (let turn = 0; turn < 2; turn++) await new Promise((resolve) => setImmediate(resolve));
}

interface Thrown {
  readonly thrown: unknown;
  /** True if displaying the cell's value threw it. */
  readonly isOfDisplay?: true;
}
type Problem = Thrown | Diagnostic;

/**
 * Parses a `console.error` call from tslab: either one thrown value, or a format string and four diagnostic
 * fields.
 */
function readProblem(values: readonly unknown[]): Problem {
  if (values.length < 5) return { thrown: values[0] };
  const [, file, line, column, message] = values;
  return { file: String(file).trim(), line: Number(line), column: Number(column), message: String(message) };
}

function isSignalInterrupt(problem: Problem): boolean {
  const code = "thrown" in problem ? (problem.thrown as NodeJS.ErrnoException | null)?.code : undefined;
  return code === "ERR_SCRIPT_EXECUTION_INTERRUPTED";
}

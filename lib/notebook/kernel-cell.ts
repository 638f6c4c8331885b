/** Runs cells on tslab's executor and captures their output, displays, result, and errors. */
import { AsyncLocalStorage } from "node:async_hooks";
import { format } from "node:util";
import { type CellFailure, describeThrown, readableStack } from "./cell-failure.ts";
import { type PreparedCell, prepareCell } from "./cell-source.ts";
import { type CellContext, CellStreams } from "./cell-streams.ts";
import { CompiledCells } from "./compiled-cells.ts";
import type { WireContent } from "./jupyter-wire.ts";
import { SHARED } from "./kernel-control.ts";
import { Interrupted, interruptHelpers, type OwningCell, stopControl } from "./kernel-stop.ts";
import { shareVariables } from "./kernel-variables.ts";
import { asMimeBundle, type MimeBundle } from "./mime.ts";
import { charactersBefore, unitsBefore } from "./positions.ts";
import { statesOf, watchReads } from "./read-files.ts";
import { loadTslab, type TslabParts } from "./tslab-parts.ts";

type Converter = import("tslab/dist/converter.js").Converter;
type ConvertResult = import("tslab/dist/converter.js").ConvertResult;
type Executor = import("tslab/dist/executor.js").Executor;

/** Per-cell state that async callbacks can still reach after the cell has finished. */
interface StartedCell extends OwningCell {
  readonly context: CellContext;
  /** Paths of the files that the cell has read. */
  readonly files: Set<string>;
}

const NO_CELL: PreparedCell = {
  code: "",
  endsInAssignment: false,
  awaitsInLoop: false,
  disposables: [],
  column: (_, column) => column,
};

/** Runs cells sequentially in one JavaScript context. */
export class CellRunner {
  readonly #tslab: TslabParts = loadTslab();
  /**
   * The compiler. It is created on the first cache miss, because loading the standard types takes a second.
   */
  #converter: Converter | undefined;
  readonly #cache: CompiledCells;
  readonly #executor: Executor;
  #streams: CellStreams | undefined;
  #context: CellContext | undefined;
  readonly #owningCell = new AsyncLocalStorage<StartedCell>();
  readonly #folder: string;
  #files = new Set<string>();
  readonly #shared: Int32Array;
  #stop: AbortController | undefined;
  /** Type declarations accumulated from earlier cells. */
  #declarations = "";
  #compiled:
    | { readonly declarations: string; readonly code: string; readonly result: ConvertResult }
    | undefined;
  #source = "";
  #cell: PreparedCell = NO_CELL;
  #interrupted = false;
  #problems: Problem[] = [];
  #pending: Promise<void> | undefined;

  /** @param shared flags shared with the control thread; see `SHARED` */
  constructor(folder: string, shared: Int32Array) {
    this.#shared = shared;
    this.#folder = folder;
    this.#cache = new CompiledCells(folder);
    const node: Converter = {
      convert: (declarations, code) => this.#compile(declarations, code),
      inspect: (...given) => this.#compiler().inspect(...given),
      complete: (...given) => this.#compiler().complete(...given),
      addModule: (...given) => this.#compiler().addModule(...given),
      close: () => this.#converter?.close(),
    };
    const converters = { node, browser: node, close: () => node.close() };
    this.#executor = this.#tslab.executor.createExecutor(folder, converters, {
      log: (value: unknown) => this.#showResult(value),
      error: (...values: unknown[]) => this.#problems.push(readProblem(values)),
    });
    shareVariables();
    Object.assign(cellScope(), interruptHelpers(this.#owningCell, shared));
    watchReads((path) => this.#owningCell.getStore()?.files.add(path));
  }

  /** The JavaScript that the last cell compiled to. */
  get javascript(): string {
    return this.#compiled?.result.output ?? "";
  }

  /** Returns a fingerprint of each file that the last cell read. */
  filesRead(): Readonly<Record<string, string>> {
    return statesOf(this.#files, this.#folder);
  }

  /**
   * Starts the compiler now if any upcoming cell misses the cache, so that its startup is not counted in a
   * cell's time.
   */
  warmUp(cells: readonly string[]): void {
    let declarations: string | undefined = this.#declarations;
    for (const cell of cells) {
      declarations = this.#cache.find(declarations, cell)?.result.declOutput;
      if (declarations === undefined) return void this.#compiler();
    }
  }

  /** Runs one cell. Resolves to its failure, or to `undefined` if it succeeded. */
  async run(code: string, context: CellContext): Promise<CellFailure | undefined> {
    this.#streams?.flush();
    this.#source = code;
    this.#cell = this.#prepare(code);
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
      context.publish(update ? "update_display_data" : "display_data", { data, metadata, transient });
    };
    // A cell that is rerun moves to the end of the list. See `study/notebook-cells.ts`.
    const { cells = [] } = cellScope();
    const ran = { name: `cell ${context.count}`, code: this.#cell.code };
    cellScope().cells = [...cells.filter((cell) => cell.code !== ran.code), ran];
    const earlier = this.#cell.disposables.map((name) => cellScope().exports[name]);
    // Evict the previous cell's JSON imports, so that they are read from disk again.
    for (const file of this.#files) delete cellScope().require.cache[file];
    const files = new Set<string>();
    this.#files = files;
    let ok = false;
    try {
      ok = await this.#owningCell.run({ context, signal: stop.signal, files }, () =>
        this.#execute(this.#cell.code, stop.signal),
      );
      await this.#pending;
    } catch (error) {
      // tslab or a value's display method threw. Fail the cell, but keep the kernel running.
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
    return failure === undefined ? { status: "ok", ...value } : { status: "error", ...failure };
  }

  /**
   * Compiles a cell, loads its imports, and runs it.
   *
   * Interrupts take effect only between these steps. A module that is interrupted while loading stays half
   * initialized, and every later import of it would fail.
   */
  async #execute(code: string, signal: AbortSignal): Promise<boolean> {
    const { module, mode } = this.#tslab.metadata.getCodeMetadata(code);
    if (module === undefined && mode !== "browser") {
      const { output = "" } = this.#compile(this.#declarations, code);
      for (const name of importedPackages(output)) {
        await drainSignals();
        signal.throwIfAborted();
        try {
          cellScope().require(name);
        } catch {
          // The cell's own import will fail too and report the error.
        }
      }
    }
    await drainSignals();
    signal.throwIfAborted();
    Atomics.store(this.#shared, SHARED.inCell, 1);
    const ok = await this.#executor.execute(code);
    if (ok && this.#compiled?.code === code) this.#declarations = this.#compiled.result.declOutput ?? "";
    return ok;
  }

  /**
   * Disposes of the cell's top-level `using` declarations, skipping any that execution did not reach.
   *
   * @param earlier the values of those variables before the cell ran
   */
  #dispose(earlier: readonly unknown[]): void {
    const { exports } = cellScope();
    for (const [i, name] of this.#cell.disposables.entries()) {
      if (exports[name] === earlier[i]) continue;
      try {
        (exports[name] as Partial<Disposable> | undefined)?.[Symbol.dispose]?.();
      } catch (error) {
        this.#problems.push({ thrown: error });
      }
      delete exports[name];
    }
  }

  /** Rewrites a cell for tslab, or loads the rewritten and compiled code from the cache. */
  #prepare(text: string): PreparedCell {
    const cached = this.#cache.find(this.#declarations, text);
    if (cached === undefined) return prepareCell(text);
    const { prepared, result } = cached;
    this.#compiled = { declarations: this.#declarations, code: prepared.code, result };
    return { ...prepared, column: (line, column) => prepareCell(text).column(line, column) };
  }

  #compiler(): Converter {
    this.#converter ??= this.#tslab.converter.createConverter({ isJS: false, isBrowser: false });
    return this.#converter;
  }

  #compile(declarations: string, code: string): ConvertResult {
    const known = this.#compiled;
    if (known?.code === code && known.declarations === declarations) return known.result;
    const converted = this.#compiler().convert(declarations, code);
    const result = this.#cell.awaitsInLoop ? { ...converted, hasToplevelAwait: true } : converted;
    if (code === this.#cell.code)
      this.#cache.keep(declarations, this.#source, { prepared: this.#cell, result });
    this.#compiled = { declarations, code, result };
    return result;
  }

  /**
   * Reports an exception that was thrown after its cell finished, on the stderr of the cell that started the
   * failing task. The notebook runner recognizes it by the `kind` prefix.
   */
  reportLateError(kind: "UncaughtException" | "UnhandledRejection", thrown: unknown): void {
    if (thrown instanceof Interrupted) return;
    const text = `${kind}: ${readableStack(thrown).join("\n")}\n`;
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
    const info: unknown = this.#executor.inspect(code, unitsBefore(code, cursor));
    const found = info !== undefined && info !== null;
    const data = found ? { "text/plain": this.#tslab.inspect.printQuickInfo(info) } : {};
    return { status: "ok", found, data, metadata: {} };
  }

  complete(code: string, cursor: number): WireContent {
    const { start, end, candidates } = this.#executor.complete(code, unitsBefore(code, cursor));
    const [cursor_start, cursor_end] = [start, end].map((at) => charactersBefore(code, at));
    return { status: "ok", cursor_start, cursor_end, matches: candidates, metadata: {} };
  }

  /**
   * Publishes the value of a cell's last expression, as rich output if the value supports it and otherwise as
   * text.
   */
  #showResult(value: unknown): void {
    const context = this.#context;
    if (context === undefined || this.#cell.endsInAssignment) return;
    const publish = (data: MimeBundle): void => {
      this.#streams?.flush();
      context.publish("execute_result", { execution_count: context.count, data, metadata: {} });
    };
    const bundle = asMimeBundle(value);
    if (bundle === undefined) publish({ "text/plain": format(value) });
    else
      this.#pending = Promise.resolve(bundle).then(publish, (error: unknown) => {
        this.#problems.push({ thrown: error });
      });
  }

  #failure(): CellFailure {
    if (this.#interrupted || this.#problems.some(isSignalInterrupt))
      return { ename: "Interrupted", evalue: "the cell was interrupted", traceback: ["Interrupted"] };
    const thrown = this.#problems.find((problem) => "thrown" in problem);
    if (thrown !== undefined && "thrown" in thrown) return describeThrown(thrown.thrown);
    const messages = this.#problems.filter((problem): problem is Diagnostic => "message" in problem);
    const evalue = messages[0]?.message ?? "the cell failed without a message";
    const traceback = describeDiagnostics(messages, this.#source, this.#cell);
    return { ename: "TypeScriptError", evalue, traceback: traceback.length > 0 ? traceback : [evalue] };
  }
}

/** Returns the global from which tslab's cells get `exports` and `require`. */
function cellScope(): CellScope {
  return (globalThis as unknown as { __tslab__: CellScope }).__tslab__;
}

interface CellScope {
  /** The cells that have run, in execution order. */
  cells?: readonly { readonly name: string; readonly code: string }[];
  readonly require: NodeJS.Require;
  readonly exports: Record<string, unknown>;
}

/**
 * Returns the packages that a compiled cell imports at the top level. tslab loads relative imports itself.
 */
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

/** A compiler diagnostic. `line` and `column` are 1-based. */
interface Diagnostic {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly message: string;
}
type Problem = { readonly thrown: unknown } | Diagnostic;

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

/**
 * Formats diagnostics by position: `cell:3:5 message`, any further messages, the source line, and a caret.
 */
function describeDiagnostics(
  messages: readonly Diagnostic[],
  original: string,
  cell: PreparedCell,
): string[] {
  const byPosition = new Map<string, { readonly diagnostic: Diagnostic; readonly texts: Set<string> }>();
  for (const diagnostic of messages) {
    const { file, line, column, message } = diagnostic;
    const position = `${file}:${line}:${column}`;
    const known = byPosition.get(position);
    if (known === undefined) byPosition.set(position, { diagnostic, texts: new Set([message]) });
    else known.texts.add(message);
  }
  return [...byPosition.values()].flatMap(({ diagnostic, texts }) => {
    const { file, line } = diagnostic;
    const inCell = file === "";
    const column = inCell ? cell.column(line, diagnostic.column) : diagnostic.column;
    const [first, ...more] = texts;
    const head = [`${inCell ? "cell" : file}:${line}:${column} ${first}`, ...more.map((text) => `  ${text}`)];
    const source = inCell ? original.split("\n")[line - 1] : undefined;
    return source === undefined ? head : [...head, `    ${source}`, `    ${" ".repeat(column - 1)}^`];
  });
}

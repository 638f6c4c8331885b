/** Converts a value thrown by a cell, or the compiler's diagnostics, into a readable Jupyter error. */
import { format, inspect, stripVTControlCharacters } from "node:util";
import type { Compilation } from "../compiler/cell-compiler.ts";
import type { PreparedCell } from "../compiler/cell-source.ts";
import type { CellFrames, CellLine } from "./cell-frames.ts";

/** The content of Jupyter's `error` message. */
interface ErrorContent {
  readonly ename: string;
  readonly evalue: string;
  readonly traceback: readonly string[];
}

/** Where a cell failed. These fields are a Protolab extension of the kernel's replies. */
export interface FailureLines {
  /** The 1-based line of the failed cell, if it is known. */
  readonly line?: number;
  /** Present if a function of another cell threw the error. */
  readonly thrownAt?: CellLine;
}

export interface CellFailure extends ErrorContent, FailureLines {}

/** Returns the fields that a notebook file may have in an error output. */
export const errorContent = ({ ename, evalue, traceback }: CellFailure): ErrorContent => ({
  ename,
  evalue,
  traceback,
});

/** The start of a traceback's line that suggests a fix. */
export const HINT = "Hint: ";

/** Matches the compiled line and caret that Node prints first for an error in a cell, the bundled program, or a loader. */
const COMPILED_EXCERPT =
  /^(?:.*[\\/](?:program[-\w]*|tsx[\\/]dist[\\/].*)\.cjs|node:internal.*|evalmachine.*):\d+\n.*\n[ \t^]*\n\s*/;
const KERNEL_FRAME =
  /^\s+at (?:.*(?:[\\/](?:tslab|tsx)[\\/]dist[\\/]|node:(?:internal|vm|async_hooks)|[\\/]notebook[\\/]kernel|[\\/]program[-\w]*\.cjs:)|.* \((?:<anonymous>|index \d+)\)$)/;

/** Whether a value is an error. Errors from another realm, such as a worker, fail `instanceof Error`. */
const isError = (value: unknown): value is Error =>
  value instanceof Error || Object.prototype.toString.call(value) === "[object Error]";

/**
 * Describes any thrown value.
 *
 * @param cell the execution count of the cell that failed
 */
export function describeThrown(thrown: unknown, frames: CellFrames, cell: number): CellFailure {
  if (!isError(thrown)) {
    const evalue = format(thrown);
    return { ename: "Thrown", evalue, traceback: [`Thrown: ${evalue}`] };
  }
  const lines = frames.stackOf(thrown).flatMap((frame) => frames.lineOf(frame) ?? []);
  const first = lines[0];
  const own = lines.find((one) => one.cell === cell);
  return {
    ename: thrown.name || "Error",
    evalue: thrown.message,
    traceback: readableStack(thrown, frames),
    ...(own && { line: own.line }),
    ...(first !== own && { thrownAt: { cell: first.cell, line: first.line } }),
  };
}

/** Formats a thrown value as Node does (stack, cause, and own fields), with the cells' lines and without the kernel's frames. */
export function readableStack(thrown: unknown, frames: CellFrames): string[] {
  const text = stripVTControlCharacters(inspected(thrown, frames)).replace(COMPILED_EXCERPT, "");
  return translated(text.split("\n"), frames);
}

/** Inspects a value. An error's own stack is translated first, or Node would omit the frames that its cause has too. */
function inspected(thrown: unknown, frames: CellFrames): string {
  if (!isError(thrown) || typeof thrown.stack !== "string") return inspect(thrown);
  const { stack } = thrown;
  // Node puts an error without frames in brackets, so add one that is dropped later.
  Reflect.set(
    thrown,
    "stack",
    [...translated(frames.stackOf(thrown), frames), "    at node:internal"].join("\n"),
  );
  try {
    return inspect(thrown);
  } finally {
    Reflect.set(thrown, "stack", stack);
  }
}

/** Rewrites the frames of cells, and drops the kernel's frames and repeated ones. */
function translated(stack: readonly string[], frames: CellFrames): string[] {
  const lines = stack.flatMap((line) => {
    // The brace that opens an error's fields follows its last frame.
    const [, frame = line, brace] = /^(\s+at .*) (\{)$/.exec(line) ?? [];
    const kept = KERNEL_FRAME.test(frame) ? undefined : frames.translate(frame);
    return [kept ?? [], brace ?? []].flat();
  });
  const isRepeated = (line: string, i: number): boolean =>
    /^\s*(?:at |$)/.test(line) && line === lines[i - 1];
  return lines.filter((line, i) => !isRepeated(line, i)).flatMap((line) => line.split("\n"));
}

/** A compiler diagnostic. `line` and `column` are 1-based. */
export interface Diagnostic {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

export function compileFailure(
  messages: readonly Diagnostic[],
  source: string,
  compiled: Compilation,
): CellFailure {
  const evalue = messages[0]?.message ?? "the cell failed without a message";
  const traceback = describeDiagnostics(messages, source, compiled.cell);
  const failure = {
    ename: "TypeScriptError",
    evalue,
    traceback: traceback.length > 0 ? traceback : [evalue],
    ...(messages[0]?.file === "" && { line: messages[0].line }),
  };
  return withHints(failure, compiled);
}

export function withHints(failure: CellFailure, { hints = [] }: Pick<Compilation, "hints">): CellFailure {
  return { ...failure, traceback: [...failure.traceback, ...hints.map((hint) => HINT + hint)] };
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

/** Uses a stack trace to find the source location at which a value was defined. */

/** A source location. `file` is a path or a `file:` URL, as it appears in stack traces. */
export interface SourceLocation {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** Matches a stack frame, capturing the function name, file, line, and column. A path may contain " (". */
export const STACK_FRAME = /^ +at (?:async )?(?:(.*?) \((?=.*\)$))?(.*?):(\d+):(\d+)\)?$/;
/** Matches the module loader's frames. Any frames beyond them belong to the importer. */
const LOADER = /node:internal|Module\._compile|evalmachine/;

/** Returns a frame's location, or undefined unless the frame is in a source file. */
function locationOf(frame: string): SourceLocation | undefined {
  const [, , file = "", line, column] = STACK_FRAME.exec(frame) ?? [];
  const isFile = /^(?:file:\/\/|\/|[A-Za-z]:[\\/])/.test(file);
  return isFile ? { file, line: Number(line), column: Number(column) } : undefined;
}

/**
 * Returns the location of the outermost call in the module being loaded, which is a top-level statement.
 *
 * @param stack the stack of an error created during that call
 * @returns undefined if there is no source file, as in a notebook cell or a browser
 */
export function definedAt(stack = ""): SourceLocation | undefined {
  let place: SourceLocation | undefined;
  for (const frame of stack.split("\n").slice(1)) {
    if (LOADER.test(frame)) return /evalmachine/.test(frame) ? undefined : place;
    const found = locationOf(frame);
    if (found !== undefined && !/[\\/](?:define|extend)-(?:protocol|simulation)\.[jt]s$/.test(found.file))
      place = found;
  }
  return place;
}

/** Returns the source location of the top-level statement that called `defineProtocol`. */
export function callerLocation(): SourceLocation | undefined {
  const savedLimit = Error.stackTraceLimit;
  Error.stackTraceLimit = 100;
  const { stack } = new Error();
  Error.stackTraceLimit = savedLimit;
  return definedAt(stack);
}

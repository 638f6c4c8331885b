/** Uses a stack trace to find the source location at which a value was defined. */

/** A source location. `file` is a path or a `file:` URL, as it appears in stack traces. */
export interface SourceLocation {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** Matches a stack frame, capturing the function name, file, line, and column. */
export const STACK_FRAME = /^ +at (?:(?:async )?(.*) \()?(.*?):(\d+):(\d+)\)?$/;
/** Matches the module loader's frames. Any frames beyond them belong to the importer. */
const LOADER = /node:internal|Module\._compile|evalmachine/;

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
    const [, , file = "", line, column] = STACK_FRAME.exec(frame) ?? [];
    if (/^(?:file:\/\/|\/|[A-Za-z]:[\\/])/.test(file) && !/[\\/]define-protocol\.[jt]s$/.test(file))
      place = { file, line: Number(line), column: Number(column) };
  }
  return place;
}

/** Converts a value thrown by a cell into a readable Jupyter error. */
import { format, inspect, stripVTControlCharacters } from "node:util";

/** The content of Jupyter's `error` message. */
export interface CellFailure {
  readonly ename: string;
  readonly evalue: string;
  readonly traceback: readonly string[];
}

/** Matches the source line and caret that Node prints first for an error in the bundled program or a loader. */
const BUNDLE_SOURCE_EXCERPT =
  /^(?:.*[\\/](?:program[-\w]*|tsx[\\/]dist[\\/].*)\.cjs|node:internal.*):\d+\n.*\n[ ^]*\n\s*/;

/** Describes any thrown value. Errors from another realm, such as a worker, fail `instanceof Error`. */
export function describeThrown(thrown: unknown): CellFailure {
  if (!(thrown instanceof Error) && Object.prototype.toString.call(thrown) !== "[object Error]") {
    const evalue = format(thrown);
    return { ename: "Thrown", evalue, traceback: [`Thrown: ${evalue}`] };
  }
  const error = thrown as Error;
  return { ename: error.name || "Error", evalue: error.message, traceback: readableStack(error) };
}

/**
 * Formats a thrown value as Node does (stack, cause, and own fields), without the kernel's stack frames.
 * Positions within a cell are dropped, because they refer to the compiled code rather than the source.
 */
export function readableStack(thrown: unknown): string[] {
  const kernelFrame =
    /^\s+at .*(?:[\\/](?:tslab|tsx)[\\/]dist[\\/]|node:(?:internal|vm|async_hooks)|[\\/]notebook[\\/]kernel|[\\/]program[-\w]*\.cjs:)/;
  return stripVTControlCharacters(inspect(thrown))
    .replace(BUNDLE_SOURCE_EXCERPT, "")
    .split("\n")
    .filter((line) => !kernelFrame.test(line) && !/^\s+at Array\.\w+ \(<anonymous>\)$/.test(line))
    .map((line) => line.replace(/evalmachine\.<anonymous>(?::\d+)*/, "cell"))
    .filter((line, i, all) => !(/^\s*(?:at cell)?$/.test(line) && line === all[i - 1]));
}

/** The start of a traceback's line that suggests a fix. */
export const HINT = "Hint: ";

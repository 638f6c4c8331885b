/**
 * Finds the line number of a value, or of the first syntax error, in JSON text.
 *
 * `JSON.parse` reports at most a character offset, which varies between Node versions. The parser runs only
 * when an error message is needed.
 */
import { findNodeAtLocation, type ParseError, parseTree, printParseErrorCode } from "jsonc-parser";

/** A JSON syntax error. `line` is 1-based. */
export interface JsonSyntaxError {
  readonly line: number;
  readonly message: string;
}

export type JsonPath = readonly (string | number)[];

/** The line numbers of the values in JSON text, and its first syntax error. */
export interface JsonLines {
  readonly mistake?: JsonSyntaxError;
  /** Returns the line of the value at `path`, or of its nearest existing ancestor. */
  lineOf(path: JsonPath): number;
}

/** The tokens that the parser expected, by its error. The other errors are about the token itself. */
const EXPECTED: Readonly<Record<string, string>> = {
  PropertyNameExpected: "a quoted property name",
  ValueExpected: "a value",
  ColonExpected: "a colon",
  CommaExpected: "a comma",
  CloseBraceExpected: "a comma or }",
  CloseBracketExpected: "a comma or ]",
  EndOfFileExpected: "the end of the file",
  UnexpectedEndOfString: "a string that ends on its line",
  InvalidSymbol: "a value or a quoted property name",
  InvalidCommentToken: "no comment",
};

/** Parses JSON text for the line numbers of its values and its first syntax error. */
export function jsonLines(text: string): JsonLines {
  const errors: ParseError[] = [];
  const root = parseTree(text, errors, { disallowComments: true });
  const lineAt = (offset: number): number => text.slice(0, offset).split("\n").length;
  const lineOf = (path: JsonPath): number => {
    const node = root && findNodeAtLocation(root, [...path]);
    return node === undefined && path.length > 0 ? lineOf(path.slice(0, -1)) : lineAt(node?.offset ?? 0);
  };
  if (errors.length === 0) return { lineOf };
  const [{ error, offset }] = errors;
  const [rest] = text.slice(offset, offset + 12).split(/\r?\n/);
  const got = offset < text.length ? JSON.stringify(rest) : "the end of the file";
  const expected = EXPECTED[printParseErrorCode(error)] ?? "a valid string or number";
  return { lineOf, mistake: { line: lineAt(offset), message: `${expected}, got ${got}` } };
}

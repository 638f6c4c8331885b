/** Streams the elements of a JSON array or the lines of a JSON Lines file, without loading the whole file. */
import { DataError } from "../../core/errors.ts";
import { rejectDeepJson } from "../../core/limits.ts";

/** A parsed value and the line on which it starts. */
export interface JsonRecord {
  readonly line: number;
  readonly value: unknown;
}

const [QUOTE, BACKSLASH, COMMA, NEWLINE] = [...'"\\,\n'].map((sign) => sign.charCodeAt(0));
const [OPENING, CLOSING] = ["[{", "]}"].map((signs) => [...signs].map((sign) => sign.charCodeAt(0)));

/**
 * Yields the values in a text that arrives in chunks.
 *
 * @param isList true if the text is one JSON array, false if it has one value per line
 * @throws DataError if a value is not valid JSON
 */
export function* jsonRecords(path: string, pieces: Iterable<string>, isList: boolean): Generator<JsonRecord> {
  const [separator, base] = isList ? [COMMA, 1] : [NEWLINE, 0];
  let rest = "";
  let line = 1;
  let first = 1;
  let depth = 0;
  let inString = false;
  let isEscaped = false;
  for (const piece of pieces) {
    let from = 0;
    for (let i = 0; i < piece.length; i++) {
      const code = piece.charCodeAt(i);
      if (code === NEWLINE) line++;
      if (isList && depth === 0 && !OPENING.includes(code) && /[^\s,;]/.test(piece[i]))
        throw new DataError(`${path}:${line}: must be JSON (unexpected text after the list)`);
      let ends = false;
      if (isEscaped) isEscaped = false;
      else if (inString) {
        if (code === BACKSLASH) isEscaped = true;
        else if (code === QUOTE) inString = false;
      } else if (code === QUOTE) inString = true;
      else if (OPENING.includes(code)) {
        // Skip the opening bracket of the outer array.
        if (depth++ === 0 && isList) {
          rest = "";
          from = i + 1;
          first = line;
        }
      } else if (CLOSING.includes(code)) ends = --depth === 0 && isList;
      else ends = code === separator && depth === base;
      if (ends) {
        yield* recordOf(path, rest + piece.slice(from, i), first);
        rest = "";
        from = i + 1;
        first = line;
      }
    }
    rest += piece.slice(from);
  }
  if (!isList || depth > 0) yield* recordOf(path, rest, first);
}

function* recordOf(path: string, text: string, line: number): Generator<JsonRecord> {
  if (text.trim() === "") return;
  const lead = text.length - text.trimStart().length;
  const at = lead === 0 ? line : line + linesIn(text.slice(0, lead));
  yield { line: at, value: parseJson(path, text.slice(lead), at) };
}

const linesIn = (text: string): number => text.split("\n").length - 1;

/** Like `JSON.parse`, but reads Python's `NaN` and `Infinity` as null. */
export function jsonValue(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const plain = text.replace(/(?<=[[:,\s]|^)[+-]?(?:NaN|Infinity)(?=[\s,\]}]|$)/g, "null");
    try {
      return JSON.parse(plain);
    } catch {
      throw error;
    }
  }
}

/** Like `jsonValue`, but throws a `DataError` with the path and line number of any syntax error. */
export function parseJson(path: string, text: string, firstLine = 1): unknown {
  rejectDeepJson(`${path}:${firstLine}`, text);
  try {
    return jsonValue(text);
  } catch (error) {
    const { reason, at } = locateSyntaxError((error as Error).message, text);
    throw new DataError(`${path}:${firstLine + linesIn(text.slice(0, at))}: must be JSON (${reason})`);
  }
}

/** Number of context characters that V8 quotes on each side of a syntax error. */
const CONTEXT_CHARS = 10;

/**
 * Extracts the reason and offset from a V8 JSON error, which gives either a position or the surrounding text.
 */
function locateSyntaxError(message: string, text: string): { readonly reason: string; readonly at: number } {
  const [reason, position] = message.split(/ in JSON at position | after JSON at position /);
  if (position !== undefined) return { reason, at: Number.parseInt(position, 10) };
  const around = /^(.*?), (\.\.\.)?"([\s\S]*)"(?:\.\.\.)? is not valid JSON$/.exec(message);
  if (around === null) return { reason: message, at: text.length };
  const [, what, isCut, shown] = around;
  return { reason: what, at: isCut === undefined ? 0 : text.indexOf(shown) + CONTEXT_CHARS };
}

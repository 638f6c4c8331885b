/** Reads small text files whole and streams large ones, so that memory use does not grow with file size. */
import { closeSync, openSync, readSync, statSync } from "node:fs";
import { DataError } from "../core/errors.ts";
import { HOW_TO_LIFT, rejectDeepJson, scanJson } from "../core/limits.ts";
import {
  decoderFor,
  encodingError,
  readFileText,
  rejectBinary,
  startOf,
  stripPasteArtifacts,
} from "./file-text.ts";
import { projectFile } from "./project-file.ts";

/** Files with fewer bytes than this are read whole. */
const STREAMING_THRESHOLD = 2e6;
/**
 * Chunk size in bytes. It is small enough that a chunk's rows are freed before the garbage collector promotes
 * them to the old generation.
 */
const CHUNK_BYTES = 2 ** 16;

/** The text of a file, which may be only partly in memory. */
export interface TextSource {
  readonly path: string;
  /**
   * The whole text of a small file, or the first part of a large file. That part ends at a line break, if it
   * contains any.
   */
  readonly start: string;
  readonly isWhole: boolean;
  /** Streams the text from the start, in chunks that may end mid-line. Each call rereads the file. */
  readonly pieces: () => Iterable<string>;
}

/** Wraps a string that is already in memory. */
export const wholeText = (path: string, text: string): TextSource => ({
  path,
  start: text,
  isWhole: true,
  pieces: () => [text],
});

/** Wraps a long table that is already in memory, so that it is parsed in chunks like a streamed file. */
export function chunkedText(path: string, text: string): TextSource {
  const start = startOfText(text);
  if (text.length < STREAMING_THRESHOLD || start === "" || /^\s*[[{]/.test(start))
    return wholeText(path, text);
  function* pieces(): Generator<string> {
    for (let at = 0; at < text.length; at += CHUNK_BYTES) yield text.slice(at, at + CHUNK_BYTES);
  }
  return { path, start, isWhole: false, pieces };
}

/**
 * Opens a text file.
 *
 * @throws DataError in the same cases as `readFileText`, except that streamed files have no size limit
 */
export function openText(path: string): TextSource {
  const file = projectFile(path);
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  const first = size < STREAMING_THRESHOLD ? "" : firstText(path, startOf(file, CHUNK_BYTES));
  rejectDeepJson(path, first);
  // JSON arrays and JSON Lines can be streamed, but a single JSON object must be read whole.
  const end = first.lastIndexOf("\n") + 1;
  const isJsonList = /^\s*\[/.test(first);
  if (first === "" || (end === 0 && !isJsonList) || (/^\s*\{/.test(first) && !isJsonLines(first)))
    return wholeText(path, readFileText(path));
  return {
    path,
    start: stripPasteArtifacts(end === 0 ? first : first.slice(0, end)),
    isWhole: false,
    pieces: () => piecesOf(path, file),
  };
}

/** Returns the error for a table with more than `limit` rows. */
export const tooManyRows = (path: string, limit: number): DataError =>
  new DataError(
    `${path}: table must have <= ${limit} rows, got more; keep only the part that you need${HOW_TO_LIFT}`,
  );

/**
 * Rejects a file that has more than `limit` rows by counting its lines or the entries of its JSON lists, which
 * is much faster than parsing them. Blank lines, comments, and a header without digits do not count.
 */
export function rejectLongFile({ path, start, pieces }: TextSource, limit: number): void {
  // Web server logs also start with a bracket: [25/Dec/2026:09:00:00 +0000].
  if (/^\s*(?:\[(?!\d+\/)|\{)/.test(start) && !isJsonLines(start)) {
    if (scanJson(path, pieces(), limit) > limit) throw tooManyRows(path, limit);
    return;
  }
  let rows = /\d/.test(/^[^#\r\n].*/m.exec(start)?.[0] ?? "") ? 0 : -1;
  let before = "\n";
  for (const piece of pieces()) {
    const text = before + piece;
    for (let at = text.indexOf("\n"); at >= 0 && at < piece.length; at = text.indexOf("\n", at + 1))
      if (!"#\r\n".includes(text[at + 1])) rows++;
    before = text.slice(-1);
    if (rows > limit) throw tooManyRows(path, limit);
  }
}

/** Decodes the start of a file, which may end within a character. */
function firstText(path: string, bytes: Uint8Array): string {
  rejectBinary(path, bytes);
  return decoderFor(bytes).decode(bytes, { stream: true });
}

/** Returns a sample for format detection: the whole lines within the first 50,000 characters. */
export function startOfText(text: string): string {
  const start = text.slice(0, 50_000);
  return start.length < text.length ? start.slice(0, start.lastIndexOf("\n") + 1) : start;
}

/** Returns true if the first line is a complete JSON object and another object follows. */
export const isJsonLines = (text: string): boolean => /^\s*\{.*\}[ \t]*\r?\n\s*\{/.test(text);

function* piecesOf(path: string, file: string): Generator<string> {
  const handle = openSync(file, "r");
  try {
    const start = startOf(file, 4);
    const decoder = decoderFor(start, true);
    const bytes = new Uint8Array(CHUNK_BYTES);
    let lines = 0;
    for (;;) {
      const read = readSync(handle, bytes, 0, CHUNK_BYTES, null);
      const part = bytes.subarray(0, read);
      let text: string;
      try {
        text = decoder.decode(part, { stream: read > 0 });
      } catch {
        throw encodingError(path, decoderFor(start).decode(part), lines);
      }
      if (read === 0) return;
      yield stripPasteArtifacts(text);
      lines += linesIn(text);
    }
  } finally {
    closeSync(handle);
  }
}

/** A run of whole lines that does not end inside a quoted field. */
export interface Lines {
  readonly text: string;
  /** Number of preceding lines. */
  readonly line: number;
}

/** Regroups arbitrary chunks into runs of whole lines. */
export function* wholeLines(pieces: Iterable<string>): Generator<Lines> {
  let parts = [] as string[];
  let line = 0;
  for (const piece of pieces) {
    parts.push(piece);
    if (!piece.includes("\n")) continue;
    const text = parts.join("");
    const end = endOfLines(text);
    if (end > 0) yield { text: text.slice(0, end), line };
    line += linesIn(text, end);
    parts = [text.slice(end)];
  }
  const rest = parts.join("");
  if (rest !== "") yield { text: rest, line };
}

/** Returns the offset after the last line break that is outside quotes, or 0 if there is none. */
function endOfLines(text: string): number {
  for (let end = text.lastIndexOf("\n") + 1; end > 0; end = text.lastIndexOf("\n", end - 2) + 1) {
    if (!text.includes('"')) return end;
    let quotes = 0;
    for (let at = text.indexOf('"'); at >= 0 && at < end; at = text.indexOf('"', at + 1)) quotes++;
    if (quotes % 2 === 0) return end;
  }
  return 0;
}

function linesIn(text: string, end = text.length): number {
  let lines = 0;
  for (let at = text.indexOf("\n"); at >= 0 && at < end; at = text.indexOf("\n", at + 1)) lines++;
  return lines;
}

/** Reads a user's file as text. */

import { closeSync, existsSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import { DataError, show } from "../core/errors.ts";
import { HOW_TO_LIFT, LIMITS, rejectDeepJson } from "../core/limits.ts";
import { reasonOf } from "../runs/file-error.ts";
import { projectFile } from "./project-file.ts";
import { tidy } from "./tables/column-names.ts";

/** Magic numbers of binary formats, each with a description and advice for the user. */
const BINARY_FORMATS: readonly (readonly [start: readonly number[], kind: string, help: string])[] = [
  [[0x50, 0x4b, 3, 4], "an Excel, OpenDocument or zip file", "save the sheet as CSV"],
  [[0xd0, 0xcf, 0x11, 0xe0], "an old Excel file", "save the sheet as CSV"],
  [[0x1f, 0x8b], "a gzip archive", "decompress it"],
  [[0x50, 0x41, 0x52, 0x31], "a Parquet file", "save it as CSV"],
  [[0x25, 0x50, 0x44, 0x46], "a PDF", "copy the table out of it"],
  [[0x89, 0x50, 0x4e, 0x47], "a picture", "type the numbers into a CSV file"],
];

/** Reads up to `maxBytes` bytes from the start of a file. */
export function startOf(file: string, maxBytes: number): Uint8Array {
  const handle = openSync(file, "r");
  try {
    const bytes = new Uint8Array(maxBytes);
    return bytes.subarray(0, readSync(handle, bytes, 0, maxBytes, null));
  } finally {
    closeSync(handle);
  }
}

const binaryFormatOf = (bytes: Uint8Array) =>
  BINARY_FORMATS.find(([start]) => start.every((byte, i) => bytes[i] === byte));

/** Describes a binary file by its magic number. Returns undefined if the format is not recognized. */
export const kindOfFile = (bytes: Uint8Array): string | undefined => binaryFormatOf(bytes)?.[1];

/**
 * Returns the decoder of a file that starts with these bytes. A file is UTF-8 unless its byte order mark says otherwise.
 *
 * @param fatal whether invalid bytes are an error. Otherwise, they become U+FFFD.
 */
export const decoderFor = (start: Uint8Array, fatal = false): InstanceType<typeof TextDecoder> =>
  new TextDecoder(getBOMEncoding(start) ?? "utf-8", { fatal });

/**
 * Reads a file in UTF-8, or in UTF-16 with a byte order mark.
 *
 * @param fatal whether invalid bytes are an error
 * @throws DataError if the file is missing, empty, larger than 64 MB, binary, in another encoding, or JSON
 *   that is nested too deeply
 */
export function readFileText(path: string, { fatal = true } = {}): string {
  const bytes = readBytes(path);
  if (bytes.length === 0) throw new DataError(`${path}:1: file must not be empty, got 0 bytes`);
  rejectBinary(path, bytes);
  let text: string;
  try {
    text = stripPasteArtifacts(decoderFor(bytes, fatal).decode(bytes));
  } catch {
    throw encodingError(path, decoderFor(bytes).decode(bytes));
  }
  rejectDeepJson(path, text);
  return text;
}

const ESCAPE = "\u001b";

/**
 * Removes copy-and-paste artifacts: ANSI escape sequences and Markdown code fences. Preserves line numbers.
 */
export function stripPasteArtifacts(text: string): string {
  const plain = text.includes(ESCAPE)
    ? text
        .split(ESCAPE)
        .map((part, i) => (i === 0 ? part : part.replace(/^\[[\d;]*[A-Za-z]/, "")))
        .join("")
    : text;
  return plain.includes("```") ? plain.replace(/^[ \t]*```.*$/gm, "") : plain;
}

/** Throws a `DataError` unless a file starts as text does. */
export function rejectBinary(path: string, bytes: Uint8Array): void {
  const other = binaryFormatOf(bytes);
  if (other !== undefined) throw new DataError(`${path}: file must be text, got ${other[1]}: ${other[2]}`);
  if (decoderFor(bytes).decode(bytes.subarray(0, 4)).includes("\0"))
    throw new DataError(`${path}:1: file must be UTF-8, got a NUL character; save it as "CSV UTF-8"`);
}

/** Returns the error for the first line of a text that has an undecodable byte. */
export function encodingError(path: string, text: string, linesBefore = 0): DataError {
  const lines = text.split(/\r\n|\r|\n/);
  const line = Math.max(
    0,
    lines.findIndex((one) => one.includes("\ufffd")),
  );
  return new DataError(
    `${path}:${linesBefore + line + 1}: file must be UTF-8, got ${show(lines[line])}; save it as "CSV UTF-8"`,
  );
}

function readBytes(path: string): Uint8Array {
  const file = projectFile(path);
  try {
    const { size } = statSync(file);
    if (size <= LIMITS.fileBytes) return readFileSync(file);
    rejectBinary(path, startOf(file, 16));
    throw new DataError(
      `${path}: file must be <= ${LIMITS.fileBytes / 1e6} MB, got ${Math.ceil(size / 1e6)} MB; keep only the rows and columns that you need${HOW_TO_LIFT}`,
    );
  } catch (error) {
    if (error instanceof DataError) throw error;
    throw new DataError(`${path}: cannot be read (${reasonOf(error)})`);
  }
}

/** The selector that accepts a benchmark regardless of its failed requests. */
export const WITH_ERRORS = "with-errors";

/** The column and unit to read from a file. */
interface Choice {
  readonly column?: string;
  readonly unit?: string;
}

/** Splits a path such as `FILE#COLUMN#us` into the file and its `#` selectors. */
export function choicesIn(path: string): readonly [path: string, choices: readonly string[]] {
  const hash = path.lastIndexOf("#");
  if (hash < 1 || existsSync(projectFile(path))) return [path, []];
  const [file, choices] = choicesIn(path.slice(0, hash));
  return [file, [...choices, path.slice(hash + 1)]];
}

/**
 * Splits the `#` selectors off a path such as `FILE#COLUMN#us`, and classifies each selector as a unit or a
 * column. A unit or column in `options` overrides the selector.
 */
export function withChoice(path: string, options: Choice): readonly [path: string, choice: Choice] {
  const [file, choices] = choicesIn(path);
  const found = choices
    .filter((choice) => choice !== WITH_ERRORS)
    .map((choice) => (/^(?:s|ms|us|µs|ns)$/.test(choice) ? { unit: choice } : { column: choice }));
  return [file, Object.assign({}, ...found, options) as Choice];
}

/** Returns a normalized, case-insensitive key for comparing site names. */
export const siteKey = (place: string): string => tidy(place).toLowerCase();

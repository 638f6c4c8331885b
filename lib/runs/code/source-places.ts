/** Maps positions in copied functions back to the user's files and cells. */
import { readFileSync } from "node:fs";
import { findSourceMap, SourceMap, type SourceMapping } from "node:module";
import { basename, isAbsolute } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { CODE_NAME, FUNCTION_HEADER_LINES } from "../../protocols/handler-error.ts";
import type { Script } from "./closures.ts";
import type { CopiedFunction } from "./copy-values.ts";

/** A function whose source begins at the start of a line of the code. Lines and columns start at 0. */
export interface Placed extends CopiedFunction {
  readonly line: number;
}

interface Origin {
  readonly url: string;
  readonly line: number;
  readonly column: number;
}

/** A cell as the kernel records it in `__tslab__.cells`. */
interface Cell {
  readonly name: string;
  readonly code: string;
  readonly javascript: string;
}

const maps = new WeakMap<Script, SourceMap | undefined>();
const urlOf = (file: string): string => (isAbsolute(file) ? pathToFileURL(file).href : file);

function mapOf(script: Script): SourceMap | undefined {
  const [, inline] = /^data:.*?base64,(.*)/.exec(script.map) ?? [];
  if (!maps.has(script))
    maps.set(
      script,
      inline ? new SourceMap(JSON.parse(`${Buffer.from(inline, "base64")}`)) : findSourceMap(script.url),
    );
  return maps.get(script);
}

/** Returns the line and column of each of a text's offsets, which must ascend. */
function positionsIn(text: string, offsets: readonly number[]): [line: number, column: number][] {
  let line = 0;
  let start = 0;
  let end = text.indexOf("\n");
  return offsets.map((offset) => {
    while (end >= 0 && end < offset) [line, start, end] = [line + 1, end + 1, text.indexOf("\n", end + 1)];
    return [line, offset - start];
  });
}

const offsetIn = (text: string, line: number, column: number): number =>
  text.split("\n", line).reduce((sum, each) => sum + each.length + 1, column);

const isInFile = ({ script }: CopiedFunction): boolean => urlOf(script.url).startsWith("file:");

/** Returns the origins of offsets in a function that was loaded from a file. */
function originsOf({ script, location, original }: CopiedFunction, offsets: readonly number[]): Origin[] {
  const inside = offsetIn(script.text, location.lineNumber, location.columnNumber ?? 0);
  const start = script.text.lastIndexOf(String(original), inside);
  const map = mapOf(script);
  const url = urlOf(script.url);
  return positionsIn(
    script.text,
    offsets.map((offset) => start + offset),
  ).map(([line, column]) => {
    const found = map?.findEntry(line, column) ?? {};
    if (!("originalSource" in found)) return { url, line, column };
    const { originalSource, originalLine, originalColumn } = found as SourceMapping;
    return { url: new URL(urlOf(originalSource), url).href, line: originalLine, column: originalColumn };
  });
}

/** Returns the source location of a position in a function, such as `my-store.ts:23` or `cell 3:4`. */
export function placeIn(copied: CopiedFunction, line: number, column: number): string {
  const { text } = copied.source;
  const offset = offsetIn(text, line, column);
  if (isInFile(copied)) {
    const [origin] = originsOf(copied, [offset]);
    return `${decodeURIComponent(basename(new URL(origin.url).pathname))}:${origin.line + 1}`;
  }
  const file = urlOf(copied.script.url);
  if (file.startsWith("file:"))
    return `${basename(fileURLToPath(file))}:${similarLine(readFileSync(new URL(file), "utf8"), text, offset)}`;
  const cells: readonly Cell[] = Reflect.get(globalThis, "__tslab__")?.cells ?? [];
  const cell = cells.filter(({ javascript }) => javascript.includes(String(copied.original))).at(-1);
  return cell === undefined ? "its code" : `${cell.name}:${similarLine(cell.code, text, offset)}`;
}

/**
 * Finds the line from which a position was compiled, for code without a source map. It picks the occurrence
 * of the word at that position whose neighboring words match best.
 */
function similarLine(original: string, compiled: string, offset: number): number {
  const [from, to] = [original, compiled].map((text) => [...text.matchAll(/[\w$]+/g)]);
  const at = to.findIndex((word) => (word.index ?? 0) + word[0].length > offset);
  const score = (i: number): number => {
    let sum = 0;
    for (let step = -20; step <= 20; step++)
      if (from[i + step]?.[0] === to[at + step]?.[0]) sum += step === 0 ? 100 : 1 / Math.abs(step);
    return sum;
  };
  const best = from.reduce((most, _, i) => (score(i) > score(most) ? i : most), 0);
  return positionsIn(original, [from[best]?.index ?? 0])[0][0] + 1;
}

const DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const unsigned = (n: number): string => (n < 32 ? DIGITS[n] : DIGITS[32 + (n % 32)] + unsigned(n >> 5));
/** Encodes an integer as source maps do, with its sign in the lowest bit. */
const encoded = (n: number): string => unsigned(n < 0 ? 1 - 2 * n : 2 * n);

/** Returns the comments with which stack traces and debuggers find the user's files, if all functions have one. */
export function sourceMapComments(functions: readonly Placed[]): string {
  if (functions.length === 0 || !functions.every(isInFile)) return "";
  const sources = [] as string[];
  const lines = [] as string[][];
  let previous = [0, 0, 0, 0];
  for (const placed of functions) {
    const { text, starts } = placed.source;
    const origins = originsOf(placed, starts);
    for (const [i, [line, column]] of positionsIn(text, starts).entries()) {
      const { url, ...origin } = origins[i];
      if (!sources.includes(url)) sources.push(url);
      const row = FUNCTION_HEADER_LINES + placed.line + line;
      if (lines[row] === undefined) [lines[row], previous[0]] = [[], 0];
      const fields = [column, sources.indexOf(url), origin.line, origin.column];
      lines[row].push(fields.map((field, k) => encoded(field - previous[k])).join(""));
      previous = fields;
    }
  }
  const map = JSON.stringify({ version: 3, sources, names: [], mappings: lines.join(";") });
  const data = `data:application/json;base64,${Buffer.from(map).toString("base64")}`;
  return ["", `sourceURL=${sources[0]}.${CODE_NAME}`, `sourceMappingURL=${data}`].join("\n//# ");
}

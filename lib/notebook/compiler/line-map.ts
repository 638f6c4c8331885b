/** Maps a position in a cell's JavaScript to the line of its TypeScript. */
import { SourceMap } from "node:module";

/** The `mappings` of the source map of each compilation step, starting with the last step. */
export type LineMap = readonly string[];

/** Matches the comment that ends compiled code, and captures the source map if it is inline. */
const MAP_COMMENT = /^\/\/# sourceMappingURL=(?:data:.*;base64,(.*)|.*)\s*(?![\s\S])/m;
/** Number of lines that tslab puts before a cell's TypeScript. */
const HEADER_LINES = 1;

/** Removes the source map's comment from compiled code. Also returns the JSON of an inline map. */
export function splitSourceMap(compiled: string): {
  readonly code: string;
  readonly map: string | undefined;
} {
  const found = MAP_COMMENT.exec(compiled);
  const map = found?.[1] === undefined ? undefined : Buffer.from(found[1], "base64").toString();
  return { code: compiled.slice(0, found?.index), map };
}

/** Joins the JSON of source maps, starting with the last step. The result is empty if a step has none. */
export const lineMapOf = (...maps: readonly (string | undefined)[]): LineMap =>
  maps.includes(undefined) ? [] : maps.map((map) => JSON.parse(String(map)).mappings);

/** Returns the line of the TypeScript, or undefined if the position has none. Lines and columns are 1-based. */
export function sourceLine(steps: LineMap, line: number, column: number): number | undefined {
  let at = [line - 1, column - 1];
  for (const mappings of steps) {
    const payload = {
      version: 3,
      file: "",
      sourceRoot: "",
      sources: ["cell"],
      sourcesContent: [],
      names: [],
    };
    const entry = new SourceMap({ ...payload, mappings }).findEntry(at[0], at[1]);
    if (!("originalLine" in entry)) return undefined;
    at = [entry.originalLine, entry.originalColumn];
  }
  return steps.length > 0 && at[0] >= HEADER_LINES ? at[0] + 1 - HEADER_LINES : undefined;
}

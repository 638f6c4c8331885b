/** Reads the project's source files, for the tests that enforce its coding conventions. */
import { readFileSync } from "node:fs";
import { filesIn } from "../../tools/test-runner/test-files.ts";

export interface Source {
  /** Path from the project root, with forward slashes. */
  readonly path: string;
  readonly text: string;
}

/** Returns every TypeScript file under the given folders, sorted by path. */
export function sources(...folders: readonly string[]): Source[] {
  return filesIn(folders, ".ts").map((path) => ({ path, text: readFileSync(path, "utf8") }));
}

/** Strips comments and the contents of string literals, so that searches match only code. */
export function codeOnly(text: string): string {
  return text
    .replace(/\/\*[\s\S]*?\*\//g, " ")
    .replace(/(^|[^:])\/\/[^\n]*/g, "$1")
    .replace(/"(?:[^"\\\n]|\\.)*"/g, '""')
    .replace(/'(?:[^'\\\n]|\\.)*'/g, "''")
    .replace(/`(?:[^`\\]|\\.)*`/g, "``");
}

/** Counts the lines that are not comments, so that documentation never makes code look long. */
export const codeLines = (text: string): number =>
  text.split("\n").filter((line) => !/^\s*(?:\/\/|\/\*|\*(?:\s|\/|$))/.test(line)).length;

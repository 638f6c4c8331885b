/** Extracts the fenced code blocks from the README and the pages under `docs`, so that tests can run them. */
import { manualPages, readPage } from "./pages.ts";

/**
 * A fenced code block. Tests run `ts` blocks as files and `sh` blocks in a shell. `text` and `json` blocks
 * are not run.
 */
export interface Snippet {
  /** Location of the block, such as `docs/guides/faults.md:12`. */
  readonly where: string;
  /** Offset of the block in its page. */
  readonly offset: number;
  readonly language: string;
  readonly code: string;
}

/** Returns the code blocks of one page, given its path and its text. */
export function snippetsOf(path: string, page: string): Snippet[] {
  return [...page.matchAll(/^```(.*)\n([\s\S]*?)^```$/gm)].map(({ 1: language, 2: code, index }) => {
    const line = page.slice(0, index).split("\n").length + 1;
    return { where: `${path}:${line}`, offset: index, language, code };
  });
}

/** Returns all code blocks in the manual, in page order. */
export const snippets = (): Snippet[] => manualPages().flatMap((path) => snippetsOf(path, readPage(path)));

/**
 * Matches the comment that marks a slow example: `# about 2 min` after a command, or `// about 10 s` at the
 * top of a block.
 */
const SLOW_MARKER = /^about \d+ (s|min)\b/;

/** Returns whether a `ts` block is marked as slow. The marker may follow the line that names the file. */
export const isSlowScript = ({ code }: Snippet): boolean =>
  code.split("\n", 2).some((line) => line.startsWith("// ") && SLOW_MARKER.test(line.slice(3)));

/** One command in an `sh` block. */
export interface CommandLine {
  readonly where: string;
  readonly line: string;
  /** Whether the command is marked as slow. */
  readonly long: boolean;
}

/** Splits a block into commands. Lines continued with a backslash form one command. */
export function commandLines({ where, code }: Snippet): CommandLine[] {
  const [path, first] = where.split(":");
  return [...code.matchAll(/^(?!#)(?:.*\\\n)*.+$/gm)].map(({ 0: text, index }) => {
    const [line, comment = ""] = text.split(/\s+# /);
    const before = code.slice(0, index).split("\n").length - 1;
    return { where: `${path}:${Number(first) + before}`, line, long: SLOW_MARKER.test(comment) };
  });
}

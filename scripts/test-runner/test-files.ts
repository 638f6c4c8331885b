/** Finds the test files and groups them into batches that can share a process. */
import { readdirSync } from "node:fs";

/** File suffix of the long-running tests, which run under `npm run campaign` instead of `npm test`. */
export const CAMPAIGN = ".campaign.test.ts";

const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Returns the sorted paths of all test files, relative to the project root. */
export function testFiles(): string[] {
  return ["lib", "scripts"]
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: "utf8" }).map(
        (file) => `${folder}/${file.replaceAll("\\", "/")}`,
      ),
    )
    .filter((file) => file.endsWith(".test.ts") && !file.includes("node_modules"))
    .sort(byText);
}

/** Returns the files whose paths contain one of `words`, or all files if `words` is empty. */
export const matching = (files: readonly string[], words: readonly string[]): string[] =>
  files.filter((file) => words.length === 0 || words.some((word) => file.includes(word)));

/**
 * Matches tests that can share a process, because they do not change the working directory or environment.
 */
const SHARED = new RegExp(
  "^lib/(core|models|statistics|checkers|simulation|protocols|charts|input|fuzzing|study|evidence|formula|lab|notebook|" +
    "products|semantics|scenario|catalog)/|^scripts/(e2e/(entry-points|as-meant|bad-)|fuzzing/|docs/|conventions/|test-runner/|commands/(listing|names|notebook|set))",
);
/**
 * Matches tests that need a process of their own even if `SHARED` matches them. They start a browser, kernel,
 * or server, terminate worker threads, or change JIT flags.
 */
const ALONE = /(browser|export|execution|worker-bundle|long-runs|\/kernel|notebook-run|server)\.test\.ts$/;
/**
 * Matches tests that use the TypeScript compiler. They share a process so that the sources are parsed only
 * once.
 */
const COMPILER = /^scripts\/(docs\/pages|conventions\/long-functions|compatibility\/record)\.test\.ts$/;

/** Groups files into batches in the given order, one per process. A batch has at most `most` files. */
export function batchesOf(files: readonly string[], most: number): string[][] {
  const batches: string[][] = [];
  const open = new Map<RegExp, string[]>();
  for (const file of files) {
    const kind = [COMPILER, SHARED].find((one) => one.test(file) && !ALONE.test(file));
    const batch = kind && open.get(kind);
    if (batch !== undefined && batch.length < most) batch.push(file);
    else {
      batches.push([file]);
      if (kind !== undefined) open.set(kind, batches[batches.length - 1]);
    }
  }
  return batches;
}

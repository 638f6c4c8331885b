/** Finds the test files and groups them into batches that can share a process. */
import { readdirSync } from "node:fs";
import type { Batch } from "./results.ts";

/** File suffix of the long-running tests, which run under `npm run campaign` instead of `npm test`. */
export const CAMPAIGN = ".campaign.test.ts";

/** Returns whether a test is left out of a plain `npm test`, and runs under `npm run test:all`. */
export const isSlow = (file: string): boolean => file.endsWith(".slow.test.ts");

/** Returns the sorted paths of the files with a suffix in the given folders, relative to the project root. */
export const filesIn = (folders: readonly string[], suffix = ""): string[] =>
  folders
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: "utf8" }).map(
        (file) => `${folder}/${file.replaceAll("\\", "/")}`,
      ),
    )
    .filter((file) => file.endsWith(suffix) && !file.includes("node_modules"))
    .sort((a, b) => (a < b ? -1 : 1));

export const testFiles = (): string[] => filesIn(["lib", "scripts"], ".test.ts");
export const notebookFiles = (): string[] => filesIn(["notebooks"], ".ipynb");

/**
 * Matches tests that can share a process, because they do not change the working directory or environment.
 */
const SHARED = new RegExp(
  "^lib/(core|models|statistics|checkers|simulation|protocols|charts|input|fuzzing|study|evidence|formula|lab|notebook|" +
    "derive|files|products|semantics|scenario|catalog)/|^scripts/(e2e/(entry-points|as-meant|bad-)|fuzzing/|docs/|conventions/|test-runner/|commands/(listing|names|notebook|set))",
);
/**
 * Matches tests that need a process of their own even if `SHARED` matches them. They start a browser, kernel,
 * or server, terminate worker threads, or change JIT flags or limits.
 */
const ALONE =
  /(browser|export|execution|worker-bundle|long-runs|\/kernel|notebook-run|server|lifted-limits)(\.slow)?\.test\.ts$/;
/**
 * Matches tests that use the TypeScript compiler. They share a process so that the sources are parsed only
 * once.
 */
const COMPILER =
  /^scripts\/(docs\/pages|conventions\/long-functions|compatibility\/record)(\.slow)?\.test\.ts$/;

/** Groups files into batches in the given order, one per process. A batch has at most `most` files. */
export function batchesOf(files: readonly string[], most: number): Batch[] {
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
  return batches.map((batch) => ({ files: batch }));
}

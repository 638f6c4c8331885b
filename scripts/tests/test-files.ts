/** The tests by file: what `npm test` runs, what is left to campaigns, and which files may share a process. */
import { readdirSync } from "node:fs";

/** Long campaigns stand in files of this ending, and have a command of their own. */
export const CAMPAIGN = ".campaign.test.ts";

const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Every test file of the project, by path from its root. */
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

/** Files whose path contains one of the words; all where there is none. */
export const matching = (files: readonly string[], words: readonly string[]): string[] =>
  files.filter((file) => words.length === 0 || words.some((word) => file.includes(word)));

/** Tests that change nothing which others in their process meet: no working folder, no environment. */
const SHARED = new RegExp(
  "^lib/(core|models|statistics|checkers|simulation|protocols|charts|input|campaign|study|evidence|formula|lab|notebook|" +
    "products|semantics|scenario|catalog)/|^scripts/(reproduce|entry-points|as-meant|bad-|campaign/|docs/|house/|tests/|commands/(listing|names|notebook|set))",
);
/** Among them those that start a browser, a kernel or a server, end worker threads, or change the compiler's flags. */
const ALONE = /(browser|export|execution|worker-bundle|long-runs|\/kernel|notebook-run|server)\.test\.ts$/;
/** Tests that ask the TypeScript compiler about the sources: one process reads them once. */
const COMPILER = /^scripts\/(docs\/pages|house\/long-functions|record\/record)\.test\.ts$/;

/** Files by the process that runs them, in the order given; `most` files that may share one do. */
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

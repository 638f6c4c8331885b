/** Finds the test files and groups them into batches that can share a process. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import type { Batch } from "./results.ts";

/** File suffix of the long-running tests, which run under `npm run campaign` instead of `npm test`. */
export const CAMPAIGN = ".campaign.test.ts";

/** Returns whether a test is left out of a plain `npm test`, and runs under `npm run test:all`. */
export const isSlow = (file: string): boolean => file.endsWith(".slow.test.ts");

/** Returns whether a file marks single tests as slow. */
export const hasSlowTests = (file: string): boolean =>
  /^import .*\/slow\.fixture\.ts";$/m.test(readFileSync(file, "utf8"));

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

/** Returns files in an order that depends only on the seed. */
export function shuffled(files: readonly string[], seed: string): string[] {
  const keyed = files.map((file) => ({ file, key: createHash("sha256").update(`${seed} ${file}`).digest() }));
  return keyed.sort((a, b) => a.key.compare(b.key)).map(({ file }) => file);
}

/**
 * Matches tests that need a process of their own. They start a browser, kernel, or server, count or terminate worker
 * threads, or change JIT flags or limits.
 */
export const ALONE: readonly RegExp[] = [
  ...[
    "browser",
    "export",
    "execution",
    "worker-bundle",
    "long-runs",
    "/kernel",
    "notebook-run",
    "server",
    "lifted-limits",
    "measure-capacities",
  ].map((name) => new RegExp(`${name}(\\.slow)?\\.test\\.ts$`)),
  /^lib\/runs\/.*\.slow\./,
];

/** Match fixtures that add a hook or define a protocol while they load, which affects their whole process. */
const ADDS_HOOK = /^(?:after|before)\(/m;
const DEFINES_PROTOCOL = /^\S[^=\n]*= (?:defineProtocol|simulation|stub)\(/m;

/** Returns a key that is equal for the files that may share a process. */
function kindOf(file: string): string {
  const imports = readFileSync(file, "utf8").matchAll(/^(?:import .*|\}) from "(\.[^"]*\.fixture\.ts)";$/gm);
  const fixtures = [...imports].map(([, path]) => posix.join(posix.dirname(file), path));
  const matching = (pattern: RegExp): string =>
    fixtures.filter((one) => pattern.test(readFileSync(one, "utf8"))).join();
  return ALONE.some((pattern) => pattern.test(file)) || matching(ADDS_HOOK) !== ""
    ? file
    : matching(DEFINES_PROTOCOL);
}

/** Groups files into batches in the given order, one per process. A batch has at most `most` files. */
export function batchesOf(files: readonly string[], most: number): Batch[] {
  const batches: string[][] = [];
  const open = new Map<string, string[]>();
  for (const file of files) {
    const kind = kindOf(file);
    const batch = open.get(kind);
    if (batch !== undefined && batch.length < most) batch.push(file);
    else {
      batches.push([file]);
      open.set(kind, batches[batches.length - 1]);
    }
  }
  return batches.map((batch) => ({ files: batch }));
}

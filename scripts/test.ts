/**
 * `npm test`: runs every `*.test.ts` file under `lib` and `scripts`, except the long-running
 * `*.campaign.test.ts` files. With arguments, it runs only the files whose paths contain one of the
 * arguments.
 *
 * `--changed [REVISION]` runs the tests that depend on changed files, for up to one minute. It starts with
 * the tests that import those files most directly.
 */
import { spawnSync } from "node:child_process";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { UsageError } from "../lib/core/errors.ts";
import { writeSources } from "./docs/write-sources.ts";
import { changedFiles } from "./test-runner/changed-files.ts";
import { distances, importGraph } from "./test-runner/import-graph.ts";
import { type Batch, type BatchResult, runBatches } from "./test-runner/run-batches.ts";
import { batchesOf, CAMPAIGN, matching, testFiles } from "./test-runner/test-files.ts";

/** Time limit for `--changed`, in seconds. */
const CHANGED_LIMIT_SECONDS = 60;

/** Matches slow tests. They start first, so that none of them is left running alone at the end. */
const SLOW_TESTS =
  /(browser|export|kernel|kernel-check|notebook-run|interruption|cli|docs\/pages|long-functions|record\/record)\.test\.ts$/;

const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => stop.abort());

try {
  writeSources();
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      changed: { type: "boolean", default: false },
      "test-name-pattern": { type: "string", multiple: true, default: [] },
    },
  });
  process.exitCode = await (values.changed
    ? testChanged(positionals[0])
    : testAll(positionals, values["test-name-pattern"]));
} catch (error) {
  if (!(error instanceof Error) || !(error instanceof UsageError || "code" in error)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}

async function testAll(words: readonly string[], names: readonly string[]): Promise<number> {
  const found = matching(testFiles(), words);
  const files = found.filter((file) => !file.endsWith(CAMPAIGN));
  const campaigns = found.filter((file) => file.endsWith(CAMPAIGN));
  if (files.length === 0) {
    const hint = campaigns.length > 0 ? `; use npm run campaign to run ${campaigns.join(" ")}` : "";
    throw new UsageError(
      `test: at least one argument must occur in the path of a test, got ${words.join(" ")}${hint}`,
    );
  }
  // Build the CLI bundle once up front. Otherwise, several tests that start a command or kernel at the same
  // time would each build the bundle.
  if (words.length === 0) spawnSync(process.execPath, ["scripts/protolab.mjs", "--version"]);
  const inOrder = [
    ...files.filter((file) => SLOW_TESTS.test(file)),
    ...files.filter((file) => !SLOW_TESTS.test(file)),
  ];
  return summary(await runAll(batchesOf(inOrder, 12).map((batch) => ({ files: batch, names }))), []);
}

async function testChanged(base?: string): Promise<number> {
  const changed = changedFiles(base);
  const steps = distances(importGraph(), changed);
  const near = (file: string): number => steps.get(file) ?? Number.POSITIVE_INFINITY;
  const files = testFiles()
    .filter((file) => !file.endsWith(CAMPAIGN) && steps.has(file))
    .sort((a, b) => near(a) - near(b));
  console.log(`${changed.length} files changed; ${files.length} test files depend on them`);
  const timer = setTimeout(() => stop.abort(), CHANGED_LIMIT_SECONDS * 1000);
  // Use small batches, because a batch that is still running at the time limit reports no results.
  const results = await runAll(batchesOf(files, 3).map((batch) => ({ files: batch })));
  clearTimeout(timer);
  const ran = new Set(results.flatMap(({ batch }) => batch.files));
  return summary(
    results,
    files.filter((file) => !ran.has(file)),
  );
}

/**
 * Runs batches with one more process than cores, because tests often wait for kernels, browsers, and
 * commands.
 */
function runAll(batches: readonly Batch[]): Promise<BatchResult[]> {
  return runBatches(batches, { atOnce: availableParallelism() + 1, minutes: 8, signal: stop.signal });
}

function summary(results: readonly BatchResult[], left: readonly string[]): number {
  const all = <T>(of: (result: BatchResult) => readonly T[]): T[] => results.flatMap(of);
  for (const line of new Set(all(({ skipped }) => skipped))) console.log(`skipped: ${line}`);
  for (const name of all(({ failed }) => failed)) console.log(`failed: ${name}`);
  if (left.length > 0)
    console.log(`not run within the one-minute limit, most direct dependents first:\n  ${left.join("\n  ")}`);
  const passed = results.reduce((sum, one) => sum + one.passed, 0);
  const failed = all((one) => one.failed).length;
  console.log(`${passed} passed, ${failed} failed in ${(performance.now() / 1000).toFixed(0)} s`);
  return failed > 0 || (stop.signal.aborted && left.length === 0) ? 1 : 0;
}

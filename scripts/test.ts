/**
 * Runs the tests: every `*.test.ts` under lib and scripts but the long campaigns, or those whose path contains one of the
 * words given. With `--changed [REVISION]` those that need a file that changed, the nearest first, for a minute.
 */
import { spawnSync } from "node:child_process";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { UsageError } from "../lib/core/errors.ts";
import { writeSources } from "./docs/write-sources.ts";
import { changedFiles } from "./tests/changed-files.ts";
import { distances, importGraph } from "./tests/import-graph.ts";
import { type Batch, type BatchResult, runBatches } from "./tests/run-batches.ts";
import { batchesOf, CAMPAIGN, matching, testFiles } from "./tests/test-files.ts";

/** Seconds that the tests of what changed may take. */
const MINUTE = 60;

/** Tests that take long or wait for a process: begun first, or one of them would run alone at the end. */
const WAITS =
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
    const told = campaigns.length > 0 ? `; npm run campaign runs ${campaigns.join(" ")}` : "";
    throw new UsageError(`test: words must be part of a test's path, got ${words.join(" ")}${told}`);
  }
  // Commands and kernels run from one file: made here once, and not by each of the first ones.
  if (words.length === 0) spawnSync(process.execPath, ["scripts/protolab.mjs", "--version"]);
  const inOrder = [...files.filter((file) => WAITS.test(file)), ...files.filter((file) => !WAITS.test(file))];
  return summary(await runAll(batchesOf(inOrder, 12).map((batch) => ({ files: batch, names }))), []);
}

async function testChanged(base?: string): Promise<number> {
  const changed = changedFiles(base);
  const steps = distances(importGraph(), changed);
  const near = (file: string): number => steps.get(file) ?? Number.POSITIVE_INFINITY;
  const files = testFiles()
    .filter((file) => !file.endsWith(CAMPAIGN) && steps.has(file))
    .sort((a, b) => near(a) - near(b));
  console.log(`${changed.length} files changed; ${files.length} test files need one of them`);
  const timer = setTimeout(() => stop.abort(), MINUTE * 1000);
  // Few at a time: what a process has begun when the minute ends is lost.
  const results = await runAll(batchesOf(files, 3).map((batch) => ({ files: batch })));
  clearTimeout(timer);
  const ran = new Set(results.flatMap(({ batch }) => batch.files));
  return summary(
    results,
    files.filter((file) => !ran.has(file)),
  );
}

/** One process more than there are cores: kernels, browsers and commands are waited for. */
function runAll(batches: readonly Batch[]): Promise<BatchResult[]> {
  return runBatches(batches, { atOnce: availableParallelism() + 1, minutes: 8, signal: stop.signal });
}

function summary(results: readonly BatchResult[], left: readonly string[]): number {
  const all = <T>(of: (result: BatchResult) => readonly T[]): T[] => results.flatMap(of);
  for (const line of new Set(all(({ skipped }) => skipped))) console.log(`skipped: ${line}`);
  for (const name of all(({ failed }) => failed)) console.log(`failed: ${name}`);
  if (left.length > 0) console.log(`left out after a minute, the nearest first:\n  ${left.join("\n  ")}`);
  const passed = results.reduce((sum, one) => sum + one.passed, 0);
  const failed = all((one) => one.failed).length;
  console.log(`${passed} passed, ${failed} failed in ${(performance.now() / 1000).toFixed(0)} s`);
  return failed > 0 || (stop.signal.aborted && left.length === 0) ? 1 : 0;
}

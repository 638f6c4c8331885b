/**
 * Runs the tests. The suffix of a file says whether it is quick, slow, or long-running (see CONTRIBUTING.md).
 *
 * An argument selects the tests whose paths contain it, whether they are quick or slow.
 */
import { spawnSync } from "node:child_process";
import { availableParallelism } from "node:os";
import { Command, Option } from "commander";
import { writeSources } from "./docs/write-sources.ts";
import { changedFiles } from "./test-runner/changed-files.ts";
import { distances, importGraph } from "./test-runner/import-graph.ts";
import { type Batch, summarize, titleOf } from "./test-runner/results.ts";
import { runBatches } from "./test-runner/run-batches.ts";
import { campaignParts, ciParts } from "./test-runner/suites.ts";
import { batchesOf, CAMPAIGN, isSlow, testFiles } from "./test-runner/test-files.ts";

/** Time limit for all of `--changed`, in seconds. */
const CHANGED_LIMIT = 60;
/** Default time limits for one test, in seconds. They only end a test that hangs, so they are generous. */
const TIMEOUTS = { test: 600, campaign: 2700 };

type Flags = Partial<Record<"all" | "slow" | "campaign" | "ci" | "changed" | "list", boolean>> & {
  readonly timeout?: string;
  readonly testNamePattern?: readonly string[];
};

const command = new Command("npm test --")
  .argument("[paths...]", "parts of the paths of the tests to run")
  .option("--all", "the quick and the slow tests")
  .option("--slow", "only the slow tests")
  .option("--campaign", "the long-running tests, with all their cases")
  .addOption(new Option("--ci", "the long-running tests that CI runs").implies({ campaign: true }))
  .option("--changed", "for one minute, the tests nearest to the changes since a revision (default: HEAD)")
  .option("--list", "list the tests without running them")
  .option("--timeout <seconds>", "time limit for one test")
  .option("--test-name-pattern <patterns...>", "only the tests whose names match")
  .parse();
const flags = command.opts<Flags>();
const words = command.args.map((word) => word.replace(/^\.\//, ""));
const reject = (message: string): never => command.error(`test: ${message}`, { exitCode: 2 });

const timeout = Number(flags.timeout ?? TIMEOUTS[flags.campaign ? "campaign" : "test"]);
if (!(timeout > 0)) reject(`--timeout must be a positive number of seconds, got ${flags.timeout}`);
writeSources();
const tests = testFiles().filter((file) => !file.endsWith(CAMPAIGN));
const selected = flags.campaign ? campaignBatches() : flags.changed ? changedBatches() : testBatches();
if (flags.list) console.log(selected.flatMap(({ title, files }) => title ?? files).join("\n"));
else process.exitCode = (await run(selected)) ? 0 : 1;

/** Selects the items that the arguments name, or all if there are none. Rejects an argument without a match. */
function matching<T>(items: readonly T[], namesOf: (item: T) => readonly string[]): T[] {
  const found = words.flatMap((word) => {
    const matches = items.filter((item) => namesOf(item).some((name) => name.includes(word)));
    if (matches.length > 0) return matches;
    const other = testFiles().find((file) => file.includes(word));
    const runner = other?.endsWith(CAMPAIGN) ? "npm run campaign" : "npm test";
    return reject(`no test here has "${word}" in its path${other ? `; ${runner} runs ${other}` : ""}`);
  });
  return [...new Set(words.length === 0 ? items : found)];
}

function testBatches(): Batch[] {
  const files = matching(tests, (file) => [file]);
  const slow = flags.all || flags.slow || words.length > 0 ? files.filter(isSlow) : [];
  const quick = flags.slow ? [] : files.filter((file) => !isSlow(file));
  // Slow tests start first, so that none of them is left running alone at the end.
  return [...batchesOf(slow, 6), ...batchesOf(quick, 20)];
}

function campaignBatches(): Batch[] {
  // See `lib/cases.fixture.ts` and `lib/fuzzing/campaign.fixture.ts`.
  process.env["PROTOLAB_CASES"] = "all";
  if (flags.ci) process.env["PROTOLAB_SEEDS"] = "few";
  return matching(flags.ci ? ciParts() : campaignParts(), (part) => [titleOf(part), ...part.files]);
}

function changedBatches(): Batch[] {
  try {
    const steps = distances(importGraph(), changedFiles(words[0]));
    const files = [...steps.keys()].filter((file) => tests.includes(file));
    // Use small batches, because a batch that is still running at the time limit reports no results.
    return batchesOf(files, 3);
  } catch (error) {
    return command.error((error as Error).message, { exitCode: 2 });
  }
}

/** Runs the batches and prints a summary. Resolves to whether the run counts as a success. */
async function run(batches: readonly Batch[]): Promise<boolean> {
  // Build the CLI bundle once. Otherwise, tests that start commands at the same time would each build it.
  if (words.length === 0 && !flags.changed)
    spawnSync(process.execPath, ["scripts/protolab.mjs", "--version"]);
  const stop = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => stop.abort());
  if (flags.changed) setTimeout(() => stop.abort("time limit"), CHANGED_LIMIT * 1000).unref();
  const named = batches.map((batch) => ({ names: flags.testNamePattern ?? [], ...batch }));
  // Use one more process than cores, because tests often wait for kernels, browsers, and commands.
  const results = await runBatches(named, {
    atOnce: availableParallelism() + 1,
    timeout,
    signal: stop.signal,
  });
  const { lines, isSuccess } = summarize(named, results, {
    maySkip: !process.env["PROTOLAB_NO_SKIPS"],
    mayBePartial: flags.changed === true && (!stop.signal.aborted || stop.signal.reason === "time limit"),
  });
  console.log(`${lines.join("\n")} in ${(performance.now() / 1000).toFixed(0)} s`);
  return isSuccess;
}

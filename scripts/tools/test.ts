/**
 * Runs the tests. The suffix of a file says whether it is quick, slow, or long-running (see CONTRIBUTING.md).
 *
 * An argument selects the tests whose paths contain it, whether they are quick or slow.
 */
import { spawnSync } from "node:child_process";
import { availableParallelism } from "node:os";
import { Command, Option } from "commander";
import { SLOW_MARK } from "../../lib/slow.fixture.ts";
import { precompiledModels, refreshSources } from "./test-runner/cached-steps.ts";
import { currentRevision, openParts, readRecord, recordPart } from "./test-runner/campaign-record.ts";
import { changedFiles } from "./test-runner/changed-files.ts";
import { logPartCosts } from "./test-runner/ci-costs.ts";
import { compileTests } from "./test-runner/compiled-tests.ts";
import { costLines } from "./test-runner/costs.ts";
import { distances, importGraph } from "./test-runner/import-graph.ts";
import { type Batch, summarize, titleOf } from "./test-runner/results.ts";
import { BRIEF_FLAGS, runBatches } from "./test-runner/run-batches.ts";
import { campaignParts, ciParts } from "./test-runner/suites.ts";
import { batchesOf, CAMPAIGN, hasSlowTests, isSlow, shuffled, testFiles } from "./test-runner/test-files.ts";

/** Time limit for all of `--changed`, in seconds. */
const CHANGED_LIMIT = 60;
/** Default time limits for one test, in seconds. They only end a test that hangs, so they are generous. */
const TIMEOUTS = { test: 600, campaign: 2700 };
/** The most files in one process. Sharing it saves loading and optimizing the library again. */
const BATCH_SIZES = { quick: 80, marked: 25, slow: 8 };

type Flags = Partial<
  Record<"all" | "slow" | "campaign" | "ci" | "resume" | "stale" | "changed" | "list" | "costs", boolean>
> & {
  readonly timeout?: string;
  readonly shuffle?: string;
  readonly testNamePattern?: readonly string[];
};

const resuming = (flag: string, help: string): Option =>
  new Option(flag, help).implies({ campaign: true }).conflicts(["ci", "testNamePattern"]);

const command = new Command("npm test --")
  .argument("[paths...]", "parts of the paths of the tests to run")
  .option("--all", "the quick and the slow tests")
  .option("--slow", "only the slow tests")
  .option("--campaign", "the long-running tests, with all their cases")
  .addOption(new Option("--ci", "the long-running tests that CI runs").implies({ campaign: true }))
  .addOption(resuming("--resume", "the long-running tests that are not recorded as passed"))
  .addOption(resuming("--stale", "like --resume, and those that passed on another source"))
  .option("--changed", "for one minute, the tests nearest to the changes since a revision (default: HEAD)")
  .option("--list", "list the tests without running them")
  .option("--shuffle <seed>", "shuffle the files of the quick and slow tests")
  .option("--costs", "list the CPU time of every test, instead of the costliest ones")
  .option("--timeout <seconds>", "time limit for one test")
  .option("--test-name-pattern <patterns...>", "only the tests whose names match")
  .parse();
const flags = command.opts<Flags>();
const words = command.args.map((word) => word.replace(/^\.\//, ""));
const reject = (message: string): never => command.error(`test: ${message}`, { exitCode: 2 });

const timeout = Number(flags.timeout ?? TIMEOUTS[flags.campaign ? "campaign" : "test"]);
if (!(timeout > 0)) reject(`--timeout must be a positive number of seconds, got ${flags.timeout}`);
/** The source on which the parts are recorded. Runs with fewer seeds or tests are not recorded. */
const revision = flags.campaign && !flags.ci && !flags.testNamePattern ? orExit(currentRevision) : undefined;
/** The log of `.ci/run`, if this is one of its steps. Tests must not inherit it, or their own runs would count twice. */
const costLog = process.env["PROTOLAB_COST_LOG"];
delete process.env["PROTOLAB_COST_LOG"];
const steps: string[] = [];
const tests = testFiles().filter((file) => !file.endsWith(CAMPAIGN));
const selected = orExit(flags.campaign ? campaignBatches : flags.changed ? changedBatches : testBatches);
if (flags.list) console.log(selected.flatMap(({ title, files }) => title ?? files).join("\n"));
else if (selected.length === 0 && (flags.resume || flags.stale)) console.log("test: all parts have passed");
else process.exitCode = (await run(selected)) ? 0 : 1;

/** Calls a function, and exits with the message of any error. */
function orExit<T>(call: () => T): T {
  try {
    return call();
  } catch (error) {
    return command.error((error as Error).message, { exitCode: 2 });
  }
}

/** Runs a step and notes its duration. */
async function timed<T>(name: string, step: () => T | Promise<T>): Promise<T> {
  const begun = performance.now();
  const value = await step();
  steps.push(`${name} ${((performance.now() - begun) / 1000).toFixed(1)} s`);
  return value;
}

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

/** Orders batches so that no large one is left running alone at the end. */
function largestFirst(batches: readonly Batch[]): Batch[] {
  return [...batches].sort((a, b) => b.files.length - a.files.length);
}

function testBatches(): Batch[] {
  const named = matching(tests, (file) => [file]);
  const files = flags.shuffle === undefined ? named : shuffled(named, flags.shuffle);
  const quick = files.filter((file) => !isSlow(file));
  if (!flags.all && !flags.slow && words.length === 0) {
    process.env["PROTOLAB_TIER"] = "quick";
    return largestFirst(batchesOf(quick, BATCH_SIZES.quick));
  }
  const names = [`${SLOW_MARK}$`];
  const others = flags.slow
    ? batchesOf(quick.filter(hasSlowTests), BATCH_SIZES.marked).map((batch) => ({ ...batch, names }))
    : batchesOf(quick, BATCH_SIZES.marked);
  return largestFirst([...batchesOf(files.filter(isSlow), BATCH_SIZES.slow), ...others]);
}

function campaignBatches(): Batch[] {
  // See `lib/cases.fixture.ts`.
  process.env["PROTOLAB_CASES"] = "all";
  if (flags.ci) process.env["PROTOLAB_SEEDS"] = "few";
  const parts = matching(flags.ci ? ciParts() : campaignParts(), (part) => [titleOf(part), ...part.files]);
  if (revision === undefined) return parts;
  const { unpassed, older } = openParts(parts.map(titleOf), readRecord(), revision);
  const open = [...unpassed, ...(flags.stale ? older : [])].map(({ part }) => part);
  return flags.resume || flags.stale ? parts.filter((part) => open.includes(titleOf(part))) : parts;
}

function changedBatches(): Batch[] {
  const nearest = [...distances(importGraph(), changedFiles(words[0])).keys()];
  // Use small batches, because a batch that is still running at the time limit reports no results.
  return batchesOf(
    nearest.filter((file) => tests.includes(file)),
    3,
  );
}

/** Limits a batch to the tests that match both its own name patterns and the given ones. */
function withPatterns(batch: Batch, patterns: readonly string[] = []): Batch {
  const lists = [batch.names ?? [], patterns].filter((list) => list.length > 0);
  const all = lists.map((list) => `(?=.*(?:${list.join("|")}))`).join("");
  return all === "" ? batch : { ...batch, names: [`^${all}`] };
}

/** Runs the batches and prints a summary. Resolves to whether the run counts as a success. */
async function run(batches: readonly Batch[]): Promise<boolean> {
  const isWhole = words.length === 0 && !flags.changed;
  await timed("generating", refreshSources);
  // Build the CLI bundle once. Otherwise, tests that start commands at the same time would each build it.
  if (isWhole && (flags.all || flags.slow || flags.campaign))
    await timed("bundling", () => spawnSync(process.execPath, ["scripts/protolab.mjs", "--version"]));
  const lists = batches.map(({ files }) => files);
  const entries = await timed("compiling", () => compileTests(lists, () => precompiledModels(isWhole)));
  const stop = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => stop.abort());
  if (flags.changed) setTimeout(() => stop.abort("time limit"), CHANGED_LIMIT * 1000).unref();
  const named = batches.map((batch) => withPatterns(batch, flags.testNamePattern));
  // Use one more process than cores, because tests often wait for kernels, browsers, and commands.
  const results = await timed("testing", () =>
    runBatches(named, entries, {
      atOnce: availableParallelism() + 1,
      timeout,
      signal: stop.signal,
      flags: flags.campaign ? [] : BRIEF_FLAGS,
      onResult: (result) => revision && recordPart(result, revision),
    }),
  );
  if (costLog) logPartCosts(costLog, results);
  const { lines, isSuccess } = summarize(named, results, {
    maySkip: !process.env["PROTOLAB_NO_SKIPS"],
    mayBePartial: flags.changed === true && (!stop.signal.aborted || stop.signal.reason === "time limit"),
  });
  const costs = costLines(
    results.flatMap((result) => result.costs ?? []),
    flags.ci ? "ci" : flags.campaign ? "campaign" : undefined,
    flags.costs ? Number.POSITIVE_INFINITY : undefined,
  );
  console.log([...costs, `steps: ${steps.join(", ")}`, ...lines].join("\n"));
  return isSuccess;
}

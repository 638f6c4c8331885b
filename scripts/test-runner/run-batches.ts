/**
 * Runs batches of test files in parallel with Node's test runner. Prints one line per batch, and failures in
 * full.
 */
import { relative } from "node:path";
import { Readable } from "node:stream";
import { run } from "node:test";
import { spec } from "node:test/reporters";
import { inLanes } from "../../lib/runs/concurrency.ts";
import { compileTests } from "./compiled-tests.ts";

/** The tests that one process runs. */
export interface Batch {
  readonly files: readonly string[];
  /** If set, only tests whose names match one of these patterns are run. */
  readonly names?: readonly string[];
  /** Label to print instead of the file names. */
  readonly title?: string;
}

/** An event from Node's test runner, limited to the fields used here. */
interface RunnerEvent {
  readonly type: string;
  readonly data: {
    readonly name?: string;
    readonly nesting: number;
    readonly file?: string;
    readonly message?: string;
    readonly skip?: string | boolean;
    readonly details?: { readonly duration_ms?: number; readonly type?: string };
  };
}

/** The skip reason that Node reports for a test that the name patterns exclude. */
const FILTERED_OUT = "test name does not match pattern";

/**
 * Tests run a lot of code briefly and keep every core busy. Optimizing later and collecting garbage less often,
 * on one thread, saves a fifth of their processor time. V8 12 no longer has `--interrupt-budget`.
 */
const V8_FLAGS = [
  ...["--min-semi-space-size=32", "--max-semi-space-size=32", "--single-threaded-gc"],
  ...(process.versions.v8.startsWith("11.") ? ["--interrupt-budget=600000"] : []),
];

/** The outcome of one batch. */
export interface BatchResult {
  readonly batch: Batch;
  /** Number of tests that passed, not counting suites. */
  readonly passed: number;
  readonly failed: readonly string[];
  readonly skipped: readonly string[];
  readonly seconds: number;
  /** Messages that the tests logged with `t.diagnostic`. */
  readonly notes: readonly string[];
}

export interface RunOptions {
  /** Number of concurrent processes. */
  readonly atOnce: number;
  /** Timeout in minutes, after which a process is killed and counts as failed. */
  readonly minutes: number;
  /** Stops the running batches when aborted. Their results are discarded. */
  readonly signal: AbortSignal;
  readonly done?: (result: BatchResult) => void;
}

/**
 * Starts the batches in order and prints each result as it arrives. Resolves to the results of the completed
 * batches.
 */
export async function runBatches(batches: readonly Batch[], options: RunOptions): Promise<BatchResult[]> {
  const results: BatchResult[] = [];
  const entries = await compileTests(batches.map(({ files }) => files));
  // Test processes inherit these flags. The compiled tests need source maps, but no TypeScript loader.
  process.execArgv = ["--enable-source-maps", ...V8_FLAGS];
  // Notebooks under test must simulate their runs. A test of reuse turns it on for itself.
  process.env["PROTOLAB_REUSE"] = "off";
  const runOne = async (batch: Batch, entry: string): Promise<void> => {
    const begun = performance.now();
    const events = await eventsOf(entry, batch, options);
    if (options.signal.aborted) return;
    const result = resultOf(batch, events, (performance.now() - begun) / 1000);
    process.stdout.write(`${await formatResult(result, events)}\n`);
    results.push(result);
    options.done?.(result);
  };
  let next = 0;
  await inLanes(options.atOnce, () =>
    next < batches.length && !options.signal.aborted ? runOne(batches[next], entries[next++]) : undefined,
  );
  return results;
}

async function eventsOf(
  entry: string,
  { names = [] }: Batch,
  { signal, minutes }: RunOptions,
): Promise<RunnerEvent[]> {
  const events: RunnerEvent[] = [];
  const only = names.length === 0 ? {} : { testNamePatterns: names };
  for await (const event of run({ files: [entry], signal, timeout: minutes * 60_000, ...only }))
    events.push(event as RunnerEvent);
  return events;
}

function resultOf(batch: Batch, events: readonly RunnerEvent[], seconds: number): BatchResult {
  const ended = events.filter(
    ({ type, data }) =>
      /^test:(pass|fail)$/.test(type) && data.details?.type !== "suite" && data.skip !== FILTERED_OUT,
  );
  const skipped = ended.filter(({ data }) => data.skip !== undefined);
  const failed = ended.filter(({ type }) => type === "test:fail");
  return {
    batch,
    passed: ended.length - failed.length - skipped.length,
    failed: failed.map(({ data }) => `${relative(".", data.file ?? "")}: ${data.name}`),
    skipped: skipped.map(({ data }) => `${data.name}: ${data.skip}`),
    seconds,
    notes: events.flatMap(({ type, data }) =>
      type === "test:diagnostic" && data.file !== undefined ? [data.message ?? ""] : [],
    ),
  };
}

/** Formats a result as one summary line, followed by Node's full report of any failures. */
async function formatResult(result: BatchResult, events: readonly RunnerEvent[]): Promise<string> {
  const { batch, passed, failed, skipped, seconds } = result;
  const count = `${passed} passed${failed.length > 0 ? `, ${failed.length} failed` : ""}${skipped.length > 0 ? `, ${skipped.length} skipped` : ""}`;
  const line = `${failed.length > 0 ? "✖" : "✔"} ${count} in ${seconds.toFixed(1)} s  ${batch.title ?? batch.files.join(" ")}`;
  if (failed.length === 0) return line;
  const printed = events
    .filter(({ type }) => /^test:std(out|err)$/.test(type))
    .map(({ data }) => data.message);
  const report: string[] = [];
  const failures = events.filter(({ type }) => type === "test:fail");
  for await (const part of Readable.from(failures).compose(new spec())) report.push(String(part));
  // Node reports each failure twice. Keep only the final list, which includes source locations.
  const fullReport = report.join("");
  return `${line}\n${printed.join("")}${fullReport.slice(Math.max(0, fullReport.lastIndexOf("failing tests:"))).trimEnd()}`;
}

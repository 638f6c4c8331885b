/**
 * Runs batches of test files in parallel with Node's test runner. Prints one line per batch, and failures in
 * full.
 */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { Readable } from "node:stream";
import { run } from "node:test";
import { spec } from "node:test/reporters";
import { runConcurrently } from "../../../lib/runs/concurrency.ts";
import { readCosts } from "./costs.ts";
import {
  type Batch,
  type BatchResult,
  isFailure,
  PLACEHOLDER,
  type RunnerEvent,
  resultOf,
} from "./results.ts";

/**
 * Tests run a lot of code briefly and keep every core busy. Collecting garbage less often, and on one thread,
 * saves CPU time.
 */
const V8_FLAGS = ["--min-semi-space-size=32", "--max-semi-space-size=32", "--single-threaded-gc"];
/** Flags that shorten the compilation of briefly used code, but slow down long simulations. */
export const BRIEF_FLAGS = ["--max-inlined-bytecode-size=60", "--no-turbo-loop-peeling"];

export interface RunOptions {
  /** Number of concurrent processes. */
  readonly atOnce: number;
  /** Seconds after which a process is killed if none of its tests has started or ended. */
  readonly timeout: number;
  /** Stops the running batches when aborted. Their results are discarded. */
  readonly signal: AbortSignal;
  /** More flags for Node. */
  readonly flags?: readonly string[];
  readonly onResult?: (result: BatchResult) => void;
}

/**
 * Starts the batches in order and prints each result as it arrives. Resolves to the results of the completed
 * batches.
 *
 * @param entries the compiled entry point of each batch
 */
export async function runBatches(
  batches: readonly Batch[],
  entries: readonly string[],
  options: RunOptions,
): Promise<BatchResult[]> {
  const results: BatchResult[] = [];
  // Test processes inherit these flags. The compiled tests need source maps, but no TypeScript loader.
  process.execArgv = ["--enable-source-maps", ...V8_FLAGS, ...(options.flags ?? [])];
  // Notebooks under test must simulate their runs. A test of reuse turns it on for itself.
  process.env["PROTOLAB_REUSE"] = "off";
  const runOne = async (batch: Batch, entry: string): Promise<void> => {
    const begun = performance.now();
    const { events, abnormalEnd } = await runProcess(entry, batch, options);
    if (options.signal.aborted) return;
    const result = { ...resultOf(batch, events, abnormalEnd), costs: readCosts(`${entry}.costs`) };
    process.stdout.write(`${await formatResult(result, events, (performance.now() - begun) / 1000)}\n`);
    results.push(result);
    options.onResult?.(result);
  };
  let next = 0;
  await runConcurrently(options.atOnce, () =>
    next < batches.length && !options.signal.aborted ? runOne(batches[next], entries[next++]) : undefined,
  );
  return results;
}

/** Runs one compiled batch. Returns the events of its tests, and the reason if it timed out or crashed. */
async function runProcess(
  entry: string,
  { names = [] }: Batch,
  { signal, timeout }: RunOptions,
): Promise<{ readonly events: readonly RunnerEvent[]; readonly abnormalEnd: string | undefined }> {
  const events: RunnerEvent[] = [];
  let abnormalEnd: string | undefined;
  const stop = new AbortController();
  const watchdog = setTimeout(() => {
    abnormalEnd = `timed out after ${timeout} s`;
    kill(entry);
    stop.abort();
  }, timeout * 1000);
  const only = names.length === 0 ? {} : { testNamePatterns: [...names, `^${PLACEHOLDER}$`] };
  for await (const event of run({
    files: [entry],
    signal: AbortSignal.any([signal, stop.signal]),
    ...only,
  })) {
    const { type, data } = event as RunnerEvent;
    if (/^test:(dequeue|complete)$/.test(type)) watchdog.refresh();
    if (data.name === PLACEHOLDER) continue;
    // Node reports the process as one more test, which is named after the temporary file.
    if (resolve(data.name ?? "") !== entry) events.push({ type, data });
    else if (type === "test:fail") abnormalEnd ??= "the process failed";
  }
  clearTimeout(watchdog);
  return { events, abnormalEnd };
}

/** Kills a batch's process. Node's runner only sends SIGTERM, which a blocked process with a handler ignores. */
function kill(entry: string): void {
  try {
    process.kill(Number(readFileSync(`${entry}.pid`, "utf8")) || Number.NaN, "SIGKILL");
  } catch {
    // The process has already ended, or has not yet loaded any test.
  }
}

const shortTitleOf = ({ title, files }: Batch): string =>
  title ?? (files.length > 2 ? `${files[0]} and ${files.length - 1} more files` : files.join(" "));

/** Formats a result as one summary line, followed by Node's full report of any failures. */
async function formatResult(
  { batch, passed, failed, skipped }: BatchResult,
  events: readonly RunnerEvent[],
  seconds: number,
): Promise<string> {
  const count = `${passed} passed${failed.length > 0 ? `, ${failed.length} failed` : ""}${skipped.length > 0 ? `, ${skipped.length} skipped` : ""}`;
  const line = `${failed.length > 0 ? "✖" : "✔"} ${count} in ${seconds.toFixed(1)} s  ${shortTitleOf(batch)}`;
  if (failed.length === 0) return line;
  // Node reports an error outside any test as a diagnostic.
  const printed = events
    .filter(({ type, data }) => /^test:std(out|err)$/.test(type) || data.message?.startsWith("Error: "))
    .map(({ data }) => data.message);
  const report: string[] = [];
  const failures = events.filter(isFailure);
  for await (const part of Readable.from(failures).compose(new spec())) report.push(String(part));
  // Node reports each failure twice. Keep only the final list, which includes source locations.
  const fullReport = report.join("");
  return `${line}\n${printed.join("")}${fullReport.slice(Math.max(0, fullReport.lastIndexOf("failing tests:"))).trimEnd()}`;
}

/** Test files through Node's own runner, several at a time: a line for each, and whatever failed in full. */
import { relative } from "node:path";
import { Readable } from "node:stream";
import { run } from "node:test";
import { spec } from "node:test/reporters";
import { inLanes } from "../../lib/runs/lanes.ts";
import { compileTests } from "./compiled-tests.ts";

/** What one process runs. */
export interface Batch {
  readonly files: readonly string[];
  /** Only the tests whose name matches one of these patterns. */
  readonly names?: readonly string[];
  /** Printed in place of the files. */
  readonly title?: string;
}

/** An event of Node's runner, as far as it is read here. */
interface Told {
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

/** What Node gives as the reason where a test is not of the names asked for. */
const NOT_ASKED = "test name does not match pattern";

/** What came of a process of tests. */
export interface BatchResult {
  readonly batch: Batch;
  /** Tests that are no suites. */
  readonly passed: number;
  readonly failed: readonly string[];
  readonly skipped: readonly string[];
  readonly seconds: number;
  /** What the tests said of themselves by `t.diagnostic`. */
  readonly notes: readonly string[];
}

export interface RunOptions {
  /** Processes at a time. */
  readonly atOnce: number;
  /** Minutes after which a process is ended and counts as failed. */
  readonly minutes: number;
  /** Ends what runs; those results are not given. */
  readonly signal: AbortSignal;
  readonly done?: (result: BatchResult) => void;
}

/** Runs batches in their order and prints each as it ends; resolves to those that ended. */
export async function runBatches(batches: readonly Batch[], options: RunOptions): Promise<BatchResult[]> {
  const results: BatchResult[] = [];
  const entries = await compileTests(batches.map(({ files }) => files));
  // Node's runner starts its processes with the flags of this one: they need no loader, and places in the sources.
  process.execArgv = ["--enable-source-maps"];
  const runOne = async (batch: Batch, entry: string): Promise<void> => {
    const begun = performance.now();
    const events = await eventsOf(entry, batch, options);
    if (options.signal.aborted) return;
    const result = resultOf(batch, events, (performance.now() - begun) / 1000);
    process.stdout.write(`${await text(result, events)}\n`);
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
): Promise<Told[]> {
  const events: Told[] = [];
  const only = names.length === 0 ? {} : { testNamePatterns: names };
  for await (const event of run({ files: [entry], signal, timeout: minutes * 60_000, ...only }))
    events.push(event as Told);
  return events;
}

function resultOf(batch: Batch, events: readonly Told[], seconds: number): BatchResult {
  const ended = events.filter(
    ({ type, data }) =>
      /^test:(pass|fail)$/.test(type) && data.details?.type !== "suite" && data.skip !== NOT_ASKED,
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

/** One line for what passed; of what failed all that Node's own report says. */
async function text(result: BatchResult, events: readonly Told[]): Promise<string> {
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
  // Told twice: as they come, and at the end with their places.
  const told = report.join("");
  return `${line}\n${printed.join("")}${told.slice(Math.max(0, told.lastIndexOf("failing tests:"))).trimEnd()}`;
}

/** Turns the events of Node's test runner into results, and decides whether a run succeeded. */
import { relative } from "node:path";

/** The tests that one process runs. */
export interface Batch {
  readonly files: readonly string[];
  /** If set, only tests whose names match one of these patterns are run. */
  readonly names?: readonly string[];
  /** Label to print instead of the file names. */
  readonly title?: string;
}

export const titleOf = ({ title, files }: Batch): string => title ?? files.join(" ");

/** An event from Node's test runner, limited to the fields used here. */
export interface RunnerEvent {
  readonly type: string;
  readonly data: {
    readonly name?: string;
    readonly file?: string;
    readonly message?: string;
    readonly skip?: string | boolean;
    readonly todo?: string | boolean;
    readonly details?: { readonly type?: string };
  };
}

/** The outcome of one batch. */
export interface BatchResult {
  readonly batch: Batch;
  /** Number of tests that passed, not counting suites. */
  readonly passed: number;
  readonly failed: readonly string[];
  readonly skipped: readonly string[];
  /** The files with tests that never started, because the process ended early. */
  readonly notRun: readonly string[];
}

/** The skip reason that Node reports for a test that the name patterns exclude. */
const FILTERED_OUT = "test name does not match pattern";

const fileOf = ({ data }: RunnerEvent): string => relative(".", data.file ?? "");
const labelOf = (event: RunnerEvent): string => `${fileOf(event)}: ${event.data.name}`;

/** Returns the events of type `from` whose tests never had an event of type `to`. */
function stuckBetween(events: readonly RunnerEvent[], from: string, to: string): RunnerEvent[] {
  const open: RunnerEvent[] = [];
  for (const event of events) {
    if (event.type === from) open.push(event);
    const index = event.type === to ? open.findIndex((one) => labelOf(one) === labelOf(event)) : -1;
    if (index >= 0) open.splice(index, 1);
  }
  return open;
}

/**
 * Builds the result of a batch. If its process ended early, the test that was running fails.
 *
 * @param events the events of the tests, without those of the process itself
 * @param abnormalEnd how the process ended, if it timed out or crashed
 */
export function resultOf(batch: Batch, events: readonly RunnerEvent[], abnormalEnd?: string): BatchResult {
  const passes = events.filter(({ type, data }) => type === "test:pass" && data.skip !== FILTERED_OUT);
  const skipped = passes.filter(({ data }) => (data.skip ?? data.todo) !== undefined);
  const failed = events.filter(({ type }) => type === "test:fail").map(labelOf);
  const running = stuckBetween(events, "test:dequeue", "test:complete").map(labelOf);
  const hasStarted = events.some(({ type }) => type === "test:dequeue");
  if (running.length === 0 && abnormalEnd !== undefined)
    running.push(`${titleOf(batch)}: ${hasStarted ? "outside any test" : "before the first test"}`);
  const waiting = running.length === 0 ? [] : stuckBetween(events, "test:enqueue", "test:dequeue");
  return {
    batch,
    passed: passes.filter((event) => event.data.details?.type !== "suite" && !skipped.includes(event)).length,
    failed: [...failed, ...running.map((label) => `${label} (${abnormalEnd ?? "the process exited"})`)],
    skipped: skipped.map((event) => `${labelOf(event)}: ${event.data.skip ?? "to do"}`),
    notRun: [...new Set(waiting.map(fileOf))],
  };
}

export interface Leniency {
  /** Whether a test may be skipped, for example because a program that it needs is missing. */
  readonly maySkip: boolean;
  /** Whether the run may end before all tests have run. */
  readonly mayBePartial: boolean;
}

/** Returns the closing lines of a run, and whether it succeeded. */
export function summarize(
  batches: readonly Batch[],
  results: readonly BatchResult[],
  { maySkip, mayBePartial }: Leniency,
): { readonly lines: readonly string[]; readonly isSuccess: boolean } {
  const unfinished = batches.filter((batch) => !results.some((result) => result.batch === batch));
  const notRun = [...results.flatMap((one) => one.notRun), ...unfinished.map(titleOf)];
  const skipped = results.flatMap((one) => one.skipped);
  const failed = results.flatMap((one) => one.failed);
  if (!maySkip) failed.push(...skipped.splice(0).map((label) => `${label} (skipping is not allowed)`));
  const passed = results.reduce((sum, one) => sum + one.passed, 0);
  const isComplete = notRun.length === 0 && passed + skipped.length + failed.length > 0;
  return {
    lines: [
      ...skipped.map((label) => `skipped: ${label}`),
      ...notRun.map((file) => `not run to its end: ${file}`),
      ...failed.map((label) => `failed: ${label}`),
      `${isComplete ? "" : "incomplete: "}${passed} passed, ${failed.length} failed, ${skipped.length} skipped`,
    ],
    isSuccess: failed.length === 0 && (isComplete || mayBePartial),
  };
}

/** Turns the events of Node's test runner into results, and decides whether a run succeeded. */
import type { Cost } from "./costs.ts";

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
    /** 0 for the suite of a whole file, which is named after that file. */
    readonly nesting?: number;
    readonly message?: string;
    readonly skip?: string | boolean;
    readonly todo?: string | boolean;
    readonly details?: { readonly type?: string; readonly error?: { readonly failureType?: string } };
  };
}

/** The outcome of one batch. */
export interface BatchResult {
  readonly batch: Batch;
  /** Number of tests that passed, not counting suites. */
  readonly passed: number;
  readonly failed: readonly string[];
  readonly skipped: readonly string[];
  /** The files that never started, because the process ended early. */
  readonly notRun: readonly string[];
  readonly costs?: readonly Cost[];
}

/**
 * The name of an empty test at the start of each file, which no name pattern excludes. Node drops a
 * suite unless it declares a matching test before its first `await`.
 */
export const PLACEHOLDER = "start of the file";

/** The skip reason that Node reports for a test that the name patterns exclude. */
const FILTERED_OUT = "test name does not match pattern";

/** An event with the file and name of its test. */
interface Labeled extends RunnerEvent {
  readonly label: string;
}

const startsFile = ({ type, data }: RunnerEvent): boolean => type === "test:enqueue" && data.nesting === 0;

function labeled(events: readonly RunnerEvent[]): Labeled[] {
  let file: string | undefined;
  return events.map((event) => {
    const { name, nesting } = event.data;
    if (startsFile(event)) file = name;
    return { ...event, label: nesting === 0 ? `${name}: outside its tests` : `${file}: ${name}` };
  });
}

/** Whether an event reports a failure that is not merely that of a nested test. */
export const isFailure = ({ type, data }: RunnerEvent): boolean =>
  type === "test:fail" && data.details?.error?.failureType !== "subtestsFailed";

/** Returns the label of the innermost test that started and never ended. */
function unfinished(events: readonly Labeled[]): string | undefined {
  const open = new Set<string>();
  for (const { type, label } of events) {
    if (type === "test:dequeue") open.add(label);
    if (type === "test:complete") open.delete(label);
  }
  return [...open].at(-1);
}

/**
 * Builds the result of a batch. If its process ended early, the test that was running fails.
 *
 * @param events the events of the tests, without those of the process itself
 * @param abnormalEnd how the process ended, if it timed out or crashed
 */
export function resultOf(batch: Batch, events: readonly RunnerEvent[], abnormalEnd?: string): BatchResult {
  const all = labeled(events);
  const passes = all.filter(({ type, data }) => type === "test:pass" && data.skip !== FILTERED_OUT);
  const skipped = passes.filter(({ data }) => (data.skip ?? data.todo) !== undefined);
  const failed = all.filter(isFailure).map(({ label }) => label);
  const last = all.filter(startsFile).at(-1)?.data.name;
  const outside = `${titleOf(batch)}: ${last === undefined ? "before the first test" : "outside any test"}`;
  const running = unfinished(all) ?? (abnormalEnd && outside);
  return {
    batch,
    passed: passes.filter((event) => event.data.details?.type !== "suite" && !skipped.includes(event)).length,
    failed:
      running === undefined ? failed : [...failed, `${running} (${abnormalEnd ?? "the process exited"})`],
    skipped: skipped.map(({ label, data }) => `${label}: ${data.skip ?? "to do"}`),
    notRun: batch.files.slice(batch.files.indexOf(last ?? "") + 1),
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
  const stopped = batches.filter((batch) => !results.some((result) => result.batch === batch));
  const notRun = [...results.flatMap((one) => one.notRun), ...stopped.map(titleOf)];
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

/**
 * Shared code for coverage experiments: repeats a study with many seeds and tabulates how many of its
 * confidence intervals contain the true value.
 */

import type { StudyTask } from "../../../lib/measure/estimation/task.ts";
import { runConcurrently } from "../../../lib/runs/concurrency.ts";
import type { Executor } from "../../../lib/runs/executor.ts";
import { proportionInterval } from "../../../lib/statistics/interval.ts";
import type { DataColumn } from "../../../lib/views/export/columns.ts";
import { csvText } from "../../../lib/views/export/table-files.ts";

export interface SeedOptions {
  /** Number of studies per case. Seeds start at 1. */
  readonly seeds: number;
  readonly executor: Executor;
  readonly signal: AbortSignal;
  readonly progress: (fraction: number, text: string) => void;
}

/**
 * Runs each case's study once per seed.
 *
 * @param seedsDone returns the number of a case's first seeds to skip
 * @returns each case that completed before any abort, with its results in seed order
 */
export async function studiesBySeed<Case, Given>(
  cases: readonly Case[],
  { seeds, executor, signal, progress }: SeedOptions,
  name: (one: Case) => string,
  run: (one: Case, seed: number) => Promise<Given | null>,
  seedsDone: (one: Case) => number = () => 0,
): Promise<[Case, (Given | null)[]][]> {
  const all: [Case, (Given | null)[]][] = [];
  for (const [i, one] of cases.entries()) {
    const given = new Array<Given | null>(seeds).fill(null);
    const first = seedsDone(one);
    let next = first;
    let done = first;
    const runSeed = async (k: number): Promise<void> => {
      given[k] = await run(one, k + 1);
      progress((i + ++done / seeds) / cases.length, `${name(one)}, study ${done} of ${seeds}`);
    };
    await runConcurrently(
      () => 2 * executor.workers,
      () => (next < seeds && !signal.aborted ? runSeed(next++) : undefined),
    );
    if (signal.aborted) break;
    all.push([one, given.slice(first)]);
  }
  return all;
}

/** Wraps an executor, and counts the requests of the study tasks that it runs, with their warm-ups. */
export function countingRequests(executor: Executor): Executor & { requests: number } {
  return {
    workers: executor.workers,
    requests: 0,
    run(work, task, signal) {
      const { operations = 0, warmUp = 0 } = task as Partial<StudyTask>;
      this.requests += (operations + warmUp) * task.seeds.length;
      return executor.run(work, task, signal);
    },
  };
}

interface Bounds {
  readonly low: number;
  readonly high: number;
}

/**
 * Counts the confidence intervals in total, the intervals that contain the true value, and the intervals that
 * lie entirely below the true value.
 */
export function countCovered(
  given: readonly Bounds[],
  truth: number,
): { readonly intervals: number; readonly covered: number; readonly tooLow: number } {
  return {
    intervals: given.length,
    covered: given.filter(({ low, high }) => low <= truth && truth <= high).length,
    tooLow: given.filter(({ high }) => high < truth).length,
  };
}

/** Formats rows as CSV: the columns in `meanings`, then the coverage fraction and its confidence interval. */
export function coverageCsv<Row extends { readonly covered: number; readonly intervals: number }>(
  rows: readonly Row[],
  meanings: Readonly<Record<keyof Row & string, string>>,
): string {
  const column = (name: string, meaning: string, values: readonly unknown[]): DataColumn => ({
    name,
    meaning,
    unit: "",
    type: typeof values[0] === "string" ? "text" : "number",
    values: values.map((value) => (typeof value === "boolean" ? Number(value) : (value as number | string))),
  });
  const shares = rows.map(({ covered, intervals }) => proportionInterval(covered, intervals));
  const own = (Object.keys(meanings) as (keyof Row & string)[]).map((name) =>
    column(
      name,
      meanings[name],
      rows.map((row) => row[name]),
    ),
  );
  return csvText([
    ...own,
    column(
      "share",
      "fraction of intervals that contain the true value",
      shares.map(({ mean }) => mean),
    ),
    column(
      "shareLow",
      "lower 95% confidence bound for the fraction of intervals that contain the true value",
      shares.map(({ low }) => low),
    ),
    column(
      "shareHigh",
      "upper 95% confidence bound for the fraction of intervals that contain the true value",
      shares.map(({ high }) => high),
    ),
  ]);
}

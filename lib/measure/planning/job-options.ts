/**
 * Execution options that all long-running simulations share: studies, elections, availability, and queues.
 */
import { DomainError, show } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { readBackend, THREADS } from "../../runs/backend-name.ts";
import { processors } from "../../runs/builtin.ts";

/** A progress report, delivered as runs finish. */
export interface JobProgress {
  /** Number of finished runs. `total` is the current estimate of the final number. */
  readonly done: number;
  readonly total: number;
  /** Estimated remaining wall-clock time in seconds, or null before the first run finishes. */
  readonly secondsLeft: number | null;
  /**
   * A sentence with the expected duration and its main cause. Only one report has it, and only if the job will
   * take more than a minute.
   */
  readonly notice?: string;
}

/** Options that control where runs execute and how progress is reported. They do not affect the results. */
export interface JobOptions {
  /** Number of simulation threads. Defaults to all cores. */
  readonly workers?: number | "all";
  /**
   * The backend: `threads` (default) for this machine, or the URL of a Redis server from which `npx protolab
   * worker` processes fetch runs.
   */
  readonly on?: string;
  /**
   * Path of a file that records each run as it finishes. Repeating an interrupted call with the same journal
   * resumes it. Defaults to no journal.
   */
  readonly journal?: string;
  /** Receives warnings. Defaults to printing them to standard error. */
  readonly warn?: (line: string) => void;
  /** Called as runs finish. Replaces the progress line. */
  readonly onProgress?: (report: JobProgress) => void;
  /** Set to false to hide the progress line and the notice of a long job. */
  readonly progress?: boolean;
  /** Cancels the runs. The promise then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

export const JOB_KEYS: readonly (keyof JobOptions)[] = [
  "workers",
  "on",
  "journal",
  "warn",
  "onProgress",
  "progress",
  "signal",
];

/** Validates the types of the callbacks and the abort signal. */
export function checkListeners(
  where: string,
  given: { readonly onProgress?: unknown; readonly warn?: unknown; readonly signal?: unknown },
): void {
  for (const name of ["onProgress", "warn"] as const)
    if (given[name] !== undefined && typeof given[name] !== "function")
      throw new DomainError(`${where}: ${name} must be a function, got ${show(given[name])}`);
  const signal = given.signal as Partial<AbortSignal> | null | undefined;
  if (signal !== undefined && typeof signal?.addEventListener !== "function")
    throw new DomainError(`${where}: signal must be an AbortSignal, got ${show(signal)}`);
}

/** Validates `workers` and returns the number of threads, or null if it is not set. */
export function readWorkers(where: string, given: JobOptions["workers"]): number | null {
  if (given === undefined) return null;
  if (given === "all") return processors();
  if (typeof given === "string")
    throw new DomainError(`${where}: workers must be an integer >= 1 or "all", got ${show(given)}`);
  const rule = { dimension: "one", integer: true, min: 1, max: 256 } as const;
  return checkNumber(where, "workers", given, rule);
}

/** Validates `on` and returns the backend. Defaults to local threads. */
export const readOn = (where: string, { on = THREADS }: Pick<JobOptions, "on">): string =>
  readBackend(where, on);

/** Validates `journal` and returns its path, or null if it is not set. */
export function readJournal(where: string, { journal }: Pick<JobOptions, "journal">): string | null {
  if (journal === undefined) return null;
  if (typeof journal !== "string" || journal === "")
    throw new DomainError(`${where}: journal must be a file path, got ${show(journal)}`);
  return journal;
}

/** The progress of a study, reported whenever a batch of runs finishes. */
export interface ProgressReport extends JobProgress {
  readonly points: { readonly done: number; readonly total: number };
  /** Operations simulated per second of wall-clock time. */
  readonly rate: number;
  /** Estimated fraction of the operations that are done. It is 1 only once all points are finished. */
  readonly fraction?: number;
  /** Describes the point that has just finished, with its main metric. Absent from all other reports. */
  readonly finished?: string;
  /** The most recently checked point, with the relative half-width of its widest confidence interval. */
  readonly current: {
    /** The swept values as JSON, in SI units. */
    readonly point: string;
    /** The swept values with their units, such as `bandwidth 100 Mbit/s, nodes 11`. */
    readonly label?: string;
    readonly measure: string;
    readonly precision: number;
  } | null;
}

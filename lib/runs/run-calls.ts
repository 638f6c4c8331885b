/**
 * Runs a list of independent function calls ("pieces") on workers. It is used for fuzzing, for comparing
 * policies over a grid of settings, and for reproducing published tables.
 */

import { openBackend } from "./backends.ts";
import type { CallTask } from "./call-task.ts";
import { type Executor, runAll } from "./executor.ts";
import { type Outcomes, valueIn, type Work } from "./task.ts";

/** Options for `runCalls`. */
export interface CallsOptions<Value> {
  /** Number of threads. Defaults to the number of cores. */
  readonly workers?: number | undefined;
  /** An executor to use instead of worker threads. */
  readonly executor?: Executor | null;
  /** The backend: `threads` (the default) or a Redis URL. */
  readonly on?: string | undefined;
  /** Path of a journal that stores finished results, so that a rerun can resume from it. */
  readonly journal?: string | null | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called as each piece finishes, in any order. */
  readonly finished?: (index: number, value: Value) => void;
}

/**
 * Runs a list of independent function calls ("pieces") on workers, starting them in order.
 *
 * @returns the result of each piece, or undefined for pieces that the signal stopped
 * @throws the first error of any piece
 */
export async function runCalls<Given, Value>(
  work: Work<CallTask<Given>, Value>,
  pieces: readonly CallTask<Given>[],
  { workers, on, executor = null, journal = null, signal, finished = () => {} }: CallsOptions<Value> = {},
): Promise<(Value | undefined)[]> {
  const place = await openBackend({ work, on, workers: workers ?? null, isShort: false, journal }, executor);
  const resultOf = ([outcome]: Outcomes<Value>): Value => valueIn(outcome);
  try {
    const results = await runAll(place.executor, work, pieces, {
      signal,
      finished: (index, outcomes) => finished(index, resultOf(outcomes)),
    });
    return results.map((outcomes) => (outcomes === undefined ? undefined : resultOf(outcomes)));
  } finally {
    await place.close();
  }
}

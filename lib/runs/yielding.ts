/**
 * Runs long computations on this thread in steps, yielding to the event loop so that timers and signals are
 * handled.
 */

/** Maximum milliseconds to run before yielding. */
const TIME_SLICE_MS = 50;

/** Yields to the event loop. */
export function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => {
    if (typeof setImmediate === "function") setImmediate(resolve);
    else setTimeout(resolve);
  });
}

/**
 * Runs a generator to completion, yielding to the event loop periodically.
 *
 * @throws the signal's reason if it aborts
 */
export async function runYielding<Result>(
  work: Generator<unknown, Result>,
  signal?: AbortSignal,
): Promise<Result> {
  let begun = performance.now();
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) return step.value;
    if (performance.now() - begun < TIME_SLICE_MS) continue;
    await yieldToEventLoop();
    signal?.throwIfAborted();
    begun = performance.now();
  }
}

/** Runs a generator to completion synchronously. */
export function atOnce<Result>(work: Generator<unknown, Result>): Result {
  for (let step = work.next(); ; step = work.next()) if (step.done === true) return step.value;
}

/**
 * Keeps a command interruptible while tasks that cannot go to workers run on its own thread.
 *
 * Node handles signals between two turns of the event loop, so a handler that loops forever would hide them.
 */
import { type Executor, INLINE_TIMEOUT_MS, inThisThread } from "./executor.ts";
import { registeredKillable } from "./killable.ts";
import { withinTime } from "./within-time.ts";
import { yieldToEventLoop } from "./yielding.ts";

/**
 * Returns an executor for the current thread. It handles signals between tasks, so that finished results are
 * kept. A task that exceeds the time limit is restarted, and from then on a signal kills the process.
 */
export function interruptiblyInThisThread(): Executor {
  const killable = registeredKillable();
  if (killable === undefined) return inThisThread;
  let previous: Promise<unknown> = Promise.resolve();
  let isSlow = false;
  return {
    workers: 1,
    run(work, task, signal) {
      const outcomes = previous.then(async () => {
        await yieldToEventLoop();
        signal?.throwIfAborted();
        const quick = isSlow ? undefined : withinTime(INLINE_TIMEOUT_MS, () => work.run(task));
        if (quick !== undefined) return quick;
        isSlow = true;
        return killable(() => work.run(task));
      });
      previous = outcomes.catch(() => {});
      return outcomes;
    },
  };
}

/**
 * Opens the backend that runs a job: the current thread, worker threads, or Redis, with an optional journal.
 *
 * In a browser, `browser-stubs.ts` replaces this file.
 */

import { modulePath } from "../files/package-paths.ts";
import { readBackend, THREADS } from "./backend-name.ts";
import { processors } from "./builtin.ts";
import { bundleName, isUnchangedSince } from "./code/worker-bundle.ts";
import { atFirstInThisThread, type Executor, inThisThread } from "./executor.ts";
import { journalled } from "./journal.ts";
import { lockJournal } from "./journal-lock.ts";
import { onRedis, type RemoteExecutor } from "./redis/redis.ts";
import { reuseFolder, reusing } from "./reuse.ts";
import type { Work } from "./task.ts";
import { interruptiblyInThisThread } from "./this-thread.ts";
import { codeOf, hasPool, onThreads } from "./threads.ts";
import { withinTime } from "./within-time.ts";

/** The properties of a job that determine its backend. */
export interface BackendOptions {
  /** The work to run. Its module identifies the code version for journals and Redis queues. */
  readonly work: Pick<Work<never, unknown>, "module" | "where">;
  /** The backend: `threads` (the default) or a Redis URL. */
  readonly on?: string | undefined;
  /** The requested number of threads, or null to choose by the size of the job. */
  readonly workers: number | null;
  /** Whether the job is expected to finish within a second or two. */
  readonly isShort: boolean;
  /** Whether even a short job should use threads that are already running. */
  readonly joinsPool?: boolean;
  /** Path of the journal, or null. */
  readonly journal: string | null;
  /** Receives one-line warnings from the journal and the backend. */
  readonly warn?: ((line: string) => void) | undefined;
}

/** An open backend. `close` releases its lock and connections. */
export interface Backend {
  readonly executor: Executor;
  close(): Promise<void>;
}

/**
 * Chooses a local executor. Starting threads takes as long as simulating about 10^5 operations, so short jobs
 * start on the current thread and move to all workers if they turn out to be long. Long jobs always use a worker
 * thread, even if only one worker is allowed. The current thread then stays free to handle signals. Worker
 * threads also avoid the TypeScript loader's `import` hooks, which slow runs by 10%.
 *
 * Every thread compiles the simulator again, which costs several seconds. Running threads are therefore preferred.
 */
function executorFor({ workers, isShort, joinsPool }: BackendOptions): Executor {
  if (joinsPool && workers === null && hasPool(processors())) return onThreads(processors());
  const threads = onThreads(workers ?? processors());
  return isShort && (workers ?? 1) === 1 ? atFirstInThisThread(() => threads, withinTime) : threads;
}

const reusableVersions = new Map<string, string | null>();

/**
 * Returns the version of a module's code, or null if a source was edited after this process started. This
 * thread could then run the old code while the bundle has the new code.
 */
function reusableVersion(module: string): string | null {
  if (!reusableVersions.has(module)) {
    const source = modulePath(module);
    const name = bundleName(source);
    reusableVersions.set(module, isUnchangedSince(source, performance.timeOrigin) ? name : null);
  }
  return reusableVersions.get(module) ?? null;
}

function withReuse(executor: Executor, work: BackendOptions["work"]): Executor {
  const folder = reuseFolder();
  const code = folder === null ? null : reusableVersion(work.module);
  return folder === null || code === null ? executor : reusing(executor, folder, code);
}

/**
 * Opens a backend for a job.
 *
 * @param given an executor to use instead of the one that `need` selects
 * @throws DataError if the journal is unusable or Redis is unreachable
 */
export async function openBackend(need: BackendOptions, given: Executor | null = null): Promise<Backend> {
  const { on = THREADS, work, journal, warn } = need;
  const unlock = journal === null ? () => {} : lockJournal(journal);
  let remote: RemoteExecutor | undefined;
  const close = async (): Promise<void> => {
    unlock();
    await remote?.close();
  };
  try {
    if (given === null && readBackend(work.where, on) !== THREADS) remote = await onRedis(on, work, warn);
    const own = given === inThisThread ? interruptiblyInThisThread() : given;
    // A given executor may run a protocol whose code is not part of the task, so its results are not reused.
    const executor = own ?? withReuse(remote ?? executorFor(need), work);
    return {
      executor: journal === null ? executor : journalled(executor, journal, codeOf(work), warn),
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

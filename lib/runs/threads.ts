/**
 * The backend that uses worker threads on this machine.
 *
 * There is one pool per size. All kinds of work share it and it stays open, so only the first study pays to
 * start threads. Idle threads do not keep the process alive.
 */
import { availableParallelism } from "node:os";
import type { Piscina } from "piscina";
import { Memo } from "../core/collections/memo.ts";
import { DataError } from "../core/errors.ts";
import { cachePath, modulePath } from "../files/package-paths.ts";
import { setEngineFlags } from "./builtin.ts";
import { type ThreadCode, threadCode } from "./code/thread-code.ts";
import { bundleName } from "./code/worker-bundle.ts";
import type { Executor } from "./executor.ts";
import { limitsAreLifted } from "./lift-limits.ts";
import type { Outcomes, Work } from "./task.ts";

const pools = new Map<string, Promise<Piscina>>();

/** Whether a pool of this size has been started. */
export const hasPool = (workers: number): boolean =>
  [...pools.keys()].some((key) => key.startsWith(`${workers} `));

/** Returns an executor backed by worker threads, which start with the first task. */
export function onThreads(workers: number): Executor {
  const codes = new Memo<ThreadCode>(16);
  return {
    workers,
    async run(work, task, signal) {
      signal?.throwIfAborted();
      const { filename, execArgv } = codes.get(work.module, () => threadCode(modulePath(work.module)));
      const pool = await poolOf(workers, execArgv);
      const how = { filename, name: work.name };
      // The worker returns the result of the function that `work` names.
      return (await pool.run(task, signal === undefined ? how : { ...how, signal })) as Outcomes<never>;
    },
  };
}

/**
 * Returns the code version of some work: a name that changes whenever its bundled code changes.
 *
 * @throws DataError if the bundle cannot be built
 */
export function codeOf({ module, where }: Pick<Work<never, unknown>, "module" | "where">): string {
  const name = bundleName(modulePath(module));
  if (name === null)
    throw new DataError(
      `${where}: journals and remote workers need a code bundle, but it could not be built in .protolab/worker`,
    );
  return name;
}

function poolOf(workers: number, execArgv: ThreadCode["execArgv"]): Promise<Piscina> {
  const key = `${workers} ${limitsAreLifted()} ${execArgv.join(" ")}`;
  let pool = pools.get(key);
  if (pool === undefined) {
    pool = startPool(workers, execArgv);
    pools.set(key, pool);
  }
  return pool;
}

async function startPool(workers: number, execArgv: ThreadCode["execArgv"]): Promise<Piscina> {
  const { Piscina } = await import("piscina");
  // Give new threads a 32 MB young generation. Messages are short-lived, and with space for 250,000 of them,
  // garbage collection is nearly free. This does not affect results.
  setEngineFlags("--min-semi-space-size=32", "--max-semi-space-size=32");
  // Compile in the background only if a core is free. Otherwise, compiling on the worker's own thread is
  // faster.
  const isFree = workers < availableParallelism();
  setEngineFlags(isFree ? "--concurrent-recompilation" : "--no-concurrent-recompilation");
  const pool = new Piscina({
    execArgv,
    // Node's compile cache halves the time in which a thread loads its bundle.
    env: { NODE_COMPILE_CACHE: cachePath("worker/compiled"), ...process.env },
    minThreads: workers,
    maxThreads: workers,
    idleTimeout: Number.POSITIVE_INFINITY,
    recordTiming: false,
  });
  // A thread that dies already rejects its task. piscina also emits an error, which would throw without a
  // listener.
  pool.on("error", () => {});
  return pool;
}

/** Stops all worker threads. The next study starts new ones. */
export async function closeWorkers(): Promise<void> {
  const closing = [...pools.values()];
  pools.clear();
  await Promise.all(closing.map(async (pool) => (await pool).destroy()));
}

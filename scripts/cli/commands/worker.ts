/** `protolab worker`: runs simulation tasks from a Redis queue on this machine's threads. */
import { UsageError } from "../../../lib/core/errors.ts";
import { isRedis } from "../../../lib/runs/backend-name.ts";
import { processors } from "../../../lib/runs/builtin.ts";
import { WORK_MODULES } from "../../../lib/runs/code/work-modules.ts";
import { serveRedis } from "../../../lib/runs/redis/worker.ts";
import { readWorkers } from "./run-flags.ts";
import type { Terminal } from "./terminal.ts";

export interface WorkerFlags {
  readonly redis: string;
  readonly workers?: string;
  readonly quiet?: boolean;
}

/** Minimum time between progress lines in a log, in milliseconds. */
const MINUTE = 60_000;

/** Processes tasks until Ctrl-C. */
export async function worker(terminal: Terminal, flags: WorkerFlags): Promise<number> {
  if (!isRedis(flags.redis))
    throw new UsageError(`worker: redis must be an address such as redis://HOST:PORT, got ${flags.redis}`);
  const threads = readWorkers("worker", flags.workers) ?? processors();
  const { status } = terminal;
  const say = (text: string): void => {
    status?.("");
    terminal.err(`worker: ${text}`);
  };
  let done = 0;
  let lastLogged = performance.now();
  await serveRedis(flags.redis, {
    threads,
    modules: WORK_MODULES,
    signal: terminal.signal,
    say: (line) => say(`${line}\n`),
    finished: (tasks) => {
      done = tasks;
      if (flags.quiet || (!status && performance.now() - lastLogged < MINUTE)) return;
      lastLogged = performance.now();
      if (status) status(`worker: tasks done: ${done}`);
      else say(`tasks done: ${done}\n`);
    },
  });
  say(`stopped (tasks done: ${done})\n`);
  return 0;
}

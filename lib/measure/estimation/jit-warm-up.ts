/**
 * Warms up the JIT compiler with two tiny runs before a thread first runs a protocol.
 *
 * V8 optimizes code for the values that each field has held so far, such as small integers. The second run in
 * a process allocates objects with updated layouts, which invalidates the code optimized during the first run
 * and costs about half a second. The tiny runs trigger that change before anything is optimized. Results are
 * unaffected, because each run has its own objects and random streams.
 */
import { withEagerFeedback } from "../../runs/long-runs.ts";
import type { StudyTask } from "./task.ts";

const OPERATIONS = 50;
/**
 * Event limit for a JIT warm-up run. Without it, heartbeats between slow operations could take a long time to
 * simulate.
 */
const MAX_EVENTS = 20_000;

const warmedUp = new Set<string>();

/**
 * Warms up the JIT compiler for the task's protocol, once per thread.
 * @param run executes one run, whose result is discarded
 */
export function warmUpJit(task: StudyTask, run: (task: StudyTask, seed: number) => unknown): void {
  const { protocol } = task.system;
  if (warmedUp.has(protocol)) return;
  warmedUp.add(protocol);
  const { duration: _, ...counted } = task;
  const operations = Math.min(task.operations, OPERATIONS);
  const maxEvents = Math.min(task.maxEvents, MAX_EVENTS);
  withEagerFeedback(() => {
    for (const seed of [1, 2]) run({ ...counted, operations, warmUp: 0, maxEvents }, seed);
  });
}

/** Measures the capacities that a sweep needs for its rates, with progress and a chance to stop. */
import { yieldToEventLoop } from "../../runs/yielding.ts";
import type { RunOptions } from "../planning/options.ts";
import { announceBeforeRuns } from "../progress/progress.ts";
import { stopSignal } from "../progress/stop-signal.ts";

const NOTICE_EVERY_MS = 5000;

/** Builds the workload of each point, which measures its capacity. Returns false if the study's own signal aborts. */
export async function measureCapacities<Point>(
  study: { readonly name: string; workloadAt(point: Point): unknown },
  points: readonly Point[],
  options: RunOptions,
): Promise<boolean> {
  const signal = stopSignal(options?.signal);
  let last = performance.now();
  for (const [i, point] of points.entries()) {
    await yieldToEventLoop();
    if (options?.signal?.aborted) return false;
    signal?.throwIfAborted();
    study.workloadAt(point);
    if (performance.now() - last < NOTICE_EVERY_MS) continue;
    last = performance.now();
    announceBeforeRuns(
      `${study.name}: measured the capacity at ${i + 1} of ${points.length} points`,
      points.length,
      1,
      options,
    );
  }
  return true;
}

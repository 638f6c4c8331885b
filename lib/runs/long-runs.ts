/**
 * Raises V8's inlining budget in threads that run long simulations. This affects only speed, never results.
 *
 * Each event passes through about 60 small methods, and V8's default budget inlines only half of them.
 * Tripling the budget costs almost nothing, so every run gets that. Inlining all of them makes the W3
 * benchmark an eighth faster but takes 0.25 s to compile, which a two-second study would never recover. So
 * only long runs get the full budget. They switch to a separate event loop, which V8 then compiles with that
 * budget.
 */
import { EventQueue } from "../core/event-queue.ts";
import { type RunResult, simulateRun } from "../simulation/timed/run.ts";
import { Halves } from "../statistics/halves.ts";
import { setEngineFlags } from "./builtin.ts";

/**
 * Number of events, across all of a thread's runs, after which the budget is raised. By this break-even
 * point, the time lost is at most twice the minimum possible.
 */
const LONG_RUN_EVENTS = 2e7;
/**
 * The lower threshold for when much more work is known to follow. It allows the loop's callees to be compiled
 * first.
 */
const EXPECTED_LONG_RUN_EVENTS = 1e6;

/** V8 flags for every run: a larger inlining budget, and inline caches for 12 message shapes instead of 4. */
const DEFAULT_FLAGS = ["--max-inlined-bytecode-size-cumulative=2500", "--max-valid-polymorphic-map-count=12"];

/** V8 flags for long runs: the bytecode limits per inlined function, per caller, and overall. */
const LONG_RUN_FLAGS = [
  "--max-inlined-bytecode-size=800",
  "--max-inlined-bytecode-size-cumulative=20000",
  "--max-inlined-bytecode-size-absolute=30000",
];

/** Events per loop call when a run first becomes long. Few enough not to trigger on-stack replacement. */
const SMALL_BATCH = 500;
/** Events per loop call in later runs, which is more than almost any run has. */
const LARGE_BATCH = 1e9;

let eventsUntilLong = LONG_RUN_EVENTS;
let raised = false;
let isCollectingFeedback = false;

/** Whether this thread has warmed up the rarely taken code paths. */
let exercised = false;

/**
 * Runs a function with eager type feedback. By default, V8 collects feedback only after a function has run
 * for a while. If optimized code then hits a path without feedback, V8 deoptimizes it, and recompiling the
 * event loop takes a third of a second.
 */
export function withEagerFeedback<Result>(run: () => Result): Result {
  if (isCollectingFeedback) return run();
  isCollectingFeedback = true;
  setEngineFlags("--no-lazy-feedback-allocation");
  try {
    return run();
  } finally {
    setEngineFlags("--lazy-feedback-allocation");
    isCollectingFeedback = false;
  }
}

/** Warms up rare paths: an event queue with dense and widely spaced times, and a `Halves` that overflows. */
function exercise(): void {
  const halves = new Halves(2);
  for (let i = 0; i < 10; i++) halves.add(i);
  for (const pending of [60, 200]) {
    const queue = new EventQueue();
    for (let i = 0; i < pending; i++) queue.push(i % 100, i);
    for (let i = 0; i < 1000; i++) {
      const slot = queue.popBefore(Number.POSITIVE_INFINITY, Number.MAX_VALUE);
      queue.push(queue.time + ((i * 37) % 100) + (i % 50 === 0 ? 5000 : 0), slot);
    }
    while (queue.popBefore(Number.POSITIVE_INFINITY, Number.MAX_VALUE) >= 0);
  }
  exercised = true;
}

/** Calls `simulateRun` and counts its events toward this thread's threshold for raising the budget. */
export function simulateOneOfMany(
  ...[protocol, system, workload, options]: Parameters<typeof simulateRun>
): RunResult {
  if (!exercised) {
    raiseUsualBudget();
    withEagerFeedback(exercise);
  }
  // During warm-up, use the long-run loop, so that it has type feedback before the first long run.
  const long = isCollectingFeedback
    ? { from: 1, begins: () => SMALL_BATCH }
    : { from: eventsUntilLong, begins: raiseBudget };
  const run = simulateRun(protocol, system, workload, { ...options, long });
  eventsUntilLong = Math.max(0, eventsUntilLong - run.events);
  return run;
}

/** Sets the inlining budget that every run of a study uses. */
export function raiseUsualBudget(): void {
  setEngineFlags(...DEFAULT_FLAGS);
}

/** Lowers the threshold for raising the budget, because this thread has long runs ahead. */
export function expectLongRuns(): void {
  eventsUntilLong = Math.min(eventsUntilLong, EXPECTED_LONG_RUN_EVENTS);
}

/**
 * Raises the budget and returns the number of events per loop call. The first run uses small batches, so that
 * V8 compiles the loop once, on a call, instead of also by on-stack replacement. Later runs use one batch, or
 * V8 would also compile the outer loop and inline this one into it.
 */
function raiseBudget(): number {
  if (raised) return LARGE_BATCH;
  raised = true;
  setEngineFlags(...LONG_RUN_FLAGS);
  return SMALL_BATCH;
}

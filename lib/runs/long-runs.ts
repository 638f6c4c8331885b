/**
 * Tunes V8's optimizing compiler for simulations. This affects only speed, never results.
 *
 * In a study of a few seconds, compiling takes a third of the CPU time, because each new kind of run discards optimized
 * code. Such runs therefore optimize later, and inline less. Inlining all the 60 small methods of an event makes the W3
 * benchmark an eighth faster, so long runs switch to a separate event loop, which V8 compiles with a large budget.
 */
import { EventQueue } from "../core/collections/event-queue.ts";
import { type RunResult, simulateRun } from "../simulation/timed/run.ts";
import { Halves } from "../statistics/halves.ts";
import { setEngineFlags } from "./builtin.ts";
import { watchRun } from "./run-progress.ts";

/**
 * Number of events, across all of a thread's runs, after which V8's inlining budget is raised. By then, the
 * slower code has cost about as much time as recompiling does. Switching at this point loses at most twice as
 * much time as the best choice in hindsight.
 */
const LONG_RUN_EVENTS = 2e7;
/**
 * Number of events after which V8's inlining budget is raised, if the thread is known to have much more work
 * ahead. The short delay lets V8 first compile the functions that the event loop calls.
 */
const EXPECTED_LONG_RUN_EVENTS = 1e6;

/** V8 flags for every run: later and cheaper optimization, and inline caches for 12 message shapes instead of 4. */
const DEFAULT_FLAGS = [
  "--invocation-count-for-turbofan=20000",
  "--invocation-count-for-osr=3000",
  "--max-inlined-bytecode-size=150",
  "--max-inlined-bytecode-size-cumulative=920",
  "--max-valid-polymorphic-map-count=12",
];

/** V8 flags for long runs: V8's own thresholds, and the bytecode limits per inlined function, per caller, and overall. */
const LONG_RUN_FLAGS = [
  "--invocation-count-for-turbofan=3000",
  "--invocation-count-for-osr=500",
  "--max-inlined-bytecode-size=800",
  "--max-inlined-bytecode-size-cumulative=20000",
  "--max-inlined-bytecode-size-absolute=30000",
];

/**
 * Number of events processed per call of the event loop, in the run during which V8's inlining budget is
 * raised. This number is small enough that V8 does not optimize the loop in mid-call (on-stack replacement).
 */
const SMALL_BATCH = 500;
/**
 * Number of events processed per call of the event loop, once V8 has compiled the loop for long runs. Almost
 * every run then fits in a single call.
 */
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

/**
 * Runs rarely taken code paths once, so that V8 has type feedback for them. This exercises an event queue
 * with both dense and widely spaced times, and the overflow path of the `Halves` class. The values are
 * fractions, as in real runs, because feedback from integers would not apply to those runs.
 */
function exercise(): void {
  const halves = new Halves(2);
  for (let i = 0; i < 10; i++) halves.add(i + 0.5);
  for (const pending of [60, 200]) {
    const queue = new EventQueue();
    for (let i = 0; i < pending; i++) queue.push((i % 100) + 0.5, i);
    for (let i = 0; i < 1000; i++) {
      const slot = queue.popBefore(Number.POSITIVE_INFINITY, Number.MAX_VALUE);
      queue.push(queue.time + ((i * 37) % 100) + (i % 50 === 0 ? 5000 : 0), slot);
    }
    while (queue.popBefore(Number.POSITIVE_INFINITY, Number.MAX_VALUE) >= 0);
  }
  exercised = true;
}

/**
 * Calls `simulateRun` and adds the run's events to this thread's total. Once the total is high enough, V8's
 * inlining budget is raised.
 */
export function simulateOneOfMany(
  ...[protocol, system, workload, options]: Parameters<typeof simulateRun>
): RunResult {
  if (!exercised) {
    useUsualFlags();
    withEagerFeedback(exercise);
  }
  // While V8 is collecting type feedback, use the event loop for long runs, so that this loop has feedback
  // before the first long run starts.
  const long = isCollectingFeedback
    ? { from: 1, begins: () => SMALL_BATCH }
    : { from: eventsUntilLong, begins: raiseBudget };
  const run = simulateRun(protocol, system, workload, { ...options, long, watch: watchRun });
  eventsUntilLong = Math.max(0, eventsUntilLong - run.events);
  return run;
}

/** Sets the V8 flags with which every study begins. */
export function useUsualFlags(): void {
  setEngineFlags(...DEFAULT_FLAGS);
}

/** Makes this thread raise V8's inlining budget after fewer events, because long runs are known to follow. */
export function expectLongRuns(): void {
  eventsUntilLong = Math.min(eventsUntilLong, EXPECTED_LONG_RUN_EVENTS);
}

/**
 * Raises V8's inlining budget, and returns the number of events to process per call of the event loop.
 *
 * The first long run processes few events per call. V8 then compiles the loop once, at a call, and not a
 * second time by on-stack replacement. Later runs process all events in one call. If they also made many
 * calls, V8 would compile the calling loop too and inline the event loop into it.
 */
function raiseBudget(): number {
  if (raised) return LARGE_BATCH;
  raised = true;
  setEngineFlags(...LONG_RUN_FLAGS);
  return SMALL_BATCH;
}

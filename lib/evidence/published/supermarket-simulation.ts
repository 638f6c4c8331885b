/**
 * A dedicated simulation of the supermarket model: n exponential servers, with each arrival joining the
 * shortest of d random queues.
 *
 * It simulates the Markov chain of queue lengths directly, because 0.5% precision near saturation takes
 * hundreds of millions of events, which is too many for the engine. Each state is weighted by its expected
 * holding time, and Little's law gives the mean response time. The mean number of busy servers, known to be
 * nλ, is returned as a control variate.
 */

import { studentQuantile } from "../../core/math/special.ts";
import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { asCallWorker, type CallTask } from "../../runs/call-task.ts";
import type { Work } from "../../runs/task.ts";
import type { Interval } from "../../statistics/interval.ts";

/**
 * One run that measures `events` events (arrivals and departures). The run starts with a warm-up of `events`
 * / 10 further events.
 */
export interface ChoicesTask {
  readonly servers: number;
  readonly choices: number;
  /** Mean number of arrivals per server during one mean service time. */
  readonly lambda: number;
  /** Whether the d queues are sampled without replacement. */
  readonly distinct: boolean;
  readonly events: number;
  readonly seed: number;
  readonly replication: number;
}

/**
 * The result of one run. `time` is the mean response time, in units of the mean service time. `busy` is the
 * observed mean number of busy servers divided by the theoretical mean.
 */
export interface ChoicesRun {
  readonly time: number;
  readonly busy: number;
}

/** Samples d queues and returns the shortest. Ties go to the first one sampled. */
function shortest(lengths: Int32Array, drawn: Int32Array, distinct: boolean, stream: RandomStream): number {
  const n = lengths.length;
  let best = -1;
  for (let i = 0; i < drawn.length; i++) {
    let server = stream.integer(n);
    for (let j = 0; distinct && j < i; j++) {
      if (drawn[j] !== server) continue;
      server = stream.integer(n);
      j = -1;
    }
    drawn[i] = server;
    if (best < 0 || lengths[server] < lengths[best]) best = server;
  }
  return best;
}

/** Swaps `server` with the server at position `to` in `order`, and updates the inverse mapping. */
function swap(order: Int32Array, position: Int32Array, server: number, to: number): void {
  const from = position[server];
  const other = order[to];
  order[from] = other;
  position[other] = from;
  order[to] = server;
  position[server] = to;
}

/** Simulates one run. */
export function simulateChoices(task: ChoicesTask): ChoicesRun {
  const { servers: n, lambda, distinct, events } = task;
  const name = `${n} ${task.choices} ${lambda} ${distinct}`;
  const stream = randomStreams(task.seed).child(name).child(task.replication).stream("supermarket");
  const lengths = new Int32Array(n);
  const drawn = new Int32Array(task.choices);
  // `order` lists the busy servers first, then the idle servers. A server that changes state is swapped with
  // the server at the boundary between the two groups.
  const order = Int32Array.from({ length: n }, (_, i) => i);
  const position = Int32Array.from(order);
  const arrivals = n * lambda;
  let busy = 0;
  let present = 0;
  let area = 0;
  let busyArea = 0;
  let time = 0;
  for (let event = -Math.floor(events / 10); event < events; event++) {
    const rate = arrivals + busy;
    if (event >= 0) {
      area += present / rate;
      busyArea += busy / rate;
      time += 1 / rate;
    }
    if (stream.uniform() * rate < arrivals) {
      const server = shortest(lengths, drawn, distinct, stream);
      if (lengths[server]++ === 0) swap(order, position, server, busy++);
      present++;
    } else {
      const server = order[stream.integer(busy)];
      if (--lengths[server] === 0) swap(order, position, server, --busy);
      present--;
    }
  }
  return { time: area / time / arrivals, busy: busyArea / time / arrivals };
}

/** `simulateChoices`, wrapped for a worker. */
export const simulateChoicesPiece = asCallWorker(simulateChoices);

/** The job definition that workers use to simulate the supermarket model. */
export const choicesRuns: Work<CallTask<ChoicesTask>, ChoicesRun> = {
  module: "lib/evidence/published/supermarket-simulation",
  name: "simulateChoicesPiece",
  where: "reproduce",
  run: simulateChoicesPiece,
};

/**
 * Returns the 95% confidence interval of the mean response time, using `busy` as a control variate. The
 * estimate is the regression line of `time` on `busy`, evaluated at 1.
 *
 * Source: Lavenberg and Welch, "A perspective on the use of control variables to increase the efficiency of
 * Monte Carlo simulations", Management Science 27(3), 1981, §3.
 */
export function controlledInterval(runs: readonly ChoicesRun[]): Interval {
  const n = runs.length;
  const mean = (of: (run: ChoicesRun) => number): number => runs.reduce((sum, run) => sum + of(run), 0) / n;
  const time = mean((run) => run.time);
  const busy = mean((run) => run.busy);
  const spread = mean((run) => (run.busy - busy) ** 2) * n;
  const slope = (mean((run) => (run.busy - busy) * (run.time - time)) * n) / spread;
  const left = mean((run) => (run.time - time - slope * (run.busy - busy)) ** 2) * n;
  const error = Math.sqrt((left / (n - 2)) * (1 / n + (busy - 1) ** 2 / spread));
  const halfWidth = studentQuantile(0.975, n - 2) * error;
  const at = time - slope * (busy - 1);
  return { mean: at, low: at - halfWidth, high: at + halfWidth, halfWidth, level: 0.95, n };
}

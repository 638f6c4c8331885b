/**
 * Batch sizes when operations accumulate, either behind a batching timer or behind a full pipeline.
 *
 * The model of timer-based batching, in `core/math/gathering.ts`, is exact for Poisson arrivals. A full pipeline is approximated:
 * operations that find all P slots busy go together into the next free slot (natural batching). For P = 1 and
 * constant round times, this approximation equals the exact result for unlimited bulk service
 * (group-commit.ts).
 *
 * A limit B on the batch size leaves a backlog. The backlog is modeled as a Gaussian random walk (Spitzer
 * 1956). Each step adds the arrivals during one slot time and subtracts B.
 */
import type { Gathered } from "../../core/math/gathering.ts";
import { incompleteGammaP, normalDensity, normalSurvival } from "../../core/math/special.ts";

/** A pipeline in steady state. */
export interface Pipeline {
  /** Probability that an operation finds all slots busy. */
  readonly full: number;
  /** Mean number of operations per message, given that operations that wait for a slot share one message. */
  readonly growth: number;
  /** Mean time that the limit on slots adds to an operation's wait. */
  readonly wait: number;
}

/**
 * Returns E[(R − τ)⁺] and E[((R − τ)⁺)²], where R is the round time and τ is the time until `arrivals`
 * Poisson arrivals have occurred (0 if `arrivals` is 0).
 */
function remainingRoundMoments(rate: number, round: number, arrivals: number): readonly [number, number] {
  if (arrivals === 0) return [round, round * round];
  const load = rate * round;
  const atLeast = (k: number): number => incompleteGammaP(k, load);
  // The time τ has an Erlang distribution. Its moments, truncated at the round time R, follow from the CDFs
  // of Erlang distributions with more stages, evaluated at R.
  const p0 = atLeast(arrivals);
  const p1 = (arrivals / rate) * atLeast(arrivals + 1);
  const p2 = ((arrivals * (arrivals + 1)) / (rate * rate)) * atLeast(arrivals + 2);
  return [Math.max(0, round * p0 - p1), Math.max(0, round * round * p0 - 2 * round * p1 + p2)];
}

/**
 * Models P slots that are each held for one round. Operations that find no free slot are batched into the
 * next one that becomes free. Exact for P = 1 with constant round times.
 *
 * Starting from an empty pipeline, successive arrivals take one slot each. Rounds have equal length, so the
 * slots are released in the same pattern. The pipeline is therefore full from the P-th arrival until the
 * first round ends, and arrivals in that interval wait. A cycle lasts one round, plus the time to the next
 * arrival if no operation is waiting when the round ends.
 *
 * A batching timer runs while earlier rounds are in flight. Without the times in which batches are open, the
 * operations that open them form a Poisson process, and a round is shorter by P such times.
 *
 * @param timer the batches that a timer would gather without a limit on the pipeline
 */
export function pipeline(
  rate: number,
  round: number,
  slots: number,
  timer: Pick<Gathered, "batch" | "wait"> = { batch: 1, wait: 0 },
): Pipeline {
  const joining = timer.batch - 1;
  const load = rate * round - slots * joining;
  if (slots === 0 || load <= 0) return { full: 0, growth: timer.batch, wait: 0 };
  const [left, leftSquare] = remainingRoundMoments(rate, load / rate, slots - 1);
  const waiting = rate * left;
  const outsideTimers = load + Math.exp(-load);
  // In each cycle, the operations that wait share one message. The others are sent individually.
  const merged = waiting + Math.expm1(-waiting);
  const messages = outsideTimers - merged;
  const operations = outsideTimers + messages * joining;
  // The timer's batch waits as long as its first operation. Those that join it later have no timer to wait for.
  const waited = (rate * leftSquare) / 2 + (joining * merged) / rate - merged * timer.wait;
  return {
    full: Math.min(1, waiting / operations),
    growth: Math.max(1, operations / messages),
    wait: Math.max(0, waited / operations),
  };
}

/** A pipeline that drains in fewer than this fraction of its rounds keeps its phase for many rounds. */
const RARELY = 0.1;
/** Fraction of a round from which the wait for a slot takes half of the tolerance of a model. */
const NOTABLE = 0.05;

/**
 * Whether followers that each have a pipeline drift into phases that decide the latency.
 *
 * One follower's reply restarts the batching timer, which holds back the appends of the others. They can lock into
 * step or alternate, and only a round that leaves a slot free brings them together again.
 */
export function driftsApart(
  rate: number,
  round: number,
  slots: number,
  timer: Pick<Gathered, "batch" | "wait">,
): boolean {
  if (timer.wait === 0 || pipeline(rate, round, slots, timer).wait <= NOTABLE * round) return false;
  return incompleteGammaP(slots, rate * round - slots * (timer.batch - 1)) > 1 - RARELY;
}

/** After this many timers in one round, their phase at its end is taken to be random. */
const MANY_TIMERS = 50;

/**
 * Returns the mean time for which a free slot stays unused, if every operation that finds no timer running starts one,
 * and the leader proposes only between timers. The first `slots` timers after a proposal are left to `pipeline`.
 *
 * @param open the time for which a timer runs
 */
export function restartedTimerWait(rate: number, round: number, slots: number, open: number): number {
  if (open === 0) return 0;
  const period = open + 1 / rate;
  if (round > (slots + MANY_TIMERS) * period) return (open * open) / (2 * period);
  let wait = 0;
  // Timer k starts after k − 1 timers and k exponential gaps.
  for (let k = slots + 1; (k - 1) * open < round && k <= 3 * (slots + MANY_TIMERS); k++) {
    const gaps = round - (k - 1) * open;
    const [sinceStart] = remainingRoundMoments(rate, gaps, k);
    const [sinceEnd] = remainingRoundMoments(rate, Math.max(0, gaps - open), k);
    wait += open * incompleteGammaP(k, rate * gaps) - sinceStart + sinceEnd;
  }
  return wait;
}

/**
 * Returns the mean backlog of a queue that is served in discrete steps. In each step, a Poisson number of
 * operations arrive, with mean `arrivals`, and at most `limit` are served. Uses Spitzer's identity for a
 * Gaussian random walk S_k: E[L] = Σ_k E[(S_k)⁺]/k.
 */
export function backlog(arrivals: number, limit: number): number {
  const drift = limit - arrivals;
  const deviation = Math.sqrt(arrivals);
  if (!(drift > 0) || deviation === 0) return 0;
  let sum = 0;
  for (let k = 1; k < 1e5; k++) {
    const a = (Math.sqrt(k) * drift) / deviation;
    if (a > 8) break;
    sum += (Math.sqrt(k) * deviation * normalDensity(a) - k * drift * normalSurvival(a)) / k;
  }
  return sum;
}

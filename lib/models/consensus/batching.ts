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
import { incompleteGammaP, normalDensity, normalSurvival } from "../../core/math/special.ts";

/** A pipeline in steady state. */
export interface Pipeline {
  /** Probability that an operation finds all slots busy. */
  readonly full: number;
  /** Mean number of operations per message, given that operations that wait for a slot share one message. */
  readonly growth: number;
  /** Mean wait for a slot, over all operations. */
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
 */
export function pipeline(rate: number, round: number, slots: number): Pipeline {
  if (slots === 0 || rate * round === 0) return { full: 0, growth: 1, wait: 0 };
  const load = rate * round;
  const cycle = round + Math.exp(-load) / rate;
  const [left, leftSquare] = remainingRoundMoments(rate, round, slots - 1);
  const waiting = rate * left;
  // In each cycle, the operations that wait share one message. The others are sent individually.
  const messages = rate * cycle - waiting + 1 - Math.exp(-waiting);
  return {
    full: Math.min(1, left / cycle),
    growth: Math.max(1, (rate * cycle) / messages),
    wait: leftSquare / 2 / cycle,
  };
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

/**
 * Batch sizes when operations accumulate, either behind a batching timer or behind a full pipeline.
 *
 * The model of timer-based batching is exact for Poisson arrivals. A full pipeline is approximated:
 * operations that find all P slots busy go together into the next free slot (natural batching). For P = 1 and
 * constant round times, this approximation equals the exact result for unlimited bulk service
 * (group-commit.ts).
 *
 * A limit B on the batch size leaves a backlog. The backlog is modeled as a Gaussian random walk (Spitzer
 * 1956). Each step adds the arrivals during one slot time and subtracts B.
 */
import { incompleteGammaP, normalDensity, normalSurvival } from "../../core/math/special.ts";

/** Statistics of the batches that a batching timer produces. */
export interface Gathered {
  /** Mean number of operations per message. */
  readonly batch: number;
  /** Squared coefficient of variation of the batch size. */
  readonly batchScv: number;
  /** Mean time that an operation waits for its batch to be sent. */
  readonly wait: number;
  /** Approximate maximum time that an operation waits for its batch to be sent. */
  readonly longest: number;
  /** Squared coefficient of variation of the times between messages. */
  readonly gapScv: number;
}

const NO_BATCHING: Gathered = { batch: 1, batchScv: 0, wait: 0, longest: 0, gapScv: 1 };

/**
 * Largest Poisson mean m for which terms are summed directly. For larger means, e^−m is close to underflow.
 */
const MAX_DIRECT_MEAN = 700;

/** Returns P(N ≥ j) for a Poisson variable N, for j = 0 to `count`. */
function poissonAtLeast(mean: number, count: number): Float64Array {
  const chance = new Float64Array(count + 1);
  if (mean > MAX_DIRECT_MEAN) return chance.map((_, j) => (j === 0 ? 1 : incompleteGammaP(j, mean)));
  let below = 0;
  let term = Math.exp(-mean);
  for (let j = 0; j <= count; j++) {
    chance[j] = Math.max(0, 1 - below);
    below += term;
    term *= mean / (j + 1);
  }
  return chance;
}

/**
 * Models a batch that is sent `delay` after its first operation, or as soon as it holds `batchMax`
 * operations. Exact for Poisson arrivals: a batch stays open while at most batchMax − 2 more operations have
 * arrived.
 */
export function gather(rate: number, delay: number, batchMax: number): Gathered {
  if (delay === 0 || batchMax === 1) return NO_BATCHING;
  if (rate === 0) return { ...NO_BATCHING, wait: delay, longest: delay };
  const mean = rate * delay;
  // Larger Poisson counts have negligible probability, so a higher batch size limit would not change the
  // result.
  const most = Math.min(batchMax, Math.ceil(mean + 40 + 12 * Math.sqrt(mean)));
  const atLeast = poissonAtLeast(mean, most + 1);
  let batch = 1;
  let square = 1;
  let open = 0;
  let openSquare = 0;
  let waited = 0;
  for (let j = 0; j <= most - 2; j++) {
    batch += atLeast[j + 1];
    square += (2 * (j + 1) + 1) * atLeast[j + 1];
    open += atLeast[j + 1] / rate;
    openSquare += (2 * (j + 1) * atLeast[j + 2]) / (rate * rate);
    waited += ((1 + j) * atLeast[j + 1]) / rate;
  }
  // After a batch is sent, the next arrival opens a new batch. The time until that arrival is exponentially
  // distributed.
  const gap = open + 1 / rate;
  const gapVariance = openSquare - open * open + 1 / (rate * rate);
  return {
    batch,
    batchScv: Math.max(0, square / (batch * batch) - 1),
    wait: waited / batch,
    // A batch that fills up is sent well before the timer fires.
    longest: Math.min(delay, (3 * waited) / batch),
    gapScv: Math.max(0, gapVariance / (gap * gap)),
  };
}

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

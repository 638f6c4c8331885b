/** The batches that a timer gathers from Poisson arrivals. */
import { DomainError } from "../errors.ts";
import { incompleteGammaP } from "./special.ts";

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

/** The most operations in a batch. Each takes a number in memory. */
const MAX_BATCH = 1e8;

/** Returns P(N ≥ j) for a Poisson variable N, for j = 0 to `count`. */
export function poissonAtLeast(mean: number, count: number): Float64Array {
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
  if (most > MAX_BATCH) throw new DomainError(`a batch must gather <= ${MAX_BATCH} operations, got ${most}`);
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

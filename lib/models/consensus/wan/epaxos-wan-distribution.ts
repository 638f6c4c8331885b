/**
 * The latency distribution of an EPaxos command across regions when other commands interfere at random.
 *
 * The protocol is from Moraru, Andersen, and Kaminsky, SOSP 2013, §4.3. Tollman, Park, and Ousterhout
 * ("EPaxos Revisited", NSDI 2021, §3) measured how long commands wait for their dependencies.
 *
 * Interfering commands arrive as a Poisson process. Each of them causes the delay that `epaxos-pair.ts`
 * computes for a pair of commands. The delay is longer if a third command forces the interfering command onto
 * the slow path. Only the largest delay counts. The latency is therefore at most x if no command arrives that
 * would push the latency past x. This has probability exp(−rate · length of the window for such arrivals).
 * Chains of four or more commands are ignored.
 */
import { type Atoms, atomsOf } from "../quorums/atoms.ts";
import type { EPaxosPairs } from "./epaxos-pair.ts";

/** Number of grid steps between the conflict-free latency and the maximum latency. */
const STEPS = 960;

/**
 * A class of operations with the same conflict probabilities. It makes up a fraction `share` of all
 * operations. `chance` is the probability that a second command interferes with an operation of this class.
 * `next` is the probability that a third command interferes with the second.
 */
export interface ConflictClass {
  readonly share: number;
  readonly chance: number;
  readonly next: number;
}

/**
 * For each latency x on a grid, the expected number of other commands that arrive at the right time to delay
 * this command beyond x, assuming that they all interfere. `byOther` counts the commands that cause such a
 * delay by themselves. `byThird` counts the commands that cause it only because a third command slows them
 * down.
 */
interface Lateness {
  readonly byOther: Float64Array;
  readonly byThird: Float64Array;
  /**
   * Expected number of other commands that arrive at the right time to force this command onto the slow path,
   * assuming that they all interfere.
   */
  readonly slow: number;
}

/**
 * Adds `count` to every grid step before `step`. Only one entry is updated here, and `suffixSums` later
 * propagates the addition to the earlier steps.
 */
function addBefore(counts: Float64Array, step: number, count: number): void {
  if (step > 0) counts[step - 1] += count;
}

/** Replaces each entry with the sum of itself and all later entries. */
function suffixSums(counts: Float64Array): Float64Array {
  for (let x = counts.length - 2; x >= 0; x--) counts[x] += counts[x + 1];
  return counts;
}

function latenessOf(pairs: EPaxosPairs, leader: number, rates: readonly number[]): Lateness {
  const { tick, windowTicks, reach } = pairs;
  const alone = pairs.alone(leader);
  const stepOf = (latency: number): number =>
    Math.min(STEPS, Math.max(0, Math.round(((latency - alone) / reach) * STEPS)));
  const byOther = new Float64Array(STEPS);
  const byThird = new Float64Array(STEPS);
  let slow = 0;
  for (const [other, rate] of rates.entries()) {
    if (other === leader || rate === 0) continue;
    const count = rate * tick;
    const slowly = pairs.slowOf(other, rates);
    for (let offset = -windowTicks; offset < windowTicks; offset++) {
      const { fast, waits, committed } = pairs.at(leader, other, offset);
      if (!fast) slow += count;
      const announced = (offset + 0.5) * tick + pairs.delay(other, leader);
      const known = waits ? announced + pairs.at(other, leader, -offset - 1).committed : 0;
      const step = stepOf(Math.max(committed, known));
      addBefore(byOther, step, count);
      if (!waits) continue;
      for (const third of slowly) {
        const later = stepOf(announced + third.committed);
        if (later <= step) continue;
        addBefore(byThird, later, count * third.count);
        addBefore(byThird, step, -count * third.count);
      }
    }
  }
  return { byOther: suffixSums(byOther), byThird: suffixSums(byThird), slow };
}

/** The latency distribution and fast-path fraction of the commands that one replica leads. */
export interface ReplicaLatency {
  readonly law: Atoms;
  readonly fast: number;
}

/**
 * Returns the latency distribution and fast-path fraction of the commands that `leader` leads.
 *
 * @param rates commands per second at each replica
 * @param conflictClasses the operations, grouped by their probability of interference
 */
export function replicaLatency(
  pairs: EPaxosPairs,
  leader: number,
  rates: readonly number[],
  conflictClasses: readonly ConflictClass[],
): ReplicaLatency {
  const { byOther, byThird, slow } = latenessOf(pairs, leader, rates);
  const values: number[] = [];
  const weights: number[] = [];
  let before = 0;
  for (let x = 0; x <= STEPS; x++) {
    let below = 1;
    if (x < STEPS) {
      below = 0;
      for (const { share, chance, next } of conflictClasses)
        below += share * Math.exp(-chance * (byOther[x] + next * byThird[x]));
    }
    if (below > before) {
      values.push(pairs.alone(leader) + (x / STEPS) * pairs.reach);
      weights.push(below - before);
    }
    before = Math.max(before, below);
  }
  const fast = conflictClasses.reduce((sum, { share, chance }) => sum + share * Math.exp(-chance * slow), 0);
  return { law: atomsOf(Float64Array.from(values), Float64Array.from(weights), "propagation"), fast };
}

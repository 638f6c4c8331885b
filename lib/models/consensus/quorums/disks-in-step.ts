/**
 * Models disks that write in lockstep. If all writes take the same time W, the followers' disks keep the
 * phase offsets that they started with. Derived for Protolab from group commit (group-commit.ts).
 *
 * An idle disk starts writing when a record arrives, and then writes back to back while more records are
 * waiting. Suppose that this first record took f_i to reach follower i. All disks then finish their writes at
 * the same times, shifted by f_i. An operation that arrives when the leader's write has R left, and takes d_i
 * to reach follower i, waits there for (R + f_i − d_i) mod W. R is common to all followers, while f_i and d_i
 * are independent delays of the same link.
 *
 * If link jitter is small compared with W, every follower waits about R. If it is much larger, the waits are
 * independent and uniform, as they are for disks with variable write times.
 *
 * Assuming independent waits would underestimate quorum latency: the second smallest of four uniform waits
 * averages 2/5 of a write instead of 1/2.
 */

import type { VoteMeans } from "../decision.ts";
import { type Atoms, condense, constantDelay, partsOf } from "./atoms.ts";

/**
 * A joint state of all disks, and its probability. Either all disks are idle, or the write on the leader's
 * disk has some time left.
 */
export interface DiskState {
  readonly chance: number;
  /** Seconds until the current write ends, or null if the disks are idle. */
  readonly left: number | null;
}

/**
 * The time left in a disk write is discretized into `BODY` intervals. The first and last intervals are then
 * halved `TAIL` times, so that the tails of the latency are computed more accurately.
 */
const BODY = 16;
const TAIL = 4;
const PIECES: readonly (readonly [from: number, to: number])[] = (() => {
  const cuts = [0];
  for (let i = TAIL; i >= 0; i--) cuts.push(1 / BODY / 2 ** i);
  for (let i = 2; i < BODY; i++) cuts.push(i / BODY);
  for (let i = 1; i <= TAIL; i++) cuts.push(1 - 1 / BODY / 2 ** i);
  cuts.push(1);
  return cuts.slice(1).map((to, i) => [cuts[i], to] as const);
})();

/**
 * Returns the possible states of the disks, with their probabilities. The disks are busy a fraction `busy` of
 * the time, and each write takes `write` seconds.
 */
export function diskStates(busy: number, write: number): DiskState[] {
  const writing = PIECES.map(([from, to]) => ({
    chance: busy * (to - from),
    left: (write * (from + to)) / 2,
  }));
  return [{ chance: 1 - busy, left: null }, ...writing];
}

/**
 * Returns the time until a follower's disk starts writing an operation. This is the network delay from the
 * leader plus the wait for the disk's current write.
 */
export function waitInStep(out: Atoms, { left }: DiskState, write: number): Atoms {
  if (left === null) return out;
  const list: { value: number; weight: number; trip: number }[] = [];
  for (let first = 0; first < out.values.length; first++) {
    // `end` is a time at which the follower's disk finishes a write. A record that arrives during that write,
    // in (end − write, end], waits until `end`.
    let end = left + out.values[first];
    end -= write * Math.floor((end - out.values[0]) / write);
    let weight = 0;
    let trips = 0;
    for (let i = 0; i < out.values.length; i++) {
      if (out.values[i] > end) {
        if (weight > 0) list.push({ value: end, weight: weight * out.weights[first], trip: trips / weight });
        weight = 0;
        trips = 0;
        end += write * Math.ceil((out.values[i] - end) / write);
      }
      weight += out.weights[i];
      trips += out.weights[i] * out.values[i];
    }
    list.push({ value: end, weight: weight * out.weights[first], trip: trips / weight });
  }
  list.sort((a, b) => a.value - b.value);
  return condense({
    values: Float64Array.from(list, ({ value }) => value),
    weights: Float64Array.from(list, ({ weight }) => weight),
    parts: {
      ...partsOf(new Float64Array(list.length)),
      propagation: Float64Array.from(list, ({ trip }) => trip),
      diskWait: Float64Array.from(list, ({ value, trip }) => value - trip),
    },
  });
}

/** Returns the wait at the leader's own disk. */
export const ownWait = ({ left }: DiskState): Atoms => constantDelay(left ?? 0, "diskWait");

/**
 * Averages the statistics of a quorum vote over all disk states, weighted by the probability of each state.
 */
export function overStates(states: readonly DiskState[], votes: readonly VoteMeans[]): VoteMeans {
  const mean = (of: (vote: VoteMeans) => number): number =>
    votes.reduce((sum, vote, i) => sum + states[i].chance * of(vote), 0);
  return {
    mean: mean((vote) => vote.mean),
    offset: mean((vote) => vote.offset),
    parts: {
      propagation: mean(({ parts }) => parts.propagation),
      disk: mean(({ parts }) => parts.disk),
      diskWait: mean(({ parts }) => parts.diskWait),
      slotWait: mean(({ parts }) => parts.slotWait),
    },
    byVoter: votes[0].byVoter.map((_, i) => mean(({ byVoter }) => byVoter[i])),
  };
}

/** Mixes the per-state distributions of a vote's arrival time, weighted by the probability of each state. */
export function mixOverStates(states: readonly DiskState[], laws: readonly Atoms[]): Atoms {
  const list = laws.flatMap(({ values, weights }, i) =>
    Array.from(values, (value, at) => ({ value, weight: weights[at] * states[i].chance })),
  );
  list.sort((a, b) => a.value - b.value);
  return condense({
    values: Float64Array.from(list, ({ value }) => value),
    weights: Float64Array.from(list, ({ weight }) => weight),
    parts: partsOf(new Float64Array(list.length)),
  });
}

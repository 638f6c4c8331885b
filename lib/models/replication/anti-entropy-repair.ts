/**
 * Convergence time of periodic anti-entropy after a partition heals, and its steady-state traffic.
 *
 * Each replica syncs once per interval, at its own random phase, with a randomly chosen peer. The order of
 * the syncs is independent of their spacing. The mean convergence time is therefore a sum, over syncs, of the
 * probability of not having converged times the mean gap before that sync. Among n uniform phases, neighbors
 * are 1/(n + 1) of an interval apart on average, and the gap between rounds is 2/(n + 1).
 *
 * The probabilities come from a Markov chain that tracks which replicas have each side's updates. The result
 * is averaged over all positions of the two sides in the sync order.
 */
import { defineModel } from "../../formula/model.ts";

/**
 * Maximum number of replicas, because the Markov chain's state space grows exponentially with that number.
 * For larger systems, use `rumourSpread`.
 */
const MAX_REPLICAS = 6;
const IGNORED_TAIL = 1e-9;

/**
 * Returns the state after replica `turn` syncs with `other`. The state is a bitmask. Its low bits mark the
 * replicas that have the updates from one side of the partition, and its high bits mark those that have the
 * updates from the other side.
 */
function afterTurn(state: number, turn: number, other: number, replicas: number, pushPull: boolean): number {
  const both = (1 << turn) | (1 << (turn + replicas));
  const pushed = ((state & both) >> turn) << other;
  if (!pushPull) return state | pushed;
  const pulled = ((state & (((1 << other) | (1 << (other + replicas))) >>> 0)) >> other) << turn;
  return state | pushed | pulled;
}

/**
 * Returns the mean number of sync intervals until the replicas converge. Replicas are numbered in the order
 * in which they sync, and the bitmask `side` marks those on one side of the partition.
 */
function intervalsOf(side: number, replicas: number, pushPull: boolean): number {
  const all = (1 << (2 * replicas)) - 1;
  const others = ((1 << replicas) - 1) & ~side;
  let chances = new Float64Array(all + 1);
  chances[side | (others << replicas)] = 1;
  let intervals = 0;
  let left = 1;
  for (let turns = 0; left > IGNORED_TAIL; turns++) {
    const isFirst = turns > 0 && turns % replicas === 0;
    intervals += (left * (isFirst ? 2 : 1)) / (replicas + 1);
    const next = new Float64Array(all + 1);
    const turn = turns % replicas;
    for (let state = 0; state < all; state++)
      if (chances[state] > 0)
        for (let other = 0; other < replicas; other++)
          if (other !== turn)
            next[afterTurn(state, turn, other, replicas, pushPull)] += chances[state] / (replicas - 1);
    left -= next[all];
    next[all] = 0;
    chances = next;
  }
  return intervals;
}

const sizeOf = (set: number): number => set.toString(2).replaceAll("0", "").length;

function meanIntervals(replicas: number, here: number, pushPull: number): number {
  if (here >= replicas) return 0;
  const sides = Array.from({ length: 1 << replicas }, (_, set) => set).filter((set) => sizeOf(set) === here);
  return sides.reduce((sum, side) => sum + intervalsOf(side, replicas, pushPull === 1), 0) / sides.length;
}

/**
 * Predicts the time for replicas to converge by anti-entropy after a partition, and the background traffic.
 *
 * @example
 * models.antiEntropyRepair({ replicas: 2, here: 1, interval: "3 s", answered: 1 }).agreedAfter.toFixed(6); // => "1.000000"
 */
export const antiEntropyRepair = defineModel({
  id: "antiEntropyRepair",
  title: "Anti-entropy repair after a partition",
  cites: ["Demers et al. 1987, §1.3", "own derivation"],
  assumes: [
    "both sides accepted writes, and each side is internally consistent when the partition heals",
    "each replica syncs with a random peer at a fixed interval, starting at a random phase",
    "message delays are negligible compared with the interval, and there is no other repair mechanism",
  ],
  inputs: {
    replicas: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 2,
      max: MAX_REPLICAS,
      meaning: "number of replicas",
    },
    here: {
      tex: "a",
      dimension: "one",
      integer: true,
      min: 1,
      max: MAX_REPLICAS - 1,
      meaning: "number of replicas on one side of the partition",
    },
    interval: { tex: "g", dimension: "time", above: 0, meaning: "time between a replica's syncs" },
    answered: {
      tex: "e",
      dimension: "one",
      integer: true,
      min: 0,
      max: 1,
      default: 1,
      meaning:
        "1 if a sync both pushes and pulls updates, as in Protolab's replicated stores, or 0 if a sync only pushes, as in CRDT gossip",
    },
    keys: { tex: "K", dimension: "one", min: 0, default: 0, meaning: "number of keys compared per sync" },
    keyBytes: { tex: "b", dimension: "size", min: 0, default: 16, meaning: "bytes sent per key" },
    header: { tex: "h", dimension: "size", min: 0, default: 64, meaning: "size of a message header" },
  },
  outputs: {
    agreedAfter: {
      tex: "T",
      dimension: "time",
      meaning: "mean time from the end of the partition until all replicas have all updates",
    },
    traffic: {
      tex: "B",
      dimension: "bandwidth",
      meaning: "total sync traffic when no keys differ",
    },
  },
  functions: {
    intervals: {
      tex: "\\overline{m}",
      arguments: ["one", "one", "one"],
      ranges: [
        { integer: true, min: 2, max: 6 },
        { integer: true, min: 1, max: 5 },
        { integer: true, min: 0, max: 1 },
      ],
      result: "one",
      meaning:
        "mean number of sync intervals until convergence, computed from a Markov chain that tracks which replicas have the updates from each side of the partition",
      compute: meanIntervals,
    },
  },
  equations: [
    "agreedAfter = interval * intervals(replicas, here, answered)",
    "traffic = replicas / interval * (header + keys * keyBytes) * bitsPerByte",
  ],
  requires: ["here < replicas"],
});

/**
 * Stale reads and divergence in a system that keeps serving both sides of a partition.
 *
 * Writes to a key are Poisson, at rate μ on the reader's side and λ on the other. A read at time t into the
 * partition returns its own side's last write, or the value from before the partition. It misses any later
 * writes on the other side.
 *
 * Let W be the time since that last write, capped at t. W has density μe^(−μw) below t and mass e^(−μt) at t.
 * The read misses a write with probability 1 − e^(−λW), and the expected age of the first missed write is W −
 * (1 − e^(−λW))/λ. Reads are uniform over the partition's duration D. For λD ≫ 1 and μ = 0, the mean age is
 * D/2.
 */
import { defineModel } from "../../formula/model.ts";
import { integratePieces } from "../consensus/quorums/gauss-legendre.ts";

/** Returns 1 − (1 − e^(−x))/x, which is the mean of 1 − e^(−xu) for u uniform on (0, 1). */
const meanMissed = (x: number): number =>
  // Use the series for small x, where the closed form suffers from cancellation.
  x < 1e-4 ? x / 2 - x ** 2 / 6 : 1 + Math.expm1(-x) / x;

/**
 * Returns the mean age of the first write that a stale read misses: ∫ (1 − e^(−λw)) P(W > w) dw divided by ∫
 * λe^(−λw) P(W > w) dw. Both integrands are positive, so the result stays accurate when writes are rare.
 */
function meanAge(here: number, there: number, length: number): number {
  const longer = (w: number): number => Math.exp(-here * w) * (1 - w / length);
  const cuts = [there, here].flatMap((rate) => [0.1, 0.5, 1, 2, 4, 8, 16, 40].map((times) => times / rate));
  const [age, share] = [
    (w: number) => -Math.expm1(-there * w),
    (w: number) => there * Math.exp(-there * w),
  ].map((of) => integratePieces((w) => of(w) * longer(w), 0, length, cuts, 16));
  return age / share;
}

/**
 * Predicts stale reads and diverged keys in a store that keeps serving both sides of a partition.
 *
 * @example
 * models.partitionStaleness({ length: "60 s", writesHere: 0, writesThere: 1000 }).staleAge.toFixed(1); // => "30.0"
 */
export const partitionStaleness = defineModel({
  id: "partitionStaleness",
  title: "Staleness and divergence during a partition",
  cites: ["Gilbert, Lynch 2002", "own derivation"],
  assumes: [
    "both sides keep serving requests from their own replicas",
    "writes to a key arrive as a Poisson process on each side",
    "latencies are short compared with the partition",
  ],
  inputs: {
    length: { tex: "D", dimension: "time", above: 0, meaning: "duration of the partition" },
    writesHere: {
      tex: "\\mu",
      dimension: "rate",
      min: 0,
      meaning: "write rate of a key on the reader's side",
    },
    writesThere: {
      tex: "\\lambda",
      dimension: "rate",
      above: 0,
      meaning: "write rate of the key on the other side",
    },
    repair: {
      tex: "r",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "mean time from the end of the partition until the replicas have synced the key",
    },
  },
  outputs: {
    staleShare: {
      tex: "p",
      dimension: "one",
      meaning: "fraction of reads that miss a write from the other side",
    },
    staleAge: {
      tex: "a",
      dimension: "time",
      meaning: "mean age of the first write that a stale read misses",
    },
    divergedKeys: { tex: "d", dimension: "one", meaning: "fraction of keys written on both sides" },
    visibleAfter: {
      tex: "v",
      dimension: "time",
      meaning: "mean time until a write made during the partition is visible on the other side",
    },
  },
  functions: {
    missed: {
      tex: "g",
      arguments: ["one"],
      result: "one",
      meaning:
        "1 − (1 − exp(−x))/x, the probability that a Poisson event occurs before a uniformly random time",
      compute: meanMissed,
    },
    age: {
      tex: "\\overline{A}",
      arguments: ["rate", "rate", "time"],
      result: "time",
      meaning:
        "mean age of the first write that a stale read misses. The mean is taken over the time since the key's last write on the reader's side, or since the partition began if that is more recent",
      compute: meanAge,
    },
  },
  equations: [
    "staleShare = writesThere / (writesHere + writesThere) * missed((writesHere + writesThere) * length)",
    "staleAge = age(writesHere, writesThere, length)",
    "divergedKeys = expm1(-writesHere * length) * expm1(-writesThere * length)",
    "visibleAfter = length / 2 + repair",
  ],
});

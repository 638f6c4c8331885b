/**
 * The number of shards that a scan touches under range partitioning and under hash partitioning.
 *
 * A scan crosses a range boundary if it starts before the boundary and reaches it. With m hash slots, the
 * j-th key of a scan lands in a new slot with probability (1 − 1/m)^(j−1).
 *
 * Source: DeWitt and Gray, "Parallel database systems", Communications of the ACM 35(6), 1992, p. 91. Scans
 * follow YCSB workload E, with a random start key and a uniformly distributed length (Cooper et al., SoCC
 * 2010, §4).
 */
import { defineModel } from "../../formula/model.ts";

/**
 * Returns the mean number of hash slots that a scan touches: Σ P(length ≥ j)·(1 − 1/slots)^(j−1). Scans are
 * cut short at the last key.
 */
function slotsTouched(keys: number, longest: number, slots: number): number {
  const other = 1 - 1 / slots;
  let power = 1;
  let sum = 0;
  for (let j = 1; j <= longest; j++) {
    sum += ((longest - j + 1) / longest) * ((keys - j + 1) / keys) * power;
    power *= other;
  }
  return sum;
}

/**
 * Predicts the mean number of shards that a scan touches under range partitioning and under hash
 * partitioning.
 *
 * @example
 * models.scanFanOut({ keys: 4, longest: 2, ranges: 2, slots: 2 }).rangeParts; // => 1.125
 * models.scanFanOut({ keys: 1e6, longest: 1, ranges: 10, slots: 100 }).hashParts; // => 1
 */
export const scanFanOut = defineModel({
  id: "scanFanOut",
  title: "Shards touched by a scan: range versus hash partitioning",
  cites: ["DeWitt, Gray 1992, p. 91", "Cooper et al. 2010, §4"],
  assumes: [
    "the start key and the scan length are uniformly distributed, and a scan stops at the last key",
    "ranges have equal size and are at least as long as the longest scan, and hashes are independent and uniform",
  ],
  inputs: {
    keys: { tex: "N", dimension: "one", integer: true, min: 1, max: 1e12, meaning: "number of keys" },
    longest: {
      tex: "\\ell",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      meaning: "maximum scan length, in keys",
    },
    ranges: {
      tex: "r",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e9,
      meaning: "number of key ranges under range partitioning",
    },
    slots: {
      tex: "m",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e9,
      meaning: "number of hash slots, each of which needs a separate request",
    },
  },
  outputs: {
    meanLength: { tex: "E[\\ell]", dimension: "one", meaning: "mean scan length, in keys" },
    rangeParts: { tex: "k_r", dimension: "one", meaning: "mean number of ranges that a scan touches" },
    hashParts: { tex: "k_h", dimension: "one", meaning: "mean number of hash slots that a scan touches" },
    spread: {
      tex: "k_h/k_r",
      dimension: "one",
      meaning: "ratio of requests per scan under hash partitioning to those under range partitioning",
    },
  },
  functions: {
    slotsMet: {
      tex: "\\mathrm{K}",
      arguments: ["one", "one", "one"],
      ranges: [{ min: 0 }, { min: 0, max: 1e6 }, { min: 0 }],
      result: "one",
      meaning: "mean number of slots touched, Σ P(length ≥ j)(1 − 1/m)^(j−1)",
      compute: slotsTouched,
    },
  },
  equations: [
    "meanLength = (longest + 1) / keys * ((keys - longest) / 2 + (2 * longest + 1) / 6)",
    "rangeParts = 1 + (ranges - 1) * (longest - 1) / (2 * keys)",
    "hashParts = slotsMet(keys, longest, slots)",
    "spread = hashParts / rangeParts",
  ],
  requires: ["ranges * (longest - 1) <= keys", "ranges <= keys", "longest <= keys"],
});

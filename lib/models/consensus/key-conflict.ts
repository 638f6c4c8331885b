/**
 * The probability that two commands access the same key, given one hot key and N Zipf-distributed keys.
 *
 * Key i has probability p_i = i^{−s}/H_{N,s}, as in YCSB (Cooper et al., SoCC 2010, §4.1), where s defaults
 * to 0.99. Two independent draws match with probability Σ p_i² = H_{N,2s}/H_{N,s}².
 */
import { harmonicNumber } from "../../core/math/harmonic.ts";
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts the probability that two commands conflict on a key, and how popular the top key is.
 *
 * @example
 * models.keyConflict({ keys: 1000, exponent: 0 }).interference; // => 0.001
 */
export const keyConflict = defineModel({
  id: "keyConflict",
  title: "Probability that two commands conflict on a key",
  cites: ["Cooper et al. 2010, §4.1"],
  assumes: ["each command independently chooses its key and whether to write", "two reads never interfere"],
  inputs: {
    keys: { tex: "N", dimension: "one", integer: true, min: 1, max: 1e12, meaning: "number of keys" },
    exponent: {
      tex: "s",
      dimension: "one",
      min: 0,
      max: 4,
      default: 0.99,
      meaning: "Zipf exponent; 0 means uniform",
    },
    hotShare: {
      tex: "h",
      dimension: "one",
      min: 0,
      max: 1,
      default: 0,
      meaning: "fraction of commands that access one additional hot key",
    },
    writes: {
      tex: "w",
      dimension: "one",
      min: 0,
      max: 1,
      default: 1,
      meaning: "fraction of commands that write",
    },
  },
  between: { total: { tex: "H_{N,s}", dimension: "one", meaning: "sum of the Zipf weights" } },
  outputs: {
    topShare: {
      tex: "p_1",
      dimension: "one",
      meaning:
        "probability that a command accesses the most popular of the N keys, given that it does not access the additional hot key",
    },
    sameKey: {
      tex: "\\kappa",
      dimension: "one",
      meaning: "probability that two commands access the same key",
    },
    interference: {
      tex: "c",
      dimension: "one",
      meaning: "probability that two commands interfere (same key, and at least one writes)",
    },
  },
  functions: {
    harmonic: {
      tex: "H",
      arguments: ["one", "one"],
      result: "one",
      meaning: "generalized harmonic number, accurate to 1e-14 by the Euler–Maclaurin formula",
      compute: harmonicNumber,
    },
  },
  equations: [
    "total = harmonic(keys, exponent)",
    "topShare = 1 / total",
    "sameKey = hotShare^2 + (1 - hotShare)^2 * harmonic(keys, 2 * exponent) / total^2",
    "interference = sameKey * writes * (2 - writes)",
  ],
});

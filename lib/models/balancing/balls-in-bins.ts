/**
 * Balls into bins: keys or jobs assigned to n nodes uniformly at random.
 *
 * This describes the imbalance of any placement scheme that gives all nodes equal weight (modulo, jump, and
 * rendezvous hashing), and of random dispatch to idle servers.
 *
 * Source: Raab and Steger, "Balls into bins: a simple and tight analysis", RANDOM 1998, theorem 1; Johnson
 * and Kotz, Urn Models and Their Applications (1977), §3.2.
 */
import { defineModel } from "../../formula/model.ts";
import { fullestBin } from "./fullest-bin.ts";

/**
 * Predicts the load imbalance and the expected maximum load when balls are thrown into bins at random.
 *
 * @example
 * models.ballsInBins({ balls: 2, bins: 2 }).maxLoad; // => 1.5
 * models.ballsInBins({ balls: 1e6, bins: 10 }).loadDeviation; // => 300
 */
export const ballsInBins = defineModel({
  id: "ballsInBins",
  title: "Balls into bins with random placement",
  cites: ["Raab, Steger 1998, theorem 1", "Johnson, Kotz 1977, §3.2"],
  assumes: ["each ball lands in a uniformly random bin, independently of the others"],
  inputs: {
    balls: {
      tex: "m",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e9,
      meaning: "number of balls (keys or jobs)",
    },
    bins: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e9,
      meaning: "number of bins (nodes or servers)",
    },
  },
  outputs: {
    meanLoad: { tex: "m/n", dimension: "one", meaning: "mean number of balls per bin" },
    loadDeviation: {
      tex: "\\sigma",
      dimension: "one",
      meaning: "standard deviation of the number of balls per bin",
    },
    emptyShare: { tex: "p_0", dimension: "one", meaning: "expected fraction of empty bins" },
    maxLoad: { tex: "L_{\\max}", dimension: "one", meaning: "expected number of balls in the fullest bin" },
    maxOverMean: {
      tex: "L_{\\max} n/m",
      dimension: "one",
      meaning: "ratio of the maximum load to the mean load",
    },
    manyBallsMaximum: {
      tex: "\\hat L",
      dimension: "one",
      meaning: "asymptotic maximum load for m ≫ n ln n: m/n + √(2(m/n) ln n)",
    },
  },
  functions: {
    fullest: {
      tex: "\\mathrm{E}\\max",
      arguments: ["one", "one"],
      ranges: [
        { integer: true, min: 1, max: 1e9 },
        { integer: true, min: 1, max: 1e9 },
      ],
      result: "one",
      meaning:
        "expected maximum load, which is exact for up to 256 balls and uses a Poisson approximation for more. With m balls, the approximation's error is less than (maximum load − mean load)/(2m)",
      compute: fullestBin,
    },
  },
  equations: [
    "meanLoad = balls / bins",
    "loadDeviation = sqrt(meanLoad * (1 - 1 / bins))",
    "emptyShare = bins > 1 ? exp(balls * log1p(-1 / bins)) : 0",
    "maxLoad = fullest(balls, bins)",
    "maxOverMean = maxLoad / meanLoad",
    "manyBallsMaximum = meanLoad + sqrt(2 * meanLoad * log(bins))",
  ],
});

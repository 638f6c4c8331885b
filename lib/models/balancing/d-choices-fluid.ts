/**
 * Balls into bins with d choices, in the limit of many bins. Each ball goes to the least loaded of d random
 * bins.
 *
 * Let s_i(t) be the fraction of bins with at least i balls after t balls per bin. The fluid limit is ds_i/dt
 * = s_{i−1}^d − s_i^d. For d = 2, s_1 = tanh t.
 *
 * Source: Azar, Broder, Karlin, and Upfal, "Balanced allocations", SIAM J. Computing 29(1), 1999;
 * Mitzenmacher, "The power of two choices in randomized load balancing", thesis 1996, §3.2.
 */
import { defineModel } from "../../formula/model.ts";
import { poissonAtLeast } from "./fullest-bin.ts";

/**
 * Sets the number of integration steps, which is STEPS·t·d for t balls per bin and d choices. This many steps
 * keep the Runge–Kutta error below 1e-12.
 */
const STEPS = 256;
/**
 * Number of load levels tracked above the mean load. With two or more choices, the fraction of bins at each
 * level falls doubly exponentially, so higher levels are negligible.
 */
const LEVELS_ABOVE = 12;

/** Cache of the last solution, because one evaluation of the model reads it several times. */
let cache: { d: number; t: number; shares: Float64Array } = { d: 0, t: 0, shares: new Float64Array(0) };

function tailFractions(d: number, t: number): Float64Array {
  if (cache.d !== d || cache.t !== t) cache = { d, t, shares: integrate(d, t) };
  return cache.shares;
}

/**
 * Returns the fraction of bins with at least 0, 1, 2, … balls, after t balls per bin have been thrown. Uses
 * the classical fourth-order Runge–Kutta method.
 */
function integrate(d: number, t: number): Float64Array {
  const levels = Math.ceil(t) + LEVELS_ABOVE;
  const steps = Math.max(1, Math.ceil(t * d * STEPS));
  const h = t / steps;
  const s = new Float64Array(levels + 1);
  s[0] = 1;
  const slopes = [0, 1, 2, 3].map(() => new Float64Array(levels + 1));
  const at = new Float64Array(levels + 1);
  const slope = (x: Float64Array, into: Float64Array): void => {
    let before = 1;
    for (let i = 1; i <= levels; i++) {
      let power = x[i];
      for (let j = 1; j < d; j++) power *= x[i];
      into[i] = before - power;
      before = power;
    }
  };
  const [a, b, c, e] = slopes;
  for (let step = 0; step < steps; step++) {
    slope(s, a);
    for (let i = 0; i <= levels; i++) at[i] = s[i] + (h / 2) * a[i];
    slope(at, b);
    for (let i = 0; i <= levels; i++) at[i] = s[i] + (h / 2) * b[i];
    slope(at, c);
    for (let i = 0; i <= levels; i++) at[i] = s[i] + h * c[i];
    slope(at, e);
    for (let i = 1; i <= levels; i++) s[i] += (h / 6) * (a[i] + 2 * b[i] + 2 * c[i] + e[i]);
  }
  return s;
}

/** Returns the fraction of bins with at least k balls. */
function shareAtLeast(d: number, t: number, k: number): number {
  if (d === 1) return poissonAtLeast(t, k);
  const s = tailFractions(d, t);
  return k < s.length ? s[k] : 0;
}

/**
 * Returns the expected maximum load, Σ_k P(some bin has at least k balls), treating the n bins as
 * independent.
 */
function typicalMaximum(d: number, t: number, n: number): number {
  const s = d === 1 ? null : tailFractions(d, t);
  let sum = 0;
  for (let k = 1; ; k++) {
    const share = s === null ? poissonAtLeast(t, k) : (s[k] ?? 0);
    sum += -Math.expm1(-n * share);
    if (n * share < 1e-12) return sum;
  }
}

/**
 * Predicts the load distribution and the maximum load of many bins under the power of d choices.
 *
 * @example
 * models.dChoicesFluid({ choices: 2, ballsPerBin: 1, bins: 1e6 }).atLeast; // => Math.tanh(1)
 */
export const dChoicesFluid = defineModel({
  id: "dChoicesFluid",
  title: "Balls into bins with d choices (fluid limit)",
  cites: ["Azar et al. 1999", "Mitzenmacher 1996, §3.2"],
  assumes: [
    "each ball sees the current loads of d independently chosen bins and joins the least loaded",
    "there are enough bins that the fraction of bins at each load stays close to its mean",
  ],
  inputs: {
    choices: {
      tex: "d",
      dimension: "one",
      integer: true,
      min: 1,
      max: 16,
      meaning: "number of bins sampled per ball",
    },
    ballsPerBin: { tex: "t", dimension: "one", above: 0, max: 16, meaning: "mean number of balls per bin" },
    bins: { tex: "n", dimension: "one", integer: true, min: 2, max: 1e15, meaning: "number of bins" },
    level: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e4,
      default: 1,
      meaning: "number of balls in a bin for which the fraction of bins is reported",
    },
  },
  outputs: {
    atLeast: { tex: "s_k", dimension: "one", meaning: "fraction of bins with at least k balls" },
    exactly: { tex: "p_k", dimension: "one", meaning: "fraction of bins with exactly k balls" },
    emptyShare: { tex: "p_0", dimension: "one", meaning: "fraction of empty bins" },
    maxLoad: {
      tex: "L_{\\max}",
      dimension: "one",
      meaning: "expected number of balls in the fullest bin, treating bins as independent",
    },
  },
  functions: {
    share: {
      tex: "s",
      arguments: ["one", "one", "one"],
      ranges: [
        { min: 1, max: 16 },
        { min: 0, max: 16 },
        { min: 0, max: 1e4 },
      ],
      result: "one",
      meaning:
        "fraction of bins with at least k balls; uses the Poisson distribution for d = 1, and otherwise integrates the fluid limit with an error below 1e-10",
      compute: shareAtLeast,
    },
    maximum: {
      tex: "\\mathrm{E}\\max",
      arguments: ["one", "one", "one"],
      ranges: [
        { min: 1, max: 16 },
        { min: 0, max: 16 },
        { min: 1, max: 1e15 },
      ],
      result: "one",
      meaning: "expected maximum load: the sum over k of 1 - exp(-n s_k)",
      compute: typicalMaximum,
    },
  },
  equations: [
    "atLeast = share(choices, ballsPerBin, level)",
    "exactly = atLeast - share(choices, ballsPerBin, level + 1)",
    "emptyShare = 1 - share(choices, ballsPerBin, 1)",
    "maxLoad = maximum(choices, ballsPerBin, bins)",
  ],
});

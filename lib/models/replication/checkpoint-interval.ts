/**
 * The best checkpoint interval: Young's and Daly's estimates, and the exact optimum for exponential failures.
 *
 * See Young, "A first order approximation to the optimum checkpoint interval" (CACM 17(9), 1974), and Daly,
 * "A higher order estimate of the optimum checkpoint interval for restart dumps" (FGCS 22, 2006). Daly's eq.
 * 20 gives the run time, and eq. 37 gives the estimate. The interval x, in units of M, that minimizes eq. 20
 * solves −x − ln(1 − x) = C/M.
 */
import { bisect } from "../../core/math/bisect.ts";
import { defineModel } from "../../formula/model.ts";

/** Returns −x − ln(1 − x). For small x, sums the series Σ x^i / i from i = 2 to avoid cancellation. */
function excess(x: number): number {
  if (x > 0.1) return -x - Math.log1p(-x);
  let power = x;
  let sum = 0;
  for (let i = 2; i < 20; i++) {
    power *= x;
    sum += power / i;
  }
  return sum;
}

/** Returns the work time between checkpoints that minimizes run time, by bisection to machine precision. */
function optimalInterval(checkpoint: number, mttf: number): number {
  return bisect(0, 1, (fraction) => excess(fraction) < checkpoint / mttf).middle * mttf;
}

/**
 * Computes the Young, Daly, and optimal checkpoint intervals, and the fraction of time that each wastes.
 *
 * @example
 * models.checkpointInterval({ checkpoint: "5 min", mttf: "1 d" }).young / 60; // => 120
 */
export const checkpointInterval = defineModel({
  id: "checkpointInterval",
  title: "Checkpoint interval (Young, Daly, exact)",
  cites: ["Young 1974", "Daly 2006, eq. 20 and 37"],
  assumes: [
    "times between failures are exponential, and failures can also occur during checkpoints and restarts",
    "a failure loses all work since the last completed checkpoint",
  ],
  inputs: {
    checkpoint: { tex: "C", dimension: "time", above: 0, meaning: "time to write a checkpoint" },
    mttf: { tex: "M", dimension: "time", above: 0, meaning: "mean time between failures of the whole job" },
    restart: {
      tex: "R",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "time to restart after a failure",
    },
  },
  between: { ratio: { tex: "c", dimension: "one", meaning: "C/(2M)" } },
  outputs: {
    young: {
      tex: "\\tau_Y",
      dimension: "time",
      meaning: "work time between checkpoints, by Young's formula",
    },
    daly: { tex: "\\tau_D", dimension: "time", meaning: "work time between checkpoints, by Daly's formula" },
    optimum: { tex: "\\tau^*", dimension: "time", meaning: "optimal work time between checkpoints" },
    youngWaste: { tex: "w_Y", dimension: "one", meaning: "fraction of time wasted with Young's interval" },
    dalyWaste: { tex: "w_D", dimension: "one", meaning: "fraction of time wasted with Daly's interval" },
    leastWaste: {
      tex: "w^*",
      dimension: "one",
      meaning: "fraction of time wasted with the optimal interval",
    },
  },
  functions: {
    best: {
      tex: "\\tau^*",
      arguments: ["time", "time"],
      result: "time",
      meaning:
        "optimal checkpoint interval M·x, where x is the root of −x − ln(1 − x) = C/M, found by bisection",
      compute: optimalInterval,
    },
    waste: {
      tex: "w",
      arguments: ["time", "time", "time", "time"],
      result: "one",
      meaning:
        "fraction of time wasted, 1 − τ/T, where T = M e^(R/M) (e^((τ + C)/M) − 1) is the mean time to complete τ seconds of work",
      compute: (work: number, checkpoint: number, mttf: number, restart: number) =>
        1 - work / (mttf * Math.exp(restart / mttf) * Math.expm1((work + checkpoint) / mttf)),
    },
  },
  equations: [
    "ratio = checkpoint / (2 * mttf)",
    "young = sqrt(2 * checkpoint * mttf)",
    "daly = ratio < 1 ? young * (1 + sqrt(ratio) / 3 + ratio / 9) - checkpoint : mttf",
    "optimum = best(checkpoint, mttf)",
    "youngWaste = waste(young, checkpoint, mttf, restart)",
    "dalyWaste = waste(daly, checkpoint, mttf, restart)",
    "leastWaste = waste(optimum, checkpoint, mttf, restart)",
  ],
});

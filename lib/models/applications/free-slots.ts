/**
 * Probability that no task of a job waits for a slot, under three scheduling strategies.
 *
 * Source: Ousterhout, Wendell, Zaharia, and Stoica, "Sparrow", SOSP 2013, §3.
 */

import { defineModel } from "../../formula/model.ts";
import { BINOMIAL_TAIL } from "../binomial-tail.ts";

/**
 * Computes the probability that all tasks of a job start immediately under random placement, per-task
 * sampling, and batch sampling.
 *
 * @example
 * models.freeSlots({ tasks: 2, utilisation: 0.5 }).randomStart; // => 0.25
 */
export const freeSlots = defineModel({
  id: "freeSlots",
  title: "Probability that a job starts without waiting (Sparrow)",
  cites: ["Ousterhout et al. 2013, §3"],
  assumes: [
    "each worker has one slot and is busy independently of the others",
    "there are many more workers than tasks",
  ],
  inputs: {
    tasks: {
      tex: "m",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      meaning: "number of tasks in the job",
    },
    utilisation: {
      tex: "\\rho",
      dimension: "one",
      min: 0,
      max: 1,
      meaning: "fraction of slots that are busy",
    },
    probes: {
      tex: "d",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1000,
      default: 2,
      meaning: "workers probed per task",
    },
  },
  outputs: {
    randomStart: {
      tex: "P_1",
      dimension: "one",
      meaning: "probability that no task waits, with random placement",
    },
    sampledStart: {
      tex: "P_d",
      dimension: "one",
      meaning: "probability that no task waits, with per-task sampling",
    },
    batchStart: {
      tex: "P_B",
      dimension: "one",
      meaning: "probability that no task waits, with batch sampling",
    },
  },
  functions: {
    atLeast: BINOMIAL_TAIL,
  },
  equations: [
    "randomStart = (1 - utilisation) ^ tasks",
    "sampledStart = (1 - utilisation ^ probes) ^ tasks",
    "batchStart = atLeast(probes * tasks, tasks, 1 - utilisation)",
  ],
});

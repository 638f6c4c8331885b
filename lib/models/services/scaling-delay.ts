/**
 * Reaction time of an autoscaler, and the backlog that builds up in the meantime.
 *
 * The delays of its stages add up (Kubernetes, Cluster Autoscaler FAQ, "How fast is HPA when combined with
 * CA?"). Until new servers are ready, excess requests wait in a queue, which is modeled as a fluid.
 */
import { defineModel, type NumberInput } from "../../formula/model.ts";

const time = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: fallback, meaning }) as const satisfies NumberInput;
const rate = (tex: string, meaning: string) =>
  ({ tex, dimension: "rate", above: 0, meaning }) as const satisfies NumberInput;

/**
 * Predicts how long an autoscaler takes to react to a load step, and the longest delay that avoids client
 * timeouts.
 *
 * @example
 * models.scalingDelay({ scaleDelay: "210 s", arrivalRate: 110, capacity: 100 }).scalingDelay; // => 285
 * models.scalingDelay({ scaleDelay: "210 s", arrivalRate: 110, capacity: 100, timeout: "10 s" }).latestDelay; // => 100
 */
export const scalingDelay = defineModel({
  id: "scalingDelay",
  title: "Autoscaler reaction time and backlog",
  cites: ["Kubernetes, Cluster Autoscaler FAQ"],
  assumes: [
    "the load rises in one step at the start of a scaling interval (other timings change the delay by up to one interval)",
    "requests are modeled as a continuous flow without randomness, spread evenly over the servers",
  ],
  covers: ["non-Poisson arrivals", "changing load", "client timeout"],
  inputs: {
    metricAge: time("a", 60, "age of the metrics that the autoscaler uses"),
    scaleInterval: time("I", 15, "interval between scaling decisions"),
    scaleDelay: time("s", 0, "startup time of a new server"),
    arrivalRate: rate("\\lambda", "arrival rate after the load step"),
    capacity: rate("C", "maximum requests per second that the existing servers can process"),
    timeout: { ...time("\\tau", 10, "client timeout"), above: 0 },
  },
  between: {
    surplus: { tex: "x", dimension: "rate", meaning: "arrival rate in excess of capacity" },
  },
  outputs: {
    scalingDelay: {
      tex: "D",
      dimension: "time",
      meaning: "time from the load step until new servers take traffic",
    },
    backlog: {
      tex: "Q",
      dimension: "one",
      meaning: "number of queued requests when the new servers take traffic",
    },
    longestWait: {
      tex: "W",
      dimension: "time",
      meaning: "wait of the last queued request, at the existing capacity",
    },
    latestDelay: {
      tex: "D^*",
      dimension: "time",
      meaning: "longest scaling delay that avoids client timeouts",
    },
  },
  equations: [
    "surplus = arrivalRate - capacity",
    "scalingDelay = metricAge + scaleInterval + scaleDelay",
    "backlog = surplus * scalingDelay",
    "longestWait = backlog / capacity",
    "latestDelay = timeout * capacity / surplus",
  ],
  requires: ["capacity < arrivalRate"],
});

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
  title: "Delay of an autoscaler",
  cites: ["Kubernetes, Cluster Autoscaler FAQ"],
  assumes: [
    "the load rises at once, at the beginning of an interval; at other moments the delay is up to an interval shorter or longer",
    "work is a fluid, spread evenly over the servers: no chance",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth"],
  inputs: {
    metricAge: time("a", 60, "age of the metrics that the autoscaler decides by"),
    scaleInterval: time("I", 15, "time between two decisions"),
    scaleDelay: time("s", 0, "time until a new server is ready"),
    arrivalRate: rate("\\lambda", "requests per second after the rise"),
    capacity: rate("C", "requests per second that the running servers can do"),
    timeout: { ...time("\\tau", 10, "time after which a client gives up"), above: 0 },
  },
  between: {
    surplus: { tex: "x", dimension: "rate", meaning: "requests per second beyond what the servers can do" },
  },
  outputs: {
    scalingDelay: { tex: "D", dimension: "time", meaning: "from the rise until new servers serve" },
    backlog: { tex: "Q", dimension: "one", meaning: "requests that wait by then" },
    longestWait: { tex: "W", dimension: "time", meaning: "time that the last of them waits" },
    latestDelay: {
      tex: "D^*",
      dimension: "time",
      meaning: "delay from which clients give up before new servers serve",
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

/**
 * Consumer lag after a pause, and the time to catch up.
 *
 * This is a fluid model: the backlog λP shrinks at the rate μ − λ. Each partition has one consumer, so the
 * consumer with the most partitions, ⌈p/c⌉ of p, is the last to catch up. The group is as fast as p/⌈p/c⌉
 * equally loaded consumers.
 */
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts the lag of a consumer group after a pause, and the time it needs to catch up.
 *
 * @example
 * models.consumerCatchUp({ arrivalRate: 500, pause: 45, workTime: ms(1) }).catchUpTime; // => 45
 */
export const consumerCatchUp = defineModel({
  id: "consumerCatchUp",
  title: "Catching up after a pause of consumers",
  cites: ["Kleinrock 1976, §2.7", "Kafka documentation, Consumers"],
  assumes: [
    "records arrive at a constant rate, evenly over the partitions, and all take the same work",
    "a pause stops all consumers; no consumer owns more partitions than it must",
  ],
  inputs: {
    arrivalRate: { tex: "\\lambda", dimension: "rate", min: 0, meaning: "records per second" },
    pause: { tex: "P", dimension: "time", min: 0, meaning: "time in which no consumer reads" },
    workTime: { tex: "S", dimension: "time", above: 0, meaning: "work of a consumer for each record" },
    consumers: {
      tex: "c",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "members of the group",
    },
    partitions: {
      tex: "p",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "partitions of the log",
    },
  },
  between: {
    readers: { tex: "r", dimension: "one", meaning: "effective number of consumers" },
    capacity: {
      tex: "\\mu",
      dimension: "rate",
      meaning: "arrival rate at which the busiest consumer saturates",
    },
  },
  outputs: {
    utilisation: { tex: "\\rho", dimension: "one", meaning: "utilization of the busiest consumer" },
    backlog: { tex: "N", dimension: "one", meaning: "records that wait at the end of the pause" },
    catchUpTime: { tex: "T", dimension: "time", meaning: "from the end of the pause until none waits" },
  },
  equations: [
    "readers = partitions / ceil(partitions / consumers)",
    "capacity = readers / workTime",
    "utilisation = arrivalRate / capacity",
    "backlog = arrivalRate * pause",
    "catchUpTime = backlog / (capacity - arrivalRate)",
  ],
  stable: ["utilisation < 1"],
});

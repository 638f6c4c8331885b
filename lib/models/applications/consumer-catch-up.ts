/**
 * Consumer lag after a pause, and the time to catch up.
 *
 * This is a fluid model: the backlog λP shrinks at the rate μ − λ. Each of the p partitions is read by one of
 * the c consumers. The busiest consumer has ⌈p/c⌉ partitions and is the last to catch up. The group is
 * therefore as fast as p/⌈p/c⌉ equally loaded consumers.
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
  title: "Consumer lag and catch-up time after a pause",
  cites: ["Kleinrock 1976, §2.7", "Kafka documentation, Consumers"],
  assumes: [
    "records arrive at a constant rate, are spread evenly over the partitions, and all take the same time to process",
    "the pause stops all consumers, and partitions are assigned to consumers as evenly as possible",
  ],
  inputs: {
    arrivalRate: { tex: "\\lambda", dimension: "rate", min: 0, meaning: "records produced per second" },
    pause: { tex: "P", dimension: "time", min: 0, meaning: "duration of the pause" },
    workTime: { tex: "S", dimension: "time", above: 0, meaning: "processing time per record" },
    consumers: {
      tex: "c",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "number of consumers in the group",
    },
    partitions: {
      tex: "p",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "number of partitions",
    },
  },
  between: {
    readers: {
      tex: "r",
      dimension: "one",
      meaning:
        "effective number of consumers: the number of partitions divided by the partitions of the busiest consumer",
    },
    capacity: {
      tex: "\\mu",
      dimension: "rate",
      meaning: "arrival rate at which the busiest consumer saturates",
    },
  },
  outputs: {
    utilisation: { tex: "\\rho", dimension: "one", meaning: "utilization of the busiest consumer" },
    backlog: { tex: "N", dimension: "one", meaning: "consumer lag at the end of the pause, in records" },
    catchUpTime: {
      tex: "T",
      dimension: "time",
      meaning: "time from the end of the pause until the lag is zero",
    },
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

/** Unavailability of a system that chooses consistency over availability during partitions. */
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts the fraction of operations that fail because they come from a side of a partition without a
 * quorum.
 *
 * @example
 * models.partitionUnavailability({ partedShare: 0.01, minorityShare: 0.2 }).unavailability; // => 0.002
 */
export const partitionUnavailability = defineModel({
  id: "partitionUnavailability",
  title: "Unavailability of a consistent system due to partitions",
  cites: ["Gilbert, Lynch 2002, Theorem 1", "Brewer 2012"],
  assumes: [
    "one side has a quorum, and its clients are unaffected",
    "clients cannot reach the other side",
    "the request rate is the same with or without a partition",
  ],
  inputs: {
    partedShare: {
      tex: "P",
      dimension: "one",
      min: 0,
      max: 1,
      meaning: "fraction of time that the network is partitioned",
    },
    minorityShare: {
      tex: "m",
      dimension: "one",
      min: 0,
      max: 1,
      meaning: "fraction of operations that come from sides without a quorum",
    },
  },
  outputs: {
    unavailability: { tex: "U", dimension: "one", meaning: "fraction of operations that get no reply" },
  },
  equations: ["unavailability = partedShare * minorityShare"],
});

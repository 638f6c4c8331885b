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
  title: "Unavailability of a consistent system in partitions",
  cites: ["Gilbert, Lynch 2002, Theorem 1", "Brewer 2012"],
  assumes: [
    "some side has a quorum, and its clients do not notice",
    "clients cannot reach the other side",
    "operations come at the same rate whether there is a partition or not",
  ],
  inputs: {
    partedShare: { tex: "P", dimension: "one", min: 0, max: 1, meaning: "share of time with a partition" },
    minorityShare: {
      tex: "m",
      dimension: "one",
      min: 0,
      max: 1,
      meaning: "share of the operations that come from sides without a quorum",
    },
  },
  outputs: {
    unavailability: { tex: "U", dimension: "one", meaning: "share of the operations that are not answered" },
  },
  equations: ["unavailability = partedShare * minorityShare"],
});

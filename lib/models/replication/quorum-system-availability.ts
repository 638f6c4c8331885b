/**
 * Computes the availability of an arbitrary quorum system of up to 20 nodes by enumerating all sets of live
 * nodes.
 */
import { DomainError } from "../../core/errors.ts";
import { defineModel } from "../../formula/model.ts";
import { QUORUMS } from "./quorum-load.ts";
import type { QuorumMasks } from "./quorum-sets.ts";

/** Counts the sets of live nodes that contain no quorum, indexed by the number of nodes down. */
function blocked(nodes: number, masks: readonly number[]): Float64Array {
  if (nodes > 20)
    throw new DomainError(`quorumSystemAvailability: quorums must have at most 20 nodes, got ${nodes}`);
  const holds = new Uint8Array(2 ** nodes);
  for (const mask of masks) holds[mask] = 1;
  for (let node = 0; node < nodes; node++)
    for (let up = 0; up < holds.length; up++) if ((up >> node) & 1) holds[up] |= holds[up ^ (1 << node)];
  const count = new Float64Array(nodes + 1);
  const size = new Uint8Array(holds.length);
  for (let up = 0; up < holds.length; up++) {
    size[up] = size[up >> 1] + (up & 1);
    if (holds[up] === 0) count[nodes - size[up]]++;
  }
  return count;
}

const unavailable = (count: Float64Array, up: number): number =>
  count.reduceRight((sum, sets, down) => sum + sets * up ** (count.length - 1 - down) * (1 - up) ** down, 0);
const UNAVAILABLE = {
  arguments: ["counts", "one"],
  result: "one",
  meaning: "total probability of the sets of live nodes that contain no quorum",
  compute: unavailable,
};
const COUNTS = { arguments: ["quorums"], result: "counts" };

/**
 * Computes a quorum system's read and write availability, and the number of failures that it always
 * tolerates.
 *
 * @example
 * models.quorumSystemAvailability({ quorums: quorums.majority(3), nodeAvailability: 0.9 }).readAvailability; // => 0.972
 */
export const quorumSystemAvailability = defineModel({
  id: "quorumSystemAvailability",
  title: "Availability of a quorum system",
  cites: ["Naor, Wool 1998, §2", "Peleg, Wool 1995"],
  assumes: ["nodes fail independently, and all have the same availability"],
  inputs: {
    quorums: QUORUMS,
    nodeAvailability: {
      tex: "p",
      dimension: "one",
      min: 0,
      max: 1,
      meaning: "fraction of time that a node is up",
    },
  },
  between: {
    readCounts: {
      tex: "b_r",
      type: "counts",
      meaning: "for each number of failed nodes, how many combinations of failures leave no read quorum",
    },
    writeCounts: {
      tex: "b_w",
      type: "counts",
      meaning: "for each number of failed nodes, how many combinations of failures leave no write quorum",
    },
  },
  outputs: {
    readUnavailability: { tex: "F_r", dimension: "one", meaning: "fraction of time without a read quorum" },
    writeUnavailability: { tex: "F_w", dimension: "one", meaning: "fraction of time without a write quorum" },
    readAvailability: {
      tex: "1 - F_r",
      dimension: "one",
      meaning: "fraction of time that a read quorum is up",
    },
    writeAvailability: {
      tex: "1 - F_w",
      dimension: "one",
      meaning: "fraction of time that a write quorum is up",
    },
    readResilience: {
      tex: "f_r",
      dimension: "one",
      meaning: "largest number of node failures that reads always tolerate",
    },
    writeResilience: {
      tex: "f_w",
      dimension: "one",
      meaning: "largest number of node failures that writes always tolerate",
    },
  },
  functions: {
    readsBlocked: {
      ...COUNTS,
      tex: "b_r",
      meaning: "enumerates all combinations of failed nodes, and counts those that leave no read quorum",
      compute: ({ nodes, reads }: QuorumMasks) => blocked(nodes, reads),
    },
    writesBlocked: {
      ...COUNTS,
      tex: "b_w",
      meaning: "enumerates all combinations of failed nodes, and counts those that leave no write quorum",
      compute: ({ nodes, writes }: QuorumMasks) => blocked(nodes, writes),
    },
    without: { ...UNAVAILABLE, tex: "F" },
    survives: {
      tex: "f",
      arguments: ["counts"],
      result: "one",
      meaning: "one less than the smallest number of failures that can leave no quorum",
      compute: (count: Float64Array) => count.findIndex((sets) => sets > 0) - 1,
    },
  },
  equations: [
    "readCounts = readsBlocked(quorums)",
    "writeCounts = writesBlocked(quorums)",
    "readUnavailability = without(readCounts, nodeAvailability)",
    "writeUnavailability = without(writeCounts, nodeAvailability)",
    "readAvailability = 1 - readUnavailability",
    "writeAvailability = 1 - writeUnavailability",
    "readResilience = survives(readCounts)",
    "writeResilience = survives(writeCounts)",
  ],
});

/** The time to re-replicate a failed node's data, given the number of nodes that take part. */
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts the time to recover a failed storage node's data from the scatter width and bandwidth.
 *
 * @example
 * models.recoveryTime({ nodeData: "100 GB", scatterWidth: 10, bandwidth: "1 Gbit/s" }).recoveryTime; // => 80
 */
export const recoveryTime = defineModel({
  id: "recoveryTime",
  title: "Recovery time of a storage node",
  cites: ["Cidon et al. 2013, §3 and table 2", "Cidon et al. 2015, §2"],
  assumes: [
    "the nodes that hold replicas share the recovery equally, and their read bandwidth is the bottleneck",
    "no other traffic uses the recovery bandwidth",
  ],
  inputs: {
    nodeData: { tex: "D", dimension: "size", min: 0, meaning: "amount of data on the failed node" },
    scatterWidth: {
      tex: "S",
      dimension: "one",
      above: 0,
      meaning: "number of nodes that hold replicas of the failed node's data and read them in parallel",
    },
    bandwidth: {
      tex: "b",
      dimension: "bandwidth",
      above: 0,
      meaning: "bandwidth that each node devotes to recovery",
    },
    blocksRead: {
      tex: "k",
      dimension: "one",
      min: 1,
      default: 1,
      meaning: "blocks read to rebuild one block: 1 for replication, or k for a Reed-Solomon code",
    },
    detection: {
      tex: "d",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "time from the failure until recovery starts",
    },
  },
  outputs: {
    traffic: { tex: "kD", dimension: "size", meaning: "total data read" },
    nodeTraffic: { tex: "kD/S", dimension: "size", meaning: "data read from each node" },
    recoveryTime: {
      tex: "T",
      dimension: "time",
      meaning: "time from the failure until all data is fully replicated again",
    },
  },
  equations: [
    "traffic = blocksRead * nodeData",
    "nodeTraffic = traffic / scatterWidth",
    "recoveryTime = detection + nodeTraffic * bitsPerByte / bandwidth",
  ],
});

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
    "the nodes that hold copies have equal parts in the recovery and are bound by reading",
    "nothing else uses the bandwidth",
  ],
  inputs: {
    nodeData: { tex: "D", dimension: "size", min: 0, meaning: "data on the failed node" },
    scatterWidth: {
      tex: "S",
      dimension: "one",
      above: 0,
      meaning: "nodes that hold copies of it and read at the same time",
    },
    bandwidth: { tex: "b", dimension: "bandwidth", above: 0, meaning: "that each of them gives to recovery" },
    blocksRead: {
      tex: "k",
      dimension: "one",
      min: 1,
      default: 1,
      meaning: "blocks read to rebuild one: 1 for copies, k for a Reed-Solomon code",
    },
    detection: { tex: "d", dimension: "time", min: 0, default: 0, meaning: "until the recovery begins" },
  },
  outputs: {
    traffic: { tex: "kD", dimension: "size", meaning: "data read" },
    nodeTraffic: { tex: "kD/S", dimension: "size", meaning: "data read at each of the nodes" },
    recoveryTime: { tex: "T", dimension: "time", meaning: "from the failure until all data is whole" },
  },
  equations: [
    "traffic = blocksRead * nodeData",
    "nodeTraffic = traffic / scatterWidth",
    "recoveryTime = detection + nodeTraffic * bitsPerByte / bandwidth",
  ],
});

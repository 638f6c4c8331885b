/**
 * Duration of resharding, and its effect on foreground throughput.
 *
 * `sources` nodes send data to `targets` nodes. The copy may use a fixed fraction of each link, so the side
 * with fewer nodes is the bottleneck. For example, a new node receives 1/(n + 1) of the data over its single
 * link, and a hot range moves from one node to one other.
 *
 * The model is derived for Protolab. Throttling of background copies follows Dynamo (DeCandia et al., SOSP
 * 2007, §6.2). Recopying of data written during the move follows live migration (Clark et al., NSDI 2005,
 * §3).
 */
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts how long it takes to move a fraction of the data between nodes, and how much foreground throughput
 * drops.
 *
 * @example
 * models.resharding({ dataSize: "100 GB", movedShare: 0.1, sources: 9, targets: 1, bandwidth: "1 Gbit/s", copyShare: 0.5 }).duration; // => 160
 */
export const resharding = defineModel({
  id: "resharding",
  title: "Re-sharding: time and throughput dip",
  cites: ["DeCandia et al. 2007, §6.2", "Clark et al. 2005, §3"],
  assumes: [
    "ports are the bottleneck of the copy and of the requests, all alike, and send and receive at once",
    "the copy gets its share whenever it is needed; sources and targets are loaded evenly",
    "keys written during the move are copied again, as fast as they are written",
  ],
  inputs: {
    dataSize: { tex: "D", dimension: "size", above: 0, meaning: "data in the whole system" },
    movedShare: {
      tex: "f",
      dimension: "one",
      above: 0,
      max: 1,
      meaning: "share of the data that moves (see keysMoved)",
    },
    sources: { tex: "s", dimension: "one", integer: true, min: 1, max: 1e6, meaning: "nodes that send" },
    targets: { tex: "t", dimension: "one", integer: true, min: 1, max: 1e6, meaning: "nodes that receive" },
    bandwidth: { tex: "b", dimension: "bandwidth", above: 0, meaning: "bandwidth of each node's port" },
    copyShare: {
      tex: "q",
      dimension: "one",
      above: 0,
      max: 1,
      meaning: "share of a port that the copy may take",
    },
    writeBandwidth: {
      tex: "w",
      dimension: "bandwidth",
      min: 0,
      default: 0,
      meaning: "rate at which the moving data is overwritten",
    },
    portUtilisation: {
      tex: "u",
      dimension: "one",
      above: 0,
      max: 1,
      default: 1,
      meaning: "share of a source's port that requests use without the copy",
    },
  },
  between: {
    copyBandwidth: { tex: "B", dimension: "bandwidth", meaning: "rate of the whole copy" },
    rewritten: { tex: "w/B", dimension: "one", meaning: "share of the copy that is overwritten" },
  },
  outputs: {
    movedSize: {
      tex: "fD",
      dimension: "size",
      meaning: "data that moves, without writes during the move",
    },
    duration: { tex: "\\Delta", dimension: "time", meaning: "time until all is moved" },
    copiedSize: {
      tex: "B\\Delta",
      dimension: "size",
      meaning: "data sent, with writes during the move",
    },
    sourcePortShare: {
      tex: "q_s",
      dimension: "one",
      meaning: "share of each source's port that the copy takes",
    },
    targetPortShare: {
      tex: "q_t",
      dimension: "one",
      meaning: "share of each target's port that the copy takes",
    },
    throughputKept: {
      tex: "X/X_0",
      dimension: "one",
      meaning: "throughput of a source during the copy, over that before",
    },
  },
  equations: [
    "copyBandwidth = copyShare * bandwidth * min(sources, targets)",
    "rewritten = writeBandwidth / copyBandwidth",
    "movedSize = dataSize * movedShare",
    "duration = movedSize * bitsPerByte / (copyBandwidth * (1 - rewritten))",
    "copiedSize = movedSize / (1 - rewritten)",
    "sourcePortShare = copyShare * min(sources, targets) / sources",
    "targetPortShare = copyShare * min(sources, targets) / targets",
    "throughputKept = min(1, (1 - sourcePortShare) / portUtilisation)",
  ],
  stable: ["rewritten < 1"],
});

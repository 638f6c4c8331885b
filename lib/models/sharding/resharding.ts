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
  title: "Resharding time and throughput dip",
  cites: ["DeCandia et al. 2007, §6.2", "Clark et al. 2005, §3"],
  assumes: [
    "all nodes have identical full-duplex links, which are the bottleneck for both the copy and foreground requests",
    "the copy always gets its allowed fraction of the bandwidth, and the copy traffic is spread evenly over the sources and the targets",
    "keys written during the move are copied again at the rate they are written",
  ],
  inputs: {
    dataSize: { tex: "D", dimension: "size", above: 0, meaning: "total data size" },
    movedShare: {
      tex: "f",
      dimension: "one",
      above: 0,
      max: 1,
      meaning: "fraction of the data that moves (see keysMoved)",
    },
    sources: {
      tex: "s",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      meaning: "number of nodes that send data",
    },
    targets: {
      tex: "t",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      meaning: "number of nodes that receive data",
    },
    bandwidth: { tex: "b", dimension: "bandwidth", above: 0, meaning: "link bandwidth of each node" },
    copyShare: {
      tex: "q",
      dimension: "one",
      above: 0,
      max: 1,
      meaning: "maximum fraction of a link that the copy may use",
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
      meaning: "fraction of a source's link that foreground requests use before the copy",
    },
  },
  between: {
    copyBandwidth: { tex: "B", dimension: "bandwidth", meaning: "total bandwidth of the copy" },
    rewritten: {
      tex: "w/B",
      dimension: "one",
      meaning: "fraction of the copy bandwidth spent on overwritten data",
    },
  },
  outputs: {
    movedSize: {
      tex: "fD",
      dimension: "size",
      meaning: "amount of data to move, excluding writes during the move",
    },
    duration: { tex: "\\Delta", dimension: "time", meaning: "time until all data has moved" },
    copiedSize: {
      tex: "B\\Delta",
      dimension: "size",
      meaning: "amount of data sent, including writes during the move",
    },
    sourcePortShare: {
      tex: "q_s",
      dimension: "one",
      meaning: "fraction of each source's link used by the copy",
    },
    targetPortShare: {
      tex: "q_t",
      dimension: "one",
      meaning: "fraction of each target's link used by the copy",
    },
    throughputKept: {
      tex: "X/X_0",
      dimension: "one",
      meaning: "foreground throughput of a source during the copy, relative to its throughput before",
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

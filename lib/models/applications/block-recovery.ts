/**
 * Lower bound on re-replication time after a data node fails. The bottleneck is the name node's scheduling
 * rate, the disks, or the replication streams.
 */

import { defineModel, type NumberInput } from "../../formula/model.ts";
import { numbersOf, requireSystem, requireThat } from "../readers/settings.ts";
import { duration } from "../readers/traffic.ts";

const count = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "one", min: 1, default: fallback, meaning }) as const satisfies NumberInput;
const time = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "time", above: 0, default: fallback, meaning }) as const satisfies NumberInput;
const bandwidth = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "bandwidth", above: 0, default: fallback, meaning }) as const satisfies NumberInput;

/**
 * Gives a lower bound on the time a block store needs to re-replicate the blocks of a failed node.
 *
 * @example
 * // GFS, in minutes: 15,000 chunks of 40 MB by 91 streams of 6.25 MB/s.
 * models.blockRecovery({ liveNodes: 226, blocks: 15000, blockBytes: "40 MB", streams: 91 }).copyTime / 60; // => 17.58241758241758
 */
export const blockRecovery = defineModel({
  id: "blockRecovery",
  title: "Re-replication time after a data node fails",
  cites: ["Shvachko et al. 2010, §III", "Ghemawat et al. 2003, §6.2.5"],
  assumes: [
    "one node fails, and the other replicas of its blocks are spread evenly over the remaining nodes",
    "the defaults of deadAfter, heartbeat, nodeStreams, and nodeOrders are those of HDFS, and streamRate is the limit of GFS; change all five for a store with a different design, such as FDS",
    "every stream stays busy until the last block is copied, so real recoveries take longer",
  ],
  covers: ["disk", "disk bandwidth"],
  inputs: {
    liveNodes: count("N", 30, "number of live data nodes"),
    blocks: count("B", 1000, "number of blocks on the failed node"),
    blockBytes: { tex: "s", dimension: "size", above: 0, default: 64e6, meaning: "block size" },
    rebuiltFrom: count(
      "k",
      1,
      "blocks read to rebuild one lost block: 1 for replication, or the number of data blocks of an erasure code",
    ),
    deadAfter: time("T_d", 630, "time without a heartbeat after which a node is declared dead"),
    heartbeat: time("h", 3, "heartbeat interval; replication commands are sent in heartbeat replies"),
    nodeStreams: count("n", 2, "maximum concurrent replication streams per node"),
    nodeOrders: count("o", 2, "block copies that the name node schedules per live node per heartbeat"),
    streams: {
      ...count("S", 0, "maximum concurrent replication streams in the cluster, or 0 for no limit"),
      min: 0,
    },
    streamRate: bandwidth("c", 50e6, "bandwidth limit of one replication stream"),
    diskRate: bandwidth("d", 800e6, "disk bandwidth per node"),
  },
  between: {
    bytes: { tex: "V", dimension: "size", meaning: "total size of the lost blocks" },
    most: {
      tex: "m",
      dimension: "one",
      meaning: "effective limit on the number of concurrent replication streams in the cluster",
    },
  },
  outputs: {
    orderTime: { tex: "T_o", dimension: "time", meaning: "time the name node needs to schedule all copies" },
    diskTime: { tex: "T_r", dimension: "time", meaning: "time the disks need to read and write all blocks" },
    streamTime: { tex: "T_s", dimension: "time", meaning: "time the streams need to transfer all blocks" },
    copyTime: {
      tex: "T_c",
      dimension: "time",
      meaning: "minimum time from the first replication command until all blocks are copied",
    },
    allCopiedAfterCrash: {
      tex: "T",
      dimension: "time",
      meaning: "minimum time from the crash until all blocks are copied",
    },
    repairTime: duration("T_b", "mean time from the crash until a given block is copied"),
  },
  equations: [
    "bytes = blocks * blockBytes",
    "most = streams == 0 ? nodeStreams * liveNodes : min(streams, nodeStreams * liveNodes)",
    "orderTime = heartbeat * blocks / (min(nodeOrders, nodeStreams) * liveNodes)",
    "diskTime = rebuiltFrom * bytes * bitsPerByte / (min(liveNodes / 2, blocks) * diskRate)",
    "streamTime = rebuiltFrom * bytes * bitsPerByte / (min(most, rebuiltFrom * blocks) * streamRate)",
    "copyTime = max(orderTime, max(diskTime, streamTime))",
    "allCopiedAfterCrash = deadAfter + copyTime",
    "repairTime = deadAfter + copyTime / 2",
  ],
  predicts: { repairTime: "repairTime" },
  reads: ["block-store"],
  fromSystem(system) {
    requireSystem("blockRecovery", system, ["block-store"]);
    const { placement, egress } = system.network;
    const { streamRate, nodeStreams, clientNodes } = numbersOf(
      system,
      "streamRate",
      "nodeStreams",
      "clientNodes",
    );
    const crashes = (system.faults ?? []).filter(({ fault }) => fault === "crash").length;
    requireThat("blockRecovery", crashes <= 1, `at most one node may crash, got ${crashes} crashes`);
    const liveNodes = placement.length - 2 - clientNodes;
    const { copies } = numbersOf(system, "copies");
    const hasRoom = liveNodes >= copies;
    requireThat(
      "blockRecovery",
      hasRoom,
      `${copies} copies need as many data nodes after the crash, got ${liveNodes}; add nodes`,
    );
    return {
      ...numbersOf(
        system,
        "blocks",
        "blockBytes",
        "rebuiltFrom",
        "deadAfter",
        "heartbeat",
        "nodeOrders",
        "streams",
        "diskRate",
      ),
      nodeStreams,
      liveNodes,
      streamRate: Math.min(streamRate, (egress ?? Infinity) / nodeStreams),
    };
  },
});

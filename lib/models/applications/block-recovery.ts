/**
 * Lower bound on re-replication time after a data node fails. The bottleneck is the name node's scheduling
 * rate, the disks, or the replication streams.
 */
import { defineModel, type NumberInput } from "../../formula/model.ts";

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
  title: "Recovery of a dead node's blocks",
  cites: ["Shvachko et al. 2010, §III", "Ghemawat et al. 2003, §6.2.5"],
  assumes: [
    "one node dies; its blocks have their other copies on all others alike",
    "every stream is busy until the last copy is made: real recoveries take longer",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth", "jitter"],
  inputs: {
    liveNodes: count("N", 30, "data nodes that are alive"),
    blocks: count("B", 1000, "blocks on the dead node"),
    blockBytes: { tex: "s", dimension: "size", above: 0, default: 64e6, meaning: "size of a block" },
    rebuiltFrom: count(
      "k",
      1,
      "others from which a lost copy is made: 1, or the data blocks of an erasure code",
    ),
    deadAfter: time("T_d", 630, "silence after which a node is dead"),
    heartbeat: time("h", 3, "time between two heartbeats, whose answers carry the orders"),
    nodeStreams: count("n", 2, "copies that a node sends at a time"),
    nodeOrders: count("o", 2, "copies that the name node schedules per live node and heartbeat"),
    streams: {
      ...count("S", 0, "copies under way at a time in the whole store; 0: no limit"),
      min: 0,
    },
    streamRate: bandwidth("c", 50e6, "cap on the bandwidth of one copy"),
    diskRate: bandwidth("d", 800e6, "bandwidth of a node's disks"),
  },
  between: {
    bytes: { tex: "V", dimension: "size", meaning: "size of all blocks" },
    most: { tex: "m", dimension: "one", meaning: "copies that all nodes together send at a time" },
  },
  outputs: {
    orderTime: { tex: "T_o", dimension: "time", meaning: "for the orders" },
    diskTime: { tex: "T_r", dimension: "time", meaning: "for the disks, which read and write each block" },
    streamTime: { tex: "T_s", dimension: "time", meaning: "for the streams" },
    copyTime: { tex: "T_c", dimension: "time", meaning: "least time from the first order to the last copy" },
    allCopiedAfterCrash: {
      tex: "T",
      dimension: "time",
      meaning: "least time from the crash to the last copy",
    },
  },
  equations: [
    "bytes = blocks * blockBytes",
    "most = streams == 0 ? nodeStreams * liveNodes : min(streams, nodeStreams * liveNodes)",
    "orderTime = heartbeat * blocks / (min(nodeOrders, nodeStreams) * liveNodes)",
    "diskTime = rebuiltFrom * bytes * bitsPerByte / (min(liveNodes / 2, blocks) * diskRate)",
    "streamTime = rebuiltFrom * bytes * bitsPerByte / (min(most, rebuiltFrom * blocks) * streamRate)",
    "copyTime = max(orderTime, max(diskTime, streamTime))",
    "allCopiedAfterCrash = deadAfter + copyTime",
  ],
});

/**
 * Write time of a replication pipeline, as in HDFS and GFS. The write takes one block transfer, plus one
 * packet time and one hop for each additional replica.
 */
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts the time to write a block through a pipeline of replicas that forward each packet immediately.
 *
 * @example
 * models.blockPipeline({ blockBytes: "125 MB", packetBytes: "125 kB", bandwidth: "1 Gbit/s", hop: 0 }).writeTime; // => 1.002
 */
export const blockPipeline = defineModel({
  id: "blockPipeline",
  title: "Writing a block through a pipeline",
  cites: ["Shvachko et al. 2010, §III", "Ghemawat et al. 2003, §3.2"],
  assumes: [
    "the ports carry nothing else; each node sends as fast as it receives, and its disks keep up",
    "the client's node holds no copy: with its own copy the write is one packet and one hop shorter",
  ],
  ignores: ["cpu", "jitter"],
  inputs: {
    copies: { tex: "r", dimension: "one", min: 1, default: 3, meaning: "copies of the block" },
    blockBytes: { tex: "B", dimension: "size", above: 0, default: 64e6, meaning: "size of the block" },
    packetBytes: { tex: "p", dimension: "size", above: 0, default: 1e6, meaning: "size of a packet" },
    bandwidth: { tex: "b", dimension: "bandwidth", above: 0, default: 1e9, meaning: "of each node's port" },
    hop: { tex: "h", dimension: "time", min: 0, default: 0.00025, meaning: "one way between two nodes" },
  },
  outputs: {
    writeTime: { tex: "T", dimension: "time", meaning: "from the first packet until the last node has all" },
    writeRate: { tex: "B/T", dimension: "bandwidth", meaning: "at which a client writes" },
  },
  equations: [
    "writeTime = blockBytes * bitsPerByte / bandwidth + (copies - 1) * (min(packetBytes, blockBytes) * bitsPerByte / bandwidth + hop)",
    "writeRate = blockBytes * bitsPerByte / writeTime",
  ],
});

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
  title: "Block write time in a replication pipeline",
  cites: ["Shvachko et al. 2010, §III", "Ghemawat et al. 2003, §3.2"],
  assumes: [
    "the links carry no other traffic, each node forwards as fast as it receives, and the disks keep up",
    "the client's node holds no replica; a local replica would shorten the write by one packet time and one hop",
  ],
  covers: ["egress bandwidth", "ingress bandwidth"],
  inputs: {
    copies: { tex: "r", dimension: "one", min: 1, default: 3, meaning: "number of replicas of the block" },
    blockBytes: { tex: "B", dimension: "size", above: 0, default: 64e6, meaning: "block size" },
    packetBytes: { tex: "p", dimension: "size", above: 0, default: 1e6, meaning: "packet size" },
    bandwidth: {
      tex: "b",
      dimension: "bandwidth",
      above: 0,
      default: 1e9,
      meaning: "link bandwidth of each node",
    },
    hop: {
      tex: "h",
      dimension: "time",
      min: 0,
      default: 0.00025,
      meaning: "one-way delay between two nodes",
    },
  },
  outputs: {
    writeTime: {
      tex: "T",
      dimension: "time",
      meaning: "time from sending the first packet until the last replica has the whole block",
    },
    writeRate: { tex: "B/T", dimension: "bandwidth", meaning: "write throughput of one client" },
  },
  equations: [
    "writeTime = blockBytes * bitsPerByte / bandwidth + (copies - 1) * (min(packetBytes, blockBytes) * bitsPerByte / bandwidth + hop)",
    "writeRate = blockBytes * bitsPerByte / writeTime",
  ],
});

/** Preset for etcd: its configuration flags and measured software overhead. */
import { parseQuantity } from "../core/units.ts";
import { FSYNC, serverCalibration } from "./calibration.ts";
import type { Product } from "./product.ts";

const FLAGS = "etcd 3.5, configuration flags";

export const etcd: Product = {
  name: "etcd",
  title: "etcd, a replicated key-value store",
  version: "3.5",
  protocol: "raft",
  settings: {
    "heartbeat-interval": {
      meaning: "time between two heartbeats of the leader",
      default: "100 ms",
      unit: "ms",
      source: FLAGS,
      as: (value) => ({ heartbeatInterval: value, tick: value }),
    },
    "election-timeout": {
      meaning: "time without a heartbeat after which a member may stand for election, at least",
      default: "1000 ms",
      unit: "ms",
      source: `${FLAGS}; etcd/raft, Config.ElectionTick: drawn from 10 to 19 ticks`,
      as: (value) => {
        const least = parseQuantity("etcd: election-timeout", value, "time");
        return { electionTimeoutMin: `${least} s`, electionTimeoutMax: `${1.9 * least} s` };
      },
    },
    "pre-vote": {
      meaning: "whether a member asks for votes on trial before it starts an election",
      default: "true",
      source: FLAGS,
      as: { true: { preVote: "true" }, false: { preVote: "false" } },
    },
  },
  costs: {
    cpuReceive: "12 us",
    cpuSend: "12 us",
    cpuRequest: "54 us",
    cpuReply: "23 us",
    cpuPerByte: "8.2e-9 s/B",
    cpuDelay: "0.187 ms",
    requestDelay: "lognormal(p50=0.374 ms, p99=1.57 ms)",
    batchMax: "1000",
  },
  calibration: serverCalibration(
    "benchmark put --clients=1 --conns=1 --total=5000",
    "benchmark put --clients=64 --conns=8 --total=100000",
    FSYNC,
  ),
  costsSource:
    "measured with one member's machine alone, without a network (data/published/etcd_no_network.csv); notebooks/consensus/predict-a-real-cluster.ipynb shows how",
  measured:
    "16 of 18 medians within 10 %, and 8 of 18 99th percentiles: three members 10 ms apart (notebooks/consensus/predict-a-real-cluster.ipynb)",
};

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
      meaning: "interval between the leader's heartbeats",
      default: "100 ms",
      unit: "ms",
      source: FLAGS,
      as: (value) => ({ heartbeatInterval: value, tick: value }),
    },
    "election-timeout": {
      meaning: "minimum time without a heartbeat before a member starts an election",
      default: "1000 ms",
      unit: "ms",
      source: `${FLAGS}; etcd/raft, Config.ElectionTick: drawn from 10 to 19 ticks`,
      as: (value) => {
        const least = parseQuantity("etcd: election-timeout", value, "time");
        return { electionTimeoutMin: `${least} s`, electionTimeoutMax: `${1.9 * least} s` };
      },
    },
    "pre-vote": {
      meaning: "whether a member runs a PreVote round before it starts an election",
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
    "measured on a single machine, without network delay (data/published/etcd_no_network.csv); see notebooks/consensus/predict-a-real-cluster.ipynb for the method",
  measured:
    "16 of 18 medians and 8 of 18 p99s are predicted within 10%, for three members that are 10 ms apart (notebooks/consensus/predict-a-real-cluster.ipynb)",
};

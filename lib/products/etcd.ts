/** Preset for etcd: its configuration flags and measured software overhead. */
import { parseQuantity } from "../core/units.ts";
import { etcdCalibration } from "./calibration.ts";
import { sizeLimit } from "./limits.ts";
import type { Product, SettingLookup } from "./product.ts";
import {
  booleanAs,
  extrapolatedBytes,
  hasRestart,
  instantDisk,
  smallMessages,
  unsyncedWrites,
} from "./shared.ts";

const FLAGS = "etcd 3.5, configuration flags";

/** The CPU time per byte, from values of 100 B and 10 kB. */
const PER_BYTE = { cpuPerByte: "8.2e-9 s/B" };

/** Bytes of a message without entries, in a packet capture of etcd 3.4.23. */
const EMPTY_MESSAGE = 60;
/** The streams between members are one-way, so each packet causes one of this size in reverse. */
const TCP_ACKNOWLEDGMENT = 90;

const syncs = (setting: SettingLookup): boolean => setting("unsafe-no-fsync") === "false";

/** Returns the bytes of the acknowledgment that a stated `headerBytes` includes, beyond an empty message. */
function acknowledgmentIn(headerBytes: string): number {
  if (headerBytes === "") return TCP_ACKNOWLEDGMENT;
  const beyond = parseQuantity("etcd: headerBytes", headerBytes, "size") - EMPTY_MESSAGE;
  return Math.max(0, Math.min(TCP_ACKNOWLEDGMENT, beyond));
}

export const etcd: Product = {
  name: "etcd",
  title: "etcd, a replicated key-value store",
  version: "3.5",
  protocol: "raft",
  syncs,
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
      source: `${FLAGS}; etcd/raft, Config.ElectionTick: drawn from n to 2n - 1 ticks`,
      warning(value, { setting }) {
        const [timeout, heartbeat] = [value, setting("heartbeat-interval")].map((text) =>
          Math.round(1e6 * parseQuantity("etcd", text, "time")),
        );
        if (timeout >= 5 * heartbeat && timeout <= 50e6) return undefined;
        return `real etcd does not start unless election-timeout is between 5 heartbeats and 50 s, got ${value} with heartbeat-interval=${setting("heartbeat-interval")}`;
      },
      as: (value, setting) => {
        const least = parseQuantity("etcd: election-timeout", value, "time");
        const tick = parseQuantity(
          "etcd: heartbeat-interval",
          setting("tick") || setting("heartbeat-interval"),
          "time",
        );
        const most = Number(Math.max(least, 2 * least - tick).toPrecision(12));
        return { electionTimeoutMin: `${least} s`, electionTimeoutMax: `${most} s` };
      },
    },
    "pre-vote": {
      meaning: "whether a member runs a PreVote round before it starts an election",
      default: "true",
      source: FLAGS,
      normalize: booleanAs("true", "false"),
      as: { true: { preVote: "true" }, false: { preVote: "false" } },
    },
    "unsafe-no-fsync": {
      meaning: "whether writes skip the disk",
      default: "false",
      source: FLAGS,
      normalize: booleanAs("true", "false"),
      needs: "the nodes have a disk (fsync)",
      as: { false: {}, true: { fsync: "none" } },
    },
    ...sizeLimit("max-request-bytes", { default: "1572864", source: FLAGS }),
  },
  // ReadIndex since etcd 3.1 (etcd-io/etcd#6212). The server always sets raft.Config.CheckQuorum.
  behavior: (setting) => ({
    reads: "readIndex",
    checkQuorum: "true",
    durableReplies: "true",
    // In etcd's raft, stepLeader calls bcastAppend whenever the commit index advances.
    commitMessages: "acknowledged",
    headerBytes: `${EMPTY_MESSAGE + TCP_ACKNOWLEDGMENT} B`,
    tcpAckBytes: `${acknowledgmentIn(setting("headerBytes"))} B`,
  }),
  simulated: [
    "writes through Raft, with batching and a disk write on each member",
    "replies that wait for the disks of the leader and of the client's member",
    "an empty append after each commit, which the followers acknowledge",
    "linearizable reads with ReadIndex, which the client's member serves from its own copy",
    "elections in ticks, with PreVote and CheckQuorum",
  ],
  notSimulated: [
    extrapolatedBytes(PER_BYTE, 10_000),
    smallMessages("etcd", "keys, and heartbeats between appends"),
    instantDisk(syncs),
    {
      what: "startup and snapshot transfer",
      effect: "a restarted member serves at once and catches up from the log",
      when: hasRestart,
    },
    unsyncedWrites("unsafe-no-fsync", ({ setting }) => setting("unsafe-no-fsync") === "true"),
    {
      what: "commits of the backend database",
      effect: "their pauses are missing from the tail latency",
      settings: ["backend-batch-interval", "backend-batch-limit"],
    },
    {
      what: "watches, leases, compaction, and defragmentation",
      effect: "every request reads or writes one key",
    },
    {
      what: "the leadership transfer of a clean shutdown",
      effect: "a stopped leader always costs an election timeout",
    },
  ],
  costs: {
    cpuReceive: "12 us",
    cpuSend: "12 us",
    cpuRequest: "53 us",
    cpuReply: "23 us",
    ...PER_BYTE,
    cpuDelay: "0.186 ms",
    requestDelay: "lognormal(p50=0.372 ms, p99=1.57 ms)",
    batchMax: "1000",
    forwarding: "true",
  },
  calibration: etcdCalibration,
  costsSource:
    "measured on a single machine, without network delay (data/published/etcd_no_network.csv); see notebooks/consensus/predict-a-real-cluster.ipynb for the method",
  measured:
    "16 of 18 medians and 8 of 18 p99s are predicted within 10%, for three members that are 10 ms apart (notebooks/consensus/predict-a-real-cluster.ipynb)",
};

/** Tests what a default model lists in `covers`, at a point where the feature takes a large part of the latency. */
import { type Feature, isActive } from "../core/spec/features.ts";
import { DEFAULT_TOLERANCE, predict } from "../measure/comparison/comparison.ts";
import { specOf } from "../measure/comparison/model-choice.ts";
import { shippedModel } from "../measure/comparison/protocol-formulas.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { readSystem } from "./systems.ts";

/** A system for each default model of a latency. */
export const SYSTEMS: Readonly<Record<string, string>> = {
  stationLatency: "station cpuReceive=1ms",
  balancedLatency: "balancer servers=4 serviceScv=0 policy=random",
  shardedLatency: "sharded-store keys=1000",
  layeredServices: "services",
  logCommitLatency: "log",
  leaderCommitLatency: "raft",
  routedCommitLatency: "raft thrifty=true",
  batchedCommitLatency: "raft batchMax=8 batchDelay=0.2ms",
  naturalBatchLatency: "raft batchMax=8",
  rttPlusFsync: "raft hardware=ideal",
  zabCommitLatency: "zab",
  paxosDecisionLatency: "paxos",
  pigPaxosCommitLatency: "pig-paxos nodes=5",
  fastPaxosCommitLatency: "fast-paxos clients=leader",
  leaderlessCommitLatency: "epaxos keys=100000",
  epaxosWanCommit: "epaxos hardware=ideal keys=100000",
  menciusCommitLatency: "mencius clients=leader",
  menciusWanCommit: "mencius hardware=ideal clients=leader",
  multiRaftLatency: "multi-raft keys=1000",
  abdCommitLatency: "abd",
  dynamoLatency: "dynamo-store keys=1000",
  quorumStoreLatency: "quorum-store",
  consistencyPrice: "quorum-store hardware=ideal",
  crdtLatency: "crdt clients=LAN",
  sentinelLatency: "sentinel syncWrites=true clients=LAN",
  primaryBackupLatency: "primary-backup acks=1",
  chainCommitLatency: "chain",
  craqCommitLatency: "craq",
  twoPhaseCommitFlow: "two-phase-commit",
  twoPhaseCommitLatency: "two-phase-commit hardware=ideal",
  atomicCommitLatency: "atomic-commit",
  transactionLatency: "percolator keys=100000",
  saga: "saga",
  mutualExclusion: "mutex hardware=ideal",
  lockLatency: "lock-service keys=1000",
  commitWait: "commit-wait",
  pbftCommitLatency: "pbft",
  hotstuffLatency: "hotstuff",
  tendermintLatency: "tendermint",
  narwhalLatency: "narwhal rate=50",
  mysticetiLatency: "mysticeti rate=50",
};

/** Settings by name. Numbers are in SI units. */
export type Settings = Readonly<Record<string, string | number>>;

/** Reads the `NAME=VALUE` pairs of a text. A word before the first pair is skipped. */
export const settingsIn = (text: string): Settings =>
  Object.fromEntries(
    [...text.matchAll(/([\w.-]+)=(.*?)(?= [\w.-]+=|$)/g)].map(([, name, value]) => [name, value]),
  );

/** Returns the bandwidth at which some bytes take a time. */
export const taking = (bytes: number, seconds: number): string => `${Math.round((8 * bytes) / seconds)}bit/s`;
const time = (seconds: number): string => `${seconds.toPrecision(3)}s`;

/** Returns the settings under which each feature matters in a system whose latency is about `t` without it. */
export const pointsFor = (t: number): Partial<Record<Feature, Settings>> => ({
  "client distance": { clients: "LAN", rtt: time(t) },
  forwarding: { forwarding: "true", clients: "node 1" },
  "payload size": { payload: "16KiB", bandwidth: taking(16_384, t / 2) },
  "payload spread": { payload: "exponential(mean=1KiB)", bandwidth: taking(1024, t / 2) },
  reads: { readShare: 0.5, bandwidth: taking(1024, t / 2) },
  "reads that bypass the log": { reads: "readIndex", readShare: 0.8, fsync: time(t), rate: 2 / t },
  "uneven keys": { keys: 100_000, zipfExponent: 0.7 },
  "interfering commands": { keys: 1, clients: "node 0,node 1,node 2", rate: 0.5 / t },
  "concurrent proposers": { clients: "node 0,node 1,node 2", rate: 0.5 / t },
  "non-Poisson arrivals": { arrivals: "deterministic", bandwidth: taking(1024, t), rate: 0.3 / t },
  "requests timed by replies": { users: 1 },
  "egress bandwidth": { egress: taking(1024, t / 2) },
  "ingress bandwidth": { ingress: taking(1024, t / 2) },
  framing: { framing: "1000B/1000B", bandwidth: taking(2048, t / 2) },
  "shared links": { linkSharing: "fair", payload: "256KiB", bandwidth: taking(262_144, t) },
  "TCP window": { transport: "tcp", tcpWindow: "16KiB", payload: "64KiB", rtt: time(4 * t), rate: 0.005 / t },
  jitter: { jitter: 0.5, rtt: time(t) },
  "unequal links": { rtts: t },
  "in-order links": { jitter: 0.5, jitterMode: "independent", rtt: time(t), rate: 0.5 / t },
  cpu: { cpuReceive: time(t / 4), cpuSend: time(t / 4) },
  cores: { cores: 4, cpuReceive: time(t / 2), rate: 0.3 / t },
  "cost of requests": { cpuRequest: time(t) },
  "cost of execution": { cpuExecute: time(t) },
  "delay of requests": { requestDelay: time(t) },
  "delay of messages": { cpuDelay: time(t / 2) },
  disk: { fsync: time(t) },
  "disk bandwidth": { fsync: time(t / 10), diskBandwidth: taking(1024, t) },
  "one fsync per record": { fsync: time(t), groupCommit: "false", rate: 0.2 / t },
  headers: { headerBytes: "2KiB", bandwidth: taking(2048, t / 2) },
  batching: { batchMax: 8, batchDelay: time(t), rate: 8 / t },
  "batches of a busy leader": { batchMax: 8, batchDelay: "0s", cpuSend: time(t / 4), rate: 1 / t },
  "batch delay": { batchDelay: time(t) },
  "limited pipeline": { pipeline: 1, rate: 2 / t },
  "acknowledged commits": { commitMessages: "acknowledged", cpuSend: time(t / 4), rate: 0.3 / t },
  heartbeats: { heartbeatInterval: time(t) },
});

/** The points of systems that reject the common point of a feature, or whose models do not apply there. */
const OWN_POINTS: Readonly<Record<string, Partial<Record<Feature, string>>>> = {
  naturalBatchLatency: { batching: "cpuSend=100us rate=5000" },
  balancedLatency: { reads: "readShare=0.5 bandwidth=10Mbit/s clients=leader" },
  shardedLatency: { reads: "readShare=0.5 bandwidth=10Mbit/s clients=leader" },
  crdtLatency: { "uneven keys": "keys=20 zipfExponent=0.99" },
  batchedCommitLatency: { reads: "readShare=0.5 bandwidth=20Mbit/s clients=leader" },
  dynamoLatency: { "disk bandwidth": "fsync=50us diskBandwidth=15Mbit/s clients=leader" },
  lockLatency: {
    "in-order links": "cpuDelay=lognormal(mean=5ms,scv=0.04)",
    reads: "readShare=0.5 bandwidth=1.6Mbit/s clients=leader",
  },
};

/** The scale of the points is at most this, so that no cost comes near a protocol's timeouts. */
const LONGEST = 0.01;
const OPERATIONS = 1500;

type Point = ReturnType<typeof readSystem> & {
  metric: string;
  predicted: number | undefined;
  command: string;
};

/** Removes the settings of features that a model does not claim, because a point must not need them. */
export function keepToClaims(id: string, all: Record<string, string | number>): void {
  const { covers = [] } = shippedModel(id);
  if (!covers.includes("egress bandwidth")) delete all.bandwidth;
  if ("jitter" in all && !covers.includes("jitter")) {
    // Software delays that vary also hold up the messages behind them.
    all.cpuDelay = `lognormal(mean=${time(Number.parseFloat(String(all.rtt)) / 2)}, scv=0.04)`;
    delete all.jitter;
  }
}

function pointOf(id: string, settings: Settings, system = SYSTEMS[id]): Point {
  const [name] = system.split(" ");
  const all: Record<string, string | number> = { ...settingsIn(system), ...settings };
  const model = shippedModel(id);
  if ("users" in all) delete all.rate;
  keepToClaims(id, all);
  if (typeof all.rtts === "number") {
    const nodes = pointOf(id, {}, system).system.network.placement.length;
    all.rtts = Array.from({ length: Math.max(2, nodes - 1) }, (_, i) =>
      time((2 * i + 1) * Number(all.rtts)),
    ).join();
    delete all.nodes;
    if (all.clients === "LAN") all.clients = "site 1";
  }
  const texts = Object.entries(all).map(([key, value]) => `${key}=${value}${key === "rate" ? "/s" : ""}`);
  const one = { ...readSystem("test", name, texts, []), point: {} };
  const metric = "clientLatency" in model.outputs ? "clientLatency" : "commitLatency";
  const { outputs } = predict(specOf(model, [one.system.protocol], [metric]), one);
  return { ...one, metric, predicted: outputs?.[metric], command: [name, ...texts].join(" ") };
}

function meanLatency({ protocol, system, workload, metric }: Point, operations: number): number {
  let sum = 0;
  let count = 0;
  simulateRun(protocol, system, workload, {
    seed: 1,
    warmUp: 100,
    operations,
    history: "off",
    completion(commit, client) {
      sum += metric === "clientLatency" ? client : commit;
      count++;
    },
  });
  return sum / count;
}

export interface Outcome {
  /** False also if the model declines to predict the point, or if the feature is not in use there. */
  readonly holds: boolean;
  /** Whether there was no prediction to compare. */
  readonly isDeclined?: boolean;
  readonly text: string;
}

/** Another point for a claim. */
export interface Variant {
  /** Replaces the settings of the feature's common point. */
  readonly own?: string | undefined;
  /** Replaces the entry in `SYSTEMS`. */
  readonly system?: string;
  readonly points?: typeof pointsFor;
}

/** Returns the point that tests a claim. It has no prediction if the feature is not in use there. */
function pointOfClaim(id: string, feature: Feature, { own, system, points = pointsFor }: Variant): Point {
  const idle = pointOf(id, { rate: 0.01 }, system).predicted ?? Number.NaN;
  const settings = {
    ...(!SYSTEMS[id].includes("rate=") && { rate: 0.05 / Math.min(idle, 0.1) }),
    ...(own === undefined ? points(Math.min(LONGEST, idle))[feature] : settingsIn(own)),
  };
  const one = pointOf(id, settings, system);
  return isActive(feature, one.system, one.workload) ? one : { ...one, predicted: undefined };
}

/** Compares the mean latency of one run with the model, at the default tolerance. */
export function testClaim(
  id: string,
  feature: Feature,
  variant: Variant = { own: OWN_POINTS[id]?.[feature] },
): Outcome {
  const one = pointOfClaim(id, feature, variant);
  const { predicted, command } = one;
  if (predicted === undefined)
    return {
      holds: false,
      isDeclined: true,
      text: `${feature}: no prediction with this feature for ${command}`,
    };
  const errorOver = (operations: number): number => meanLatency(one, operations) / predicted - 1;
  // A long run settles a point that a short one leaves near the tolerance or beyond it.
  const first = errorOver(OPERATIONS);
  const error = Math.abs(first) < DEFAULT_TOLERANCE / 2 ? first : errorOver(5 * OPERATIONS);
  return {
    holds: Math.abs(error) <= DEFAULT_TOLERANCE,
    text: `${feature}: off by ${(100 * error).toFixed(0)}% for ${command}`,
  };
}

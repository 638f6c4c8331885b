/**
 * Names, descriptions, and defaults of the machine, workload, and run settings that all protocols share.
 *
 * This module holds only strings, so that `--help` can print them without loading the simulator.
 */

import type { Dimension } from "../core/units.ts";
import type { SharedSetting, UsualSettings } from "../simulation/usual-settings.ts";

/** The help text of one setting. */
export interface SettingHelp {
  readonly meaning: string;
  /** The default, in command-line syntax. Absent if there is none. */
  readonly default?: string;
}

/** Settings for the network, CPUs, disks, and prices. */
export const MACHINE_SETTINGS = {
  nodes: { default: "3", meaning: "number of nodes, all links equal" },
  rtt: {
    default: "0.5 ms",
    meaning: "round trip between any two nodes; a time, a distribution or a file of latencies",
  },
  rtts: { meaning: 'instead of nodes and rtt: round trips from node 0 to each other, "10 ms,20 ms,30 ms"' },
  rttMatrix: { meaning: "instead of nodes and rtt: a file of round trips between places" },
  place: { meaning: 'with rttMatrix: nodes at each place, "Frankfurt=2,Tokyo=1"' },
  within: { meaning: "with rttMatrix: round trip between nodes of one place, a time or a file of zones" },
  leaderIn: { meaning: "place of the first leader" },
  window: { meaning: "with rttMatrix: which window_end of the file to use; the latest by default" },
  jitter: { default: "0", meaning: "coefficient of variation of every one-way delay (lognormal)" },
  order: { default: "stream", meaning: "stream keeps order within a link, datagram does not" },
  bandwidth: { default: "1 Gbit/s", meaning: "bandwidth of every node's port, each way; none: unlimited" },
  egress: { meaning: "outgoing bandwidth of every node's port, instead of bandwidth" },
  ingress: { meaning: "incoming bandwidth of every node's port, instead of bandwidth" },
  framing: { meaning: "what packets add on a port: ethernet (90 B every 1448 B), or other bytes as 90/1448" },
  cpuReceive: { default: "5 us", meaning: "processor time to receive a message; a time or a distribution" },
  cpuSend: { default: "5 us", meaning: "processor time to send a message; a time or a distribution" },
  cpuPerByte: { default: "0 s/B", meaning: "processor time per byte received or sent" },
  cpuRequest: { meaning: "processor time to receive a client's request; default as cpuReceive" },
  cpuReply: { meaning: "processor time to send an answer to a client; default as cpuSend" },
  cpuDelay: {
    meaning: "extra delay of a message between nodes that uses no processor time (threads, kernel)",
  },
  requestDelay: { meaning: "the same for a client's request and its answer together" },
  cores: { default: "1", meaning: "processor cores of a node" },
  machine: {
    meaning:
      'nodes or roles whose machines differ: "node 3: cpuReceive=40 us, fsync=5 ms; server: cpuSend=1 us"',
  },
  fsync: {
    default: "none",
    meaning: 'time of a synchronous write: a time, a distribution, "p50 1 ms, p99 6 ms"',
  },
  diskBandwidth: { default: "none", meaning: "sequential bandwidth of the disk; none: unlimited" },
  price: {
    meaning:
      "price of a machine: aws/c7g.large@eu-central-1, prices.csv#ours, or US dollars per hour; measures monthlyCost",
  },
  traffic: {
    meaning:
      'with price: US dollars per GB between places, or the region of each, "Frankfurt=aws/eu-central-1,Tokyo=aws/ap-northeast-1"',
  },
} as const satisfies Readonly<Record<string, SettingHelp>>;

/** Settings for the clients and their requests. */
export const LOAD_SETTINGS = {
  arrivals: {
    default: "poisson",
    meaning: "poisson, deterministic, on-off, closed:N for N users; closed: one at each place",
  },
  rate: { default: "1000 1/s", meaning: "operations per second, unless closed" },
  on: { default: "1 s", meaning: "with on-off: mean length of a burst" },
  off: { default: "1 s", meaning: "with on-off: mean length of a pause" },
  replay: {
    meaning: "instead of arrivals: a file with the time of each request, one per line",
  },
  speed: { default: "1", meaning: "with replay: speed-up factor" },
  schedule: {
    meaning:
      'instead of arrivals: rates that change, "0 h=100 1/s,8 h=2000 1/s,20 h=100 1/s", or a file with the requests of each minute; rate scales them to its mean',
  },
  every: { meaning: "with schedule: length of a cycle, such as 24 h; without it, the last rate continues" },
  think: { default: "0 s", meaning: "with closed: time before a user's first request and after each answer" },
  payload: { default: "1 KiB", meaning: "size of a value; a size or a distribution" },
  semantics: {
    meaning:
      "operations of the clients instead of reads and writes: counter, cas-register, lock, lease, log, queue, set, transaction",
  },
  transactionSize: {
    meaning:
      "makes each operation a transaction of this many keys; readShare is then the share of keys only read",
  },
  readShare: { default: "0", meaning: "share of the operations that read, 0 to 1" },
  keys: { default: "1", meaning: "number of keys" },
  popularity: {
    default: "uniform",
    meaning: "how often each key is used: uniform, zipf, zipf:0.99, hot:0.9 (share of key 0), hot:0.9:10",
  },
  clients: {
    default: "leader",
    meaning: 'where clients are, in equal shares: leader, "node 2", a place; none: no clients',
  },
  timeout: { default: "none", meaning: "time after which a client gives up; the outcome is then unknown" },
  retry: { default: "none", meaning: "time after which a client sends the same operation to the next node" },
} as const satisfies Readonly<Record<string, SettingHelp>>;

/** Settings for the seed and for the length and number of runs. */
export const RUN_SETTINGS = {
  seed: { meaning: "whole number from 0 to 2^53 - 1; chosen and printed when missing" },
  precision: { default: "0.05", meaning: "run until the interval is this narrow relative to the mean" },
  measure: {
    meaning:
      "measure that the precision applies to, shown first: clientLatency.p99; times from a fault on: leaderElectedAfterCrash,…",
  },
  horizon: {
    meaning: "with clients=none: time limit for the events measured; default 10 min after the last fault",
  },
  runs: { meaning: "number of independent runs, instead of precision" },
  replications: { meaning: "another name of runs" },
  operations: { meaning: "measured operations per run; enough for the network and p99 by default" },
  warmUp: {
    meaning:
      "operations before the measurement, to warm up, or mser-5; 1000 by default, more if round trips are long",
  },
} as const satisfies Readonly<Record<string, SettingHelp>>;

export type MachineKey = keyof typeof MACHINE_SETTINGS;
export type LoadKey = keyof typeof LOAD_SETTINGS;
export type RunKey = keyof typeof RUN_SETTINGS;
export type SharedKey = SharedSetting;

const SHARED: Readonly<Record<SharedSetting, SettingHelp>> = {
  ...MACHINE_SETTINGS,
  ...LOAD_SETTINGS,
  ...RUN_SETTINGS,
};

/** Names of the settings that every protocol accepts. */
export const SHARED_KEYS = Object.keys(SHARED) as readonly SharedKey[];

const OF_DIMENSION: Readonly<Partial<Record<Dimension, readonly SharedKey[]>>> = {
  time: [
    "rtt",
    "within",
    "cpuReceive",
    "cpuSend",
    "cpuRequest",
    "cpuReply",
    "cpuDelay",
    "requestDelay",
    "fsync",
    "on",
    "off",
    "every",
    "think",
    "timeout",
    "retry",
    "horizon",
  ],
  bandwidth: ["bandwidth", "egress", "ingress", "diskBandwidth"],
  timePerByte: ["cpuPerByte"],
  rate: ["rate"],
  size: ["payload"],
};

/** The dimension of each shared setting that has a unit. */
export const SHARED_DIMENSIONS: Readonly<Partial<Record<string, Dimension>>> = Object.fromEntries(
  Object.entries(OF_DIMENSION).flatMap(([dimension, keys]) =>
    keys.map((key) => [key, dimension as Dimension]),
  ),
);

/** Returns a setting's default as a string. A protocol's own default takes precedence. */
export function defaultOf(key: SharedKey, usual: UsualSettings = {}): string | undefined {
  return usual[key] === undefined ? SHARED[key].default : String(usual[key]);
}

/** Formats the shared settings for `simulate --help`. */
export function settingsHelp(): string {
  const part = (title: string, table: Readonly<Record<string, SettingHelp>>): string[] => [
    "",
    `${title}:`,
    ...Object.entries(table).map(([name, { meaning, default: fallback }]) => {
      const ending = fallback === undefined ? "" : ` (default: ${fallback})`;
      return `  ${name.padEnd(14)} ${meaning}${ending}`;
    }),
  ];
  return [
    ...part("Settings of machines", MACHINE_SETTINGS),
    ...part("Settings of the load", LOAD_SETTINGS),
    ...part("Settings of the run", RUN_SETTINGS),
    "",
    "`npx protolab protocols NAME` lists the settings of a protocol. paxos decides once: by default every node",
    "proposes, and 1000 independent decisions are measured. station is a queue: by default M/M/1 at 80 % load.",
  ].join("\n");
}

/**
 * Names, descriptions, and defaults of the machine, workload, and run settings that all protocols share.
 *
 * This module holds only strings, so that `--help` can print them without loading the simulator.
 */

import type { Dimension } from "../core/units.ts";
import type { SharedSetting, UsualSettings } from "../simulation/shared-settings.ts";

/** The help text of one setting. */
export interface SettingHelp {
  readonly meaning: string;
  /** The default, in command-line syntax. Absent if there is none. */
  readonly default?: string;
}

/** Settings for the network, CPUs, disks, and prices. */
export const MACHINE_SETTINGS = {
  testbed: {
    meaning:
      "defaults that favor no protocol: lan, zones, regions, or a JSON file of settings; nodes then counts the servers that hold data",
  },
  sites: {
    meaning: 'with testbed: the sites at which the servers are placed in turn, such as "Frankfurt,Tokyo"',
  },
  nodes: { default: "3", meaning: "number of nodes, connected by identical links" },
  rtt: {
    default: "0.5 ms",
    meaning: "round-trip time between any two nodes: a duration, a distribution, or a file of latencies",
  },
  oneWay: {
    meaning: "instead of rtt: delay of each message between two nodes, as a duration or a distribution",
  },
  rtts: {
    meaning:
      'instead of nodes and rtt: round-trip times from node 0 to each other node, such as "10 ms,20 ms"',
  },
  rttMatrix: { meaning: "instead of nodes and rtt: a file of round-trip times between sites" },
  place: { meaning: 'with rttMatrix: number of nodes at each site, such as "Frankfurt=2,Tokyo=1"' },
  within: {
    meaning: "with rttMatrix: round-trip time within a site, as a duration or a file of availability zones",
  },
  leaderIn: { meaning: "site of the initial leader" },
  window: { meaning: "with rttMatrix: the measurement window (window_end) to read; defaults to the latest" },
  jitter: {
    default: "0",
    meaning: "coefficient of variation of each one-way delay, which is then lognormal",
  },
  jitterPeriod: {
    meaning:
      "time for which each link keeps a random delay, so that delays vary slowly; by default, every message draws a new one",
  },
  order: {
    default: "stream",
    meaning: "how messages are delivered: in order on each link (stream), or possibly reordered (datagram)",
  },
  bandwidth: {
    default: "1 Gbit/s",
    meaning: "bandwidth of each node's network link, in each direction; none means unlimited",
  },
  egress: { meaning: "outgoing bandwidth of each node; overrides the bandwidth setting" },
  ingress: { meaning: "incoming bandwidth of each node; overrides the bandwidth setting" },
  transport: {
    meaning:
      "tcp interleaves a node's connections, adds packet headers, and limits each connection by its window; ideal (the default) sends whole messages in turn",
  },
  tcpWindow: {
    meaning:
      "with transport=tcp: the most bytes that a connection sends per round trip; defaults to 3 MiB, as in Linux",
  },
  tcpSlowStart: {
    meaning:
      "with transport=tcp: true if new and idle connections begin with a small window; by default, they are warm",
  },
  packetLoss: {
    meaning: "with transport=tcp: probability that a packet between nodes is lost and sent again, up to 0.1",
  },
  framing: {
    meaning:
      "per-packet overhead: ethernet (90 B per 1448 B of payload), or OVERHEAD/PAYLOAD, such as 90B/8948B",
  },
  linkSharing: {
    meaning:
      "how a node's connections share its outgoing link: one whole message after another (fifo, the default), or interleaved (fair, the default with transport=tcp)",
  },
  pacing: {
    meaning:
      "bbr spreads out the packets of messages above 3 kB like TCP's BBR, which takes up to half a round trip; none (the default) is like CUBIC on a warm connection",
  },
  hardware: {
    meaning: "ideal makes CPU time and bandwidth free, except for the costs that you or a product state",
  },
  cpuReceive: { default: "5 us", meaning: "CPU time to receive a message: a duration or a distribution" },
  cpuSend: { default: "5 us", meaning: "CPU time to send a message: a duration or a distribution" },
  cpuPerByte: { default: "0 s/B", meaning: "CPU time per byte received or sent" },
  cpuRequest: { meaning: "CPU time to receive a client request; defaults to cpuReceive" },
  cpuReply: { meaning: "CPU time to send a reply to a client; defaults to cpuSend" },
  cpuDelay: {
    meaning: "extra delay per message between nodes, without using the CPU (thread handoffs, kernel)",
  },
  requestDelay: { meaning: "extra delay per client round trip, without using the CPU" },
  readDelay: { meaning: "replaces requestDelay for reads" },
  loopback: {
    meaning:
      "true if clients on a node's own machine use a socket, so that cpuPerByte applies to their requests",
  },
  stalls: {
    meaning:
      'periods in which a node does no work, such as garbage collections: "20 ms every 5 s", or a file with the latency of each request to one server',
  },
  cores: { default: "1", meaning: "number of CPU cores per node" },
  machine: {
    meaning:
      'overrides for single nodes or roles, such as "node 3: cpuReceive=40 us, fsync=5 ms; server: cores=4, bandwidth=10 Gbit/s"',
  },
  fsync: {
    default: "none",
    meaning: 'duration of a synchronous disk write: a duration, a distribution, or "p50 1 ms, p99 6 ms"',
  },
  diskBandwidth: { default: "none", meaning: "sequential write bandwidth of the disk; none means unlimited" },
  price: {
    meaning:
      "machine price in US dollars per hour, or a machine type (aws/c7g.large@eu-central-1, prices.csv#ours); adds the metric monthlyCost",
  },
  traffic: {
    meaning:
      'used with the price setting: the cost of traffic between sites in US dollars per GB, or each site\'s cloud region, such as "Frankfurt=aws/eu-central-1,Tokyo=aws/ap-northeast-1"',
  },
} as const satisfies Readonly<Record<string, SettingHelp>>;

/** Settings for the clients and their requests. */
export const LOAD_SETTINGS = {
  arrivals: {
    default: "poisson",
    meaning:
      "arrival process: poisson, deterministic, on-off, closed:N (N closed-loop users), or closed (one user per client location)",
  },
  rate: { default: "1000 1/s", meaning: "requests per second; not for closed arrivals" },
  load: {
    meaning:
      "instead of rate: a fraction of the system's own capacity, such as 70%; the capacity is measured first",
  },
  users: {
    meaning: "instead of arrivals and rate: number of closed-loop users, each with one request at a time",
  },
  on: { default: "1 s", meaning: "with on-off arrivals: mean duration of a burst" },
  off: { default: "1 s", meaning: "with on-off arrivals: mean time between bursts" },
  replay: {
    meaning: "instead of the arrivals setting: a file of request times, one per line",
  },
  speed: { default: "1", meaning: "factor by which a replayed trace (the replay setting) is sped up" },
  schedule: {
    meaning:
      'instead of the arrivals setting: a time-varying rate, such as "0 h=100/s,8 h=2000/s,20 h=100/s", or a file of requests per minute; the rate ramps between the listed times, and a time that is listed twice makes a step; if the rate setting is given, the schedule is scaled to have that mean rate',
  },
  every: {
    meaning:
      "period after which the schedule setting repeats, such as 24 h; by default, the last rate continues, and a day ends at the last listed time",
  },
  think: {
    default: "0 s",
    meaning: "with closed arrivals: think time before each request, including the first",
  },
  payload: { default: "1 KiB", meaning: "size of each value: a size or a distribution" },
  semantics: {
    meaning:
      "data type that clients use instead of reads and writes: counter, cas-register, lock, lease, log, queue, set, or transaction",
  },
  transactionSize: {
    meaning:
      "makes each operation a transaction on this many keys; readShare is then the fraction of keys that are read but not written",
  },
  ycsb: {
    meaning:
      "defaults of a YCSB workload: a (50% reads), b (95%), c (100%), d (reads of the latest keys), e (scans), or f (read-modify-writes)",
  },
  scanLength: { meaning: "makes each read a scan of 1 to this many keys, and each write an insert" },
  readShare: { default: "0", meaning: "fraction of operations that are reads, from 0 to 1" },
  keys: { default: "1", meaning: "number of keys" },
  popularity: {
    default: "uniform",
    meaning:
      "key distribution: uniform, zipf, zipf:0.99, latest (writes insert keys, and reads prefer the newest), hot:0.9 (90% of requests to key 0), or hot:0.9:10 (90% to 10 keys)",
  },
  conflictRate: {
    meaning:
      "instead of popularity: fraction of requests on one shared key; the others use the remaining keys, and keys defaults to a million",
  },
  zipfExponent: {
    meaning: "instead of popularity: exponent of a Zipf distribution of keys; keys defaults to a million",
  },
  clients: {
    default: "leader",
    meaning:
      'client locations, which share the load equally or by weight (Tokyo=3,Dallas=1): leader, "node 2", "every node", a site, or "every site"; none means no clients',
  },
  timeout: {
    default: "none",
    meaning: "client timeout; the outcome of an operation that times out is unknown",
  },
  retry: { default: "none", meaning: "time after which a client retries an operation on the next node" },
} as const satisfies Readonly<Record<string, SettingHelp>>;

/** Settings for the seed and for the length and number of runs. */
export const RUN_SETTINGS = {
  seed: { meaning: "random seed, from 0 to 2^53 - 1; by default, one is picked and printed" },
  precision: {
    default: "0.05",
    meaning: "run until the confidence interval's half-width is at most this fraction of the mean",
  },
  measure: {
    meaning:
      "metrics that the precision setting applies to, such as clientLatency.p99 or the recovery time leaderElectedAfterCrash; these metrics are listed first in the results",
  },
  by: {
    meaning:
      "splits the latencies by the clients' site, the kind of operation, a protocol's tag, or several (site,kind)",
  },
  horizon: {
    meaning:
      "with clients=none: how long a run waits for the events being timed, such as a leader election; defaults to 10 min after the last fault",
  },
  runs: { meaning: "fixed number of independent runs; replaces the precision setting" },
  replications: { meaning: "alias of the runs setting" },
  operations: {
    meaning:
      "number of measured operations per run; by default, enough to estimate the p99 latency on the given network",
  },
  warmUp: {
    meaning:
      "number of unmeasured operations at the start of each run, or mser-5 to detect the warm-up automatically; defaults to 1000, or more if round trips are long",
  },
} as const satisfies Readonly<Record<string, SettingHelp>>;

const EVERY_TESTBED = {
  within: "0.2 ms",
  transport: "tcp",
  framing: "ethernet",
  fsync: "0.5 ms",
  keys: "1000000",
  clients: "every site",
  // Closed-loop users would otherwise move in lockstep.
  think: "exponential(mean=20 us)",
} as const;

/** The defaults of each built-in testbed. They replace the defaults above and those of a protocol. */
export const TESTBEDS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  lan: { ...EVERY_TESTBED, rtt: "0.2 ms", bandwidth: "10 Gbit/s" },
  zones: { ...EVERY_TESTBED, sites: "zone a,zone b,zone c", rtt: "1 ms", bandwidth: "10 Gbit/s" },
  regions: {
    ...EVERY_TESTBED,
    sites: "Washington DC,Frankfurt,Tokyo,Dallas,London,Sydney,Toronto,Madrid,Osaka",
    rttMatrix: "ibm-cloud-regions-2026",
    bandwidth: "1 Gbit/s",
  },
};

const EVERY_YCSB = { keys: "1000000", payload: "1 kB", popularity: "zipf" } as const;

/** The defaults of YCSB's core workloads (github.com/brianfrankcooper/YCSB/wiki/Core-Workloads). */
export const YCSB: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  a: { ...EVERY_YCSB, readShare: "0.5" },
  b: { ...EVERY_YCSB, readShare: "0.95" },
  c: { ...EVERY_YCSB, readShare: "1" },
  d: { ...EVERY_YCSB, readShare: "0.95", popularity: "latest" },
  e: { ...EVERY_YCSB, readShare: "0.95", scanLength: "100" },
  f: { ...EVERY_YCSB, readShare: "0.5", transactionSize: "1" },
};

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

const KEYS_BY_DIMENSION: Readonly<Partial<Record<Dimension, readonly SharedKey[]>>> = {
  time: [
    "rtt",
    "oneWay",
    "within",
    "cpuReceive",
    "cpuSend",
    "cpuRequest",
    "cpuReply",
    "cpuDelay",
    "requestDelay",
    "readDelay",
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
  size: ["payload", "tcpWindow"],
};

/** The dimension of each shared setting that has a unit. */
export const SHARED_DIMENSIONS: Readonly<Partial<Record<string, Dimension>>> = Object.fromEntries(
  Object.entries(KEYS_BY_DIMENSION).flatMap(([dimension, keys]) =>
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
      return `  ${name.padEnd(16)} ${meaning}${ending}`;
    }),
  ];
  return [
    ...part("Machine and network settings", MACHINE_SETTINGS),
    ...part("Workload settings", LOAD_SETTINGS),
    ...part("Run settings", RUN_SETTINGS),
    "",
    "Run `npx protolab protocols NAME` for a protocol's own settings. Some protocols change the defaults above.\npaxos decides a single value, so by default every node proposes, and 1000 independent decisions are measured.",
    "The station protocol is a single queue, by default M/M/1 at 80% utilization.",
  ].join("\n");
}

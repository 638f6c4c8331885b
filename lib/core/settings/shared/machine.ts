/** Settings for the network, CPUs, disks, and prices. */
import { LIMITS } from "../../limits.ts";
import { COUNT, DURATION, FRACTION, PERIOD, type Rows } from "./row.ts";

/** Payload bytes per Ethernet packet. */
export const PACKET = 1448;

/** The duration of a disk write on the testbeds, and in a product that syncs. */
export const USUAL_FSYNC = "0.5 ms";

const BOOLEAN = ["true", "false"] as const;
const BANDWIDTH = { dimension: "bandwidth", above: 0 } as const;
const CPU_TIME = { ...DURATION, perNode: "cpu" } as const;

export const MACHINE_SETTINGS = {
  testbed: {
    shadowable: true,
    meaning: "a deployment with remote clients and disks: lan, zones, regions, or a JSON file of settings",
  },
  calibration: {
    shadowable: true,
    meaning:
      "fitted costs: the JSON file or the folder of a calibrated study; your own settings replace them",
  },
  sites: {
    listOf: "one",
    replaces: ["place", "rtts"],
    shadowable: true,
    meaning: 'with testbed: the sites at which the servers are placed in turn, such as "Frankfurt,Tokyo"',
  },
  nodes: {
    ...COUNT,
    get max(): number {
      return LIMITS.nodes;
    },
    replaces: ["place", "rtts"],
    decisive: true,
    default: "3",
    meaning: "number of nodes, connected by identical links; a master without data comes on top",
  },
  rtt: {
    ...DURATION,
    replaces: ["rtts", "rttMatrix"],
    decisive: true,
    default: "0.5 ms",
    meaning: "round-trip time between any two nodes: a duration, a distribution, or a file of latencies",
  },
  oneWay: {
    ...DURATION,
    shadowable: true,
    meaning: "instead of rtt: delay of each message between two nodes, as a duration or a distribution",
  },
  rtts: {
    listOf: "time",
    replaces: ["nodes", "rtt", "rttMatrix", "place", "sites"],
    meaning:
      'instead of nodes and rtt: round-trip times from node 0 to each other node, such as "10 ms,20 ms"',
  },
  rttMatrix: {
    readsFile: true,
    replaces: ["rtt", "rtts"],
    meaning: "instead of nodes and rtt: a file of round-trip times between sites",
  },
  place: {
    byName: true,
    replaces: ["nodes", "sites", "rtts"],
    meaning: 'with rttMatrix: number of nodes at each site, such as "Frankfurt=2,Tokyo=1"',
  },
  within: {
    ...DURATION,
    meaning: "with rttMatrix: round-trip time within a site, as a duration or a file of availability zones",
  },
  crashAt: {
    ...PERIOD,
    shadowable: true,
    meaning:
      "time at which node 1 crashes; the failure detectors and block-store have such a crash unless a fault or measure is stated; none removes it",
  },
  leaderIn: { meaning: "site of the initial leader" },
  window: { meaning: "with rttMatrix: the measurement window (window_end) to read; defaults to the latest" },
  jitter: {
    dimension: "one",
    min: 0,
    max: 10,
    default: "0",
    meaning: "coefficient of variation of each one-way delay, which is then lognormal",
  },
  jitterMode: {
    choices: ["continuous", "independent"],
    shadowable: true,
    meaning:
      "continuous, the default on in-order links, keeps the mean of random delays at any rate; independent draws make messages wait for slower ones",
  },
  jitterPeriod: {
    ...PERIOD,
    shadowable: true,
    meaning: "time for which each link keeps a random delay, so that delays vary slowly",
  },
  order: {
    choices: ["stream", "datagram"],
    default: "stream",
    meaning: "how messages are delivered: in order on each link (stream), or possibly reordered (datagram)",
  },
  bandwidth: {
    ...BANDWIDTH,
    perNode: "link",
    replaces: ["egress", "ingress"],
    decisive: true,
    default: "1 Gbit/s",
    meaning: "bandwidth of each node's network link, in each direction; none means unlimited",
  },
  egress: {
    ...BANDWIDTH,
    perNode: "link",
    meaning: "outgoing bandwidth of each node; overrides the bandwidth setting",
  },
  ingress: {
    ...BANDWIDTH,
    perNode: "link",
    meaning: "incoming bandwidth of each node; overrides the bandwidth setting",
  },
  siteBandwidth: {
    ...BANDWIDTH,
    shadowable: true,
    meaning:
      "bandwidth from each site to each other site; defaults to a column of rttMatrix, such as bandwidth_mbps, or else none, which means unlimited",
  },
  siteLinks: {
    choices: ["shared", "per-connection"],
    shadowable: true,
    meaning:
      "whether the nodes of a site share the bandwidth to another site (shared, the default), or each connection has all of it",
  },
  transport: {
    choices: ["ideal", "tcp"],
    shadowable: true,
    default: "tcp",
    meaning:
      "tcp interleaves a node's connections, adds packet headers, and limits each connection by its window; ideal sends whole messages in turn, and is implied by hardware=ideal and order=datagram",
  },
  tcpWindow: {
    dimension: "size",
    min: PACKET,
    shadowable: true,
    meaning:
      "with transport=tcp: the most bytes that a connection sends per round trip; defaults to 3 MiB, as in Linux",
  },
  tcpAckBytes: {
    dimension: "size",
    min: 0,
    shadowable: true,
    meaning:
      "with transport=tcp: the part of headerBytes that stands for an acknowledgment, which a shared packet counts once",
  },
  tcpSlowStart: {
    choices: BOOLEAN,
    shadowable: true,
    meaning:
      "with transport=tcp: true if new and idle connections begin with a small window; by default, they are warm",
  },
  packetLoss: {
    ...FRACTION,
    // Above 10% loss, retransmission timeouts dominate, and they are not simulated.
    max: 0.1,
    shadowable: true,
    meaning: "with transport=tcp: probability that a packet between nodes is lost and sent again, up to 0.1",
  },
  framing: {
    meaning:
      "per-packet overhead: ethernet (90 B per 1448 B of payload), or OVERHEAD/PAYLOAD, such as 90B/8948B",
  },
  linkSharing: {
    choices: ["fifo", "fair"],
    meaning:
      "how a node's connections share its outgoing link: interleaved (fair, the default with transport=tcp), or one whole message after another (fifo)",
  },
  extendTimeouts: {
    choices: BOOLEAN,
    shadowable: true,
    meaning:
      "false keeps every timeout of a protocol at its stated length; by default, timeouts grow while messages queue at links or disks",
  },
  pacing: {
    choices: ["none", "bbr"],
    meaning:
      "bbr spreads out the packets of messages above 3 kB like TCP's BBR, which takes up to half a round trip; none (the default) is like CUBIC on a warm connection",
  },
  hardware: {
    choices: ["ideal"],
    shadowable: true,
    meaning:
      "ideal makes CPU time and bandwidth free and the transport ideal, except for the costs that you or a product state",
  },
  cpuReceive: {
    ...CPU_TIME,
    cpu: "receive",
    decisive: true,
    default: "5 us",
    meaning: "CPU time to receive a message: a duration or a distribution",
  },
  cpuSend: {
    ...CPU_TIME,
    cpu: "send",
    decisive: true,
    default: "5 us",
    meaning: "CPU time to send a message: a duration or a distribution",
  },
  cpuPerByte: {
    dimension: "timePerByte",
    min: 0,
    cpu: "perByte",
    perNode: "cpu",
    default: "0 s/B",
    meaning: "CPU time per byte received or sent",
  },
  cpuRequest: {
    ...CPU_TIME,
    cpu: "request",
    meaning: "CPU time to receive a client request; defaults to cpuReceive",
  },
  cpuReply: {
    ...CPU_TIME,
    cpu: "reply",
    meaning: "CPU time to send a reply to a client; defaults to cpuSend",
  },
  cpuExecute: {
    ...CPU_TIME,
    cpu: "execute",
    shadowable: true,
    meaning:
      "CPU time to execute one command of a replicated log: a write at every replica, and a read at the replica that serves it",
  },
  serialExecution: {
    choices: BOOLEAN,
    cpu: "serialExecution",
    shadowable: true,
    meaning:
      "true if a node executes one command at a time, as with a lock around its state machine; by default, all cores execute",
  },
  blockingExecution: {
    choices: BOOLEAN,
    cpu: "blockingExecution",
    shadowable: true,
    meaning:
      "true if a handler executes all of its commands before its core reads another message, as in a single-threaded server; by default, they take turns",
  },
  cpuDelay: {
    ...DURATION,
    cpu: "delay",
    meaning: "extra delay per message between nodes, without using the CPU (thread handoffs, kernel)",
  },
  requestDelay: {
    ...DURATION,
    cpu: "requestDelay",
    meaning: "extra delay per client round trip, without using the CPU",
  },
  readDelay: { ...DURATION, cpu: "readDelay", meaning: "replaces requestDelay for reads" },
  loopback: {
    choices: BOOLEAN,
    cpu: "loopback",
    meaning:
      "true if clients on a node's own machine use a socket, so that cpuPerByte applies to their requests",
  },
  stalls: {
    readsFile: true,
    cpu: "stalls",
    meaning:
      'periods in which a node does no work, such as garbage collections: "20 ms every 5 s", or a file with the latency of each request to one server',
  },
  cores: {
    ...COUNT,
    max: 1e6,
    cpu: "cores",
    perNode: "cpu",
    default: "1",
    meaning: "number of CPU cores per node",
  },
  machine: {
    meaning:
      'overrides for single nodes or roles, such as "node 3: cpuReceive=40 us, fsync=5 ms; server: cores=4, bandwidth=10 Gbit/s"',
  },
  fsync: {
    ...DURATION,
    perNode: "disk",
    decisive: true,
    default: "none",
    meaning: 'duration of a synchronous disk write: a duration, a distribution, or "p50 1 ms, p99 6 ms"',
  },
  diskBandwidth: {
    ...BANDWIDTH,
    perNode: "disk",
    default: "none",
    meaning: "sequential write bandwidth of the disk; none means unlimited",
  },
  groupCommit: {
    choices: BOOLEAN,
    perNode: "disk",
    shadowable: true,
    meaning:
      "false syncs each record by itself; by default, all records that wait for a disk share its next fsync",
  },
  price: {
    readsFile: true,
    meaning:
      "machine price in US dollars per hour, or a machine type (aws/c7g.large@eu-central-1, prices.csv#ours); adds the metric monthlyCost",
  },
  traffic: {
    byName: true,
    meaning:
      'used with the price setting: the cost of traffic between sites in US dollars per GB, or each site\'s cloud region, such as "Frankfurt=aws/eu-central-1,Tokyo=aws/ap-northeast-1"',
  },
} as const satisfies Rows;

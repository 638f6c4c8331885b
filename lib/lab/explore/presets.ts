/**
 * Starting values for the systems that the stories use, and for those whose defaults show nothing. Published links depend on these values. A system
 * without a preset starts from the defaults of `protolab simulate`.
 */
import { choiceKnob, type ExploredSystem, type Knob } from "./knobs.ts";

export interface Preset extends Partial<Omit<ExploredSystem, "id" | "knobs">> {
  /** The controls that are always visible, in order, with changes to their derived form. */
  readonly main: Readonly<Record<string, Partial<Knob>>>;
  /** Whether to offer the remaining settings in a collapsed group. Defaults to true. */
  readonly hasMore?: false;
}

const FREE_NETWORK = { rtt: "0 s", bandwidth: "none", cpuReceive: "0 s", cpuSend: "0 s", payload: "0 B" };
const SERVERS = { label: "Servers", dimension: "one", min: 1, max: 32, start: "4", whole: true } as const;
const SERVICE = { label: "Mean service time", dimension: "time", min: 1e-5, max: 1, start: "10 ms" } as const;

const cluster = (title: string): Preset => ({
  title,
  question: `How long does a write take in ${title}?`,
  main: {
    place: {},
    nodes: { start: "5" },
    rtt: {},
    bandwidth: {},
    transport: {},
    payload: { start: "1 kB" },
    fsync: { start: "1 ms" },
    cpuReceive: {},
    cpuSend: { start: "0 s", off: "0 s" },
  },
});

/** The first nodes are the monitoring system itself, so the smallest clusters have no targets. */
const ALERTS: Preset = { minNodes: 5, main: {} };

export const PRESETS: Readonly<Record<string, Preset>> = {
  raft: cluster("Raft"),
  "multi-paxos": cluster("Multi-Paxos"),
  zab: cluster("Zab"),
  epaxos: cluster("EPaxos"),
  "fast-paxos": cluster("Fast Paxos"),
  mencius: cluster("Mencius"),
  "pig-paxos": cluster("PigPaxos"),
  "primary-backup": cluster("primary-backup replication"),
  chain: cluster("chain replication"),
  craq: cluster("CRAQ"),
  abd: cluster("an ABD register"),
  monitoring: ALERTS,
  prometheus: ALERTS,
  "block-store": {
    question: "How long does it take to restore a dead node's replicas?",
    faults: ["crash node=3 at=10s"],
    fixed: { horizon: "2 h" },
    minNodes: 8,
    main: {},
  },
  mmc: {
    title: "M/M/c queue",
    scenario: "station",
    question: "How long does a request take when servers share a queue?",
    model: {
      id: "mmc",
      output: "responseTime",
      inputs: { arrivalRate: "rate", serviceTime: "serviceTime", servers: "servers" },
    },
    main: { servers: SERVERS, serviceTime: SERVICE },
    hasMore: false,
  },
  balancer: {
    title: "load balancer",
    question: "How long does a request take behind a load balancer?",
    fixed: FREE_NETWORK,
    crashes: { what: "server", node: 1 },
    main: {
      policy: {
        choices: {
          random: "Random",
          "round-robin": "Round robin",
          "d-choices": "Power of two choices",
          "least-connections": "Least connections",
        },
      },
      servers: { ...SERVERS, min: 2 },
      serviceTime: SERVICE,
      serviceScv: choiceKnob("serviceScv", "Service time distribution", "1", {
        0: "Constant",
        1: "Exponential",
        10: "Long-tailed (lognormal)",
      }),
      shows: choiceKnob("shows", "Response time", "mean", { mean: "Mean", p99: "99th percentile" }),
    },
    // The model's capacity, the health checks, and the retry storm all assume the other settings' defaults.
    hasMore: false,
  },
};

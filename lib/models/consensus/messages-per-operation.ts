/**
 * Steady-state messages per operation, in total and at the busiest node. The counts include the client's
 * request and reply, and assume no batching.
 *
 * - Multi-Paxos and Raft: Lamport 2001, §3; Ongaro and Ousterhout 2014, §5.3.
 * - Zab (proposal, acknowledgment, commit): Junqueira, Reed, and Serafini, DSN 2011.
 * - PBFT: Castro and Liskov 1999, §4.
 * - Chain replication: van Renesse and Schneider, OSDI 2004.
 */
import { defineModel } from "../../formula/model.ts";

const PROTOCOLS = ["multi-paxos", "raft", "zab", "pbft", "chain"] as const;
type Protocol = (typeof PROTOCOLS)[number];

function inAll(protocol: Protocol, n: number): number {
  switch (protocol) {
    case "multi-paxos":
    case "raft":
      return 2 * (n - 1) + 2;
    case "zab":
      return 3 * (n - 1) + 2;
    case "pbft":
      // PBFT sends one request, a pre-prepare to each backup, a prepare from each backup to every other node,
      // a commit from each node to every other node, and a reply from each node.
      return 1 + (n - 1) + (n - 1) * (n - 1) + n * (n - 1) + n;
    case "chain":
      return n + 1;
  }
}

function atBusiest(protocol: Protocol, n: number): number {
  // The PBFT primary handles the request and one reply. For each backup, it also sends a pre-prepare and a
  // commit, and receives a prepare and a commit.
  if (protocol === "pbft") return 4 * (n - 1) + 2;
  return protocol === "chain" ? 2 : inAll(protocol, n);
}

const count = (tex: string, meaning: string, compute: (protocol: Protocol, n: number) => number) => ({
  tex,
  arguments: ["choice", "one"],
  result: "one",
  meaning,
  compute,
});

/**
 * Counts the messages per operation of Multi-Paxos, Raft, Zab, PBFT, or chain replication.
 *
 * @example
 * models.messagesPerOperation({ protocol: "pbft", nodes: 4 }).messages; // => 29
 */
export const messagesPerOperation = defineModel({
  id: "messagesPerOperation",
  title: "Messages per operation",
  cites: [
    "Ongaro, Ousterhout 2014",
    "Junqueira et al. 2011",
    "Castro, Liskov 1999",
    "van Renesse, Schneider 2004",
  ],
  assumes: ["a stable leader or chain head, with no faults, batching, or piggybacking"],
  inputs: {
    protocol: {
      kind: "choice",
      choices: PROTOCOLS,
      default: "multi-paxos",
      tex: "\\mathit{protocol}",
      meaning: "protocol whose messages are counted",
    },
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, meaning: "number of nodes" },
  },
  outputs: {
    messages: {
      tex: "M",
      dimension: "one",
      meaning: "messages per operation, including the client's request and reply",
    },
    busiestNode: {
      tex: "M_{\\max}",
      dimension: "one",
      meaning: "messages that the busiest node sends or receives per operation",
    },
  },
  functions: {
    inAll: count("M", "total messages, counted phase by phase", inAll),
    atBusiest: count("M_{\\max}", "messages that the busiest node sends or receives", atBusiest),
  },
  equations: ["messages = inAll(protocol, nodes)", "busiestNode = atBusiest(protocol, nodes)"],
});

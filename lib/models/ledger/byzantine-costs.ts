/**
 * Cost of one decision in Byzantine fault-tolerant (BFT) protocols: messages, signatures, delays, and
 * bandwidth.
 */
import { defineModel } from "../../formula/model.ts";

const PROTOCOLS = ["pbft", "tendermint", "hotstuff", "tusk", "bullshark", "mysticeti"] as const;
type Protocol = (typeof PROTOCOLS)[number];

/** Returns the Byzantine quorum size, n − f. Any two quorums intersect in at least one honest node. */
export const quorumOf = (nodes: number): number => nodes - Math.floor((nodes - 1) / 3);

function messages(protocol: Protocol, n: number): number {
  // One proposal and two all-to-all voting rounds. In PBFT, the pre-prepare serves as the primary's first
  // vote.
  if (protocol === "pbft") return n - 1 + (n - 1) ** 2 + n * (n - 1);
  if (protocol === "tendermint") return n - 1 + 2 * n * (n - 1);
  if (protocol === "mysticeti") return n - 1;
  // HotStuff sends a proposal and votes. Tusk and Bullshark send a header, votes, and a certificate.
  return (protocol === "hotstuff" ? 2 : 3) * (n - 1);
}

/**
 * Returns the mean number of signatures that a node verifies per block. Nodes skip their own signatures and
 * votes that arrive after a quorum.
 */
function signatures(protocol: Protocol, n: number): number {
  const quorum = quorumOf(n);
  if (protocol === "pbft") return 2 * (quorum - 1);
  // Every prevote is verified, because a late one may be the first for a different block.
  if (protocol === "tendermint") return (n - 1) / n + (n - 1) + (quorum - 1);
  if (protocol === "mysticeti") return (n - 1) / n;
  // Tusk and Bullshark verify a header twice: on its own, and again with its certificate.
  if (protocol !== "hotstuff") return ((n - 1) * (2 + quorum) + quorum - 1) / n;
  // In HotStuff, a block carries its parent's certificate, and the next leader verifies the votes.
  return ((n - 1) * (1 + quorum) + quorum - 1) / n;
}

/**
 * Message delays from proposal to commit. HotStuff is missing because its count depends on the chain length.
 */
const DELAYS: Partial<Record<Protocol, number>> = {
  pbft: 3,
  tendermint: 3,
  tusk: 11,
  bullshark: 6,
  mysticeti: 3,
};

const count = (tex: string, meaning: string, compute: (protocol: Protocol, n: number) => number) => ({
  tex,
  arguments: ["choice", "one"],
  result: "one",
  meaning,
  compute,
});

/**
 * Counts the messages, signature verifications, and message delays of one decision in a BFT protocol.
 *
 * @example
 * models.byzantineCosts({ protocol: "pbft", nodes: 4 }).messages; // => 24
 * models.byzantineCosts({ protocol: "hotstuff", nodes: 100 }).messages; // => 198
 */
export const byzantineCosts = defineModel({
  id: "byzantineCosts",
  title: "Messages and signatures of a decision among nodes that may lie",
  cites: [
    "Castro, Liskov 1999, §4",
    "Yin et al. 2019, §5",
    "Buchman, Kwon, Milosevic 2018, Algorithm 1",
    "Danezis et al. 2022, §5",
    "Spiegelman et al. 2022, §5",
    "Babel et al. 2023",
  ],
  assumes: ["good nodes, no time-outs; the client's request and the answers are not counted"],
  inputs: {
    protocol: {
      kind: "choice",
      choices: PROTOCOLS,
      default: "pbft",
      tex: "\\mathit{protocol}",
      meaning: "the count",
    },
    nodes: { tex: "n", dimension: "one", integer: true, min: 4, meaning: "nodes" },
    chain: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 2,
      max: 3,
      default: 3,
      meaning: "views in a row that commit a block of HotStuff",
    },
  },
  outputs: {
    messages: { tex: "M", dimension: "one", meaning: "messages between nodes for a block, or a header" },
    signatures: {
      tex: "S",
      dimension: "one",
      meaning: "signatures that a node checks for a block, on average",
    },
    delays: {
      tex: "D",
      dimension: "one",
      meaning: "one-way delays from the proposal until the first node has committed",
    },
  },
  functions: {
    messagesOf: count("M", "messages counted phase by phase", messages),
    signaturesOf: count("S", "signatures counted phase by phase", signatures),
    delaysOf: {
      tex: "D",
      arguments: ["choice", "one"],
      result: "one",
      meaning:
        "3, or 2 for each view, or 3 for each round; a leader of tusk waits for the votes of the fourth",
      compute: (protocol: Protocol, chain: number) => DELAYS[protocol] ?? 2 * chain,
    },
  },
  equations: [
    "messages = messagesOf(protocol, nodes)",
    "signatures = signaturesOf(protocol, nodes)",
    "delays = delaysOf(protocol, chain)",
  ],
});

/**
 * Computes the transaction throughput that link bandwidth allows in a BFT group.
 *
 * @example
 * models.blockBandwidth({ nodes: 11, bandwidth: "100 Mbit/s", transactionSize: 500 }).byLeader; // => 2500
 */
export const blockBandwidth = defineModel({
  id: "blockBandwidth",
  title: "Transactions per second that a leader's bandwidth allows",
  cites: ["Danezis et al. 2022, §1"],
  assumes: [
    "votes and certificates are small compared with transactions",
    "leaders take turns, or one stays: it makes no difference",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 2, meaning: "nodes" },
    bandwidth: { tex: "b", dimension: "bandwidth", above: 0, meaning: "what the port of a node sends" },
    transactionSize: { tex: "s", dimension: "size", above: 0, meaning: "bytes of a transaction" },
    digestSize: {
      tex: "h",
      dimension: "size",
      min: 0,
      default: 32,
      meaning: "bytes that stand for a transaction in a block, where all nodes spread them",
    },
  },
  outputs: {
    byLeader: { tex: "X_L", dimension: "rate", meaning: "where the leader sends every transaction to all" },
    byAll: { tex: "X_n", dimension: "rate", meaning: "where each node spreads its clients' transactions" },
  },
  equations: [
    "byLeader = bandwidth / ((nodes - 1) * transactionSize * bitsPerByte)",
    "byAll = nodes * bandwidth / ((nodes - 1) * (transactionSize + digestSize) * bitsPerByte)",
  ],
});

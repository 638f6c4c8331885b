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
 * Returns the mean number of signatures that a node verifies per block. A node does not verify its own
 * signatures, or votes that arrive after it already has a quorum.
 */
function signatures(protocol: Protocol, n: number): number {
  const quorum = quorumOf(n);
  if (protocol === "pbft") return 2 * (quorum - 1);
  // Tendermint verifies every prevote, even after it has a quorum, because a late prevote may be the first
  // one for a different block.
  if (protocol === "tendermint") return (n - 1) / n + (n - 1) + (quorum - 1);
  if (protocol === "mysticeti") return (n - 1) / n;
  // Tusk and Bullshark verify a header twice: on its own, and again with its certificate.
  if (protocol !== "hotstuff") return ((n - 1) * (2 + quorum) + quorum - 1) / n;
  // In HotStuff, a block carries its parent's certificate, and the next leader verifies the votes.
  return ((n - 1) * (1 + quorum) + quorum - 1) / n;
}

/**
 * Number of message delays from proposal to commit. HotStuff is not listed, because its number of delays
 * depends on how many consecutive views are needed to commit a block.
 */
const COMMIT_DELAYS: Partial<Record<Protocol, number>> = {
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
  title: "Message and signature costs of BFT consensus",
  cites: [
    "Castro, Liskov 1999, §4",
    "Yin et al. 2019, §5",
    "Buchman, Kwon, Milosevic 2018, Algorithm 1",
    "Danezis et al. 2022, §5",
    "Spiegelman et al. 2022, §5",
    "Babel et al. 2023",
  ],
  assumes: ["all nodes are honest, there are no timeouts, and client requests and replies are not counted"],
  inputs: {
    protocol: {
      kind: "choice",
      choices: PROTOCOLS,
      default: "pbft",
      tex: "\\mathit{protocol}",
      meaning: "BFT protocol",
    },
    nodes: { tex: "n", dimension: "one", integer: true, min: 4, meaning: "number of nodes" },
    chain: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 2,
      max: 3,
      default: 3,
      meaning: "number of consecutive views that HotStuff needs to commit a block",
    },
  },
  outputs: {
    messages: {
      tex: "M",
      dimension: "one",
      meaning: "messages between nodes per block, or per header in DAG protocols",
    },
    signatures: {
      tex: "S",
      dimension: "one",
      meaning: "mean signature verifications per node per block",
    },
    delays: {
      tex: "D",
      dimension: "one",
      meaning: "one-way message delays from the proposal until the first node commits",
    },
  },
  functions: {
    messagesOf: count("M", "number of messages, summed over the protocol's phases", messages),
    signaturesOf: count(
      "S",
      "number of signature verifications, summed over the protocol's phases",
      signatures,
    ),
    delaysOf: {
      tex: "D",
      arguments: ["choice", "one"],
      result: "one",
      meaning:
        "message delays to commit: 3 for PBFT, Tendermint, and Mysticeti; 2 per view for HotStuff; 6 for Bullshark; 11 for Tusk",
      compute: (protocol: Protocol, chain: number) => COMMIT_DELAYS[protocol] ?? 2 * chain,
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
  title: "Bandwidth limit on BFT throughput",
  cites: ["Danezis et al. 2022, §1"],
  assumes: [
    "votes and certificates are small compared with transactions",
    "the throughput limit is the same for a fixed leader and for rotating leaders",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 2, meaning: "number of nodes" },
    bandwidth: { tex: "b", dimension: "bandwidth", above: 0, meaning: "outbound bandwidth per node" },
    transactionSize: { tex: "s", dimension: "size", above: 0, meaning: "transaction size" },
    digestSize: {
      tex: "h",
      dimension: "size",
      min: 0,
      default: 32,
      meaning:
        "size of the digest that a block carries in place of each transaction, if nodes broadcast their own transactions",
    },
  },
  outputs: {
    byLeader: {
      tex: "X_L",
      dimension: "rate",
      meaning: "maximum throughput if the leader broadcasts every transaction",
    },
    byAll: {
      tex: "X_n",
      dimension: "rate",
      meaning: "maximum throughput if each node broadcasts its own clients' transactions",
    },
  },
  equations: [
    "byLeader = bandwidth / ((nodes - 1) * transactionSize * bitsPerByte)",
    "byAll = nodes * bandwidth / ((nodes - 1) * (transactionSize + digestSize) * bitsPerByte)",
  ],
});

/**
 * Messages, message delays, and log writes per transaction for each atomic commit protocol. The counts are
 * built up phase by phase, so they also cover aborts, read-only participants, and any number of acceptors.
 *
 * Sources: Gray and Lamport, "Consensus on Transaction Commit", TODS 31(1), 2006, Fig. 4, for 2PC and Paxos
 * Commit; Mohan, Lindsay, and Obermarck, TODS 11(4), 1986, §2 to 4, for presumed abort and presumed commit;
 * Skeen, SIGMOD 1981, for 3PC.
 */
import { defineModel } from "../../formula/model.ts";

export const COMMIT_VARIANTS = [
  "two-phase",
  "presumed-abort",
  "presumed-commit",
  "three-phase",
  "paxos",
  "faster-paxos",
] as const;
export type CommitVariant = (typeof COMMIT_VARIANTS)[number];

/**
 * A transaction with `n` participants, of which `no` vote no and `read` are read-only. `together` is true if
 * the coordinators run on participants' nodes.
 */
interface Transaction {
  readonly variant: CommitVariant;
  readonly n: number;
  readonly f: number;
  readonly together: boolean;
  /** True if the originating site coordinates the transaction without being a participant. */
  readonly apart: boolean;
  readonly no: number;
  readonly read: number;
}

const isPaxos = (variant: CommitVariant): boolean => variant === "paxos" || variant === "faster-paxos";
const isApart = (variant: CommitVariant, colocated: string, coordinator: string): boolean =>
  coordinator === "site" && colocated === "no" && !isPaxos(variant);
const isAcknowledged = ({ variant, no }: Transaction): boolean =>
  variant === "two-phase" || variant === (no > 0 ? "presumed-commit" : "presumed-abort");
/** Returns the number of participants that voted yes and need the outcome. */
const prepared = ({ n, no, read }: Transaction): number => n - no - read;

function messagesOf(t: Transaction): number {
  const { variant, n, f, together, apart, no } = t;
  // A participant on the coordinator's node exchanges no messages with the coordinator. This saves one
  // message per phase.
  const own = together ? 1 : 0;
  const begin = 1 - own;
  const notified = prepared(t) - own;
  if (isPaxos(variant)) {
    // Each participant sends its vote to F + 1 acceptors. The participant that initiates the commit sends one
    // message fewer, because its commit request to the leader also carries its vote.
    const votes = n * (f + 1) - (together ? f + 1 : 1);
    const outcome = variant === "paxos" ? f + notified : (f + 1) * (prepared(t) - own);
    return begin + (n - 1) + votes + outcome;
  }
  // The participant that initiates the commit normally prepares without being asked. In presumed commit,
  // however, the coordinator must log the participant list before anyone prepares, so the initiator also
  // needs a prepare request.
  const prepareRequests = apart || variant === "presumed-commit" ? n - own : n - 1;
  const thirdPhase = variant === "three-phase" && no === 0 ? 2 * (n - own) : 0;
  return (apart ? 0 : begin) + 2 * prepareRequests + thirdPhase + notified;
}

function delaysOf({ variant, f, together, apart, no }: Transaction): number {
  const more = variant === "three-phase" && no === 0 ? 2 : variant === "paxos" && f > 0 ? 1 : 0;
  return (together || apart ? 3 : 4) + more;
}

/** Counts the forced writes by participants and coordinators until the outcome is decided. */
function stableWritesOf(t: Transaction): number {
  const { variant, n, f, no } = t;
  const yes = prepared(t);
  if (isPaxos(variant)) return yes + f + 1;
  if (variant === "three-phase") return no > 0 ? yes : yes + n + 1;
  if (no === 0) return yes + (variant === "presumed-commit" ? 2 : 1);
  return variant === "presumed-abort" ? yes : yes + no + 1;
}

/**
 * Counts the forced log writes that happen after the decision. If the protocol requires acknowledgments, each
 * prepared participant must force the outcome to its log before it acknowledges.
 */
const forcedAfterwards = (t: Transaction): number => (isAcknowledged(t) ? prepared(t) : 0);

function lazyWritesOf(t: Transaction): number {
  // If the outcome is acknowledged, the only non-forced write is the coordinator's end record. Otherwise,
  // each participant logs the outcome with a non-forced write, because a participant that crashes can query
  // the coordinator again.
  return isAcknowledged(t) ? Math.min(1, prepared(t)) : prepared(t) + t.no;
}

function writeDelaysOf({ variant, no }: Transaction): number {
  if (no > 0) return variant === "presumed-abort" || variant === "three-phase" ? 1 : 2;
  return variant === "presumed-commit" || variant === "three-phase" ? 3 : 2;
}

const count = (tex: string, meaning: string, of: (transaction: Transaction) => number) => ({
  tex,
  arguments: ["choice", "one", "one", "choice", "one", "one", "choice"],
  result: "one",
  meaning,
  compute: (
    variant: CommitVariant,
    n: number,
    f: number,
    colocated: string,
    no: number,
    read: number,
    coordinator: string,
  ): number => {
    const apart = isApart(variant, colocated, coordinator);
    return of({ variant, n, f, together: colocated === "yes", apart, no, read });
  },
});

const whole = { dimension: "one", integer: true, max: 1e6 } as const;
/** Declares an integer input that defaults to 0. */
const optionalCount = (tex: string, meaning: string) => ({ ...whole, tex, min: 0, default: 0, meaning });
const result = (tex: string, meaning: string) => ({ tex, dimension: "one", meaning }) as const;

const ARGUMENTS = "(variant, participants, toleratedFaults, colocated, noVoters, readers, coordinator)";

/**
 * Counts the messages, message delays, and log writes of one transaction. The transaction aborts if
 * `noVoters` is positive, and commits otherwise.
 *
 * @example
 * models.commitCosts({ variant: "two-phase", participants: 5 }).messages; // => 14
 * models.commitCosts({ variant: "presumed-abort", participants: 5 }).forcedWrites; // => 11
 */
export const commitCosts = defineModel({
  id: "commitCosts",
  title: "Message and log costs of atomic commit (2PC, 3PC, Paxos Commit)",
  cites: ["Gray, Lamport 2006, Fig. 4", "Mohan, Lindsay, Obermarck 1986, §2 to 4", "Skeen 1981"],
  assumes: [
    "no node crashes, and no message is retransmitted",
    "unless a separate site coordinates, one participant initiates the commit and sends its yes vote with the commit request",
    "the coordinator waits for all votes, then sends the outcome only to participants that voted yes",
    "if colocated, the coordinator shares a node with the first participant, and the acceptors share nodes with participants that vote yes",
  ],
  inputs: {
    variant: {
      kind: "choice",
      choices: COMMIT_VARIANTS,
      default: "presumed-abort",
      tex: "\\mathit{variant}",
      meaning: "commit protocol",
    },
    participants: { ...whole, tex: "N", min: 2, meaning: "number of participants (resource managers)" },
    toleratedFaults: optionalCount(
      "F",
      "number of acceptor failures that Paxos Commit tolerates; the other commit protocols have a single coordinator",
    ),
    colocated: {
      kind: "choice",
      choices: ["no", "yes"],
      default: "no",
      tex: "\\mathit{colocated}",
      meaning: "whether the coordinator and acceptors run on participants' nodes",
    },
    coordinator: {
      kind: "choice",
      choices: ["one", "site"],
      default: "one",
      tex: "\\mathit{coordinator}",
      meaning:
        'which node coordinates: a dedicated coordinator, to which a participant sends the commit request ("one"), or the site where the transaction began ("site"); Paxos Commit ignores this input',
    },
    noVoters: optionalCount("n", "number of participants that vote no"),
    readers: optionalCount(
      "r",
      "number of participants that vote read-only; use 0 for three-phase commit and Paxos Commit",
    ),
  },
  outputs: {
    messages: result("M", "messages until every participant knows the outcome"),
    acknowledgements: result(
      "M_a",
      "acknowledgments of the outcome, which let the coordinator forget the transaction",
    ),
    messageDelays: result("D", "message delays until every participant knows the outcome"),
    stableWrites: result("W", "forced writes until the outcome is decided"),
    writeDelays: result(
      "D_w",
      "sequential forced writes until the outcome is decided, if all participants prepare in parallel; add one if the initiator prepares first",
    ),
    forcedWrites: result("W_f", "total forced writes, including the participants' outcome records"),
    lazyWrites: result("W_l", "non-forced log writes, which no message waits for"),
  },
  functions: {
    beginners: {
      tex: "b",
      arguments: ["choice", "choice", "choice"],
      result: "one",
      meaning: "1 if a participant initiates the commit and therefore votes yes, otherwise 0",
      compute: (variant: CommitVariant, colocated: string, coordinator: string): number =>
        isApart(variant, colocated, coordinator) ? 0 : 1,
    },
    messagesOf: count("M", "number of messages, summed over the protocol's phases", messagesOf),
    acknowledgementsOf: count(
      "M_a",
      "number of acknowledgments: one per participant that received the outcome, if the commit protocol requires acknowledgments",
      (t) => (isAcknowledged(t) ? prepared(t) - (t.together ? 1 : 0) : 0),
    ),
    delaysOf: count(
      "D",
      "number of message delays: one each for the begin, prepare, vote, and outcome messages, plus any extra phases of the chosen commit protocol",
      delaysOf,
    ),
    stableWritesOf: count("W", "forced writes of prepare records and of the decision", stableWritesOf),
    writeDelaysOf: count("D_w", "forced writes on the critical path", writeDelaysOf),
    forcedAfterwards: count(
      "W_p",
      "number of forced writes with which participants log the outcome before acknowledging it",
      forcedAfterwards,
    ),
    lazyWritesOf: count("W_l", "log writes that may safely be lost in a crash", lazyWritesOf),
  },
  equations: [
    `messages = messagesOf${ARGUMENTS}`,
    `acknowledgements = acknowledgementsOf${ARGUMENTS}`,
    `messageDelays = delaysOf${ARGUMENTS}`,
    `stableWrites = stableWritesOf${ARGUMENTS}`,
    `writeDelays = writeDelaysOf${ARGUMENTS}`,
    `forcedWrites = stableWrites + forcedAfterwards${ARGUMENTS}`,
    `lazyWrites = lazyWritesOf${ARGUMENTS}`,
  ],
  requires: ["noVoters + readers <= participants - beginners(variant, colocated, coordinator)"],
});

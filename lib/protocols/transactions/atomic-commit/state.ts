/** Settings, messages, log records, and node state for atomic commit. */

import { IdSet } from "../../../core/collections/id-set.ts";
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import type { Group } from "../../parts/calls.ts";
import { nodeCountSetting, timeoutSetting } from "../../setting-shapes.ts";
import type { CommitRules } from "./rules.ts";

const probabilitySetting = (meaning: string) =>
  ({ dimension: "one", min: 0, max: 1, default: 0, meaning }) as const;

export const parameters = {
  variant: {
    kind: "choice",
    choices: ["two-phase", "presumed-abort", "presumed-commit", "three-phase", "paxos", "faster-paxos"],
    default: "presumed-abort",
    meaning: "commit protocol to run",
    source:
      "Mohan, Lindsay & Obermarck, TODS 1986 (the first three); Skeen, SIGMOD 1981; Gray & Lamport, TODS 2006 (the last two)",
  },
  coordinator: {
    kind: "choice",
    choices: ["site", "one"],
    default: "site",
    meaning:
      "node that coordinates a transaction: the node that received it (site) or a single fixed node (one); Paxos Commit always uses fixed acceptors",
    source: "Mohan, Lindsay & Obermarck, TODS 1986, §1",
  },
  participants: nodeCountSetting(
    "number of participants per transaction. The participants are consecutive nodes. They start at the coordinating site, or at node 0 if the coordinator is fixed. 0 means all nodes except dedicated coordinators and acceptors",
    "automatic",
  ),
  toleratedFaults: {
    ...nodeCountSetting(
      "number of acceptor failures F that Paxos Commit tolerates, using 2F + 1 acceptors",
      0,
    ),
    tex: "F",
  },
  colocated: {
    kind: "boolean",
    default: false,
    meaning: "whether the coordinator or acceptors run on participant nodes instead of separate nodes",
  },
  noVotes: {
    ...probabilitySetting("probability that a participant votes no"),
  },
  readOnly: probabilitySetting(
    "probability that a participant votes read-only, logs nothing, and skips the second phase; the node that the client contacted never votes read-only",
  ),
  cooperative: {
    kind: "boolean",
    default: true,
    meaning: "whether an in-doubt participant also queries the other participants (cooperative termination)",
    source: "Bernstein, Hadzilacos & Goodman, Concurrency Control and Recovery, 1987, §7.4",
  },
  rpcTimeout: timeoutSetting(
    "interval between timeout checks, which resend unanswered messages and detect blocked participants; if 0, the interval is derived from the longest round trip and the disk write time",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;
export type Variant = Settings["variant"];

/** Identifies a transaction by the ID of the client's operation. */
interface OfTransaction {
  readonly transaction: number;
}

export type Vote = "yes" | "no" | "read";

/** An acceptor's state for one transaction: the votes of ballot 0, or the outcome of a later ballot. */
export interface Ballot {
  /** Highest ballot promised. The acceptor rejects lower ballots. */
  promised: number;
  /** The ballot in which `outcome` was accepted, or 0 if there are only votes. */
  accepted: number;
  outcome: boolean | null;
  /** Votes by participant. */
  votes: ReadonlyMap<number, Vote>;
}

export type CommitMessage =
  /**
   * Requests a commit (BeginCommit in Gray and Lamport). If `prepared` is true, the message also serves as
   * the sender's yes vote.
   */
  | (OfTransaction & {
      readonly kind: "begin";
      readonly operation: Operation;
      readonly prepared: boolean;
      readonly incarnation: number;
    })
  | (OfTransaction & { readonly kind: "prepare"; readonly operation: Operation; readonly leader: NodeId })
  /**
   * A participant's vote. A yes vote that arrives late also acts as an inquiry about the outcome. In Paxos
   * Commit, a vote is phase 2a of ballot 0.
   */
  | (OfTransaction & { readonly kind: "vote"; readonly vote: Vote; readonly leader: NodeId })
  /** `secondHand` is set if the sender is another participant rather than the coordinator. */
  | (OfTransaction & { readonly kind: "decision"; readonly commits: boolean; readonly secondHand?: true })
  | (OfTransaction & { readonly kind: "ack" })
  /**
   * Announces that the coordinator has restarted. The coordinator rejects `begin` messages meant for its
   * earlier incarnations.
   */
  | { readonly kind: "recovered"; readonly incarnation: number }
  /** Sent by a node to itself, and delivered once the outcome that it decided is durable. */
  | (OfTransaction & { readonly kind: "settledAlone"; readonly commits: boolean })
  /** An in-doubt participant's query for the outcome, sent to the coordinator (`leader`) or to a peer. */
  | (OfTransaction & { readonly kind: "inquire"; readonly leader: NodeId })
  // Three-phase commit and its termination protocol.
  | (OfTransaction & { readonly kind: "preCommit" })
  | (OfTransaction & { readonly kind: "preCommitted" })
  | (OfTransaction & { readonly kind: "askState" })
  | (OfTransaction & {
      readonly kind: "state";
      readonly state: ParticipantState;
      readonly recovered: boolean;
    })
  // Paxos Commit.
  | (OfTransaction & { readonly kind: "phase1a"; readonly ballot: number })
  | (OfTransaction & { readonly kind: "phase1b"; readonly ballot: number; readonly found: Ballot })
  | (OfTransaction & { readonly kind: "phase2a"; readonly ballot: number; readonly commits: boolean })
  | (OfTransaction & { readonly kind: "phase2b"; readonly ballot: number; readonly commits: boolean });

/** The message type with the given `kind`. */
export type MessageOf<Kind extends CommitMessage["kind"]> = Extract<CommitMessage, { kind: Kind }>;

export type Ctx = Context<Settings, CommitMessage, CommitRules>;

/** A transaction's state at a participant. */
export type ParticipantState = "begun" | "prepared" | "preCommitted" | "committed" | "aborted";

/** A log record. In a coordinator's records, `to` lists the participants that must learn the outcome. */
export type LogRecord = OfTransaction &
  (
    | { readonly what: "prepared" | "preCommitted"; readonly leader: NodeId }
    | { readonly what: "committed" | "aborted" | "end" }
    | { readonly what: "collecting" | "committing" | "aborting"; readonly to: readonly NodeId[] }
    | { readonly what: "ballot"; readonly ballot: Ballot }
    /** In this record, `transaction` holds the coordinator's incarnation number. */
    | { readonly what: "incarnation" }
  );

/** One disk write: a forced record, preceded by any buffered records. */
export interface ForcedWrite {
  readonly records: readonly LogRecord[];
}

/** The logged state of a transaction with a yes vote and no outcome yet. */
export interface PreparedEntry {
  readonly status: "prepared" | "preCommitted";
  /** The transaction's coordinator. */
  readonly leader: NodeId;
}

/** The state obtained by replaying a node's log. */
export interface Log {
  incarnation: number;
  readonly inDoubt: Map<number, PreparedEntry>;
  readonly committed: IdSet;
  readonly aborted: IdSet;
  /** Transactions that this node coordinates and that have no end record yet. */
  readonly open: Map<number, { readonly commits: boolean; readonly to: readonly NodeId[] }>;
  /** Transactions that this node committed as coordinator. */
  readonly decided: IdSet;
  readonly ballots: Map<number, Ballot>;
}

export const emptyLog = (): Log => ({
  incarnation: 0,
  inDoubt: new Map(),
  committed: new IdSet(),
  aborted: new IdSet(),
  open: new Map(),
  decided: new IdSet(),
  ballots: new Map(),
});

/** Applies a record to a log, either the in-memory copy or the one on disk. */
export function applyRecord(log: Log, record: LogRecord): void {
  const { transaction } = record;
  if ("ballot" in record) log.ballots.set(transaction, record.ballot);
  else if ("to" in record) {
    if (record.what === "committing") log.decided.add(transaction);
    if (record.to.length === 0) log.open.delete(transaction);
    else log.open.set(transaction, { commits: record.what === "committing", to: record.to });
  } else if (record.what === "incarnation") log.incarnation = transaction;
  else if (record.what === "end") log.open.delete(transaction);
  else if (record.what === "committed" || record.what === "aborted") {
    log.inDoubt.delete(transaction);
    log[record.what].add(transaction);
  } else if ("leader" in record) log.inDoubt.set(transaction, { status: record.what, leader: record.leader });
}

/** A transaction whose outcome this participant does not know yet. */
export interface Doubt {
  status: "begun" | "prepared" | "preCommitted";
  readonly leader: NodeId;
  /** Local time of the vote, in seconds. */
  since: number;
  /** Number of periodic timeout checks since the vote. The `asked` field counts the inquiries sent. */
  checks: number;
  asked: number;
  /** True if the transaction was restored from the log after a crash. */
  readonly recovered: boolean;
  /** States reported by peers during 3PC termination. Null if no query is in progress. */
  states: Map<NodeId, MessageOf<"state">> | null;
}

/** The coordinator's state for an unfinished transaction. */
export interface Round {
  readonly operation: Operation | null;
  phase: "voting" | "preparing to commit" | "telling";
  readonly votes: Map<NodeId, Vote>;
  /** Participants that have not yet acknowledged the precommit or the decision. */
  readonly waiting: Set<NodeId>;
  commits: boolean;
  checks: number;
}

/** The replies to a ballot that this node started, or to ballot 0. */
export interface BallotTally {
  ballot: number;
  readonly promises: Map<NodeId, Ballot>;
  readonly accepted: Set<NodeId>;
  /** Participants that have inquired during this ballot. A repeat inquiry starts a new ballot. */
  readonly inquirers: Set<NodeId>;
}

/** A node's state. A node can be a participant, a coordinator or acceptor, or both. */
export interface CommitNode {
  readonly log: Log;
  /** Records that are buffered until the next forced write. A crash loses them. */
  tail: LogRecord[];
  isTimerArmed: boolean;
  // Participant state.
  readonly coordinators: Group;
  incarnation: number;
  readonly clients: Map<number, Operation>;
  readonly doubts: Map<number, Doubt>;
  /** Number of commit decisions received for transactions that were not prepared here. Must stay 0. */
  unprepared: number;
  // Coordinator state.
  /** Transactions begun or inquired about since boot. A delayed `begin` for one of them is ignored. */
  readonly seen: IdSet;
  readonly rounds: Map<number, Round>;
  leads: boolean;
  // Acceptor state.
  readonly counts: Map<number, BallotTally>;
  readonly outcomes: Map<number, boolean>;
  /** Ballot state shared by all transactions in which every participant voted yes. */
  allYes: Ballot | null;
  // Counters for metrics and `sometimes` conditions.
  committed: number;
  refused: number;
  resolved: number;
  secondsInDoubt: number;
  blocked: number;
  secondsBlocked: number;
  forcedWrites: number;
  lazyWrites: number;
  readVotes: number;
  terminated: number;
}

export const isPaxos = ({ variant }: Pick<Settings, "variant">): boolean =>
  variant === "paxos" || variant === "faster-paxos";

/** Returns whether each transaction is coordinated by the node that received it. */
export const isBySite = ({ coordinator }: Pick<Settings, "coordinator">): boolean => coordinator === "site";

/** Returns whether the node that receives a transaction coordinates it without being a participant. */
export const isSeparateSite = (settings: Settings): boolean => isBySite(settings) && !settings.colocated;

/** Returns the participants of a transaction that `leader` coordinates. */
export function participantsOf(
  leader: NodeId,
  { settings, nodes }: Pick<Ctx, "settings" | "nodes">,
): NodeId[] {
  const first = isBySite(settings) ? leader + (settings.colocated ? 0 : 1) : 0;
  return Array.from({ length: settings.participants }, (_, i) => (first + i) % nodes);
}

/** Returns the single coordinator or, in Paxos Commit, the acceptors. */
export function coordinatorsOf({ participants, toleratedFaults, colocated }: Settings): NodeId[] {
  const first = colocated ? 0 : participants;
  return Array.from({ length: 2 * toleratedFaults + 1 }, (_, i) => first + i);
}

/**
 * Appends a record to the log. If `forced` is true, messages sent afterward are held until this record and
 * all earlier records are durable.
 */
export function write(node: CommitNode, record: LogRecord, forced: boolean, ctx: Ctx): void {
  applyRecord(node.log, record);
  node.tail.push(record);
  if (!forced) {
    node.lazyWrites++;
    return;
  }
  if (record.what !== "incarnation") node.forcedWrites++;
  ctx.persist({ records: node.tail } satisfies ForcedWrite);
  node.tail = [];
}

/** Starts the timeout timer unless it is already running. */
export function armTimeoutCheck(node: CommitNode, ctx: Ctx): void {
  if (node.isTimerArmed) return;
  node.isTimerArmed = true;
  ctx.setTimer("unanswered", ctx.settings.rpcTimeout, "adaptive");
}

/** Resolves the defaults that depend on the system. */
export function derive(settings: Settings, { nodes, longestRtt, write }: SystemFacts): Settings {
  const others = settings.colocated ? 0 : 2 * settings.toleratedFaults + 1;
  return {
    ...settings,
    coordinator: isPaxos(settings) ? "one" : settings.coordinator,
    // `cooperative` has no effect in Paxos Commit, where acceptors know the outcome, or in 3PC, which always
    // queries the peers.
    cooperative: settings.cooperative || isPaxos(settings) || settings.variant === "three-phase",
    participants: settings.participants || Math.max(0, nodes - others),
    rpcTimeout: settings.rpcTimeout || Math.max(0.1, 5 * longestRtt + 10 * write),
  };
}

export function check(settings: Settings, nodes: number): void {
  const { variant, participants, toleratedFaults, colocated, readOnly } = settings;
  const refuse = (what: string): never => {
    throw new DomainError(`atomic-commit: ${what}`);
  };
  if (toleratedFaults > 0 && !isPaxos(settings))
    refuse(
      `toleratedFaults must be 0 with ${variant}, which has a single coordinator, got ${toleratedFaults}`,
    );
  if (readOnly > 0 && (isPaxos(settings) || variant === "three-phase"))
    refuse(`readOnly must be 0 with ${variant}, which has no read-only vote, got ${readOnly}`);
  const acceptors = 2 * toleratedFaults + 1;
  const others = colocated ? 0 : acceptors;
  if (nodes < 2 + others)
    refuse(`nodes must be >= ${2 + others} (2 participants plus ${others} to coordinate), got ${nodes}`);
  if (participants < 2) refuse(`participants must be >= 2, got ${participants}`);
  if (participants + others > nodes)
    refuse(`participants must be <= ${nodes - others} with ${nodes} nodes, got ${participants}`);
  if (colocated && acceptors > participants)
    refuse(
      `toleratedFaults must be <= ${(participants - 1) >> 1} when the acceptors run on ${participants} participants, got ${toleratedFaults}`,
    );
}

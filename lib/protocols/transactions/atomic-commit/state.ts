/** Atomic commit among plain participants: its settings, what is sent, written and kept. */
import { DomainError } from "../../../core/errors.ts";
import { IdSet } from "../../../core/id-set.ts";
import type { ValuesOf } from "../../../core/parameters.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import type { Group } from "../../parts/calls.ts";
import { countSetting, timeSetting } from "../../setting-shapes.ts";
import type { CommitRules } from "./rules.ts";

const share = (meaning: string) => ({ dimension: "one", min: 0, max: 1, default: 0, meaning }) as const;

export const parameters = {
  variant: {
    kind: "choice",
    choices: ["two-phase", "presumed-abort", "presumed-commit", "three-phase", "paxos", "faster-paxos"],
    default: "presumed-abort",
    meaning: "the protocol by which the participants commit",
    source:
      "Mohan, Lindsay & Obermarck, TODS 1986 (the first three); Skeen, SIGMOD 1981; Gray & Lamport, TODS 2006 (the last two)",
  },
  coordinator: {
    kind: "choice",
    choices: ["site", "one"],
    default: "site",
    meaning:
      "who coordinates a transaction: the site where it began, or one node for all of them; acceptors of Paxos Commit are always the same",
    source: "Mohan, Lindsay & Obermarck, TODS 1986, §1",
  },
  participants: countSetting(
    "nodes that a transaction writes to: the next ones after its site, or else the first ones; 0 is all but the coordinator, or the acceptors",
    0,
  ),
  toleratedFaults: {
    ...countSetting("acceptors that may be down while Paxos Commit continues; there are 2F + 1", 0),
    tex: "F",
  },
  colocated: {
    kind: "boolean",
    default: false,
    meaning:
      "whether the coordinator, or the acceptors, are participants as well: the site where it began, or else the first nodes",
  },
  noVotes: {
    ...share("probability that a participant cannot commit its part of a transaction, and votes no"),
  },
  readOnly: share(
    "probability that a participant, except the contacted node, has only read: it says so in its vote, writes nothing and gets no further messages",
  ),
  cooperative: {
    kind: "boolean",
    default: true,
    meaning: "whether a participant in doubt also asks the other participants",
    source: "Bernstein, Hadzilacos & Goodman, Concurrency Control and Recovery, 1987, §7.4",
  },
  patience: timeSetting(
    "time without an answer after which a request is sent again, and a participant counts as blocked; 0 follows the longest round trip and the disk",
    0,
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;
export type Variant = Settings["variant"];

/** Of one transaction, by the id of the client's operation. */
interface OfTransaction {
  readonly transaction: number;
}

export type Vote = "yes" | "no" | "read";

/** What an acceptor holds of a transaction: the votes of ballot 0, or what a later ballot had it accept. */
export interface Ballot {
  /** No lower ballot is accepted any more. */
  promised: number;
  /** The ballot in which `outcome` was accepted; 0 while there are only votes. */
  accepted: number;
  outcome: boolean | null;
  /** By participant. */
  votes: ReadonlyMap<number, Vote>;
}

export type CommitMessage =
  /** A participant wants to commit (BeginCommit); mostly it is prepared, and this is its vote as well. */
  | (OfTransaction & {
      readonly kind: "begin";
      readonly operation: Operation;
      readonly prepared: boolean;
      readonly incarnation: number;
    })
  | (OfTransaction & { readonly kind: "prepare"; readonly operation: Operation; readonly leader: NodeId })
  /** Repeated, it asks for the decision. To acceptors it is phase 2a of ballot 0. */
  | (OfTransaction & { readonly kind: "vote"; readonly vote: Vote; readonly leader: NodeId })
  /** `secondHand`: from another participant, and not from who coordinates it. */
  | (OfTransaction & { readonly kind: "decision"; readonly commits: boolean; readonly secondHand?: true })
  | (OfTransaction & { readonly kind: "ack" })
  /** The coordinator has crashed since: what was begun before is not begun any more. */
  | { readonly kind: "recovered"; readonly incarnation: number }
  /** To itself: an outcome that it has decided is durable. */
  | (OfTransaction & { readonly kind: "settledAlone"; readonly commits: boolean })
  /** A participant in doubt asks the coordinator, its leader, or another participant. */
  | (OfTransaction & { readonly kind: "inquire"; readonly leader: NodeId })
  // Three-phase commit, and its termination protocol.
  | (OfTransaction & { readonly kind: "preCommit" })
  | (OfTransaction & { readonly kind: "preCommitted" })
  | (OfTransaction & { readonly kind: "askState" })
  | (OfTransaction & { readonly kind: "state"; readonly state: Standing; readonly recovered: boolean })
  // Paxos Commit: its names for messages are Paxos's.
  | (OfTransaction & { readonly kind: "phase1a"; readonly ballot: number })
  | (OfTransaction & { readonly kind: "phase1b"; readonly ballot: number; readonly found: Ballot })
  | (OfTransaction & { readonly kind: "phase2a"; readonly ballot: number; readonly commits: boolean })
  | (OfTransaction & { readonly kind: "phase2b"; readonly ballot: number; readonly commits: boolean });

/** What a message of some kind says. */
export type Said<Kind extends CommitMessage["kind"]> = Extract<CommitMessage, { kind: Kind }>;

export type Ctx = Context<Settings, CommitMessage, CommitRules>;

/** Where a participant is with a transaction. */
export type Standing = "begun" | "prepared" | "preCommitted" | "committed" | "aborted";

/** What a log is told. A coordinator's `collecting`, `committing` and `aborting` name the participants that must hear the outcome. */
export type LogRecord = OfTransaction &
  (
    | { readonly what: "prepared" | "preCommitted"; readonly leader: NodeId }
    | { readonly what: "committed" | "aborted" | "end" }
    | { readonly what: "collecting" | "committing" | "aborting"; readonly to: readonly NodeId[] }
    | { readonly what: "ballot"; readonly ballot: Ballot }
    /** The transaction's number is the coordinator's incarnation. */
    | { readonly what: "incarnation" }
  );

/** Records that reach the disk together: one that is forced, and before it those that were not. */
export interface Forced {
  readonly records: readonly LogRecord[];
}

/** What a log says of a vote of yes without an outcome. */
export interface Promised {
  readonly standing: "prepared" | "preCommitted";
  /** The node that coordinates it. */
  readonly leader: NodeId;
}

/** What a log comes to. */
export interface Log {
  incarnation: number;
  readonly inDoubt: Map<number, Promised>;
  readonly committed: IdSet;
  readonly aborted: IdSet;
  /** The coordinator's, of transactions that have not ended. */
  readonly open: Map<number, { readonly commits: boolean; readonly to: readonly NodeId[] }>;
  /** Transactions that this node has coordinated and committed. */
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

/** Takes a record in; also what a node does to what it knows when it writes one. */
export function enter(log: Log, record: LogRecord): void {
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
  } else if ("leader" in record)
    log.inDoubt.set(transaction, { standing: record.what, leader: record.leader });
}

/** A participant's transaction without an outcome. */
export interface Doubt {
  standing: "begun" | "prepared" | "preCommitted";
  readonly leader: NodeId;
  /** When the vote was cast, by the own clock. */
  since: number;
  /** Looks since then, and how often it has asked for the outcome. */
  looks: number;
  asked: number;
  /** It was found in the log after a crash. */
  readonly recovered: boolean;
  /** What others have said of theirs, since they were asked: three-phase commit's termination. */
  states: Map<NodeId, Said<"state">> | null;
}

/** A coordinator's transaction that has not ended. */
export interface Round {
  readonly operation: Operation | null;
  phase: "voting" | "preparing to commit" | "telling";
  readonly votes: Map<NodeId, Vote>;
  /** Whose answer is awaited in a later phase. */
  readonly waiting: Set<NodeId>;
  commits: boolean;
  looks: number;
}

/** A ballot that this node has begun, or ballot 0, whose outcome it counts. */
export interface Count {
  ballot: number;
  readonly promises: Map<NodeId, Ballot>;
  readonly accepted: Set<NodeId>;
  /** Who has asked since it began: asked by one of them again it has failed. */
  readonly askers: Set<NodeId>;
}

/** A node: a participant, a coordinator or acceptor, or both. */
export interface CommitNode {
  readonly log: Log;
  /** Written, and not forced yet: a crash loses it. */
  tail: LogRecord[];
  isWatching: boolean;
  // ---- a participant's
  readonly coordinators: Group;
  incarnation: number;
  readonly clients: Map<number, Operation>;
  readonly doubts: Map<number, Doubt>;
  /** Commits it was told of without being prepared for them. */
  unprepared: number;
  // ---- a coordinator's
  /** Begun or answered for since it started: a late `begin` begins nothing again. */
  readonly seen: IdSet;
  readonly rounds: Map<number, Round>;
  leads: boolean;
  // ---- an acceptor's
  readonly counts: Map<number, Count>;
  readonly outcomes: Map<number, boolean>;
  /** What it holds of a transaction that everybody has voted yes on. */
  allYes: Ballot | null;
  // What has happened, for measures and `sometimes`.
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

/** Whether each transaction is coordinated by the site where it began. */
export const isBySite = ({ coordinator }: Pick<Settings, "coordinator">): boolean => coordinator === "site";

/** Whether that site is no participant: it answers its client when it has decided. */
export const isApart = (settings: Settings): boolean => isBySite(settings) && !settings.colocated;

/** The participants of a transaction that `leader` coordinates. */
export function participantsOf(
  leader: NodeId,
  { settings, nodes }: Pick<Ctx, "settings" | "nodes">,
): NodeId[] {
  const first = isBySite(settings) ? leader + (settings.colocated ? 0 : 1) : 0;
  return Array.from({ length: settings.participants }, (_, i) => (first + i) % nodes);
}

/** The one coordinator, or the acceptors. */
export function coordinatorsOf({ participants, toleratedFaults, colocated }: Settings): NodeId[] {
  const first = colocated ? 0 : participants;
  return Array.from({ length: 2 * toleratedFaults + 1 }, (_, i) => first + i);
}

/** Writes a record; forced, what is sent afterwards waits until it is durable, with all that was written before. */
export function write(node: CommitNode, record: LogRecord, forced: boolean, ctx: Ctx): void {
  enter(node.log, record);
  node.tail.push(record);
  if (!forced) {
    node.lazyWrites++;
    return;
  }
  if (record.what !== "incarnation") node.forcedWrites++;
  ctx.persist({ records: node.tail } satisfies Forced);
  node.tail = [];
}

/** Sees to it that what is open is looked after. */
export function watch(node: CommitNode, ctx: Ctx): void {
  if (node.isWatching) return;
  node.isWatching = true;
  ctx.setTimer("unanswered", ctx.settings.patience, "adaptive");
}

/** Fills what follows from the system. */
export function derive(settings: Settings, { nodes, longestRtt, write }: SystemFacts): Settings {
  const others = settings.colocated ? 0 : 2 * settings.toleratedFaults + 1;
  return {
    ...settings,
    coordinator: isPaxos(settings) ? "one" : settings.coordinator,
    // Acceptors can tell whatever a participant could, and three-phase commit asks the others anyway.
    cooperative: settings.cooperative || isPaxos(settings) || settings.variant === "three-phase",
    participants: settings.participants || Math.max(0, nodes - others),
    patience: settings.patience || Math.max(0.1, 5 * longestRtt + 10 * write),
  };
}

export function check(settings: Settings, nodes: number): void {
  const { variant, participants, toleratedFaults, colocated, readOnly } = settings;
  const refuse = (what: string): never => {
    throw new DomainError(`atomic-commit: ${what}`);
  };
  if (toleratedFaults > 0 && !isPaxos(settings))
    refuse(
      `toleratedFaults must be 0 with ${variant}, whose coordinator is one node, got ${toleratedFaults}`,
    );
  if (readOnly > 0 && (isPaxos(settings) || variant === "three-phase"))
    refuse(`readOnly must be 0 with ${variant}, which has no such vote, got ${readOnly}`);
  const acceptors = 2 * toleratedFaults + 1;
  const others = colocated ? 0 : acceptors;
  if (nodes < 2 + others)
    refuse(`nodes must be >= ${2 + others}, 2 participants and ${others} others, got ${nodes}`);
  if (participants < 2)
    refuse(`participants must be >= 2, next to ${others} other nodes, got ${participants}`);
  if (participants + others > nodes)
    refuse(`participants must be <= ${nodes - others} of ${nodes} nodes, got ${participants}`);
  if (colocated && acceptors > participants)
    refuse(
      `toleratedFaults must be <= ${(participants - 1) >> 1} on ${participants} participants, got ${toleratedFaults}`,
    );
}

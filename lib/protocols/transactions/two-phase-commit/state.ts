/** Two-phase commit: its settings, what is sent and kept, and the rules that atomicity rests on. */
import { DomainError } from "../../../core/errors.ts";
import { IdSet } from "../../../core/id-set.ts";
import type { ValuesOf } from "../../../core/parameters.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting, heartbeatIntervalSetting } from "../../consensus/settings.ts";
import { lotsOf } from "../../lots.ts";
import type { Calls, Group } from "../../parts/calls.ts";
import { LOGS, logOf, logSetting } from "../../parts/logs.ts";
import type { PartAnswer } from "../../parts/part.ts";
import type { Holder } from "../../parts/with-parts.ts";
import { countSetting, timeSetting } from "../../setting-shapes.ts";

export const parameters = {
  coordinator: {
    kind: "choice",
    choices: ["site", "one"],
    default: "site",
    meaning:
      "who coordinates a transaction: the node that its client asks, or the last node for all of them; the last node holds no data",
    source: "Mohan, Lindsay & Obermarck, TODS 11(4), 1986, §1",
  },
  participants: countSetting(
    "groups that a transaction writes to: that of its key, and others drawn evenly; 0 is all that there are nodes for, next to the last one",
    0,
  ),
  replicas: countSetting("nodes of each participant; 1 is not replicated", 1, 1),
  log: { ...logSetting, meaning: "the protocol by which a participant's nodes keep their log" },
  noVotes: {
    dimension: "one",
    min: 0,
    max: 1,
    default: 0,
    meaning: "probability that a participant cannot commit its part of a transaction, and votes no",
  },
  patience: timeSetting(
    "time without an answer after which a request is sent again, and a participant counts as blocked; 0 follows the longest round trip and the disk",
    0,
  ),
  heartbeatInterval: heartbeatIntervalSetting,
  electionTimeoutMin: timeSetting("shortest election timeout of the logs; 0 is their own choice", 0),
  electionTimeoutMax: timeSetting("longest election timeout of the logs; 0 is twice the shortest", 0),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Of one transaction, by the id of the client's operation. */
interface OfTransaction {
  readonly transaction: number;
}

export type TwoPhaseMessage =
  | PartAnswer
  /** To the one coordinator: a participant wants to commit, and is prepared itself (Gray and Lamport 2006, §3). */
  | (OfTransaction & {
      readonly kind: "beginCommit";
      readonly participant: number;
      readonly operation: Operation;
    })
  | (OfTransaction & { readonly kind: "askVote"; readonly operation: Operation })
  | (OfTransaction & { readonly kind: "castVote"; readonly participant: number; readonly commits: boolean })
  | (OfTransaction & { readonly kind: "decision"; readonly commits: boolean })
  /** The coordinator is back from a crash, and may be asked again. */
  | { readonly kind: "recovered" }
  /** The participant's log has the decision. */
  | (OfTransaction & { readonly kind: "done"; readonly participant: number })
  /** Whoever was asked does not lead its participant; `leader` may. */
  | (OfTransaction & {
      readonly kind: "elsewhere";
      readonly participant: number;
      readonly leader: NodeId | null;
    });

export type Ctx = Context<Settings, TwoPhaseMessage, TwoPhaseRules>;

/** What a message of some kind says. */
export type Said<Kind extends TwoPhaseMessage["kind"]> = Extract<TwoPhaseMessage, { kind: Kind }>;

/** What the coordinator has decided for some participants. */
export interface Decision {
  readonly commits: boolean;
  readonly participants: readonly number[];
}

/** What it writes: a decision, and which earlier ones every participant has logged since. */
export interface DecisionRecord extends OfTransaction, Decision {
  readonly finished: readonly number[];
}

/** What the coordinator knows of the past. */
export interface Decisions {
  readonly committed: IdSet;
  readonly aborted: IdSet;
  /** Those that not every participant is known to have logged. */
  readonly unfinished: Map<number, Decision>;
}

export const noDecisions = (): Decisions => ({
  committed: new IdSet(),
  aborted: new IdSet(),
  unfinished: new Map(),
});

/** Takes in what the coordinator has written. */
export function remember(decisions: Decisions, record: DecisionRecord): void {
  (record.commits ? decisions.committed : decisions.aborted).add(record.transaction);
  decisions.unfinished.set(record.transaction, record);
  for (const old of record.finished) decisions.unfinished.delete(old);
}

/** A participant's node, a coordinator, or both; the last node has no log. */
export interface TwoPhaseNode extends Holder {
  readonly calls: Calls<TwoPhaseMessage>;
  // ---- the coordinator's
  /** By undecided transaction: whose votes it takes, and who has voted yes. */
  readonly votes: Map<number, { readonly participants: readonly number[]; readonly yes: Set<number> }>;
  readonly decisions: Decisions;
  /** By unfinished transaction: the participants that have not logged its decision. */
  readonly unlogged: Map<number, Set<number>>;
  /** Finished since the last record. */
  finished: number[];
  readonly groups: readonly Group[];
  /** Clients whose transactions this node coordinates, where the site does. */
  readonly begun: Map<number, Operation>;
  leads: boolean;
  // ---- a participant's
  /** By transaction, where sites coordinate: the node that asked for the vote, until the decision is logged. */
  readonly coordinators: Map<number, NodeId>;
  /** Transactions that clients have asked this node for. */
  readonly clients: Map<number, Operation>;
  /** Votes of yes whose decision is not logged yet, by transaction: when they were cast. */
  readonly prepared: Map<number, number>;
  // What has happened, for measures and `sometimes`.
  committed: number;
  aborted: number;
  resolved: number;
  blocked: number;
  secondsBlocked: number;
  recalled: number;
}

/** Whether each transaction is coordinated by the site where it began. */
export const isBySite = ({ coordinator }: Pick<Settings, "coordinator">): boolean => coordinator === "site";

/** The node that coordinates a transaction; null if a participant does not know it, or has logged the decision since. */
export const coordinatorOf = (
  { coordinators }: TwoPhaseNode,
  transaction: number,
  { nodes, settings }: Ctx,
): NodeId | null => (isBySite(settings) ? (coordinators.get(transaction) ?? null) : nodes - 1);

/** A question to a participant about a transaction: the decision takes the place of the vote. */
export const ticketOf = (transaction: number, participant: number, { nodes, settings }: Ctx): number =>
  transaction * groupsIn(nodes, settings) + participant;

/** A participant's question to the coordinator: a node may be both. */
export const voteTicket = (transaction: number): number => -1 - transaction;

/** What atomicity rests on. */
export interface TwoPhaseRules {
  /** The decision once the votes allow one, null before: yes by all, or one no. */
  decide(yes: number, no: number, participants: number): boolean | null;
  /** What outlives the coordinator's crash. */
  remember(decisions: Decisions, record: DecisionRecord): void;
  /** Whether a participant may vote yes: `logged` once its log holds all that it needs to commit. */
  mayVoteYes(logged: boolean): boolean;
}

export const twoPhaseRules: TwoPhaseRules = {
  decide: (yes, no, participants) => (no > 0 ? false : yes === participants ? true : null),
  remember,
  mayVoteYes: (logged) => logged,
};

/** Participants stand one after the other, and behind them the coordinator. */
export const groupsIn = (nodes: number, { replicas }: Pick<Settings, "replicas">): number =>
  Math.floor((nodes - 1) / replicas);

/** The nodes of a participant. */
export const membersOf = ({ replicas }: Settings, participant: number): NodeId[] =>
  Array.from({ length: replicas }, (_, i) => participant * replicas + i);

/** Whom a transaction writes to: the same whoever asks, and however often. */
export function participantsOf({ id, key }: Operation, ctx: Ctx): readonly number[] {
  const { nodes, settings } = ctx;
  const groups = groupsIn(nodes, settings);
  if (settings.participants === groups) return Array.from({ length: groups }, (_, group) => group);
  const chosen = new Set([key % groups]);
  const lots = lotsOf(ctx, id * groups + (key % groups));
  lots.uniform(); // tells whether that one can commit
  while (chosen.size < settings.participants) chosen.add(lots.integer(groups));
  return [...chosen];
}

/** Fills what follows from the system. */
export function derive(settings: Settings, facts: SystemFacts): Settings {
  const { heartbeatInterval, electionTimeoutMin, electionTimeoutMax } = logOf(LOGS, settings, facts).settings;
  return {
    ...settings,
    ...({ heartbeatInterval, electionTimeoutMin, electionTimeoutMax } as Partial<Settings>),
    participants: settings.participants || groupsIn(facts.nodes, settings),
    patience: settings.patience || Math.max(0.1, 5 * facts.longestRtt + 10 * facts.write),
  };
}

export function check({ participants, replicas }: Settings, nodes: number): void {
  const refuse = (what: string): never => {
    throw new DomainError(`two-phase-commit: ${what}`);
  };
  const groups = groupsIn(nodes, { replicas });
  if (groups < 1) refuse(`nodes must be > replicas ${replicas}, one of them the coordinator, got ${nodes}`);
  if (groups * replicas + 1 !== nodes)
    refuse(`nodes must be a multiple of replicas ${replicas} and the coordinator, got ${nodes}`);
  if (participants > groups)
    refuse(`participants must be <= ${groups}, the groups of ${nodes} nodes, got ${participants}`);
}

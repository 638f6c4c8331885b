/** Settings, messages, node state, and rules for two-phase commit. */

import { IdSet } from "../../../core/collections/id-set.ts";
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting, heartbeatIntervalSetting } from "../../consensus/settings.ts";
import type { Calls, Group } from "../../parts/calls.ts";
import { LOGS, logOf, logSetting } from "../../parts/logs.ts";
import type { PartReply } from "../../parts/part.ts";
import type { Holder } from "../../parts/with-parts.ts";
import { nodeCountSetting, timeoutSetting } from "../../setting-shapes.ts";

export const parameters = {
  coordinator: {
    kind: "choice",
    choices: ["site", "one"],
    default: "site",
    meaning:
      'node that coordinates a transaction: the node that received the transaction ("site"), or always the last node ("one"); the last node stores no data in either case',
    source: "Mohan, Lindsay & Obermarck, TODS 11(4), 1986, §1",
  },
  participants: nodeCountSetting(
    "number of replica groups that a transaction writes to: the group that owns the transaction's key, plus other groups chosen uniformly at random; 0 means all groups",
    "automatic",
  ),
  replicas: nodeCountSetting("replicas per participant; 1 means no replication", 1, 1),
  log: { ...logSetting, meaning: "protocol that replicates each participant's log" },
  noVotes: {
    dimension: "one",
    min: 0,
    max: 1,
    default: 0,
    meaning: "probability that a participant votes no",
  },
  rpcTimeout: timeoutSetting(
    "timeout after which a request is resent and a waiting participant counts as blocked; 0 selects a default based on the longest round-trip time and the disk write time",
    "automatic",
  ),
  heartbeatInterval: heartbeatIntervalSetting,
  electionTimeoutMin: timeoutSetting(
    "minimum election timeout of the replicated logs; 0 uses the log protocol's default",
    "automatic",
  ),
  electionTimeoutMax: timeoutSetting(
    "maximum election timeout of the replicated logs; 0 means twice the minimum",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Identifies a transaction by the ID of the client's operation. */
interface OfTransaction {
  readonly transaction: number;
}

export type TwoPhaseMessage =
  | PartReply
  /** A prepared participant's commit request to the fixed coordinator (Gray and Lamport 2006, §3). */
  | (OfTransaction & {
      readonly kind: "beginCommit";
      readonly participant: number;
      readonly operation: Operation;
    })
  | (OfTransaction & { readonly kind: "askVote"; readonly operation: Operation })
  | (OfTransaction & { readonly kind: "castVote"; readonly participant: number; readonly commits: boolean })
  | (OfTransaction & { readonly kind: "decision"; readonly commits: boolean })
  /** Announces that a coordinator has restarted, so that participants resend their votes. */
  | { readonly kind: "recovered" }
  /** Acknowledges that the participant has logged the decision. */
  | (OfTransaction & { readonly kind: "done"; readonly participant: number })
  /**
   * A redirect from a replica that is not the leader of its participant group. `leader` is a hint about which
   * replica leads the group.
   */
  | (OfTransaction & {
      readonly kind: "elsewhere";
      readonly participant: number;
      readonly leader: NodeId | null;
    });

export type Ctx = Context<Settings, TwoPhaseMessage, TwoPhaseRules>;

/** The message type with the given `kind`. */
export type MessageOf<Kind extends TwoPhaseMessage["kind"]> = Extract<TwoPhaseMessage, { kind: Kind }>;

/** A transaction's outcome and the participants that must learn it. */
export interface Decision {
  readonly commits: boolean;
  readonly participants: readonly number[];
}

/** The coordinator's log record. `finished` lists earlier decisions that all participants have logged. */
export interface DecisionRecord extends OfTransaction, Decision {
  readonly finished: readonly number[];
}

/** The coordinator's durable history of decisions. */
export interface Decisions {
  readonly committed: IdSet;
  readonly aborted: IdSet;
  /** Decisions that some participant has not acknowledged yet. */
  readonly unfinished: Map<number, Decision>;
}

export const noDecisions = (): Decisions => ({
  committed: new IdSet(),
  aborted: new IdSet(),
  unfinished: new Map(),
});

/** Applies a decision record to the coordinator's history. */
export function remember(decisions: Decisions, record: DecisionRecord): void {
  (record.commits ? decisions.committed : decisions.aborted).add(record.transaction);
  decisions.unfinished.set(record.transaction, record);
  for (const old of record.finished) decisions.unfinished.delete(old);
}

/**
 * A node's state. A node can be a participant's replica, a coordinator, or both. The last node has no log.
 */
export interface TwoPhaseNode extends Holder {
  readonly calls: Calls<TwoPhaseMessage>;
  // Coordinator state.
  /** For each undecided transaction, its participants and those that have voted yes. */
  readonly votes: Map<number, { readonly participants: readonly number[]; readonly yes: Set<number> }>;
  readonly decisions: Decisions;
  /** For each unfinished transaction, the participants that have not logged the decision. */
  readonly unlogged: Map<number, Set<number>>;
  /** Transactions that have finished since the last log record. */
  finished: number[];
  readonly groups: readonly Group[];
  /** Client requests that this node coordinates. Used only with `coordinator: "site"`. */
  readonly begun: Map<number, Operation>;
  leads: boolean;
  // Participant state.
  /** With `coordinator: "site"`, each transaction's coordinator. Kept until the decision is logged. */
  readonly coordinators: Map<number, NodeId>;
  /** Client requests that this node received as a participant. */
  readonly clients: Map<number, Operation>;
  /** Local time of each yes vote whose decision is not logged yet, by transaction. */
  readonly prepared: Map<number, number>;
  // Counters for metrics and `sometimes` conditions.
  committed: number;
  aborted: number;
  resolved: number;
  blocked: number;
  secondsBlocked: number;
  recalled: number;
}

/** Returns whether each transaction is coordinated by the node that received it. */
export const isBySite = ({ coordinator }: Pick<Settings, "coordinator">): boolean => coordinator === "site";

/** Returns a transaction's coordinator, or null if it is unknown or the decision is already logged. */
export const coordinatorOf = (
  { coordinators }: TwoPhaseNode,
  transaction: number,
  { nodes, settings }: Ctx,
): NodeId | null => (isBySite(settings) ? (coordinators.get(transaction) ?? null) : nodes - 1);

/**
 * Returns the ID of the coordinator's RPC to a participant. The RPC that sends the decision reuses the ID of
 * the vote request.
 */
export const callIdOf = (transaction: number, participant: number, { nodes, settings }: Ctx): number =>
  transaction * groupsIn(nodes, settings) + participant;

/**
 * Returns the ID of a participant's call to the coordinator. A node can play both roles, so the ID is
 * negative to keep it distinct from the IDs of the coordinator's calls.
 */
export const voteCallId = (transaction: number): number => -1 - transaction;

/** The rules that atomicity depends on. Mutants override them one at a time. */
export interface TwoPhaseRules {
  /** Returns true if all participants voted yes, false if any voted no, or null to keep waiting. */
  decide(yes: number, no: number, participants: number): boolean | null;
  /** Applies a decision record to the state that survives a coordinator crash. */
  remember(decisions: Decisions, record: DecisionRecord): void;
  /** Returns whether a participant may vote yes. `logged` is true once its prepare record is in the log. */
  mayVoteYes(logged: boolean): boolean;
}

export const twoPhaseRules: TwoPhaseRules = {
  decide: (yes, no, participants) => (no > 0 ? false : yes === participants ? true : null),
  remember,
  mayVoteYes: (logged) => logged,
};

/**
 * Returns the number of participant groups. Each group has `replicas` nodes, and the last node belongs to no
 * group.
 */
export const groupsIn = (nodes: number, { replicas }: Pick<Settings, "replicas">): number =>
  Math.floor((nodes - 1) / replicas);

/** Returns a participant's replicas. */
export const membersOf = ({ replicas }: Settings, participant: number): NodeId[] =>
  Array.from({ length: replicas }, (_, i) => participant * replicas + i);

/** Cache of the lists of all groups, indexed by their number. */
const allGroups: (readonly number[])[] = [];

/** Returns the groups that a transaction writes to. The result is the same on every node and every call. */
export function participantsOf({ id, key }: Operation, ctx: Ctx): readonly number[] {
  const { nodes, settings } = ctx;
  const groups = groupsIn(nodes, settings);
  if (settings.participants === groups) {
    allGroups[groups] ??= Array.from({ length: groups }, (_, group) => group);
    return allGroups[groups];
  }
  const chosen = new Set([key % groups]);
  const random = ctx.lots(id * groups + (key % groups));
  random.uniform(); // Skip the first number, which determines the vote of the key's group.
  while (chosen.size < settings.participants) chosen.add(random.integer(groups));
  return [...chosen];
}

/** Resolves the defaults that depend on the system. */
export function derive(settings: Settings, facts: SystemFacts): Settings {
  const { heartbeatInterval, electionTimeoutMin, electionTimeoutMax } = logOf(LOGS, settings, facts).settings;
  return {
    ...settings,
    ...({ heartbeatInterval, electionTimeoutMin, electionTimeoutMax } as Partial<Settings>),
    participants: settings.participants || groupsIn(facts.nodes, settings),
    rpcTimeout: settings.rpcTimeout || Math.max(0.1, 5 * facts.longestRtt + 10 * facts.write),
  };
}

export function check({ participants, replicas }: Settings, nodes: number): void {
  const refuse = (what: string): never => {
    throw new DomainError(`two-phase-commit: ${what}`);
  };
  const groups = groupsIn(nodes, { replicas });
  if (groups < 1)
    refuse(`the nodes besides the coordinator must be >= replicas ${replicas}, got ${nodes - 1}`);
  if (groups * replicas + 1 !== nodes)
    refuse(`the nodes besides the coordinator must be a multiple of replicas ${replicas}, got ${nodes - 1}`);
  if (participants > groups)
    refuse(`participants must be <= ${groups}, the number of groups, got ${participants}`);
}

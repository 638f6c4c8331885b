/** Spanner's transactions: settings, what is sent and kept. */
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/parameters.ts";
import type { Step } from "../../../semantics/transaction.ts";
import type { Context, NodeId, Operation, SystemFacts, TimeInterval } from "../../../simulation/protocol.ts";
import { clockSync } from "../../clocks/clock-sync.ts";
import { headerBytesSetting, heartbeatIntervalSetting } from "../../consensus/settings.ts";
import type { Calls, Group } from "../../parts/calls.ts";
import { LOGS, logOf, logSetting } from "../../parts/logs.ts";
import type { Part, PartAnswer } from "../../parts/part.ts";
import type { Holder } from "../../parts/with-parts.ts";
import { countSetting, timeSetting } from "../../setting-shapes.ts";
import type { LockTable } from "../lock-table.ts";
import { derivePatience, patienceSetting, restartDelaySetting } from "../stores.ts";
import type { GroupState, Touched } from "./log.ts";
import type { SpannerRules } from "./rules.ts";

export const parameters = {
  groups: countSetting("groups that the keys are spread over", 2, 1),
  servers: countSetting(
    "nodes of the groups, the first ones; the next is the time server; 0 is all except the last",
    0,
  ),
  replicas: countSetting("servers of each group; 0 is three, or all where there are fewer", 0),
  log: logSetting,
  leaderLease: {
    dimension: "time",
    above: 0,
    default: 10,
    meaning: "how far ahead a leader may give timestamps; the next leader's are later",
    source: "Corbett et al., OSDI 2012, §4.1.1",
  },
  wait: {
    kind: "boolean",
    default: true,
    meaning:
      "whether a commit waits until its timestamp has passed; else transactions are serializable, but not in the order of time",
    source: "Corbett et al., OSDI 2012, §4.1.2",
  },
  writeLocks: {
    kind: "choice",
    choices: ["commit", "read"],
    default: "commit",
    meaning:
      "when a key that a transaction reads and writes is locked for its write: with the commit, and shared until then, or when it is read",
    source: "Corbett et al., OSDI 2012, §4.2.1",
  },
  pollInterval: clockSync.parameters.pollInterval,
  maxDrift: clockSync.parameters.maxDrift,
  leastDelay: clockSync.parameters.leastDelay,
  restartDelay: restartDelaySetting,
  transactionTimeout: timeSetting(
    "time after which a transaction that does not get its locks is given up; 0 is ten times the patience",
    0,
  ),
  patience: patienceSetting,
  heartbeatInterval: heartbeatIntervalSetting,
  electionTimeoutMin: timeSetting("shortest election timeout of the logs; 0 is their own choice", 0),
  electionTimeoutMax: timeSetting("longest election timeout of the logs; 0 is twice the shortest", 0),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Of one attempt; what it writes, it writes under its own number. */
interface OfAttempt {
  readonly attempt: number;
}
/** A question to whoever leads a group; its answer bears the same number. */
interface ToGroup extends OfAttempt {
  readonly group: number;
  readonly call: number;
}

export type SpannerMessage =
  | PartAnswer
  /** Locks a key and reads it. */
  | (ToGroup & { readonly kind: "access"; readonly key: number; readonly writes: boolean })
  | (OfAttempt & {
      readonly kind: "accessed";
      readonly call: number;
      readonly value: number;
      readonly ticket: number;
    })
  /** Reads keys as they were at a time, without locks. */
  | (ToGroup & { readonly kind: "readAt"; readonly keys: readonly number[]; readonly at: number })
  | (OfAttempt & {
      readonly kind: "wasAt";
      readonly call: number;
      readonly keys: readonly number[];
      /** Null: that long ago is forgotten. */
      readonly values: readonly number[] | null;
    })
  /** To each participant. */
  | (ToGroup & {
      readonly kind: "beginCommit";
      readonly ticket: number;
      readonly touched: readonly Touched[];
      readonly participants: readonly number[];
      /** It was not committed before. */
      readonly since: number;
      readonly bytes: number;
    })
  /** A participant's vote, to the leader of the first of them; at 0 it cannot. */
  | (ToGroup & { readonly kind: "promised"; readonly participant: number; readonly at: number })
  /** To a participant; at 0 it aborts. */
  | (ToGroup & { readonly kind: "decide"; readonly coordinator: number; readonly at: number })
  | (OfAttempt & {
      readonly kind: "decided";
      readonly call: number;
      readonly group: number;
      readonly participant: number;
    })
  /** To who has asked for the commit. */
  | (OfAttempt & { readonly kind: "ended"; readonly commits: boolean })
  /** Whoever was asked does not lead the group; `leader` may. */
  | { readonly kind: "elsewhere"; readonly call: number; readonly leader: NodeId | null }
  /** To who runs it: somebody older needs its locks. */
  | (OfAttempt & { readonly kind: "abort" })
  /** From who runs it, to all its groups: it must not wait for locks any more, though it has asked for its commit. */
  | (OfAttempt & { readonly kind: "withdraw"; readonly group: number })
  /** From who ran it: it has ended without a commit. */
  | (OfAttempt & { readonly kind: "forget"; readonly group: number })
  | (OfAttempt & { readonly kind: "inquire"; readonly group: number })
  | (OfAttempt & { readonly kind: "alive"; readonly group: number });

export type Said<Kind extends SpannerMessage["kind"]> = Extract<SpannerMessage, { kind: Kind }>;
/** What only a leader can answer. */
export type Question = Said<"access" | "readAt" | "beginCommit" | "promised" | "decide">;
export type Ctx = Context<Settings, SpannerMessage, SpannerRules>;

export interface Asked<Message extends Question = Question> {
  readonly m: Message;
  readonly from: NodeId;
}

/** Locks that are taken with the commit: of a write that has read nothing. */
export const UNLOCKED = -1;

/** A transaction at a group's leader. */
export interface Visitor {
  /** The node that runs it. */
  readonly coordinator: NodeId;
  /** Told apart from the same one that had been forgotten. */
  readonly ticket: number;
  /** Keys that it has locked or waits for, and whether to write them. */
  readonly keys: Map<number, boolean>;
  /** Running; asked to commit, as a participant or as the one that decides; promised; decided, and not all is logged or over. */
  standing: "running" | "promising" | "gathering" | "promised" | "committing" | "settling";
  /** What it waits for an answer to. */
  asked: Asked | null;
  /** Its question to the group that decides. */
  call: number;
  /** Of who is to commit: the earliest timestamp, in the end its own. */
  low: number;
  /** Those that have promised, and when at the earliest. */
  readonly votes: Map<number, Asked<Said<"promised">>>;
  logged: boolean;
  /** Seconds of the node's clock: when it was last heard of, and whether it was asked for since. */
  heard: number;
  inquired: boolean;
}

/** A group at a node that may lead it. */
export interface Tenure {
  readonly part: Part;
  readonly group: number;
  /** Reading the log, beginning to reign by it, or reigning. */
  phase: "idle" | "reading" | "beginning" | "reigning";
  token: number;
  state: GroupState;
  /** Id of the last entry. */
  last: number;
  /** The latest timestamp given or read at. */
  floor: number;
  locks: LockTable;
  readonly visitors: Map<number, Visitor>;
  deadlocks: number;
  /** What came before it reigned, and reads that cannot be answered yet, by their questions. */
  readonly waiting: Map<number, Asked>;
  readonly reads: Map<number, Asked<Said<"readAt">>>;
  /** By commit: the participants that have not logged it. */
  readonly untold: Map<number, Set<number>>;
  finished: number[];
  /** Entries without an answer, and when the last answer came. */
  unanswered: number;
  moved: number;
  extends: boolean;
}

/** A transaction at the node that its client asks. */
export interface Running {
  readonly operation: Operation;
  readonly steps: readonly Step[];
  readonly began: number;
  attempt: number;
  saw: number[];
  /** By group whose keys it has locked. */
  tickets: Map<number, number>;
  phase: "reading" | "looking" | "committing" | "resting";
  /** Open questions. */
  calls: Set<number>;
  /** When it asked for its commit; of one that rests, when it begins again. */
  moved: number;
}

export interface SpannerNode extends Holder {
  readonly isTimeServer: boolean;
  readonly calls: Calls<SpannerMessage>;
  readonly groups: readonly Group[];
  readonly tenures: ReadonlyMap<number, Tenure>;
  /** Of the next question or ticket: more than any before a crash. */
  serial: number;
  readonly running: Map<number, Running>;
  readonly resting: Running[];
  isWatching: boolean;
  committed: number;
  restarts: number;
  reigns: number;
  recovered: number;
  commits: number;
  secondsCommitting: number;
}

/** Numbers that no other node gives, nor this one after a crash. */
export const nextSerial = (node: SpannerNode, ctx: Ctx): number => node.serial++ * ctx.nodes + ctx.self;

export const groupOf = (key: number, { groups }: Settings): number => key % groups;

/** The nodes of a group: where there are enough, no other group has them. */
export function membersOf(group: number, { groups, replicas, servers }: Settings): NodeId[] {
  const first = Math.floor((group * servers) / groups);
  return Array.from({ length: replicas }, (_, i) => (first + i) % servers);
}

/** What a node's part that keeps its clock, the last one, takes the time to be; null while it does not know. */
export function keptTime({ parts }: Holder): TimeInterval | null {
  const clock = parts[parts.length - 1];
  return clock.protocol.clocks?.read(clock.state, clock) ?? null;
}

/** What a node takes the time to be. */
export const timeAt = (node: SpannerNode, ctx: Pick<Ctx, "wallTime">): TimeInterval | null =>
  node.isTimeServer ? { earliest: ctx.wallTime(), latest: ctx.wallTime() } : keptTime(node);

/** Whether a timestamp needs no more waiting for. */
export const hasPassed = (stamp: number, time: TimeInterval, { settings, rules }: Ctx): boolean =>
  !settings.wait || rules.hasPassed(stamp, time);

/** Asks the leader of a group; returns the question's number. */
export function askGroup(node: SpannerNode, question: Question, ctx: Ctx): number {
  node.calls.ask(question.call, node.groups[question.group], question, ctx);
  return question.call;
}

/** Looks after a while what has become of all that is under way. */
export function watch(node: SpannerNode, ctx: Ctx): void {
  if (node.isWatching) return;
  node.isWatching = true;
  ctx.setTimer("look", ctx.settings.patience, "adaptive");
}

export function derive(settings: Settings, facts: SystemFacts): Settings {
  const servers = settings.servers || Math.max(1, facts.nodes - 1);
  const replicas = settings.replicas || Math.min(3, servers);
  const log = logOf(LOGS, { ...settings, replicas }, facts).settings;
  const { heartbeatInterval, electionTimeoutMin, electionTimeoutMax } = log;
  return {
    ...settings,
    ...({ heartbeatInterval, electionTimeoutMin, electionTimeoutMax } as Partial<Settings>),
    ...derivePatience(settings, facts),
    servers,
    replicas,
  };
}

export function check({ replicas, servers }: Settings, nodes: number): void {
  if (servers >= nodes)
    throw new DomainError(`spanner: nodes must be > servers ${servers}, one the time server, got ${nodes}`);
  if (replicas > servers)
    throw new DomainError(`spanner: replicas must be <= servers ${servers}, got ${replicas}`);
}

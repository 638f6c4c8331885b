/**
 * PigPaxos: Multi-Paxos in which the leader reaches each group of followers through a relay, picked at random
 * for every slot.
 *
 * Source: Charapko, Ailijiang & Demirbas, "PigPaxos: Devouring the Communication Bottlenecks in Distributed
 * Consensus", SIGMOD 2021, §3.
 *
 * Promises: The same as Multi-Paxos (`multi-paxos.ts`), because relays only forward votes.
 *
 * Assumes: The same as Multi-Paxos. Relays may crash or be slow, like any other node.
 *
 * Leaves out: Relaying of phase 1 and heartbeats, which are infrequent, and of separate commit messages.
 *
 * With r groups, the leader sends and receives r messages per slot instead of n - 1. A relay forwards the
 * Accept to its group and replies with the aggregated votes once all have voted or its timeout expires. With
 * `relaySlack`, it also sends an early reply without the slowest members. A vote that arrives after the final
 * reply is forwarded individually.
 *
 * If a relay fails, the leader retransmits directly to the nodes that have not voted, as in Multi-Paxos.
 */

import { DomainError } from "../../../core/errors.ts";
import type { RandomStream } from "../../../core/random/random.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { Plain } from "../../../semantics/semantics.ts";
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { TimerKind } from "../../../simulation/context.ts";
import type { Context, NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { flagged } from "../../setting-shapes.ts";
import { replyHandlers } from "../batching.ts";
import { writtenBytes } from "../commands.ts";
import type { MultiPaxosDurable } from "../multi-paxos/durable.ts";
import { checkMultiPaxos, deriveMultiPaxos, multiPaxos } from "../multi-paxos/multi-paxos.ts";
import { type MultiPaxosRules, multiPaxosRules } from "../multi-paxos/rules.ts";
import {
  type Ctx,
  type MultiPaxosMessage,
  type MultiPaxosNode,
  messageBytes,
  parameters as multiPaxosParameters,
} from "../multi-paxos/state.ts";
import { checkGroup } from "../settings.ts";
import { countVotes, except, including, memberAt, type NodeSet, nodesIn, singleton } from "../vote-sets.ts";
import {
  type Aggregate,
  type Forward,
  LATE_VOTE,
  type PigPaxosNode,
  type Relay,
  type RelayVote,
  regionGroups,
  relayGroups,
  TIMED_OUT,
  type Votes,
  WHOLE_GROUP,
} from "./relay.ts";

const SOURCE = "Charapko, Ailijiang & Demirbas, PigPaxos, SIGMOD 2021, §3";

// Relays replace the leader's own fan-out, so PigPaxos has no thrifty mode.
const { thrifty: _, ...sharedParameters } = multiPaxosParameters;
const base = multiPaxos as unknown as Protocol<
  typeof sharedParameters,
  MultiPaxosNode,
  MultiPaxosMessage,
  MultiPaxosDurable,
  MultiPaxosRules
>;

const parameters = {
  ...sharedParameters,
  groups: flagged(["zeroIsAutomatic", "countsNodes"], {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    tex: "r",
    meaning:
      "number of relay groups, formed from consecutive node IDs; n − 1 is equivalent to Multi-Paxos; 0 means one per region or, with a single region, about the square root of the number of followers",
    source: `${SOURCE}; one group per region is the -rpg option in the authors' code (pigpaxos/pigpaxos, pigpaxos/replica.go)`,
  }),
  relaySlack: {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    tex: "g",
    meaning:
      "number of a group's slowest members that the relay does not wait for before replying; the relay always waits for at least one vote",
    source:
      "partial response collection, the -rgslack option in the authors' code (pigpaxos/pigpaxos, pigpaxos/replica.go)",
  },
  relayTimeout: flagged(["zeroIsAutomatic", "isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "how long a relay waits for its group's votes; 0 means twice the longest round trip plus 10 ms",
    source: "Protolab's choice",
  }),
} as const;

type Settings = ValuesOf<typeof parameters>;
export type PigPaxosMessage = MultiPaxosMessage | Relay | Forward | RelayVote | Votes;
type PigCtx = Context<Settings, PigPaxosMessage, PigPaxosRules>;

/** The Multi-Paxos safety rules, extended with the rules for relays. */
export interface PigPaxosRules extends MultiPaxosRules {
  /**
   * Returns whether a vote cast in `ballot` may be added to the votes that the relay has collected for a
   * slot.
   */
  belongsTo(aggregate: Aggregate, ballot: number): boolean;
  addRelayed(voters: NodeSet, from: NodeId): NodeSet;
  /** Returns the voters that a relay reports to the leader. */
  answersFor(aggregate: Aggregate): NodeSet;
  /** Returns the voters that the leader counts for a relay's reply. */
  votersOf(m: Votes, from: NodeId, ctx: PigCtx): NodeSet;
  /**
   * Called when a relay starts collecting votes for a slot. This rule must not add the relay's own vote,
   * because that vote counts only once it is durable.
   */
  countsOwn(aggregate: Aggregate, relay: NodeId): void;
  /** Returns whether a follower's reply to an Accept is a vote, as opposed to a rejection. */
  isVote(answer: MultiPaxosMessage): boolean;
}

export const pigPaxosRules: PigPaxosRules = {
  ...multiPaxosRules,
  belongsTo: (aggregate, ballot) => aggregate.ballot === ballot,
  addRelayed: (voters, from) => including(voters, from),
  answersFor: (aggregate) => aggregate.voters,
  votersOf: (m) => m.voters,
  countsOwn() {},
  isVote: (answer) => answer.kind === "accepted",
};

/**
 * Wraps a node's context so that the Multi-Paxos handlers run unchanged. When the leader broadcasts an
 * Accept, the wrapper sends the Accept through the relays. When a follower replies to a relayed Accept, the
 * wrapper sends the vote to the relay.
 *
 * All other calls go to the wrapped context, so sends still wait for earlier `persist` calls.
 */
class RelayingContext implements Ctx {
  private inner: PigCtx | null = null;
  private node: PigPaxosNode | null = null;
  /**
   * The relayed Accept that this node is currently handling, and the relay that expects the vote. Null at all
   * other times.
   */
  private relayedAccept: { readonly m: Forward; readonly relay: NodeId } | null = null;
  /** Cache of relay groups, indexed by leader. */
  private groups: (readonly NodeSet[] | undefined)[] = [];
  private groupsOf: Settings | null = null;

  wrap(node: PigPaxosNode | null, inner: PigCtx, m: Forward | null = null, relay: NodeId = -1): this {
    this.node = node;
    this.inner = inner;
    this.relayedAccept = m === null ? null : { m, relay };
    return this;
  }

  private get real(): PigCtx {
    return this.inner as PigCtx;
  }

  get self(): NodeId {
    return this.real.self;
  }
  get nodes(): number {
    return this.real.nodes;
  }
  get settings(): Settings {
    return this.real.settings;
  }
  get rules(): PigPaxosRules {
    return this.real.rules;
  }
  get random(): RandomStream {
    return this.real.random;
  }
  get isByzantine(): boolean {
    return this.real.isByzantine;
  }

  send(to: NodeId, message: MultiPaxosMessage): void {
    const { relayedAccept } = this;
    if (relayedAccept === null || !this.rules.isVote(message)) this.real.send(to, message);
    else {
      const { accept, leader } = relayedAccept.m;
      this.real.send(relayedAccept.relay, { kind: "vote", ballot: accept.ballot, slot: accept.slot, leader });
    }
  }

  broadcast(message: MultiPaxosMessage): void {
    const { real } = this;
    if (message.kind !== "accept") {
      real.broadcast(message);
      return;
    }
    for (const group of this.groupsFrom(real.self)) {
      // Avoid unresponsive nodes as relays, unless the whole group is unresponsive.
      const responsive = except(group, this.node?.silent ?? 0) || group;
      const relay = memberAt(responsive, real.random.integer(countVotes(responsive)));
      real.send(relay, { kind: "relay", accept: message, group });
    }
  }

  private groupsFrom(leader: NodeId): readonly NodeSet[] {
    const { settings, nodes } = this.real;
    if (this.groupsOf !== settings) {
      this.groupsOf = settings;
      this.groups = [];
    }
    const known = this.groups[leader];
    if (known !== undefined) return known;
    const made =
      settings.groups === 0
        ? regionGroups(leader, nodes, (node) => this.real.regionOf(node))
        : relayGroups(leader, nodes, settings.groups);
    this.groups[leader] = made;
    return made;
  }

  setTimer(name: string, delay: number, kind?: TimerKind): void {
    this.real.setTimer(name, delay, kind);
  }
  clearTimer(name: string): void {
    this.real.clearTimer(name);
  }
  work(timer: string, seconds: number, job: object): void {
    this.real.work(timer, seconds, job);
  }
  queued(job: object): void {
    this.real.queued(job);
  }
  served(job: object, seconds: number, workers?: number): void {
    this.real.served(job, seconds, workers);
  }
  execute(commands: number): void {
    this.real.execute(commands);
  }
  persist(record: object): void {
    this.real.persist(record);
  }
  barrier(): void {
    this.real.barrier();
  }
  reply(operation: Operation, value: number, seen?: number, answer?: Plain): void {
    this.node?.asked.delete(operation.id);
    this.real.reply(operation, value, seen, answer);
  }
  refuse(operation: Operation, leader: NodeId | null): void {
    this.node?.asked.delete(operation.id);
    this.real.refuse(operation, leader);
  }
  localTime(): number {
    return this.real.localTime();
  }
  wallTime(): number {
    return this.real.wallTime();
  }
  backlog(): number {
    return this.real.backlog();
  }
  transferDelay(window: number): number {
    return this.real.transferDelay(window);
  }
  regionOf(node: NodeId): number {
    return this.real.regionOf(node);
  }
  began(name: string, id: number): void {
    this.real.began(name, id);
  }
  ended(name: string, id: number): void {
    this.real.ended(name, id);
  }
  observed(name: string, value: number): void {
    this.real.observed(name, value);
  }
  lots(thing: number): RandomStream {
    return this.real.lots(thing);
  }
  setWorkTimer(name: string, seconds: number): void {
    this.real.setWorkTimer(name, seconds);
  }
  slowness(): number {
    return this.real.slowness();
  }
  compute(seconds: number): void {
    this.real.compute(seconds);
  }
  isAwaited(operation: Operation): boolean {
    return this.real.isAwaited(operation);
  }
  runTime(): number {
    return this.real.runTime();
  }
  roundTripTo(node: NodeId): number {
    return this.real.roundTripTo(node);
  }
  tag(operation: Operation, tag: string): void {
    this.real.tag(operation, tag);
  }
  claim(what: string, slot: number, value: number): void {
    this.real.claim(what, slot, value);
  }
}

/** Relative tolerance for floating-point rounding, which can make a timer fire slightly early. */
const TIMER_TOLERANCE = 1e-9;

const happened =
  (bit: number) =>
  (nodes: readonly PigPaxosNode[]): boolean =>
    nodes.some((node) => (node.relayHappened & bit) !== 0);

const relayingContext = new RelayingContext();

function sendAggregate(node: PigPaxosNode, slot: number, aggregate: Aggregate, ctx: PigCtx): void {
  const { ballot, leader } = aggregate;
  node.relayed.delete(slot);
  ctx.send(leader, { kind: "votes", ballot, slot, voters: ctx.rules.answersFor(aggregate) });
}

/**
 * For each slot whose relay timeout has expired, sends the votes collected so far to the leader, oldest slot
 * first. Then sets the timer for the next timeout.
 */
function handleRelayTimer(node: PigPaxosNode, ctx: PigCtx): void {
  const relayTimeout = adaptiveTimeout(ctx.settings.relayTimeout, ctx);
  const now = ctx.localTime();
  node.relaying = false;
  for (const [slot, aggregate] of node.relayed) {
    const left = relayTimeout - (now - aggregate.since);
    if (left > relayTimeout * TIMER_TOLERANCE) {
      node.relaying = true;
      ctx.setTimer("relay", left);
      return;
    }
    node.relayHappened |= TIMED_OUT;
    sendAggregate(node, slot, aggregate, ctx);
  }
}

function startAggregate(node: PigPaxosNode, { accept, group }: Relay, leader: NodeId, ctx: PigCtx): void {
  const { ballot, slot } = accept;
  const before = node.relayed.get(slot);
  // The request is a duplicate or comes from a stale leader.
  if (before !== undefined && before.ballot >= ballot) return;
  const aggregate: Aggregate = {
    ballot,
    leader,
    group,
    voters: 0,
    sentPartial: false,
    since: ctx.localTime(),
  };
  ctx.rules.countsOwn(aggregate, ctx.self);
  node.relayed.delete(slot); // Reinsert to keep the map ordered by age.
  node.relayed.set(slot, aggregate);
  if (node.relaying) return;
  node.relaying = true;
  ctx.setTimer("relay", ctx.settings.relayTimeout);
}

function handleForward(node: PigPaxosNode, m: Forward, relay: NodeId, ctx: PigCtx): void {
  base.messages.accept(node, m.accept, m.leader, relayingContext.wrap(node, ctx, m, relay));
}

/**
 * PigPaxos (Charapko et al., 2021), a Multi-Paxos variant in which the leader reaches its followers through
 * relays.
 *
 * Relays forward proposals and aggregate votes, which relieves the leader in large clusters at the cost of an
 * extra hop each way.
 *
 * @example pigPaxos({ network: network.lan({ nodes: 10, rtt: ms(1) }) }).settings.groups; // => 3
 */
export const pigPaxos: Protocol<
  typeof parameters,
  PigPaxosNode,
  PigPaxosMessage,
  MultiPaxosDurable,
  PigPaxosRules
> = {
  ...base,
  name: "pig-paxos",
  title: "PigPaxos: Multi-Paxos with relays that fan out proposals and aggregate votes",
  source: SOURCE,
  promises: "the same as Multi-Paxos",
  leavesOut: "relaying of phase 1, heartbeats, and separate commit messages",
  roleNames: { "to relay": "relay", "to vote": "relay" },
  parameters,
  rules: pigPaxosRules,
  derive(settings, facts) {
    const root = Math.max(1, Math.round(Math.sqrt(facts.nodes - 1)));
    const groups = settings.groups || (facts.regions > 1 ? 0 : root);
    const relayTimeout = settings.relayTimeout || 2 * facts.longestRtt + 0.01;
    return deriveMultiPaxos({ ...settings, groups, relayTimeout }, facts);
  },
  check(settings, nodes) {
    checkMultiPaxos("pig-paxos", settings, nodes);
    checkGroup("pig-paxos", { quorum: settings.quorum }, settings.members);
    if (settings.groups > Math.max(1, nodes - 1))
      throw new DomainError(`pig-paxos: groups must be <= followers ${nodes - 1}, got ${settings.groups}`);
  },
  boot: (ctx, disk) =>
    Object.assign(base.boot(relayingContext.wrap(null, ctx), disk), {
      relayed: new Map(),
      relaying: false,
      relayHappened: 0,
      asked: new Set<number>(),
      askedIn: -1,
    }),
  request(node, operation, ctx) {
    if (node.askedIn !== node.promised) node.asked.clear();
    node.askedIn = node.promised;
    // Ignore client retries. If a relay fails, the operation commits late and its client may retry. Each
    // retry would otherwise occupy another log slot.
    if (node.asked.has(operation.id)) return;
    // A forwarded batch can be lost, so its requests must remain retryable.
    if (ctx.settings.batchAt === "leader") node.asked.add(operation.id);
    base.request(node, operation, relayingContext.wrap(node, ctx));
  },
  timers: {
    election: (node, ctx) => base.timers.election(node, relayingContext.wrap(node, ctx)),
    batch: (node, ctx) => base.timers.batch(node, relayingContext.wrap(node, ctx)),
    heartbeat: (node, ctx) => base.timers.heartbeat(node, relayingContext.wrap(node, ctx)),
    relay: handleRelayTimer,
    requestBatchDue: (node, ctx) => base.timers.requestBatchDue(node, relayingContext.wrap(node, ctx)),
  },
  commands: {
    regroup: (node, members, ctx) => base.commands?.regroup(node, members, relayingContext.wrap(node, ctx)),
  },
  messages: {
    relay(node, m, from, ctx) {
      startAggregate(node, m, from, ctx);
      const forward: Forward = { kind: "forward", accept: m.accept, leader: from };
      for (const one of nodesIn(m.group)) if (one !== ctx.self) ctx.send(one, forward);
      handleForward(node, forward, ctx.self, ctx);
    },
    forward: handleForward,
    vote(node, m, from, ctx) {
      const aggregate = node.relayed.get(m.slot);
      if (aggregate === undefined || !ctx.rules.belongsTo(aggregate, m.ballot)) {
        node.relayHappened |= LATE_VOTE;
        ctx.send(m.leader, { kind: "votes", ballot: m.ballot, slot: m.slot, voters: singleton(from) });
        return;
      }
      aggregate.voters = ctx.rules.addRelayed(aggregate.voters, from);
      const missing = countVotes(except(aggregate.group, aggregate.voters));
      if (missing === 0) {
        node.relayHappened |= WHOLE_GROUP;
        sendAggregate(node, m.slot, aggregate, ctx);
      } else if (missing <= ctx.settings.relaySlack && !aggregate.sentPartial) {
        aggregate.sentPartial = true;
        const { ballot, leader } = aggregate;
        ctx.send(leader, { kind: "votes", ballot, slot: m.slot, voters: ctx.rules.answersFor(aggregate) });
      }
    },
    votes(node, m, from, ctx) {
      const { ballot, slot } = m;
      for (const voter of nodesIn(ctx.rules.votersOf(m, from, ctx)))
        base.messages.accepted(
          node,
          { kind: "accepted", ballot, slot },
          voter,
          relayingContext.wrap(node, ctx),
        );
    },
    accepted: (node, m, from, ctx) => base.messages.accepted(node, m, from, relayingContext.wrap(node, ctx)),
    accept: (node, m, from, ctx) => base.messages.accept(node, m, from, relayingContext.wrap(node, ctx)),
    heartbeat: (node, m, from, ctx) =>
      base.messages.heartbeat(node, m, from, relayingContext.wrap(node, ctx)),
    prepare: (node, m, from, ctx) => base.messages.prepare(node, m, from, relayingContext.wrap(node, ctx)),
    promise: (node, m, from, ctx) => base.messages.promise(node, m, from, relayingContext.wrap(node, ctx)),
    refused: (node, m, from, ctx) => base.messages.refused(node, m, from, relayingContext.wrap(node, ctx)),
    learn: (node, m, from, ctx) => base.messages.learn(node, m, from, relayingContext.wrap(node, ctx)),
    learned: (node, m, from, ctx) => base.messages.learned(node, m, from, relayingContext.wrap(node, ctx)),
    state: (node, m, from, ctx) => base.messages.state(node, m, from, relayingContext.wrap(node, ctx)),
    requestBatch: (node, m, from, ctx) =>
      base.messages.requestBatch(node, m, from, relayingContext.wrap(node, ctx)),
    ...replyHandlers,
    commitNotice: base.messages.commitNotice,
    bulkAccept: base.messages.bulkAccept,
    bulkAccepted: base.messages.bulkAccepted,
  },
  bytes(m, settings) {
    if (m.kind === "relay" || m.kind === "forward")
      return settings.headerBytes + writtenBytes(m.accept.operations);
    return m.kind === "vote" || m.kind === "votes" ? settings.headerBytes : messageBytes(m, settings);
  },
  sometimes: {
    ...base.sometimes,
    groupAnswered: happened(WHOLE_GROUP),
    relayGaveUp: happened(TIMED_OUT),
    voteCameLate: happened(LATE_VOTE),
  },
};

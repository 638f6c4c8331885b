/**
 * EPaxos: any replica leads the commands it is asked for; commands that do not interfere never wait for one another.
 *
 * Source      Moraru, Andersen & Kaminsky, "There Is More Consensus in Egalitarian Parliaments", SOSP 2013, §4; Sutra, "On
 *             the correctness of Egalitarian Paxos", IPL 156, 2020 (an instance keeps the ballot promised and the ballot
 *             voted in apart); Ryabinin, Gotsman & Sutra, "Making Democracy Work", OPODIS 2025 (what recovery must ask)
 * Promises    interfering commands execute in one order everywhere; operations on a key are linearizable
 * Assumes     crash-recovery replicas; messages lost, repeated, reordered, never forged; persist() is durable
 * Leaves out  fast quorums below 2·floor(n/2) with more than seven replicas; thrifty sending; reconfiguration
 *
 * Where interfering commands come at several replicas faster than one reaches the others, each comes after some that are not
 * committed yet, and those after newer ones: all would be committed and none executed while the load lasts. Against this
 * execution livelock §4.3.2 completes old commands before it proposes new ones. Here a replica keeps a request while a
 * command of its key has been committed for longer than `patience` and still waits; so behind a hot key all take some
 * patiences, whatever the load.
 *
 * A leader sends a command to everybody, and the first answers commit it if they are what it gave (`fastVotes`). It answers its
 * client before the commit is on its disk, as the authors' code does; so after a crash it does not know whether it committed,
 * and counts in a recovery as one of those that are silent, but for its vote.
 *
 * Or it names its fast quorum, those who have answered it soonest, and the others' answers serve the slow path: these need
 * agree with one another only, so that with three replicas one other decides and nothing is ever slow but for a replica that
 * is down. What it went by nobody else could tell, so then the commit is durable before the client hears of it.
 *
 * The parts: `epaxos-state` what there is · `epaxos-rounds` the rounds of a leader and the rules that safety rests on ·
 * `epaxos-recovery`, `epaxos-trial` finishing another's instance · `epaxos-nudge` when · `epaxos-execution`,
 * `epaxos-pending` the order · `epaxos-memory` the disk and what is forgotten · `epaxos-vectors` lists of a number a replica.
 */
import { DomainError } from "../../../core/errors.ts";
import type { NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { fastPathMeasures, timeToCommit } from "../../measure-shapes.ts";
import { overdue } from "../../overdue.ts";
import { everyPair } from "../pairs.ts";
import { countVotes, includes, including } from "../vote-sets.ts";
import { execute, executeWoken, wakeStrangers } from "./execution.ts";
import { noteExecutedAt, noteExecutedEverywhere, restore, saveHeard } from "./memory.ts";
import { noteUsual, nudge } from "./nudge.ts";
import { holdBack, isBehind, letGo, noteCommitted, proposedAndOpen } from "./pending.ts";
import { durable, fingerprint, messageBytes, recordBytes, save } from "./records.ts";
import { answerPrepare, considerPromises } from "./recovery.ts";
import { beginAccept, beginPreAccept, type EPaxosRules, noteAnswer, vote } from "./rounds.ts";
import { parameters } from "./settings.ts";
import {
  type Attributes,
  attributesFor,
  type Ctx,
  type EPaxosDurable,
  type EPaxosMessage,
  type EPaxosNode,
  type Instance,
  instanceOf,
  isCommitted,
  type Lead,
  newNode,
  sameAttributes,
  sameValues,
  union,
} from "./state.ts";
import { leastFastQuorum, noteVerdict, take, verdictOf } from "./trial.ts";

export const epaxosRules: EPaxosRules = {
  mayCommitFast: (answers, alike, fastQuorum) => alike && answers >= fastQuorum,
  isOfFastQuorum: ({ quorum }, from) => includes(quorum, from),
  answerTo: (node, instance, m) => union(m, attributesFor(node, m.operation, instance)),
  merge: union,
  majority: (group) => (group >> 1) + 1,
  mayVote: (instance, ballot) => ballot >= instance.ballot,
  hasForgotten: ({ forgot }) => forgot,
  saveCommit: save,
  saveVote: save,
  execute,
  readTrace: (votes, group) => (votes >= group >> 1 ? "accept" : "try"),
  verdict: verdictOf,
  saveHeard,
};

export function commit(node: EPaxosNode, instance: Instance, attributes: Attributes, ctx: Ctx): void {
  if (isCommitted(instance)) return;
  const { replica, index, operation, lead } = instance;
  if (replica === node.id && lead !== null) {
    noteUsual(node, replica, ctx.localTime() - lead.begun, ctx);
    node.ownCommits++;
    node.commitSeconds += ctx.localTime() - lead.proposed;
  }
  instance.seq = attributes.seq;
  instance.deps = attributes.deps;
  noteCommitted(node, instance);
  const answersFirst = ctx.settings.fastVotes === "first";
  if (answersFirst) executeWhatCan(node, instance, ctx);
  ctx.rules.saveCommit(instance, ctx);
  const { seq, deps } = instance;
  const executed = node.executedEverywhere;
  const told = { kind: "commit", replica, index, operation, seq, deps, executed, brief: true } as const;
  ctx.broadcast(told);
  ctx.send(node.id, told); // once durable, it is a claim
  if (!answersFirst) executeWhatCan(node, instance, ctx);
}

/** What an answer rests on is durable here before it leaves; or whoever has it can find it again, with the same attributes. */
function holdAnswers(ctx: Ctx): void {
  if (ctx.settings.fastVotes === "named") ctx.barrier();
}

/** What a command comes after, and nobody has told of yet: its leader may be about to, or it must be taken over. */
function noteUnheardOf(node: EPaxosNode, { deps }: Instance, ctx: Ctx): void {
  for (let replica = 0; replica < node.group; replica++)
    for (let index = node.logs[replica].end; index <= deps[replica]; index++) {
      const unheardOf = instanceOf(node, replica, index);
      if (unheardOf !== null) unheardOf.touched = ctx.localTime();
    }
}

/** Executes what has become executable; the rest waits for another commit. */
export function executeWhatCan(node: EPaxosNode, instance: Instance, ctx: Ctx): void {
  instance.touched = ctx.localTime();
  noteUnheardOf(node, instance, ctx);
  holdAnswers(ctx);
  if (!ctx.rules.execute(node, instance, ctx)) {
    node.blocked.add(instance);
    wakeStrangers(node, instance);
  }
  executeFreed(node, ctx);
}

/** The command of an instance is known: what does not come after it need not wait until it is committed. */
export function freeStrangers(node: EPaxosNode, instance: Instance, ctx: Ctx): void {
  if (instance.waiters === null || instance.operation === null) return;
  holdAnswers(ctx);
  wakeStrangers(node, instance);
  executeFreed(node, ctx);
}

function executeFreed(node: EPaxosNode, ctx: Ctx): void {
  executeWoken(node, ctx);
  if (node.held.size > 0) for (const operation of letGo(node, ctx)) propose(node, operation, ctx);
}

function propose(node: EPaxosNode, operation: Operation, ctx: Ctx): void {
  const instance = instanceOf(node, node.id, node.next++);
  if (instance === null) return; // own instances are dropped only once executed: never here
  beginPreAccept(node, instance, node.id, operation, true, ctx);
  if (node.group === 1) commit(node, instance, instance, ctx);
}

/** The round this replica leads that an answer belongs to, or null. */
function leadOf(
  node: EPaxosNode,
  m: { readonly replica: NodeId; readonly index: number; readonly ballot: number },
  phase: Lead["phase"],
): Instance | null {
  const instance = instanceOf(node, m.replica, m.index);
  return instance?.lead?.phase === phase && instance.lead.ballot === m.ballot ? instance : null;
}
function refuse(instance: Instance, to: NodeId, ctx: Ctx): void {
  const { replica, index, ballot } = instance;
  ctx.send(to, { kind: "refused", replica, index, ballot });
}
/** Whoever asks about what is settled is told. */
function tellCommitted(node: EPaxosNode, instance: Instance, to: NodeId, ctx: Ctx, brief = false): void {
  const { replica, index, operation, seq, deps } = instance;
  ctx.barrier();
  const executed = node.executedEverywhere;
  ctx.send(to, { kind: "commit", replica, index, operation, seq, deps, executed, brief });
}

/**
 * A group that runs EPaxos: every node leads the commands of its own clients.
 * @example epaxos({ network: network.lan({ nodes: 5, rtt: ms(1) }) }).settings.fastQuorum; // => 3
 */
export const epaxos: Protocol<typeof parameters, EPaxosNode, EPaxosMessage, EPaxosDurable, EPaxosRules> = {
  name: "epaxos",
  title: "EPaxos: leaderless consensus that orders only what interferes",
  source: "Moraru, Andersen & Kaminsky, There Is More Consensus in Egalitarian Parliaments, SOSP 2013, §4",
  promises: "interfering commands execute in one order everywhere; operations on a key are linearizable",
  assumes: "messages are never forged; persisted records are durable",
  leavesOut: "small fast quorums with more than seven replicas, thrifty sending, reconfiguration",
  parameters,
  rules: epaxosRules,
  entry: "any",
  derive(settings, { nodes, longestRtt }) {
    return {
      ...settings,
      fastQuorum: settings.fastQuorum || leastFastQuorum(nodes),
      patience: settings.patience || 2 * longestRtt + 0.02,
    };
  },
  check({ fastQuorum }, nodes) {
    const least = leastFastQuorum(nodes);
    if (fastQuorum < least || fastQuorum > nodes)
      throw new DomainError(
        `epaxos: fastQuorum must be >= ${least} (or recovery could not decide) and <= nodes ${nodes}, got ${fastQuorum}`,
      );
  },
  durable,
  boot(ctx, disk) {
    const node = newNode(ctx.self, ctx.nodes);
    if (disk !== null) restore(node, disk, ctx);
    ctx.setTimer("nudge", ctx.settings.patience * (0.5 + ctx.random.uniform()));
    for (const log of node.logs)
      for (let index = log.first; index < log.end; index++) {
        const instance = log.get(index);
        if (instance?.status === "committed") executeWhatCan(node, instance, ctx);
      }
    return node;
  },
  ready: () => true,
  request(node, operation, ctx) {
    if (isBehind(node, operation.key, ctx)) holdBack(node, operation);
    else propose(node, operation, ctx);
  },
  timers: { nudge: (node, ctx) => nudge(node, ctx) },
  messages: {
    preAccept(node, m, from, ctx) {
      node.heardAt[from] = ctx.localTime();
      const instance = instanceOf(node, m.replica, m.index);
      if (instance === null) return;
      if (isCommitted(instance)) {
        tellCommitted(node, instance, from, ctx);
        return;
      }
      if (!ctx.rules.mayVote(instance, m.ballot)) {
        refuse(instance, from, ctx);
        return;
      }
      // Sent again: the vote stands as it was given. What was accepted in this ballot is not preaccepted any more.
      if (instance.voted !== m.ballot) {
        instance.lead = null;
        const answer = ctx.rules.answerTo(node, instance, m);
        const command = { seq: answer.seq, deps: answer.deps, operation: m.operation };
        const mayBeFast = ctx.settings.fastVotes === "named" || sameAttributes(answer, m);
        vote(node, instance, "preaccepted", m.ballot, command, mayBeFast ? m.quorum : 0);
        instance.touched = ctx.localTime();
        ctx.rules.saveVote(instance, ctx);
      } else if (instance.status !== "preaccepted") return;
      else ctx.barrier();
      const { replica, index, seq, deps } = instance;
      const executed = node.executedAt[node.id];
      ctx.send(from, { kind: "preAccepted", ballot: m.ballot, replica, index, seq, deps, executed });
      freeStrangers(node, instance, ctx);
    },
    preAccepted(node, m, from, ctx) {
      noteExecutedAt(node, from, m.executed);
      const instance = leadOf(node, m, "preaccept");
      const lead = instance?.lead;
      if (instance === null || lead === null || lead === undefined || includes(lead.answers, from)) return;
      noteAnswer(node, lead, m, from, ctx);
      if (ctx.rules.mayCommitFast(countVotes(lead.fastAnswers), lead.fast, ctx.settings.fastQuorum)) {
        node.fastCommits++;
        commit(node, instance, lead.alike ?? lead, ctx);
      } else if (
        !(lead.fast && lead.quorum !== 0) &&
        countVotes(lead.answers) >= ctx.rules.majority(node.group)
      ) {
        beginAccept(node, instance, lead.ballot, { operation: instance.operation, ...lead }, ctx);
      }
    },
    accept(node, m, from, ctx) {
      const instance = instanceOf(node, m.replica, m.index);
      if (instance === null) return;
      if (isCommitted(instance)) {
        tellCommitted(node, instance, from, ctx);
        return;
      }
      if (!ctx.rules.mayVote(instance, m.ballot)) {
        refuse(instance, from, ctx);
        return;
      }
      instance.lead = null;
      vote(node, instance, "accepted", m.ballot, m);
      instance.touched = ctx.localTime();
      ctx.rules.saveVote(instance, ctx);
      const { ballot, replica, index } = m;
      ctx.send(from, { kind: "accepted", ballot, replica, index, executed: node.executedAt[node.id] });
      freeStrangers(node, instance, ctx);
    },
    accepted(node, m, from, ctx) {
      noteExecutedAt(node, from, m.executed);
      const instance = leadOf(node, m, "accept");
      const lead = instance?.lead;
      if (instance === null || lead === null || lead === undefined) return;
      lead.answers = including(lead.answers, from);
      if (countVotes(lead.answers) < ctx.rules.majority(node.group)) return;
      node.slowCommits++;
      commit(node, instance, lead, ctx);
    },
    commit(node, m, from, ctx) {
      noteExecutedEverywhere(node, m.executed);
      ctx.claim("committed", m.index * node.group + m.replica, fingerprint(m));
      const instance = instanceOf(node, m.replica, m.index);
      if (instance === null || isCommitted(instance)) return;
      if (m.brief && m.operation !== null && instance.operation?.id !== m.operation.id) {
        ctx.send(from, { kind: "ask", replica: m.replica, index: m.index, lacks: true }); // it was lost, or is overtaken
        return;
      }
      if (instance.status !== "none") noteUsual(node, m.replica, ctx.localTime() - instance.touched, ctx);
      node.heardAt[from] = ctx.localTime();
      instance.operation = m.operation;
      instance.seq = m.seq;
      instance.deps = m.deps;
      noteCommitted(node, instance);
      node.unsaved.push(instance);
      executeWhatCan(node, instance, ctx);
    },
    ask(node, m, from, ctx) {
      const instance = instanceOf(node, m.replica, m.index);
      if (instance !== null && isCommitted(instance)) tellCommitted(node, instance, from, ctx, !m.lacks);
    },
    saved: (node, m) => noteExecutedAt(node, node.id, m.executed),
    prepare(node, m, from, ctx) {
      const instance = instanceOf(node, m.replica, m.index);
      if (instance === null) return;
      if (isCommitted(instance)) tellCommitted(node, instance, from, ctx);
      else if (!answerPrepare(instance, m.ballot, from, ctx)) refuse(instance, from, ctx);
    },
    promise(node, m, from, ctx) {
      const instance = leadOf(node, m, "prepare");
      const lead = instance?.lead;
      if (instance === null || lead === null || lead === undefined || includes(lead.answers, from)) return;
      lead.answers = including(lead.answers, from);
      lead.promises.push({ by: from, promise: m });
      if (countVotes(lead.answers) >= ctx.rules.majority(node.group)) considerPromises(node, instance, ctx);
    },
    tryPreAccept(node, m, from, ctx) {
      const instance = instanceOf(node, m.replica, m.index);
      if (instance === null) return;
      if (isCommitted(instance)) tellCommitted(node, instance, from, ctx);
      else if (!ctx.rules.mayVote(instance, m.ballot)) refuse(instance, from, ctx);
      else {
        instance.lead = null;
        instance.touched = ctx.localTime();
        const { replica, index, ballot } = m;
        const verdict = take(node, instance, m, ctx);
        ctx.send(from, { kind: "tried", replica, index, ballot, verdict });
      }
    },
    tried(node, m, from, ctx) {
      const instance = leadOf(node, m, "try");
      if (instance !== null && instance.lead !== null)
        noteVerdict(node, instance, instance.lead, from, m.verdict, ctx);
    },
    refused(node, m, _from, ctx) {
      const instance = instanceOf(node, m.replica, m.index);
      if (instance === null || isCommitted(instance) || m.ballot <= instance.ballot) return;
      instance.ballot = m.ballot;
      instance.lead = null; // somebody else has taken it over; if that fails, the timer takes it back
      instance.touched = ctx.localTime();
    },
  },
  bytes: messageBytes,
  recordBytes,
  describe(node) {
    const told = node.logs.flatMap((log) =>
      Array.from({ length: log.length }, (_, i) => {
        const instance = log.get(log.first + i);
        return instance === undefined ? "" : `${instance.replica}.${instance.index} ${instance.status}`;
      }).filter((text) => text !== ""),
    );
    return told.length === 0 ? "nothing" : told.join(", ");
  },
  always: {
    sameWritesSameValue: (nodes, changed) => everyPair(nodes, changed, sameValues),
  },
  revision: ({ writes, stored }) => writes * 65536 + stored.length,
  sometimes: {
    fastCommit: (nodes) => nodes.some((node) => node.fastCommits > 0),
    slowCommit: (nodes) => nodes.some((node) => node.slowCommits > 0),
    recovered: (nodes) => nodes.some((node) => node.recoveries > 0),
    waitedForDependency: (nodes) => nodes.some((node) => node.blocked.size > 0),
    heldBack: (nodes) => nodes.some((node) => node.heldBack > 0),
  },
  counts(node, at) {
    const { fastCommits, slowCommits, heldBack, ownCommits, commitSeconds } = node;
    const late = overdue(proposedAndOpen(node), at);
    return {
      fastCommits,
      slowCommits,
      heldBack,
      ownCommits: ownCommits + late.waits,
      commitSeconds: commitSeconds + late.seconds,
    };
  },
  measures: { ...fastPathMeasures, timeToCommit },
  outcome: (nodes) => ({
    fastCommits: nodes.reduce((sum, node) => sum + node.fastCommits, 0),
    slowCommits: nodes.reduce((sum, node) => sum + node.slowCommits, 0),
    heldBack: nodes.reduce((sum, node) => sum + node.heldBack, 0),
  }),
};

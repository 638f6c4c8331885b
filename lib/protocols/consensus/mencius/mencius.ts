/**
 * Mencius. Log slots are assigned to the servers round-robin, so that no single leader is the bottleneck.
 *
 * Source: Mao, Junqueira & Marzullo, "Mencius: Building Efficient Replicated State Machines for WANs", OSDI
 * 2008, §4.
 *
 * Promises: All servers execute the same operations in the same order. Operations are linearizable.
 *
 * Assumes: Servers may crash and recover, and persisted records survive. Messages may be lost, duplicated, or
 * reordered, but not forged. The paper assumes FIFO channels instead, so messages here state exactly which
 * slots their sender has skipped.
 *
 * Leaves out:
 * - The bound α on unannounced skips. Accelerator 1 uses only the timeout τ.
 * - Snapshot transfer. Slots are kept until every server has executed them.
 *
 * A server suggests each request in its next slot, collects accepts, and broadcasts the result. A server that
 * sees a later slot in use skips its own earlier slots and reports that in its reply.
 *
 * A slot executes only when all earlier slots are chosen or, out of order, known to commute with it.
 * Either way, a request needs a reply from every server, not just a quorum, and takes the round trip to the
 * farthest one. When a server fails, the others stall until one of them revokes its slots with a round of
 * Paxos.
 */

import { DomainError } from "../../../core/errors.ts";
import { majority } from "../../../core/spec/system.ts";
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { Protocol, SystemFacts } from "../../../simulation/protocol.ts";
import { BY_KEY, LEADERLESS } from "../../usual-load.ts";
import { batcherFor } from "../batching.ts";
import { commandOf } from "../commands.ts";
import { broadcastWithCommits, withCommits } from "../commit-messages.ts";
import { greatestIn } from "../final-state.ts";
import { everyPair } from "../pairs.ts";
import { checkGroup } from "../settings.ts";
import {
  countVotes,
  except,
  firstNodes,
  includes,
  including,
  memberAt,
  singleton,
  union,
} from "../vote-sets.ts";
import {
  announce,
  choose,
  executeReady,
  learn,
  maybeExtendReservation,
  recordSkips,
  reserve,
  suggest,
} from "./execution.ts";
import { fetchMissing, retransmitSuggestions, sendChosen, settledUntil, wantedUntil } from "./repair.ts";
import { learnChosen, onAccept, onAcceptedRange, onPrepare, onPromise, revoke } from "./revocation.ts";
import { type MenciusRules, menciusRules } from "./rules.ts";
import {
  CHOSEN,
  type Ctx,
  durable,
  firstOf,
  isSettled,
  type MenciusDurable,
  type MenciusMessage,
  type MenciusNode,
  messageBytes,
  newNode,
  ownerOf,
  parameters,
  recordBytes,
  type Settings,
  sameExecuted,
  save,
  slotAt,
} from "./state.ts";

const nextIsOwn = (node: MenciusNode): boolean => ownerOf(node, node.next) === node.id;

/**
 * Revokes the slots of the server that is blocking execution, if nothing has executed since the previous
 * check.
 */
function revokeIfBlocked(node: MenciusNode, ctx: Ctx): void {
  const until = node.executed === node.executedWatched ? wantedUntil(node) : node.executed;
  node.blocked = until > node.executed ? node.blocked + 1 : 0;
  node.executedWatched = node.executed;
  const owner = ownerOf(node, node.executed);
  const isSuspected = includes(node.suspected, owner);
  if (node.blocked > 1 || (node.blocked === 1 && isSuspected))
    revoke(node, owner, node.executed, until + (isSuspected ? 2 * ctx.settings.revokeAhead : 0), ctx);
}

const suspect = (node: MenciusNode, peer: number): void => {
  node.suspected = including(node.suspected, peer);
};

/**
 * Counts each peer's missed heartbeat intervals, and suspects a peer as soon as it has been silent for
 * `suspectAfter`.
 */
function updateSuspicions(node: MenciusNode, ctx: Ctx): void {
  const { skipDelay } = ctx.settings;
  const suspectAfter = adaptiveTimeout(ctx.settings.suspectAfter, ctx);
  for (let peer = 0; peer < node.group; peer++) {
    const isHeard = peer === node.id || includes(node.heard, peer);
    node.silence[peer] = isHeard ? 0 : node.silence[peer] + 1;
    if (node.silence[peer] * skipDelay >= suspectAfter) suspect(node, peer);
  }
  node.heardWatched = union(node.heardWatched, node.heard);
  node.heard = 0;
}

/**
 * Revokes the slots of suspected servers in advance (Rule 3 with Optimization 3). Only one server does this:
 * the one with the lowest ID among those that are not suspected.
 */
function revokeAhead(node: MenciusNode, ctx: Ctx): void {
  if (node.suspected === 0 || node.revocation !== null) return;
  const alive = except(firstNodes(node.group), node.suspected);
  if (alive === 0 || memberAt(alive, 0) !== node.id) return;
  const { revokeAhead: ahead } = ctx.settings;
  for (let owner = 0; owner < node.group; owner++) {
    if (!includes(node.suspected, owner)) continue;
    let from = firstOf(node, owner, node.executed);
    while (isSettled(node, from)) from += node.group;
    if (from >= node.next + ahead) continue;
    revoke(node, owner, from, node.next + 2 * ahead, ctx);
    return; // Only one revocation runs at a time.
  }
}

/**
 * Revokes this server's own undecided slots at boot, as if it were a failed peer. Before a crash, it may have
 * sent suggestions that never reached its disk, so it must not reuse those slots.
 */
function revokeOwnOpenSlots(node: MenciusNode, ctx: Ctx): void {
  if (ctx.settings.writeFirst) return;
  const open: number[] = [];
  const first = firstOf(node, node.id, node.slots.first);
  for (let slot = first; slot < node.next; slot += node.group) if (!isSettled(node, slot)) open.push(slot);
  save(node, open, ctx);
  ctx.send(node.id, { kind: "saved", next: node.next });
  if (open.length === 0) return;
  node.mustRevokeOwnSlots = true; // Makes the server retry the revocation until these slots are decided.
  revoke(node, node.id, open[0], node.next, ctx);
}

const batcher = batcherFor((node: MenciusNode, operations, ctx: Ctx) => {
  suggest(node, commandOf(operations), ctx);
  if (node.suspected !== 0) revokeAhead(node, ctx);
});

function derive(settings: Settings, { nodes, longestRtt }: SystemFacts): Settings {
  const skipDelay = settings.skipDelay || Math.max(0.05, longestRtt);
  return {
    ...settings,
    quorum: settings.quorum || majority(nodes),
    skipDelay,
    suspectAfter: settings.suspectAfter || 4 * skipDelay + 5 * longestRtt,
  };
}

/**
 * Mencius (Mao et al., 2008), a multi-leader Paxos variant that assigns log slots to the servers round-robin.
 *
 * This spreads the leader's load over all servers, but a request must wait for the farthest one.
 *
 * @example mencius({ network: network.lan({ nodes: 5, rtt: ms(1) }) }).settings.quorum; // => 3
 */
export const mencius: Protocol<typeof parameters, MenciusNode, MenciusMessage, MenciusDurable, MenciusRules> =
  {
    name: "mencius",
    title: "Mencius: multi-leader Paxos with log slots assigned round-robin",
    source:
      "Mao, Junqueira & Marzullo, Mencius: Building Efficient Replicated State Machines for WANs, OSDI 2008, §4",
    promises: "all servers execute the same operations in the same order; operations are linearizable",
    assumes: "messages are never forged; persisted records survive crashes",
    leavesOut:
      "the paper's limit α on the number of skipped slots that a server has not yet announced, and snapshot transfer",
    parameters,
    nodeLimit: "groupNodes",
    rules: menciusRules,
    defaults: { ...LEADERLESS, ...BY_KEY },
    entry: "any",
    traits: ({ execution }, nodes) => ({
      copies: nodes,
      proneTo: ["concurrent proposers"],
      notes:
        execution === "in-order"
          ? {
              acrossSites: "waits for all earlier slots, because its execution is in order",
            }
          : {},
      hasKeyConflicts: execution !== "in-order",
    }),
    calls: true,
    executes: true,
    replicatedLog: { progress: ({ machine }) => ({ applied: machine.writes }) },
    sentAfterExecution: [],
    scans: true,
    repliesWithRange: true,
    derive,
    check(settings, nodes) {
      checkGroup("mencius", settings, nodes);
      const { skipDelay, suspectAfter } = settings;
      if (skipDelay >= suspectAfter)
        throw new DomainError(
          `mencius: skipDelay must be < suspectAfter ${suspectAfter} s, got ${skipDelay} s`,
        );
    },
    durable,
    boot(ctx, disk) {
      const { skipDelay, suspectAfter } = ctx.settings;
      const node = newNode(ctx.self, ctx.nodes, disk ?? durable.empty(), ctx.rules.leavesAlone(ctx.settings));
      ctx.setTimer("beat", skipDelay * ctx.random.uniform());
      ctx.setTimer("watch", suspectAfter * (1 + ctx.random.uniform()), "adaptive");
      // Replay the log before writing anything. Before the crash, this server reported slots as executed, and
      // its peers may have dropped those slots. The server's next disk record must therefore still show them
      // as executed.
      executeReady(node, ctx);
      revokeOwnOpenSlots(node, ctx);
      return node;
    },
    ready: () => true,
    request(node, operation, ctx) {
      if (node.suggestedIds.has(operation.id)) return;
      node.suggestedIds.add(operation.id);
      batcher.add(node, operation, ctx);
    },
    timers: {
      beat(node, ctx) {
        // Peers drop log slots based on the progress that this heartbeat reports, so persist that progress
        // first.
        save(node, [], ctx);
        const { skippedFrom: from, next, executed } = node;
        const beat = { kind: "beat", from, next, executed, settled: settledUntil(node) } as const;
        broadcastWithCommits(node.unannounced, beat, ctx);
        ctx.send(node.id, beat);
        updateSuspicions(node, ctx);
        retransmitSuggestions(node, ctx);
        revokeAhead(node, ctx);
        ctx.setTimer("beat", ctx.settings.skipDelay);
      },
      watch(node, ctx) {
        const allServers = firstNodes(node.group);
        node.suspected = except(allServers, including(union(node.heardWatched, node.heard), node.id));
        node.heardWatched = 0;
        node.revocation = null; // Abandon any revocation that has not finished by now.
        revokeIfBlocked(node, ctx);
        ctx.setTimer("watch", ctx.settings.suspectAfter * (1 + ctx.random.uniform()), "adaptive");
      },
      requestBatchDue: batcher.flush,
    },
    messages: {
      /** Votes for the owner's suggestion in ballot 0, and skips this server's earlier slots (Rule 2). */
      suggest(node, m, from, ctx) {
        node.heard = including(node.heard, from);
        if (m.commits) learn(node, m.commits, ctx);
        recordSkips(node, from, m.from, m.slot, ctx);
        if (isSettled(node, m.slot)) {
          executeReady(node, ctx);
          ctx.rules.saveVotes(node, [], ctx); // The reply may reveal skips that are not durable yet.
          sendChosen(node, from, [m.slot], ctx);
          return;
        }
        const known = slotAt(node, m.slot);
        if (!ctx.rules.mayVote(known, 0)) {
          ctx.send(from, { kind: "refused", ballot: known.promised });
          return;
        }
        known.ballot = 0;
        known.operation = m.operation;
        ctx.rules.skipTo(node, m.slot);
        executeReady(node, ctx);
        ctx.rules.saveVotes(node, [m.slot], ctx);
        const vote = { kind: "accepted", slot: m.slot, from: node.skippedFrom, next: node.next } as const;
        ctx.send(from, withCommits(node.unannounced, from, vote));
        maybeExtendReservation(node, ctx);
        if (node.suspected !== 0) revokeAhead(node, ctx);
      },
      accepted(node, m, from, ctx) {
        node.heard = including(node.heard, from);
        if (from === node.id) reserve(node, m.next, ctx);
        else recordSkips(node, from, m.from, m.next, ctx);
        if (m.commits) learn(node, m.commits, ctx);
        const own = node.slots.get(m.slot);
        if (own?.ballot === 0) {
          own.votes = including(own.votes, from);
          const awaitsDisk = ctx.settings.syncCommit && !includes(own.votes, node.id);
          if (!awaitsDisk && countVotes(own.votes) >= ctx.rules.quorum(ctx.settings)) {
            choose(node, m.slot, own.operation, ctx);
            if (ctx.settings.syncCommit) {
              executeReady(node, ctx); // The client's reply does not wait for the commit record.
              node.saved = null; // Forces a write, even if the progress is unchanged.
              save(node, [], ctx);
            }
            announce(node, m.slot, own.operation, ctx);
          }
        }
        executeReady(node, ctx);
      },
      learn(node, m, from, ctx) {
        node.heard = including(node.heard, from);
        if ((node.slots.get(m.slot)?.ballot ?? -1) < 0) return;
        learn(node, [m.slot], ctx);
        executeReady(node, ctx);
      },
      beat(node, m, from, ctx) {
        node.executedAt[from] = Math.max(node.executedAt[from], m.executed);
        let held = m.executed;
        for (let i = 0; i < node.group && held > node.held; i++) held = Math.min(held, node.executedAt[i]);
        if (held > node.held) {
          node.held = held;
          node.slots.dropBefore(Math.min(held, node.executed));
        }
        if (from === node.id) {
          reserve(node, m.next, ctx);
          return;
        }
        node.heard = including(node.heard, from);
        if (m.commits) learn(node, m.commits, ctx);
        // The peer is keeping up with the log.
        if (m.next > node.executed) node.suspected = except(node.suspected, singleton(from));
        recordSkips(node, from, m.from, m.next, ctx);
        executeReady(node, ctx);
        const { skipDelay } = ctx.settings;
        const suspectAfter = adaptiveTimeout(ctx.settings.suspectAfter, ctx);
        // Suspect a peer whose slot has blocked execution for a long time, even though its heartbeats arrive.
        // Such a peer can probably send messages but not receive them.
        if (fetchMissing(node, from, m, ctx) * skipDelay >= 2 * suspectAfter) suspect(node, from);
      },
      fetch(node, m, from, ctx) {
        ctx.rules.skipTo(node, m.until);
        ctx.rules.saveVotes(node, [], ctx);
        sendChosen(node, from, m.slots, ctx);
      },
      chosen(node, m, _from, ctx) {
        learnChosen(node, m.votes, ctx);
      },
      saved: (node, m, _from, ctx) => reserve(node, m.next, ctx),
      prepare: (node, m, from, ctx) => onPrepare(node, m, from, ctx),
      promise: (node, m, from, ctx) => onPromise(node, m, from, ctx),
      accept: (node, m, from, ctx) => onAccept(node, m, from, ctx),
      acceptedRange: (node, m, from, ctx) => onAcceptedRange(node, m, from, ctx),
      refused(node, m) {
        node.highestBallot = Math.max(node.highestBallot, m.ballot);
        if (node.revocation === null) node.mustRevokeOwnSlots = true;
        else if (m.ballot > node.revocation.ballot) node.revocation = null;
      },
    },
    bytes: messageBytes,
    recordBytes,
    describe(node) {
      const { slots, executed, next } = node;
      const shown = Array.from({ length: Math.min(24, slots.end - executed) }, (_, i) => {
        const slot = slots.get(executed + i);
        if (slot === undefined || slot.ballot < 0) return "?";
        return `${slot.operation?.id ?? "–"}${slot.ballot === CHOSEN ? "" : "…"}`;
      });
      return `next ${next}, executed ${executed}, then ${shown.join(" ") || "nothing"}`;
    },
    always: {
      sameExecuted: (nodes, changed) => everyPair(nodes, changed, sameExecuted),
      nextIsOwn: (nodes, changed) => (changed === undefined ? nodes.every(nextIsOwn) : nextIsOwn(changed)),
    },
    sometimes: {
      somethingExecuted: (nodes) => nodes.some((node) => node.operations > 1),
      slotsSkipped: (nodes) => nodes.some((node) => node.skips > 0),
      slotsRevoked: (nodes) => nodes.some((node) => node.revocations > 0),
      suggestionRecovered: (nodes) => nodes.some((node) => node.recovered > 0),
      suggestedAgain: (nodes) => nodes.some((node) => node.suggestedAgain > 0),
    },
    outcome: (nodes, end) => ({
      executed: greatestIn(nodes, end, (node) => node.executed),
      skips: nodes.reduce((sum, node) => sum + node.skips, 0),
      revocations: nodes.reduce((sum, node) => sum + node.revocations, 0),
    }),
  };

/**
 * EPaxos timeouts: a periodic check for stalled instances. The timing is Protolab's choice, because Moraru et
 * al., SOSP 2013, §4.3.3, say only "if a replica suspects another has failed".
 */
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { NodeId } from "../../../simulation/protocol.ts";
import { isBusy } from "../retransmission.ts";
import { countVotes, includes } from "../vote-sets.ts";
import { checkpoint } from "./checkpoints.ts";
import { startRecovery } from "./recovery.ts";
import { beginAccept, broadcastRound } from "./rounds.ts";
import { type Ctx, type EPaxosNode, instanceOf, isCommitted, type Round } from "./state.ts";
import { sendTryPreAccept } from "./try-pre-accept.ts";

/** Raises the latency estimate of each peer that has not replied, so that the next fast quorum avoids it. */
function penalizeUnresponsivePeers(node: EPaxosNode, lead: Round, now: number): void {
  for (let peer = 0; peer < node.group; peer++)
    if (!includes(lead.answers, peer)) node.lag[peer] = Math.max(node.lag[peer], now - lead.startedAt);
}

/** Maximum multiplier for an instance's timeout. */
const MAX_BACKOFF = 8;

/**
 * Lower bound on an instance's timeout, as a multiple of the average time that commands from the same replica
 * take to commit.
 */
const COMMIT_TIME_FACTOR = 2;

/**
 * Updates the moving average of the time that `replica`'s commands take to commit. The new sample is capped,
 * because a command that was delayed by a fault says little about the next command.
 */
export function recordCommitTime(node: EPaxosNode, replica: NodeId, took: number, ctx: Ctx): void {
  const usual = node.meanCommitTime[replica];
  node.meanCommitTime[replica] += (Math.min(took, 4 * Math.max(usual, ctx.settings.rpcTimeout)) - usual) / 8;
}

/**
 * Handles the periodic timer. A stalled instance falls back to the slow path, is retransmitted, or is
 * recovered.
 *
 * Each instance's timeout backs off exponentially, because a partitioned replica gets no replies and
 * competing recoveries preempt each other.
 */
export function checkStalledInstances(node: EPaxosNode, ctx: Ctx): void {
  const { rpcTimeout } = ctx.settings;
  ctx.barrier(); // A retransmission must not go out before the state behind the original message is durable.
  const now = ctx.localTime();
  // Suspend timeouts while the send queue is backed up. Queued messages are not lost, and retransmissions
  // would only wait behind them.
  const isSending = isBusy(ctx.backlog(), rpcTimeout);
  for (let replica = 0; replica < node.group; replica++) {
    const wait = Math.max(
      adaptiveTimeout(rpcTimeout, ctx),
      COMMIT_TIME_FACTOR * node.meanCommitTime[replica],
    );
    const log = node.logs[replica];
    for (let index = node.executed[replica]; index < log.end; index++) {
      const isKnown = log.get(index) !== undefined;
      const instance = instanceOf(node, replica, index);
      if (instance === null || isCommitted(instance)) continue;
      // This instance is a gap in the log, so start its timeout when the gap is first noticed.
      if (!isKnown) instance.lastActivity = now;
      if (isSending || !(now - instance.lastActivity >= wait * instance.backoff)) continue;
      const { lead } = instance;
      instance.lastActivity = now;
      instance.backoff = Math.min(MAX_BACKOFF, 2 * instance.backoff);
      if (lead?.phase === "preaccept") penalizeUnresponsivePeers(node, lead, now);
      if (lead?.phase === "preaccept" && countVotes(lead.answers) >= ctx.rules.majority(node.group)) {
        beginAccept(node, instance, lead.ballot, { operation: instance.operation, ...lead }, ctx);
      } else if (lead?.phase === "try") sendTryPreAccept(node, instance, lead, ctx);
      else if (lead !== null) broadcastRound(instance, ctx);
      else if (!instance.queriedLeader && isKnown && now - node.heardAt[replica] < wait) {
        instance.queriedLeader = true;
        ctx.send(replica, { kind: "ask", replica, index, lacks: instance.operation === null });
      } else startRecovery(node, instance, ctx);
    }
  }
  ctx.setTimer("nudge", rpcTimeout * (0.5 + ctx.random.uniform()));
  checkpoint(node, ctx);
}

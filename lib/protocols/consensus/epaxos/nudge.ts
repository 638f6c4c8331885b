/**
 * EPaxos timeouts: a periodic check for stalled instances. The timing is Protolab's choice, because Moraru et
 * al., SOSP 2013, §4.3.3, say only "if a replica suspects another has failed".
 */
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { NodeId } from "../../../simulation/protocol.ts";
import { isBusy } from "../patience.ts";
import { countVotes, includes } from "../vote-sets.ts";
import { checkpoint } from "./memory.ts";
import { takeOver } from "./recovery.ts";
import { beginAccept, sendLead } from "./rounds.ts";
import { type Ctx, type EPaxosNode, instanceOf, isCommitted, type Lead } from "./state.ts";
import { askAgain } from "./trial.ts";

/** Raises the latency estimate of each peer that has not replied, so that the next fast quorum avoids it. */
function blameTheSilent(node: EPaxosNode, lead: Lead, now: number): void {
  for (let peer = 0; peer < node.group; peer++)
    if (!includes(lead.answers, peer)) node.lag[peer] = Math.max(node.lag[peer], now - lead.begun);
}

/** Maximum multiplier for an instance's timeout. */
const MOST_CALM = 8;

/**
 * An instance times out no sooner than this multiple of the average commit time of its replica's commands.
 */
const TIMES = 2;

/**
 * Updates the moving average of `replica`'s commit time. The sample is capped, because a command that was
 * delayed by a fault says little about the next one.
 */
export function noteUsual(node: EPaxosNode, replica: NodeId, took: number, ctx: Ctx): void {
  const usual = node.usual[replica];
  node.usual[replica] += (Math.min(took, 4 * Math.max(usual, ctx.settings.patience)) - usual) / 8;
}

/**
 * Handles the periodic timer. A stalled instance falls back to the slow path, is retransmitted, or is
 * recovered.
 *
 * Each instance's timeout backs off exponentially, because a partitioned replica gets no replies and
 * competing recoveries preempt each other.
 */
export function nudge(node: EPaxosNode, ctx: Ctx): void {
  const { patience } = ctx.settings;
  ctx.barrier(); // A retransmission must not go out before the state behind the original message is durable.
  const now = ctx.localTime();
  // Suspend timeouts while the send queue is backed up. Queued messages are not lost, and retransmissions
  // would only wait behind them.
  const isSending = isBusy(ctx.backlog(), patience);
  for (let replica = 0; replica < node.group; replica++) {
    const wait = Math.max(adaptiveTimeout(patience, ctx), TIMES * node.usual[replica]);
    const log = node.logs[replica];
    for (let index = node.executed[replica]; index < log.end; index++) {
      const heardOf = log.get(index) !== undefined;
      const instance = instanceOf(node, replica, index);
      if (instance === null || isCommitted(instance)) continue;
      // This instance is a gap in the log, so start its timeout when the gap is first noticed.
      if (!heardOf) instance.touched = now;
      if (isSending || !(now - instance.touched >= wait * instance.calm)) continue;
      const { lead } = instance;
      instance.touched = now;
      instance.calm = Math.min(MOST_CALM, 2 * instance.calm);
      if (lead?.phase === "preaccept") blameTheSilent(node, lead, now);
      if (lead?.phase === "preaccept" && countVotes(lead.answers) >= ctx.rules.majority(node.group)) {
        beginAccept(node, instance, lead.ballot, { operation: instance.operation, ...lead }, ctx);
      } else if (lead?.phase === "try") askAgain(node, instance, lead, ctx);
      else if (lead !== null) sendLead(instance, ctx);
      else if (!instance.asked && heardOf && now - node.heardAt[replica] < wait) {
        instance.asked = true;
        ctx.send(replica, { kind: "ask", replica, index, lacks: instance.operation === null });
      } else takeOver(node, instance, ctx);
    }
  }
  ctx.setTimer("nudge", patience * (0.5 + ctx.random.uniform()));
  checkpoint(node, ctx);
}

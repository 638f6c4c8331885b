/**
 * EPaxos: what a replica looks after from time to time.
 *
 * Source: when is left open by Moraru et al., SOSP 2013, §4.3.3 ("if a replica suspects another has failed").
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

/** Who has not answered by now is further than was thought: the next command asks others to be fast. */
function blameTheSilent(node: EPaxosNode, lead: Lead, now: number): void {
  for (let peer = 0; peer < node.group; peer++)
    if (!includes(lead.answers, peer)) node.lag[peer] = Math.max(node.lag[peer], now - lead.begun);
}

/** Patiences after which an instance is looked after again, at most. */
const MOST_CALM = 8;

/** Of what a replica's commands usually take: then its instance is taken for lost. */
const TIMES = 2;

/** How long a command of a replica took; one that waited for a fault to end says little of the next. */
export function noteUsual(node: EPaxosNode, replica: NodeId, took: number, ctx: Ctx): void {
  const usual = node.usual[replica];
  node.usual[replica] += (Math.min(took, 4 * Math.max(usual, ctx.settings.patience)) - usual) / 8;
}

/**
 * Now and then: what has not moved goes the slow way, is sent again, or is taken over.
 *
 * Each time an instance is left alone for twice as long: nobody answers a replica that is cut off, and replicas that take
 * over one instance undo each other's work.
 */
export function nudge(node: EPaxosNode, ctx: Ctx): void {
  const { patience } = ctx.settings;
  ctx.barrier(); // what is sent again may not have been durable enough to be sent at all
  const now = ctx.localTime();
  // What has not left the own port is not lost; and nobody could be asked before it has.
  const isSending = isBusy(ctx.backlog(), patience);
  for (let replica = 0; replica < node.group; replica++) {
    const wait = Math.max(adaptiveTimeout(patience, ctx), TIMES * node.usual[replica]);
    const log = node.logs[replica];
    for (let index = node.executed[replica]; index < log.end; index++) {
      const heardOf = log.get(index) !== undefined;
      const instance = instanceOf(node, replica, index);
      if (instance === null || isCommitted(instance)) continue;
      // A later one has overtaken it, or it is lost: of a gap patience begins when it is seen.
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

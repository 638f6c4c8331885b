/** Terms and roles (§5.1): how a node comes to follow, and what it writes down before it speaks (figure 2). */
import type { NodeId } from "../../../simulation/protocol.ts";
import { noteConfigs } from "./config.ts";
import { type Ctx, DEPOSED, type Entry, type RaftNode } from "./state.ts";

/** Clocks are read and timers set in floating point: a timeout is over a little before its end. */
const ALMOST = 1 - 1e-9;

/** Ticks that a timeout counts, at least one. */
const wholeTicks = (timeout: number, tick: number): number =>
  Math.max(1, Math.floor(timeout / tick / ALMOST));

/** Ticks of a node's clock by a time; a tick that fires a little early has been. */
const ticksAt = (node: RaftNode, time: number, tick: number): number =>
  Math.floor(time / tick - node.phase + (1 - ALMOST) * Math.max(1, time / tick));

/** Seconds until the node's clock has ticked so many times. */
function untilTick(node: RaftNode, ticks: number, tick: number, ctx: Ctx): number {
  const now = ctx.localTime();
  return Math.max(0, (ticksAt(node, now, tick) + ticks + node.phase) * tick - now);
}

/** Writes term, vote and entries before what is sent afterwards leaves. */
export function save(node: RaftNode, from: number, entries: readonly Entry[], ctx: Ctx): void {
  if (node.savedTerm === node.term && node.savedVote === node.votedFor && from === 0) {
    ctx.barrier(); // an answer must not vouch for entries still on their way to the disk
    return;
  }
  node.savedTerm = node.term;
  node.savedVote = node.votedFor;
  ctx.persist(ctx.rules.record(node, from, entries));
}

export function restartElectionTimer(node: RaftNode, ctx: Ctx): void {
  const { electionTimeoutMin: min, electionTimeoutMax: max, tick } = ctx.settings;
  const timeout = min + (max - min) * ctx.random.uniform();
  const delay = tick === 0 ? timeout : untilTick(node, wholeTicks(timeout, tick), tick, ctx);
  ctx.setTimer("election", delay, "adaptive");
}

export function stepDown(node: RaftNode, ctx: Ctx): void {
  if (node.lead !== null) endLeadership(node, ctx);
  node.role = "follower";
  node.preVotes = 0;
  restartElectionTimer(node, ctx);
}

/** §5.1: a larger term, in any message, ends the role this node had. */
export function observeTerm(node: RaftNode, term: number, ctx: Ctx): void {
  if (!ctx.rules.isNewTerm(node, term)) return;
  ctx.rules.enterTerm(node, term);
  node.preVotes = 0;
  if (node.lead !== null) node.happened |= DEPOSED;
  if (node.role !== "follower") stepDown(node, ctx);
}

/** A leader of this term has been heard. */
export function follow(node: RaftNode, leader: NodeId, ctx: Ctx): void {
  if (node.role !== "follower") stepDown(node, ctx);
  node.leader = leader;
  node.preVotes = 0;
  if (node.listens) node.heardAt = ctx.localTime();
  restartElectionTimer(node, ctx);
  if (node.waiting.length === 0) return;
  for (const operation of node.waiting.splice(0)) ctx.refuse(operation, leader);
}

/** Whether this node leads, or has heard the leader within the shortest election timeout. */
export function hearsLeader(node: RaftNode, ctx: Ctx): boolean {
  if (node.lead !== null || !node.listens) return node.lead !== null;
  const { electionTimeoutMin: min, tick } = ctx.settings;
  const now = ctx.localTime();
  if (tick === 0) return now - node.heardAt < min * ALMOST;
  return ticksAt(node, now, tick) - ticksAt(node, node.heardAt, tick) < wholeTicks(min, tick);
}

/** What it has not answered waits for the next leader; entries that nobody has seen go. */
function endLeadership(node: RaftNode, ctx: Ctx): void {
  const { lead, log } = node;
  if (lead === null) return;
  node.lead = null;
  node.leader = -1;
  for (const name of ["heartbeat", "batch", "quorum", "transfer"]) ctx.clearTimer(name);
  node.waiting.push(...lead.reads, ...lead.laterReads);
  if (lead.unsent === 0) return;
  const from = log.end - lead.unsent;
  for (let index = from; index < log.end; index++) {
    const operation = log.get(index)?.operation ?? null;
    if (operation !== null) node.waiting.push(operation);
  }
  log.truncateFrom(from);
  noteConfigs(node, from);
}

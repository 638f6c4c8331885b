/** A group's leader: it locks keys for transactions, promises to commit, and decides for those whose first group it is. */

import type { NodeId } from "../../../simulation/protocol.ts";
import { slotOf } from "../begin-again.ts";
import { adaptiveTimeouts } from "../stores.ts";
import { enter, leadershipBy } from "./leader.ts";
import { committedAt, type Deed, type Touched, versionAt } from "./log.ts";
import { lookAfter, readAgain, readAt } from "./reads.ts";
import {
  type Asked,
  askGroup,
  type Ctx,
  hasPassed,
  nextSerial,
  type Said,
  type SpannerNode,
  type Tenure,
  timeAt,
  UNLOCKED,
  type Visitor,
} from "./state.ts";
import { acknowledge, refuse, visitorOf, wound } from "./visitors.ts";

/** Locks a key for what is asked, or lets it wait: the older goes first, and the younger in its way must abort (§4.2.1). */
function lock(
  node: SpannerNode,
  tenure: Tenure,
  { key, writes }: Touched,
  asked: Asked<Said<"access" | "beginCommit">>,
  ctx: Ctx,
): void {
  const { attempt } = asked.m;
  const { locks } = tenure;
  const visitor = visitorOf(node, tenure, attempt, asked.from, ctx);
  visitor.heard = ctx.localTime();
  if (visitor.standing !== "running") return;
  visitor.asked = asked;
  if (locks.waitsFor(attempt) !== undefined) return;
  visitor.keys.set(key, writes);
  if (!locks.holds(key, attempt, writes)) {
    const before = locks.before(key, attempt, writes, true);
    if (before.length > 0) {
      locks.wait(key, attempt, writes, true);
      wound(tenure, attempt, before, ctx);
      return;
    }
    locks.take(key, attempt, writes);
  }
  granted(node, tenure, attempt, ctx);
}

function granted(node: SpannerNode, tenure: Tenure, attempt: number, ctx: Ctx): void {
  const visitor = tenure.visitors.get(attempt) as Visitor;
  const { m, from } = visitor.asked as Asked<Said<"access" | "beginCommit">>;
  if (m.kind === "beginCommit") {
    lockWrites(node, tenure, { m, from }, visitor, ctx);
    return;
  }
  const value = tenure.state.versions.get(m.key).at(-1)?.value ?? -1;
  ctx.send(from, { kind: "accessed", attempt, call: m.call, value, ticket: visitor.ticket });
}

/** Locks all that a transaction writes here, one key after the other, and then prepares it (§4.2.1). */
function lockWrites(
  node: SpannerNode,
  tenure: Tenure,
  asked: Asked<Said<"beginCommit">>,
  visitor: Visitor,
  ctx: Ctx,
): void {
  const { attempt, touched } = asked.m;
  const { locks } = tenure;
  visitor.asked = asked;
  visitor.heard = ctx.localTime();
  if (locks.waitsFor(attempt) !== undefined) return;
  for (const { key, writes } of touched) {
    if (!writes || locks.holds(key, attempt, true)) continue;
    visitor.keys.set(key, true);
    const before = locks.before(key, attempt, true, true);
    if (before.length > 0) {
      locks.wait(key, attempt, true, true);
      wound(tenure, attempt, before, ctx);
      return;
    }
    locks.take(key, attempt, true);
  }
  prepare(node, tenure, asked, visitor, ctx);
}

/** An older transaction needs a lock of one that has asked for its commit: that ends if it waits for a lock itself. */
export function withdraw(
  node: SpannerNode,
  { group, attempt }: Said<"withdraw">,
  _from: NodeId,
  ctx: Ctx,
): void {
  const tenure = node.tenures.get(group);
  const visitor = tenure?.visitors.get(attempt);
  if (tenure === undefined || visitor?.asked?.m.kind !== "beginCommit") return;
  if (visitor.standing !== "running" || tenure.locks.waitsFor(attempt) === undefined) return;
  const { participants } = visitor.asked.m;
  if (participants[0] === group) deny(node, tenure, attempt, visitor, ctx);
  else {
    refuse(node, visitor.asked.m, ctx);
    leave(node, tenure, attempt, ctx);
  }
}

/** A transaction is over here: its locks go to those who wait. */
function leave(node: SpannerNode, tenure: Tenure, attempt: number, ctx: Ctx): void {
  const visitor = tenure.visitors.get(attempt);
  if (visitor === undefined) return;
  tenure.visitors.delete(attempt);
  for (const key of visitor.keys.keys())
    for (const next of tenure.locks.release(key, attempt)) granted(node, tenure, next, ctx);
  readAgain(node, tenure, ctx);
}

function beginCommit(node: SpannerNode, tenure: Tenure, asked: Asked<Said<"beginCommit">>, ctx: Ctx): void {
  const { m, from } = asked;
  const { attempt, group, participants, ticket, touched, since } = m;
  const decides = participants[0] === group;
  const visitor = tenure.visitors.get(attempt);
  if (visitor !== undefined && visitor.standing !== "running") return;
  if (ticket !== UNLOCKED && ctx.rules.mayPromise(visitor?.ticket, ticket)) {
    lockWrites(node, tenure, asked, visitorOf(node, tenure, attempt, from, ctx), ctx);
    return;
  }
  const [written] = touched.flatMap(({ key, writes }) => (writes ? [key] : []));
  const at = decides ? committedAt(tenure.state, attempt, written, since) : null;
  if (at !== null) {
    // Decided under an earlier leader. Whoever asks too soon, or so late that nobody knows, is not answered.
    const time = timeAt(node, ctx);
    if (!Number.isNaN(at) && time !== null && hasPassed(at, time, ctx))
      ctx.send(from, { kind: "ended", attempt, commits: true });
  } else if (ticket === UNLOCKED) lock(node, tenure, touched[0], asked, ctx);
  else if (decides) enter(node, tenure, { what: "deny", attempt, client: from, to: [] }, ctx);
  else refuse(node, m, ctx);
}

/** All locks are held: a participant writes its promise down, the one that decides waits for those of the others. */
function prepare(
  node: SpannerNode,
  tenure: Tenure,
  asked: Asked<Said<"beginCommit">>,
  visitor: Visitor,
  ctx: Ctx,
): void {
  const time = timeAt(node, ctx);
  if (time === null) return; // it will be asked again
  const { attempt, group, participants, touched, bytes } = asked.m;
  visitor.asked = asked;
  visitor.low = ctx.rules.stamp(time, tenure.floor);
  visitor.heard = ctx.localTime();
  tenure.floor = visitor.low;
  const [coordinator] = participants;
  if (coordinator === group) {
    visitor.standing = "gathering";
    decideIfAll(node, tenure, visitor, ctx);
    return;
  }
  visitor.standing = "promising";
  enter(node, tenure, { what: "promise", attempt, at: visitor.low, touched, coordinator }, ctx, bytes);
}

/** A participant's promise, or that it cannot. */
function promised(node: SpannerNode, tenure: Tenure, asked: Asked<Said<"promised">>, ctx: Ctx): void {
  const { m, from } = asked;
  const { attempt, participant, at } = m;
  const open = tenure.state.open.get(attempt);
  const visitor = tenure.visitors.get(attempt);
  if (open !== undefined) {
    if (visitor === undefined) tell(node, tenure, attempt, open.at, participant, ctx);
  } else if (visitor === undefined) {
    if (at > 0) enter(node, tenure, { what: "deny", attempt, client: null, to: [participant] }, ctx);
  } else if (at === 0) {
    if (visitor.standing !== "committing") deny(node, tenure, attempt, visitor, ctx);
  } else {
    visitor.votes.set(participant, { m, from });
    decideIfAll(node, tenure, visitor, ctx);
  }
}

/** The commit is written down while its timestamp passes (§4.2.1). */
function decideIfAll(node: SpannerNode, tenure: Tenure, visitor: Visitor, ctx: Ctx): void {
  if (visitor.standing !== "gathering") return;
  const { attempt, touched, participants, bytes } = (visitor.asked as Asked<Said<"beginCommit">>).m;
  const to = participants.slice(1);
  if (visitor.votes.size < to.length) return;
  const at = ctx.rules.commitAt(
    visitor.low,
    Array.from(visitor.votes.values(), ({ m }) => m.at),
  );
  Object.assign(visitor, { standing: "committing", low: at });
  tenure.floor = Math.max(tenure.floor, at);
  const writes = touched.flatMap(({ key, writes }) => (writes ? [key] : []));
  enter(node, tenure, { what: "commit", attempt, at, writes, to }, ctx, bytes);
}

/** It will not commit: said once the log does not let anybody else say otherwise. */
function deny(node: SpannerNode, tenure: Tenure, attempt: number, visitor: Visitor, ctx: Ctx): void {
  const { coordinator: client, votes } = visitor;
  enter(node, tenure, { what: "deny", attempt, client, to: [...votes.keys()] }, ctx);
  leave(node, tenure, attempt, ctx);
}

function tell(
  node: SpannerNode,
  tenure: Tenure,
  attempt: number,
  at: number,
  participant: number,
  ctx: Ctx,
): void {
  const untold = tenure.untold.get(attempt) ?? new Set();
  tenure.untold.set(attempt, untold.add(participant));
  const call = nextSerial(node, ctx);
  const m = { kind: "decide", attempt, group: participant, coordinator: tenure.group, at, call } as const;
  askGroup(node, m, ctx);
}

/** A participant hears the decision, and says so once its log has it. */
function decide(node: SpannerNode, tenure: Tenure, asked: Asked<Said<"decide">>, ctx: Ctx): void {
  const { m, from } = asked;
  const { attempt, at } = m;
  const visitor = tenure.visitors.get(attempt);
  if (visitor?.standing === "settling") {
    visitor.asked = asked;
    return;
  }
  if (visitor === undefined || !tenure.state.promised.has(attempt)) {
    if (at > 0) acknowledge(tenure, asked, ctx);
    else if (visitor !== undefined) leave(node, tenure, attempt, ctx);
    return;
  }
  node.calls.answered(visitor.call);
  ctx.claim("outcome", slotOf(attempt), at);
  enter(node, tenure, { what: "settle", attempt, at }, ctx);
  if (at === 0) {
    leave(node, tenure, attempt, ctx);
    return;
  }
  tenure.floor = Math.max(tenure.floor, at);
  Object.assign(visitor, { standing: "settling", low: at, asked: { m, from } });
}

/** A participant has logged the decision. */
export function decided(node: SpannerNode, m: Said<"decided">): void {
  node.calls.answered(m.call);
  const tenure = node.tenures.get(m.group);
  const untold = tenure?.untold.get(m.attempt);
  if (tenure === undefined || !untold?.delete(m.participant) || untold.size > 0) return;
  tenure.untold.delete(m.attempt);
  tenure.finished.push(m.attempt);
}

/** Answers those whose commits are logged and whose time has passed, and lets reads look again. */
export function passed(node: SpannerNode, ctx: Ctx): void {
  const time = timeAt(node, ctx);
  if (time === null) return;
  let next = Number.POSITIVE_INFINITY;
  for (const tenure of node.tenures.values()) {
    for (const [attempt, visitor] of tenure.visitors) {
      if (!visitor.logged) continue;
      if (hasPassed(visitor.low, time, ctx)) finish(node, tenure, attempt, visitor, ctx);
      else next = Math.min(next, visitor.low);
    }
  }
  if (next < Number.POSITIVE_INFINITY) lookAfter(next, time, ctx);
  for (const tenure of node.tenures.values()) readAgain(node, tenure, ctx);
}

function finish(node: SpannerNode, tenure: Tenure, attempt: number, visitor: Visitor, ctx: Ctx): void {
  ctx.send(visitor.coordinator, { kind: "ended", attempt, commits: true });
  for (const participant of visitor.votes.keys()) tell(node, tenure, attempt, visitor.low, participant, ctx);
  leave(node, tenure, attempt, ctx);
}

/** What an entry was written for, now that it is in the log. */
function logged(node: SpannerNode, tenure: Tenure, deed: Deed, ctx: Ctx): boolean {
  const { state, group } = tenure;
  if (deed.what === "lease") {
    tenure.extends = false;
    readAgain(node, tenure, ctx);
  }
  if (deed.what === "lease" || deed.what === "reign") return true;
  const { attempt } = deed;
  const visitor = tenure.visitors.get(attempt);
  if (deed.what === "deny") {
    if (deed.client !== null) ctx.send(deed.client, { kind: "ended", attempt, commits: false });
    for (const participant of deed.to) {
      const no = {
        kind: "decide",
        attempt,
        group: participant,
        coordinator: group,
        at: 0,
        call: -1,
      } as const;
      ctx.send(node.groups[participant].to, no);
    }
  } else if (deed.what === "promise") {
    if (!state.promised.has(attempt)) return false;
    if (visitor === undefined) enter(node, tenure, { what: "settle", attempt, at: 0 }, ctx);
    else promise(node, tenure, attempt, visitor, deed.coordinator, ctx);
  } else if (deed.what === "commit") {
    if (versionAt(state, deed.writes[0], deed.at)?.value !== attempt || visitor === undefined) return false;
    ctx.claim("outcome", slotOf(attempt), deed.at);
    visitor.logged = true;
    passed(node, ctx);
  } else if (deed.at > 0 && visitor !== undefined) {
    acknowledge(tenure, visitor.asked as Asked<Said<"decide">>, ctx);
    leave(node, tenure, attempt, ctx);
  }
  return true;
}

/** Tells who decides, until that one has. */
function promise(
  node: SpannerNode,
  tenure: Tenure,
  attempt: number,
  visitor: Visitor,
  coordinator: number,
  ctx: Ctx,
): void {
  visitor.standing = "promised";
  const m = {
    kind: "promised",
    attempt,
    group: coordinator,
    participant: tenure.group,
    at: visitor.low,
    call: nextSerial(node, ctx),
  } as const;
  visitor.call = askGroup(node, m, ctx);
}

/** What an earlier leader has promised is locked again, and what it has decided is told again. */
function recover(node: SpannerNode, tenure: Tenure, ctx: Ctx): void {
  const { promised, open } = tenure.state;
  for (const [attempt, { at, touched, coordinator }] of ctx.rules.recovers() ? promised : []) {
    const visitor = visitorOf(node, tenure, attempt, ctx.self, ctx);
    visitor.low = at;
    for (const { key, writes } of touched) {
      visitor.keys.set(key, writes);
      tenure.locks.take(key, attempt, writes);
    }
    promise(node, tenure, attempt, visitor, coordinator, ctx);
    node.recovered++;
  }
  for (const [attempt, { at, to }] of open)
    for (const participant of to) tell(node, tenure, attempt, at, participant, ctx);
}

/** From who runs it: it has ended without a commit. What was promised only the group that decides can end. */
export function forget(node: SpannerNode, { group, attempt }: Said<"forget">, _from: NodeId, ctx: Ctx): void {
  const tenure = node.tenures.get(group);
  if (tenure?.visitors.get(attempt)?.standing === "running") leave(node, tenure, attempt, ctx);
}

/** Times that a group waits for the promises of the others before it decides against them, in patience. */
const GATHERING = 4;

/** Asks what has become of those that nothing was heard of, and gives up those whose other groups do not promise. */
export function lookAtVisitors(node: SpannerNode, tenure: Tenure, ctx: Ctx): void {
  const now = ctx.localTime();
  const { patience, transactionTimeout } = adaptiveTimeouts(ctx);
  const earliest = timeAt(node, ctx)?.earliest ?? 0;
  // Those who read have given up by then.
  for (const [call, { m }] of tenure.reads)
    if (earliest - m.at > transactionTimeout) tenure.reads.delete(call);
  for (const [attempt, visitor] of [...tenure.visitors]) {
    const silent = now - visitor.heard;
    if (visitor.standing === "gathering" && silent >= GATHERING * patience)
      deny(node, tenure, attempt, visitor, ctx);
    if (visitor.standing !== "running" || silent < patience) continue;
    if (tenure.locks.waitsFor(attempt) !== undefined)
      wound(tenure, attempt, tenure.locks.blockers(attempt), ctx);
    if (visitor.inquired) {
      leave(node, tenure, attempt, ctx);
      continue;
    }
    visitor.inquired = true;
    ctx.send(visitor.coordinator, { kind: "inquire", attempt, group: tenure.group });
  }
}

export const leadership = leadershipBy({
  take(node, tenure, { m, from }, ctx) {
    if (m.kind === "access") lock(node, tenure, m, { m, from }, ctx);
    else if (m.kind === "readAt") readAt(node, tenure, { m, from }, ctx);
    else if (m.kind === "beginCommit") beginCommit(node, tenure, { m, from }, ctx);
    else if (m.kind === "promised") promised(node, tenure, { m, from }, ctx);
    else decide(node, tenure, { m, from }, ctx);
  },
  recover,
  logged,
});

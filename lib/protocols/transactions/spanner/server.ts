/**
 * A Spanner group's leader. It manages locks and acts as a participant or coordinator in two-phase commit.
 */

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

/** Acquires a lock or queues for it. Older transactions go first and wound younger ones (§4.2.1). */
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

/** Acquires the transaction's write locks in this group one at a time, and then prepares it (§4.2.1). */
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

/** Aborts a wounded transaction that has requested its commit but is still waiting for a lock here. */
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

/** Removes a finished transaction and grants its locks to the waiters. */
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
    // The transaction may have committed earlier. Reply only if that is certain and commit wait is over.
    const time = timeAt(node, ctx);
    if (!Number.isNaN(at) && time !== null && hasPassed(at, time, ctx))
      ctx.send(from, { kind: "ended", attempt, commits: true });
  } else if (ticket === UNLOCKED) lock(node, tenure, touched[0], asked, ctx);
  else if (decides) enter(node, tenure, { what: "deny", attempt, client: from, to: [] }, ctx);
  else refuse(node, m, ctx);
}

/**
 * Prepares a transaction that holds all its locks. A participant logs a prepare record, whereas the
 * coordinator waits for the votes.
 */
function prepare(
  node: SpannerNode,
  tenure: Tenure,
  asked: Asked<Said<"beginCommit">>,
  visitor: Visitor,
  ctx: Ctx,
): void {
  const time = timeAt(node, ctx);
  if (time === null) return; // The clock is not synchronized yet. The client will retry.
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

/** Handles a participant's vote at the coordinator. */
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

/** Logs the commit once all votes are in. Replication overlaps with commit wait (§4.2.1). */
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

/** Aborts at the coordinator. The abort is announced only once logged, so no other leader can commit. */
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

/** Handles the decision at a participant. A commit is acknowledged once it is logged. */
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

/** Handles a participant's acknowledgment of a commit. */
export function decided(node: SpannerNode, m: Said<"decided">): void {
  node.calls.answered(m.call);
  const tenure = node.tenures.get(m.group);
  const untold = tenure?.untold.get(m.attempt);
  if (tenure === undefined || !untold?.delete(m.participant) || untold.size > 0) return;
  tenure.untold.delete(m.attempt);
  tenure.finished.push(m.attempt);
}

/** Completes the logged commits whose commit wait is over, and retries blocked reads. */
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

/** Continues a transaction once its log entry is committed. Returns false if the entry had no effect. */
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

/** Sends a yes vote to the coordinator group, and keeps resending it until the decision arrives. */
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

/** After a takeover, relocks the keys of prepared transactions and resends unacknowledged commits. */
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

/** Drops a transaction that its client abandoned. Once it is prepared, only the coordinator can abort it. */
export function forget(node: SpannerNode, { group, attempt }: Said<"forget">, _from: NodeId, ctx: Ctx): void {
  const tenure = node.tenures.get(group);
  if (tenure?.visitors.get(attempt)?.standing === "running") leave(node, tenure, attempt, ctx);
}

/** Time that a coordinator waits for votes before aborting, as a multiple of `patience`. */
const GATHERING = 4;

/** Checks on idle transactions, and aborts those whose votes are overdue. */
export function lookAtVisitors(node: SpannerNode, tenure: Tenure, ctx: Ctx): void {
  const now = ctx.localTime();
  const { patience, transactionTimeout } = adaptiveTimeouts(ctx);
  const earliest = timeAt(node, ctx)?.earliest ?? 0;
  // Drop blocked reads whose clients have timed out.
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

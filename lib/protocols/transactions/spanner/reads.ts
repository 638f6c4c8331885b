/** Lock-free snapshot reads at a group's leader (Corbett et al., OSDI 2012, §4.1.3 and §4.2.2). */
import type { TimeInterval } from "../../../simulation/protocol.ts";
import { appendEntry } from "./leader.ts";
import { type Version, versionAt } from "./log.ts";
import {
  type Ctx,
  hasPassed,
  type LeaderState,
  type MessageOf,
  type ReceivedRequest,
  type SpannerNode,
  timeAt,
} from "./state.ts";

/** Minimum timer delay, in seconds, so that the clock advances between checks. */
const MIN_DELAY = 1e-9;

/** Sets a timer for when `stamp` should be definitely in the past. */
export function wakeAfter(stamp: number, time: TimeInterval, ctx: Ctx): void {
  ctx.setTimer("passed", Math.max(stamp - time.earliest, MIN_DELAY));
}

/** Returns whether a prepared transaction may still write one of the keys at or before the read timestamp. */
function hasPendingWriter(
  { txns, locks }: LeaderState,
  { m }: ReceivedRequest<MessageOf<"readAt">>,
  ctx: Ctx,
): boolean {
  return m.keys.some((key) => {
    // A prepared transaction holds the lock of each key that it writes.
    const txn = txns.get(locks.writerOf(key) ?? Number.NaN);
    return txn?.keys.get(key) === true && txn.status !== "running" && ctx.rules.mustWait(txn.low, m.at);
  });
}

export function readAt(
  node: SpannerNode,
  tenure: LeaderState,
  asked: ReceivedRequest<MessageOf<"readAt">>,
  ctx: Ctx,
): void {
  const { m, from } = asked;
  const { state } = tenure;
  // Later commits must get a higher timestamp than this read.
  tenure.floor = Math.max(tenure.floor, m.at);
  const time = timeAt(node, ctx);
  const isLeased = ctx.rules.isLeased(m.at, state.until);
  if (time === null || !isLeased || hasPendingWriter(tenure, asked, ctx)) {
    tenure.reads.set(m.call, asked);
    if (isLeased || tenure.isRenewing) return;
    tenure.isRenewing = true;
    appendEntry(node, tenure, { what: "lease" }, ctx);
    return;
  }
  const versions = m.keys.map((key) => versionAt(state, key, m.at));
  const known = versions.filter((version): version is Version => version !== null);
  const newest = Math.max(...known.map(({ at }) => at));
  if (!hasPassed(newest, time, ctx)) {
    // The transaction that wrote this version is still in commit wait, so hold the read. If the version were
    // returned now, a later read could get an earlier timestamp and miss it.
    tenure.reads.set(m.call, asked);
    wakeAfter(newest, time, ctx);
    return;
  }
  const values = known.length < versions.length ? null : known.map(({ value }) => value);
  ctx.send(from, { kind: "wasAt", attempt: m.attempt, call: m.call, keys: m.keys, values });
}

/** Retries all blocked reads. */
export function retryReads(node: SpannerNode, tenure: LeaderState, ctx: Ctx): void {
  const { reads } = tenure;
  if (reads.size === 0) return;
  const waiting = [...reads.values()];
  reads.clear();
  for (const asked of waiting) readAt(node, tenure, asked, ctx);
}

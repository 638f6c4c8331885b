/** Helpers for the transactions at a Spanner leader: registration, wound-wait, and replies. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { abort } from "../deadlocks.ts";
import {
  type Asked,
  type Ctx,
  nextSerial,
  type Said,
  type SpannerNode,
  type Tenure,
  type Visitor,
} from "./state.ts";

export function visitorOf(
  node: SpannerNode,
  { visitors }: Tenure,
  attempt: number,
  from: NodeId,
  ctx: Ctx,
): Visitor {
  const there = visitors.get(attempt);
  if (there !== undefined) return there;
  const now = ctx.localTime();
  const visitor: Visitor = {
    coordinator: from,
    ticket: nextSerial(node, ctx),
    keys: new Map(),
    standing: "running",
    asked: null,
    call: -1,
    low: 0,
    votes: new Map(),
    logged: false,
    heard: now,
    inquired: false,
  };
  visitors.set(attempt, visitor);
  return visitor;
}

/** States in which a transaction's outcome is already decided. */
const DECIDED: readonly Visitor["standing"][] = ["committing", "settling"];

/**
 * Wounds the younger, undecided transactions that block `attempt`. This includes prepared ones, because they
 * may be waiting in another group for a lock that `attempt` holds. That group aborts them (see `withdraw`).
 */
export function wound(tenure: Tenure, attempt: number, before: readonly number[], ctx: Ctx): void {
  for (const other of before) {
    // Skip older transactions before the lookup. Under overload, they are nearly all of a long queue.
    if (other < attempt) continue;
    const visitor = tenure.visitors.get(other);
    if (other !== attempt && visitor !== undefined && !DECIDED.includes(visitor.standing))
      abort(tenure, other, visitor, ctx);
  }
}

/** Sends a no vote to the coordinator group. */
export function refuse(
  node: SpannerNode,
  { attempt, group, participants }: Said<"beginCommit">,
  ctx: Ctx,
): void {
  const [coordinator] = participants;
  const no = { kind: "promised", attempt, group: coordinator, participant: group, at: 0, call: -1 } as const;
  ctx.send(node.groups[coordinator].to, no);
}

export function acknowledge({ group }: Tenure, { m, from }: Asked<Said<"decide">>, ctx: Ctx): void {
  const { attempt, call, coordinator } = m;
  ctx.send(from, { kind: "decided", attempt, call, group: coordinator, participant: group });
}

export function alive(node: SpannerNode, { group, attempt }: Said<"alive">, _from: NodeId, ctx: Ctx): void {
  const visitor = node.tenures.get(group)?.visitors.get(attempt);
  if (visitor !== undefined) Object.assign(visitor, { heard: ctx.localTime(), inquired: false });
}

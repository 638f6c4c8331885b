/**
 * What is done about transactions that wait for one another.
 *
 * Source: Rosenkrantz, Stearns & Lewis, "System Level Concurrency Control for Distributed Database Systems", TODS 3(2), 1978, for the
 * two rules by age, which a transaction keeps when it begins again; Chandy, Misra & Haas, "Distributed Deadlock Detection", TOCS 1(2),
 * 1983, for probes that follow who waits for whom.
 */
import type { NodeId } from "../../simulation/protocol.ts";
import type { Ctx, Said, Settings, StoreNode, Visitor, Waiter } from "./transaction-store/state.ts";

export interface Deadlocks {
  /** Whether the older goes first among those who wait. */
  readonly oldestFirst: boolean;
  /** Whether an attempt may wait for others, or must abort. */
  mayWait(attempt: number, before: readonly number[]): boolean;
  /** It waits now. */
  waits(node: StoreNode, attempt: number, before: readonly number[], ctx: Ctx): void;
  /** It has waited for long. */
  again(node: StoreNode, attempt: number, ctx: Ctx): void;
}

const nothing = (): void => {};

/** Whoever keeps locks for transactions, each of which some node runs. */
interface Keeper {
  readonly visitors: ReadonlyMap<number, { readonly coordinator: NodeId; readonly standing: string }>;
  deadlocks: number;
}
interface Sender {
  send(to: NodeId, message: { readonly kind: "abort"; readonly attempt: number }): void;
}

/** Tells a coordinator that an attempt must end; it says when it has. */
export function abort(
  node: Keeper,
  attempt: number,
  { coordinator }: Pick<Waiter, "coordinator">,
  ctx: Sender,
): void {
  node.deadlocks++;
  ctx.send(coordinator, { kind: "abort", attempt });
}

/** Those who are younger than who asks, and in its way, make room unless they have promised to commit. */
export function wound(node: Keeper, attempt: number, before: readonly number[], ctx: Sender): void {
  for (const other of before) {
    const visitor = node.visitors.get(other);
    if (other > attempt && visitor?.standing === "running") abort(node, other, visitor, ctx);
  }
}

/** Asks on, for the last of a path: each of those in its way, by its coordinator, which knows where that one waits itself. */
function follow(node: StoreNode, path: readonly Waiter[], ctx: Ctx): void {
  for (const attempt of node.locks.blockers(path[path.length - 1].attempt)) {
    if (path.some((waiter) => waiter.attempt === attempt)) continue;
    const { coordinator } = node.visitors.get(attempt) as Visitor;
    ctx.send(coordinator, { kind: "probe", attempt, path });
  }
}

const search = (node: StoreNode, attempt: number, ctx: Ctx): void =>
  follow(node, [{ attempt, coordinator: (node.visitors.get(attempt) as Visitor).coordinator }], ctx);

const RULES: Readonly<Record<Settings["deadlocks"], Deadlocks>> = {
  "wait-die": {
    oldestFirst: false,
    mayWait: (attempt, before) => before.every((other) => other > attempt),
    waits: nothing,
    again: nothing,
  },
  "wound-wait": {
    oldestFirst: true,
    mayWait: () => true,
    waits: wound,
    again: (node, attempt, ctx) => wound(node, attempt, node.locks.blockers(attempt), ctx),
  },
  detection: {
    oldestFirst: false,
    mayWait: () => true,
    waits: (node, attempt, _before, ctx) => search(node, attempt, ctx),
    again: search,
  },
  "lock-timeout": {
    oldestFirst: false,
    mayWait: () => true,
    waits(node, _attempt, _before, ctx) {
      if (!node.isTiming) ctx.setTimer("lockTimeout", ctx.settings.lockTimeout);
      node.isTiming = true;
    },
    again: nothing,
  },
};

export const deadlocksBy = ({ deadlocks }: Settings): Deadlocks => RULES[deadlocks];

/** At the server where that one waits: for whom? Who meets the first again has found a circle, and the youngest of it aborts. */
export function chase(node: StoreNode, { attempt, path }: Said<"chase">, _from: NodeId, ctx: Ctx): void {
  const visitor = node.visitors.get(attempt);
  if (visitor === undefined) return;
  const longer = [...path, { attempt, coordinator: visitor.coordinator }];
  if (node.locks.blockers(attempt).includes(path[0].attempt)) {
    const youngest = longer.reduce((a, b) => (b.attempt > a.attempt ? b : a));
    abort(node, youngest.attempt, youngest, ctx);
  } else follow(node, longer, ctx);
}

/** Whoever has waited too long for a lock aborts; the timer follows the one that has waited longest. */
export function lockTimeout(node: StoreNode, ctx: Ctx): void {
  const now = ctx.localTime();
  let next = Number.POSITIVE_INFINITY;
  for (const [attempt, visitor] of node.visitors) {
    if (node.locks.waitsFor(attempt) === undefined) continue;
    const left = visitor.waitsSince + ctx.settings.lockTimeout - now;
    if (left <= 1e-9) abort(node, attempt, visitor, ctx);
    else next = Math.min(next, left);
  }
  node.isTiming = next < Number.POSITIVE_INFINITY;
  if (node.isTiming) ctx.setTimer("lockTimeout", next);
}

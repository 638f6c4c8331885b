/**
 * Deadlock handling policies: wait-die, wound-wait, distributed detection, and lock timeouts. A smaller
 * attempt ID means an older transaction, and a transaction keeps its age when it restarts.
 *
 * Sources:
 * - Wait-die and wound-wait: Rosenkrantz, Stearns & Lewis, "System Level Concurrency Control for Distributed
 *   Database Systems", TODS 3(2), 1978.
 * - Edge-chasing probes: Chandy, Misra & Haas, "Distributed Deadlock Detection", TOCS 1(2), 1983.
 */
import type { NodeId } from "../../simulation/protocol.ts";
import type {
  Ctx,
  LocalTransaction,
  MessageOf,
  Settings,
  StoreNode,
  Waiter,
} from "./transaction-store/state.ts";

export interface DeadlockPolicy {
  /** Whether lock queues are ordered by age instead of by arrival. */
  readonly oldestFirst: boolean;
  /** Returns whether an attempt may wait for the transactions in `before`. If not, it must abort. */
  mayWait(attempt: number, before: readonly number[]): boolean;
  /** Called when an attempt starts waiting for a lock. */
  waits(node: StoreNode, attempt: number, before: readonly number[], ctx: Ctx): void;
  /** Called periodically while an attempt is still waiting. */
  onLongWait(node: StoreNode, attempt: number, ctx: Ctx): void;
}

const nothing = (): void => {};

/** A server that holds locks for transactions coordinated by any node. */
interface LockServer {
  readonly txns: ReadonlyMap<number, { readonly coordinator: NodeId; readonly status: string }>;
  deadlocks: number;
}
interface Sender {
  send(to: NodeId, message: { readonly kind: "abort"; readonly attempt: number }): void;
}

/** Requests that a coordinator abort an attempt. The locks stay held until the coordinator confirms. */
export function abort(
  node: LockServer,
  attempt: number,
  { coordinator }: Pick<Waiter, "coordinator">,
  ctx: Sender,
): void {
  node.deadlocks++;
  ctx.send(coordinator, { kind: "abort", attempt });
}

/** Wound-wait: aborts the younger transactions that block `attempt`, unless they are already prepared. */
export function wound(node: LockServer, attempt: number, before: readonly number[], ctx: Sender): void {
  for (const other of before) {
    const txn = node.txns.get(other);
    if (other > attempt && txn?.status === "running") abort(node, other, txn, ctx);
  }
}

/**
 * Continues deadlock detection along a path of waiting transactions. Sends a probe for each transaction that
 * blocks the path's last transaction. The probe goes to the blocker's coordinator, which knows the server
 * where the blocker is itself waiting.
 */
function forwardProbe(node: StoreNode, path: readonly Waiter[], ctx: Ctx): void {
  for (const attempt of node.locks.waitForEdges(path[path.length - 1].attempt)) {
    if (path.some((waiter) => waiter.attempt === attempt)) continue;
    const { coordinator } = node.txns.get(attempt) as LocalTransaction;
    ctx.send(coordinator, { kind: "probe", attempt, path });
  }
}

const startProbe = (node: StoreNode, attempt: number, ctx: Ctx): void =>
  forwardProbe(
    node,
    [{ attempt, coordinator: (node.txns.get(attempt) as LocalTransaction).coordinator }],
    ctx,
  );

const POLICIES: Readonly<Record<Settings["deadlocks"], DeadlockPolicy>> = {
  "wait-die": {
    oldestFirst: false,
    mayWait: (attempt, before) => before.every((other) => other > attempt),
    waits: nothing,
    onLongWait: nothing,
  },
  "wound-wait": {
    oldestFirst: true,
    mayWait: () => true,
    waits: wound,
    onLongWait: (node, attempt, ctx) => wound(node, attempt, node.locks.waitForEdges(attempt), ctx),
  },
  detection: {
    oldestFirst: false,
    mayWait: () => true,
    waits: (node, attempt, _before, ctx) => startProbe(node, attempt, ctx),
    onLongWait: startProbe,
  },
  "lock-timeout": {
    oldestFirst: false,
    mayWait: () => true,
    waits(node, _attempt, _before, ctx) {
      if (!node.isLockTimerArmed) ctx.setTimer("lockTimeout", ctx.settings.lockTimeout);
      node.isLockTimerArmed = true;
    },
    onLongWait: nothing,
  },
};

export const deadlockPolicyOf = ({ deadlocks }: Settings): DeadlockPolicy => POLICIES[deadlocks];

/**
 * Handles a probe at the server where `attempt` waits. If the path closes a cycle, aborts the youngest
 * transaction in it. Otherwise, forwards the probe.
 */
export function chase(node: StoreNode, { attempt, path }: MessageOf<"chase">, _from: NodeId, ctx: Ctx): void {
  const txn = node.txns.get(attempt);
  if (txn === undefined) return;
  const longer = [...path, { attempt, coordinator: txn.coordinator }];
  if (node.locks.waitForEdges(attempt).includes(path[0].attempt)) {
    const youngest = longer.reduce((a, b) => (b.attempt > a.attempt ? b : a));
    abort(node, youngest.attempt, youngest, ctx);
  } else forwardProbe(node, longer, ctx);
}

/** Aborts transactions whose lock wait has timed out, and sets the timer for the next deadline. */
export function lockTimeout(node: StoreNode, ctx: Ctx): void {
  const now = ctx.localTime();
  let next = Number.POSITIVE_INFINITY;
  for (const [attempt, txn] of node.txns) {
    if (node.locks.waitsFor(attempt) === undefined) continue;
    const left = txn.waitsSince + ctx.settings.lockTimeout - now;
    if (left <= 1e-9) abort(node, attempt, txn, ctx);
    else next = Math.min(next, left);
  }
  node.isLockTimerArmed = next < Number.POSITIVE_INFINITY;
  if (node.isLockTimerArmed) ctx.setTimer("lockTimeout", next);
}

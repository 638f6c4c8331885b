/**
 * A per-key index of the EPaxos instances that are committed but not yet executed ("pending"), and the
 * admission control that prevents execution livelock. This is Protolab's own design for Moraru et al., SOSP
 * 2013, §4.3.2.
 *
 * A command's dependencies name one instance per replica and imply all earlier instances of that replica.
 * With a hot key or a slow disk, thousands of those instances can be pending, so execution uses this index
 * instead of scanning the logs.
 */
import type { Operation } from "../../../simulation/protocol.ts";
import { hasOneKey, interfere, keyAccesses } from "../commands.ts";
import {
  type Ctx,
  type EPaxosNode,
  type Instance,
  instanceOf,
  isCommitted,
  recordConflict,
} from "./state.ts";
import { perReplica } from "./vectors.ts";

/** The pending instances on one key. There is one list per replica, sorted by instance index. */
export interface PendingOfKey {
  count: number;
  readonly writes: readonly Instance[][];
  readonly reads: readonly Instance[][];
}

/**
 * Maximum number of pending instances on a key before new requests for that key are held back. This limit
 * applies in addition to the `rpcTimeout` timeout, which may be longer than the whole run.
 */
const MAX_PENDING_PER_KEY = 1000;

/**
 * Returns whether new commands on `key` must be held back. They must be if a committed command on the key has
 * waited longer than `rpcTimeout` to execute, or if too many commands are waiting. Without this check, new
 * commands could keep extending the dependency chain (execution livelock).
 */
export function isBacklogged(node: EPaxosNode, key: number, ctx: Ctx): boolean {
  const pending = node.pending.get(key);
  if (pending === undefined || pending.count === 0) return false;
  if (pending.count > MAX_PENDING_PER_KEY) return true;
  const since = ctx.localTime() - ctx.settings.rpcTimeout;
  const { writes, reads } = pending;
  for (let replica = 0; replica < node.group; replica++)
    for (const list of [writes[replica], reads[replica]])
      if (list.length > 0 && list[0].lastActivity < since) return true;
  return false;
}

/** Holds back a request until the old commands on `key` have executed. */
export function holdBack(node: EPaxosNode, key: number, operation: Operation): void {
  let held = node.held.get(key);
  if (held === undefined) {
    held = new Map();
    node.held.set(key, held);
  }
  held.set(operation.id, operation); // Keyed by ID, so that a retry is not queued twice.
  node.heldBack++;
}

/** Removes and returns the held requests whose keys are no longer backlogged. */
export function releaseHeldRequests(node: EPaxosNode, ctx: Ctx): Operation[] {
  const free: Operation[] = [];
  for (const [key, held] of node.held) {
    if (isBacklogged(node, key, ctx)) continue;
    node.held.delete(key);
    free.push(...held.values());
  }
  return free;
}

/** Marks an instance as committed with its current attributes. */
export function markCommitted(node: EPaxosNode, instance: Instance): void {
  instance.status = "committed";
  instance.lead = null;
  instance.waitsFor = null; // Execution will determine the blocker, if any.
  recordConflict(node, instance);
}

/**
 * Adds an instance to its keys' pending lists. Most instances execute as soon as they commit and are never
 * added.
 */
export function addPending(node: EPaxosNode, instance: Instance): void {
  if (instance.isPending) return;
  instance.isPending = true;
  if (instance.operation !== null && !hasOneKey(instance.operation)) node.spansKeys = true;
  for (const { key, kind } of keyAccesses(instance.operation)) {
    const pending = pendingOf(node, key);
    pending.count++;
    const list = (kind === "write" ? pending.writes : pending.reads)[instance.replica];
    let at = list.length;
    while (at > 0 && list[at - 1].index > instance.index) at--;
    if (at === list.length) list.push(instance);
    else list.splice(at, 0, instance);
  }
}

/** Removes an executed instance from its pending lists. */
export function removePending(node: EPaxosNode, instance: Instance): void {
  if (!instance.isPending) return;
  instance.isPending = false;
  for (const { key, kind } of keyAccesses(instance.operation)) {
    const pending = pendingOf(node, key);
    pending.count--;
    const list = (kind === "write" ? pending.writes : pending.reads)[instance.replica];
    if (list.length === 1) list.pop();
    else if (list[0] === instance) list.shift();
    else list.splice(list.indexOf(instance), 1);
  }
}

/** Returns the pending lists that hold a dependency of `instance`. Only a write can depend on reads. */
export function pendingDependencies(node: EPaxosNode, instance: Instance): (readonly Instance[])[] {
  const lists: (readonly Instance[])[] = [];
  for (const { key, kind } of keyAccesses(instance.operation)) {
    const pending = node.pending.get(key);
    if (pending === undefined || pending.count === 0) continue;
    const { writes, reads } = pending;
    for (let replica = 0; replica < node.group; replica++) {
      if (holdsDependency(writes[replica], instance)) lists.push(writes[replica]);
      if (kind === "write" && holdsDependency(reads[replica], instance)) lists.push(reads[replica]);
    }
  }
  return lists;
}

function holdsDependency(list: readonly Instance[], instance: Instance): boolean {
  const first = list.length > 0 && list[0] === instance ? 1 : 0;
  return first < list.length && list[first].index <= instance.deps[list[first].replica];
}

const none = (): Instance[] => [];

function pendingOf(node: EPaxosNode, key: number): PendingOfKey {
  let known = node.pending.get(key);
  if (known === undefined) {
    known = { count: 0, writes: perReplica(node.group, none), reads: perReplica(node.group, none) };
    node.pending.set(key, known);
  }
  return known;
}

/**
 * Returns an uncommitted instance on which the given instance may depend, or null.
 *
 * The entry `deps[r]` is an index, and covers all of replica r's instances up to that index. An instance is
 * skipped if its command is known not to interfere, because the instance can commit only that command or a
 * no-op.
 */
export function uncommittedDependency(node: EPaxosNode, { deps, operation }: Instance): Instance | null {
  for (let replica = 0; replica < node.group; replica++) {
    if (deps[replica] < node.gaps[replica]) continue;
    const log = node.logs[replica];
    const first = firstGap(node, replica);
    for (let index = deps[replica]; index >= first; index--) {
      const other = log.get(index);
      if (other === undefined) return instanceOf(node, replica, index);
      if (isCommitted(other)) continue;
      if (other.operation === null || interfere(other.operation, operation)) return other;
    }
  }
  return null;
}

/** Returns the index of `replica`'s first instance that is not known to be committed. */
function firstGap(node: EPaxosNode, replica: number): number {
  const log = node.logs[replica];
  let index = Math.max(node.gaps[replica], log.first);
  for (let next = log.get(index); next !== undefined && isCommitted(next); next = log.get(index)) index++;
  node.gaps[replica] = index;
  return index;
}

/** Returns the proposal times of this replica's uncommitted commands. */
export function uncommittedProposalTimes({ id, logs, gaps, next }: EPaxosNode): number[] {
  const proposed: number[] = [];
  for (let index = gaps[id]; index < next; index++) {
    const instance = logs[id].get(index);
    if (instance !== undefined && instance.lead !== null && !isCommitted(instance))
      proposed.push(instance.lead.proposed);
  }
  return proposed;
}

/**
 * EPaxos command execution, in an order that every replica derives independently (Moraru et al., SOSP 2013,
 * §4.3.2).
 *
 * The strongly connected components of the dependency graph execute in reverse topological order. Within a
 * component, commands execute in order of sequence number. Components are found with Tarjan's algorithm (SIAM
 * J. Computing 1(2), 1972), using an explicit stack because dependency chains can be long.
 *
 * A dependency on an instance implies a dependency on all earlier interfering instances of the same replica,
 * so n commands on one key would need O(n²) edges. To keep the number of edges linear, the graph has an extra
 * vertex for each *prefix* of a replica's pending list. That list holds the replica's committed but
 * unexecuted instances on the key. A prefix has two edges: one to its last instance, and one to the prefix
 * without that instance.
 */

import { StateMachine } from "../../../semantics/state-machine.ts";
import type { Operation } from "../../../simulation/protocol.ts";
import { interfere, isPlainWrite, keyAccesses, operationsOf } from "../commands.ts";
import { dropExecuted } from "./checkpoints.ts";
import { addPending, pendingDependencies, removePending, uncommittedDependency } from "./pending.ts";
import { type Ctx, type EPaxosNode, type Instance, isCommitted, markRecentlyWritten } from "./state.ts";

/**
 * A vertex in Tarjan's algorithm. It represents either an instance, or a prefix of a list of committed but
 * unexecuted instances.
 */
interface Vertex {
  readonly instance: Instance;
  /**
   * If the vertex is a prefix, the list of unexecuted instances that it is a prefix of. The prefix ends with
   * `instance`, at position `at`. Null if the vertex is an instance.
   */
  readonly list: readonly Instance[] | null;
  readonly at: number;
  readonly number: number;
  low: number;
  onStack: boolean;
  /** Number of outgoing edges visited so far. */
  followed: number;
  /** The pending lists that an instance's edges lead to, or null until its first edge is followed. */
  edges: (readonly Instance[])[] | null;
}

/** State of one depth-first search through an instance's dependencies. */
interface Search {
  readonly instances: Map<Instance, Vertex>;
  /** Prefix vertices, by list and by their last instance. */
  readonly prefixes: Map<readonly Instance[], Map<Instance, Vertex>>;
  /** Number of vertices entered. */
  count: number;
  readonly stack: Vertex[];
  readonly path: Vertex[];
}

/**
 * Executes `root` and its transitive dependencies. Returns false, and executes nothing, if any dependency is
 * uncommitted.
 *
 * Hundreds of instances can be blocked behind a crashed replica, and a single commit rarely unblocks any of
 * them. A blocked instance therefore registers with its blocker and is retried only when the blocker
 * *executes*. If the blocker commits but is itself blocked, its waiters are not retried.
 */
export function execute(node: EPaxosNode, root: Instance, ctx: Ctx): boolean {
  if (root.status === "executed") return true;
  chargeVisit(ctx);
  let blocker = blockerOf(node, root);
  if (blocker === null && pendingDependencies(node, root).length === 0) {
    apply(node, root, ctx); // The common case.
    return true;
  }
  addPending(node, root);
  const components: Instance[][] = [];
  blocker ??= search(node, root, components, ctx);
  if (blocker !== null) {
    if (knownBlockerOf(root) === null) waitFor(root, blocker);
    return false;
  }
  for (const members of components) for (const instance of members) apply(node, instance, ctx);
  return true;
}

export function chargeVisit(ctx: Ctx): void {
  if (ctx.settings.visitTime > 0) ctx.compute(ctx.settings.visitTime);
}

/** Returns an uncommitted instance that blocks `instance`, or null if none can be found without a search. */
const blockerOf = (node: EPaxosNode, instance: Instance): Instance | null =>
  knownBlockerOf(instance) ?? uncommittedDependency(node, instance);

/** Follows the `waitsFor` chain and returns the uncommitted instance at its end, or null if there is none. */
function knownBlockerOf(instance: Instance): Instance | null {
  let last = instance;
  while (last.waitsFor !== null && isCommitted(last.waitsFor)) last = last.waitsFor;
  // Compress the path by pointing each instance at the last committed instance of the chain. Do not point at
  // the uncommitted blocker itself, because its command may turn out not to interfere.
  for (let at = instance; at !== last;) {
    const next = at.waitsFor as Instance;
    at.waitsFor = last;
    at = next;
  }
  return last.waitsFor;
}

/**
 * Wakes the instances that wait for `known` but may not depend on it. The command of `known` has just been
 * learned. Until now, the waiters had to assume that the command interferes with their own commands.
 *
 * Waiters on other keys are woken. If `known` is a read, this also wakes waiters that are reads. If it is a
 * read, or if dependencies span keys, this also wakes waiters that wait for it only indirectly.
 */
export function wakeIndependentWaiters(node: EPaxosNode, known: Instance): void {
  if (known.waiters === null) return;
  const { replica, index, operation } = known;
  for (const waiting of known.waiters) {
    const comesAfter =
      interfere(operation, waiting.operation) &&
      ((operation?.kind === "write" && !node.spansKeys) || waiting.deps[replica] >= index);
    if (comesAfter) continue;
    known.waiters.delete(waiting);
    waiting.waitsFor = null;
    node.woken.push(waiting);
  }
}

/** Retries every woken instance, including those that the retries wake in turn. */
export function executeWoken(node: EPaxosNode, ctx: Ctx): void {
  for (let next = node.woken.pop(); next !== undefined; next = node.woken.pop()) {
    if (next.status !== "committed") continue;
    next.waitsFor = null;
    ctx.rules.execute(node, next, ctx);
  }
}

function waitFor(instance: Instance, blocker: Instance): void {
  instance.waitsFor = blocker;
  blocker.waiters ??= new Set();
  blocker.waiters.add(instance);
}

/**
 * Collects the strongly connected components reachable from `root`, in execution order. Stops early and
 * returns the blocker if it reaches an uncommitted instance. Otherwise, returns null.
 */
function search(node: EPaxosNode, root: Instance, components: Instance[][], ctx: Ctx): Instance | null {
  const found: Search = { instances: new Map(), prefixes: new Map(), count: 0, stack: [], path: [] };
  const { stack, path } = found;
  enter(found, root, null, 0);
  while (path.length > 0) {
    const vertex = path[path.length - 1];
    const next = followNextEdge(node, found, vertex);
    if (next === "entered") {
      const entered = path[path.length - 1];
      if (entered.list === null) chargeVisit(ctx);
      const blocker = entered.list === null ? blockerOf(node, entered.instance) : null;
      if (blocker === null) continue;
      // Every vertex on Tarjan's stack has a path to the blocked vertex, so all vertices on the stack are
      // blocked too.
      for (const { instance, list } of stack) if (list === null) waitFor(instance, blocker);
      return blocker;
    }
    if (next === "known") continue;
    path.pop();
    if (path.length > 0) path[path.length - 1].low = Math.min(path[path.length - 1].low, vertex.low);
    if (vertex.low === vertex.number) {
      const members = popComponent(stack, vertex);
      if (members.length > 0) components.push(members);
    }
  }
  return null;
}

/**
 * Follows a vertex's next edge. Returns "entered" if the edge leads to a new vertex, and "known" if the edge
 * leads to a visited vertex. Returns "done" if no edges remain.
 */
function followNextEdge(node: EPaxosNode, found: Search, vertex: Vertex): "entered" | "known" | "done" {
  const { instance, list, at } = vertex;
  const edge = vertex.followed++;
  if (list !== null) {
    if (edge === 0) return visit(found, vertex, instance, null, 0);
    return edge === 1 && at > 0 ? visit(found, vertex, list[at - 1], list, at - 1) : "done";
  }
  vertex.edges ??= pendingDependencies(node, instance);
  if (edge >= vertex.edges.length) return "done";
  const before = vertex.edges[edge];
  const last = lastUpTo(before, instance.deps[before[0].replica]);
  return visit(found, vertex, before[last], before, last);
}

/** Returns the visited prefixes of `list`, or the visited instances if `list` is null. */
function verticesOf(
  { instances, prefixes }: Search,
  list: readonly Instance[] | null,
): Map<Instance, Vertex> {
  if (list === null) return instances;
  const known = prefixes.get(list) ?? new Map<Instance, Vertex>();
  if (known.size === 0) prefixes.set(list, known);
  return known;
}

function visit(
  found: Search,
  from: Vertex,
  instance: Instance,
  list: readonly Instance[] | null,
  at: number,
): "entered" | "known" {
  const known = verticesOf(found, list).get(instance);
  if (known === undefined) {
    enter(found, instance, list, at);
    return "entered";
  }
  if (known.onStack) from.low = Math.min(from.low, known.number);
  return "known";
}

function enter(found: Search, instance: Instance, list: readonly Instance[] | null, at: number): void {
  const { stack, path } = found;
  const number = found.count++;
  const vertex: Vertex = { instance, list, at, number, low: number, onStack: true, followed: 0, edges: null };
  verticesOf(found, list).set(instance, vertex);
  stack.push(vertex);
  path.push(vertex);
}

/**
 * Returns the position in `list` of the last instance whose index is at most `index`, or -1 if there is none.
 */
function lastUpTo(list: readonly Instance[], index: number): number {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (list[middle].index <= index) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/** Pops the component rooted at `root` off the stack, and returns its instances in execution order. */
function popComponent(stack: Vertex[], root: Vertex): Instance[] {
  const members: Instance[] = [];
  for (;;) {
    const vertex = stack.pop() as Vertex;
    vertex.onStack = false;
    if (vertex.list === null) members.push(vertex.instance);
    if (vertex === root) break;
  }
  return members.sort(bySequence);
}

/** Orders the instances of one strongly connected component. */
export const bySequence = (a: Instance, b: Instance): number =>
  a.seq - b.seq || a.replica - b.replica || a.index - b.index;

export function apply(node: EPaxosNode, instance: Instance, ctx: Ctx): void {
  const { operation, replica } = instance;
  instance.status = "executed";
  removePending(node, instance);
  instance.waitsFor = null; // Otherwise, the last instance of a chain would keep the whole chain in memory.
  if (instance.waiters !== null) for (const waiting of instance.waiters) node.woken.push(waiting);
  instance.waiters = null;
  node.blocked.delete(instance);
  advance(node, replica);
  for (const member of operationsOf(operation)) {
    const shouldReply =
      replica === node.id && (ctx.settings.answerWhen === "applied" || !isPlainWrite(member));
    if (member.kind === "write" || shouldReply) ctx.execute(1);
    applyOperation(node, member, shouldReply, ctx);
  }
}

function applyOperation(node: EPaxosNode, operation: Operation, shouldReply: boolean, ctx: Ctx): void {
  const { id, kind, call } = operation;
  const isNewWrite = kind === "write" && node.applied.addNew(id);
  if (isNewWrite)
    for (const access of keyAccesses(operation)) if (access.kind === "write") write(node, access.key, id);
  if (call !== undefined) {
    node.machine ??= new StateMachine();
    if (isNewWrite) node.machine.write(operation);
    if (shouldReply) node.machine.answer(operation, ctx);
  } else if (shouldReply)
    ctx.reply(operation, kind === "write" ? id : (node.store.get(operation.key)?.value ?? -1));
}

function write(node: EPaxosNode, key: number, value: number): void {
  let state = node.store.get(key);
  if (state === undefined) {
    state = { place: node.stored.length, key, value, version: 0 };
    node.store.set(key, state);
    node.stored.push(state);
  }
  state.value = value;
  state.version++;
  node.writes++;
  markRecentlyWritten(node, state);
}

/**
 * Advances `executed[replica]` past all contiguous executed instances, and garbage-collects them if possible.
 */
function advance(node: EPaxosNode, replica: number): void {
  const log = node.logs[replica];
  while (log.get(node.executed[replica])?.status === "executed") node.executed[replica]++;
  dropExecuted(node, replica);
}

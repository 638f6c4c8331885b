/**
 * EPaxos execution with the behavior of the authors' code (efficient/epaxos, src/epaxos/epaxos-exec.go).
 *
 * One thread visits the replicas' logs in turn, each up to its first uncommitted instance, and searches the
 * dependencies of each instance with Tarjan's algorithm. A dependency covers all earlier instances of its
 * replica, whether or not they interfere. When the search meets an uncommitted instance, the thread blocks,
 * and nothing else executes. It resumes at the commit, whereas the authors' code polls every millisecond.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { apply, bySequence, chargeVisit } from "./execution.ts";
import { addPending } from "./pending.ts";
import { type Ctx, type EPaxosNode, type Instance, isCommitted } from "./state.ts";

/** A position in the replicas' logs. */
interface Cursor {
  replica: NodeId;
  index: number;
}

/** An instance on the search path. The cursor points at its next dependency. */
interface Frame extends Cursor {
  readonly instance: Instance;
  /** The instance's position on the stack, and the lowest position that it is known to reach. */
  readonly position: number;
  low: number;
}

/** The state of the thread. The cursor points at the next instance to start a search from. */
export interface ExecutionThread extends Cursor {
  readonly path: Frame[];
  /** The visited instances that have not executed. `positions` is its index. */
  readonly stack: Instance[];
  readonly positions: Map<Instance, number>;
}

export const newThread = (): ExecutionThread => ({
  replica: 0,
  index: 0,
  path: [],
  stack: [],
  positions: new Map(),
});

/** Runs the thread after a commit, until it blocks or finds nothing to execute. */
export function runThread(node: EPaxosNode, thread: ExecutionThread, committed: Instance, ctx: Ctx): void {
  while (finishSearch(node, thread, ctx)) {
    const root = nextRoot(node, thread);
    if (root === null) break;
    enter(thread, root, ctx);
  }
  if (committed.status === "executed") return;
  addPending(node, committed);
  node.blocked.add(committed);
}

/** Returns the next committed instance, or null if a whole pass over the logs finds none. */
function nextRoot({ logs, executed, group }: EPaxosNode, at: Cursor): Instance | null {
  for (let visited = 0; visited <= group; visited++) {
    const log = logs[at.replica];
    for (at.index = Math.max(at.index, executed[at.replica]); at.index < log.end; at.index++) {
      const instance = log.get(at.index);
      if (instance?.status === "committed") return instance;
      if (instance?.status === "preaccepted" || instance?.status === "accepted") break;
    }
    at.replica = (at.replica + 1) % group;
    at.index = 0;
  }
  at.replica = 0;
  return null;
}

function enter({ path, stack, positions }: ExecutionThread, instance: Instance, ctx: Ctx): void {
  chargeVisit(ctx);
  const position = stack.push(instance) - 1;
  positions.set(instance, position);
  path.push({ instance, position, low: position, replica: 0, index: 0 });
}

/** Continues the current search, and executes each component that it completes. Returns false if it blocks. */
function finishSearch(node: EPaxosNode, thread: ExecutionThread, ctx: Ctx): boolean {
  const { path, positions } = thread;
  while (path.length > 0) {
    const frame = path[path.length - 1];
    if (!seekDependency(node, frame)) {
      leave(node, thread, ctx);
      continue;
    }
    const dependency = node.logs[frame.replica].get(frame.index);
    if (dependency === undefined || !isCommitted(dependency)) return false;
    frame.index++;
    const position = positions.get(dependency);
    if (position !== undefined) frame.low = Math.min(frame.low, position);
    else if (dependency.status === "committed") enter(thread, dependency, ctx);
  }
  return true;
}

/** Moves a frame's cursor past executed prefixes and finished logs. Returns false if no dependency is left. */
function seekDependency({ executed, group }: EPaxosNode, frame: Frame): boolean {
  for (; frame.replica < group; frame.replica++) {
    frame.index = Math.max(frame.index, executed[frame.replica]);
    if (frame.index <= frame.instance.deps[frame.replica]) return true;
    frame.index = 0;
  }
  return false;
}

/** Leaves the last instance of the path, and executes its component if the instance is the component's root. */
function leave(node: EPaxosNode, { path, stack, positions }: ExecutionThread, ctx: Ctx): void {
  const { low, position } = path.pop() as Frame;
  if (low < position) {
    const parent = path[path.length - 1];
    parent.low = Math.min(parent.low, low);
    return;
  }
  for (const instance of stack.splice(position).sort(bySequence)) {
    positions.delete(instance);
    apply(node, instance, ctx);
  }
}

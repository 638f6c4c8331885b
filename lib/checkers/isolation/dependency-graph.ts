/**
 * Builds a graph whose cycles are exactly those that a given stage (see `STAGE`) forbids.
 *
 * Snapshot isolation forbids only cycles with no two consecutive anti-dependencies (A. Cerone & A. Gotsman,
 * "Analysing snapshot isolation", J. ACM 65(2), 2018). To express this, transaction t has two nodes:
 * anti-dependencies lead to node 2t + 1, and all other edges lead to node 2t.
 *
 * Real-time order is encoded as a chain of waypoints, one per completion, to avoid a quadratic number of
 * edges.
 */
import { type Digraph, EdgeList } from "./cycles.ts";
import type { Dependencies, Link } from "./dependencies.ts";
import { type IsolationRules, KIND } from "./rules.ts";

const TIME = -1;

/** A dependency graph, with transactions indexed in order of completion. */
export class DependencyGraph {
  readonly digraph: Digraph;
  private readonly found: Dependencies;
  /**
   * For each waypoint, the transaction whose completion it represents. Waypoints are the auxiliary nodes that
   * encode real-time order.
   */
  private readonly ends: Int32Array;

  /**
   * @param closed one flag per transaction. The graph omits edges from a flagged transaction to transactions
   *   that completed earlier.
   */
  constructor(found: Dependencies, stage: number, rules: IsolationRules, closed?: Uint8Array) {
    this.found = found;
    const { transactions, kind, from, to } = found;
    const edges = new EdgeList(2 * kind.length + 4 * transactions.length);
    for (const wanted of [KIND.read, KIND.write, KIND.overwrite, KIND.anti]) {
      const target = wanted === KIND.anti ? 1 : 0;
      for (const after of [0, 1]) {
        if (!rules.binds(stage, wanted, after === 1)) continue;
        for (let i = 0; i < kind.length; i++) {
          if (kind[i] !== wanted || (to[i] < from[i] && closed?.[from[i]] === 1)) continue;
          edges.add(2 * from[i] + after, 2 * to[i] + target, i);
        }
      }
    }
    const nodes = 2 * transactions.length;
    this.ends = rules.binds(stage, KIND.time, false)
      ? addRealTimeEdges(edges, found, rules)
      : new Int32Array(0);
    this.digraph = edges.graph(nodes + this.ends.length, nodes);
  }

  /**
   * Returns the transaction that a graph node belongs to. A waypoint (an auxiliary node that encodes
   * real-time order) belongs to the transaction whose completion it represents.
   */
  transactionOf(node: number): number {
    const { waypoints } = this.digraph;
    return node < waypoints ? node >> 1 : this.ends[node - waypoints];
  }

  isAnti(edge: number): boolean {
    const { to, waypoints } = this.digraph;
    return to[edge] < waypoints && to[edge] % 2 === 1;
  }

  /**
   * Converts a cycle of graph edges to dependencies between transactions. Skips the auxiliary nodes that
   * encode real-time order.
   */
  linksOf(path: readonly number[], start: number): Link[] {
    const { to, label, waypoints } = this.digraph;
    const { kind, version, versions } = this.found;
    const links: Link[] = [];
    let from = start >> 1;
    for (const edge of path) {
      if (to[edge] >= waypoints) continue;
      const next = to[edge] >> 1;
      const known = label[edge];
      const key = versions.key[version[known]];
      const value = versions.value[version[known]];
      links.push(
        known === TIME
          ? { kind: KIND.time, from, to: next }
          : { kind: kind[known], from, to: next, key, value },
      );
      from = next;
    }
    return links;
  }

  /**
   * Shortens a cycle whose only anti-dependency is its first edge. That edge is redirected to the last
   * transaction on the cycle that wrote the same key. The new edge is still an anti-dependency, because that
   * transaction also wrote a later version than the one that was read.
   */
  shortcut(cycle: readonly Link[]): readonly Link[] {
    const { transactions } = this.found;
    const [missed, ...rest] = cycle;
    const wrote = rest.map(({ from }) =>
      transactions[from].accesses.some(({ kind, key }) => kind === "write" && key === missed.key),
    );
    const last = wrote.lastIndexOf(true);
    return last < 0 ? cycle : [{ ...missed, to: rest[last].from }, ...rest.slice(last)];
  }
}

/**
 * Adds real-time order to the graph, using one auxiliary node (a waypoint) per completion. Edges lead:
 * - from each transaction to the waypoint of its completion
 * - from each waypoint to the next
 * - from the last waypoint before a transaction began to that transaction
 *
 * Returns the transaction of each waypoint.
 */
function addRealTimeEdges(
  edges: EdgeList,
  { transactions, counts }: Dependencies,
  rules: IsolationRules,
): Int32Array {
  const ends = transactions
    .map((transaction, at) => ({
      at,
      time: counts[at] ? rules.ended(transaction) : Number.POSITIVE_INFINITY,
    }))
    .filter(({ time }) => time < Number.POSITIVE_INFINITY)
    .sort((a, b) => a.time - b.time);
  const firstWaypoint = 2 * transactions.length;
  for (const [i, { at }] of ends.entries()) {
    edges.add(2 * at, firstWaypoint + i, TIME);
    edges.add(2 * at + 1, firstWaypoint + i, TIME);
    if (i > 0) edges.add(firstWaypoint + i - 1, firstWaypoint + i, TIME);
  }
  for (let at = 0; at < transactions.length; at++) {
    if (!counts[at]) continue;
    let low = 0;
    let high = ends.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (rules.precedes(ends[middle].time, transactions[at].invoked)) low = middle + 1;
      else high = middle;
    }
    if (low > 0) edges.add(firstWaypoint + low - 1, 2 * at, TIME);
  }
  return Int32Array.from(ends, ({ at }) => at);
}

/**
 * Finds strongly connected components and shortest cycles in a directed graph.
 *
 * Source: R. Tarjan, "Depth-first search and linear graph algorithms", SIAM J. Computing 1(2), 1972. The
 * search uses an explicit stack, because a dependency chain can be as long as the history.
 */

/** A directed graph with no self-loops, in CSR form: node v has the edges in [first[v], first[v + 1]). */
export interface Digraph {
  readonly nodes: number;
  readonly first: Int32Array;
  readonly to: Int32Array;
  /** A caller-defined label for each edge. */
  readonly label: Int32Array;
  /** Index of the first waypoint. Waypoints are auxiliary nodes that do not count toward a cycle's length. */
  readonly waypoints: number;
}

/** Collects up to `capacity` edges for building a `Digraph`. */
export class EdgeList {
  private readonly from: Int32Array;
  private readonly to: Int32Array;
  private readonly label: Int32Array;
  private size = 0;

  constructor(capacity: number) {
    this.from = new Int32Array(capacity);
    this.to = new Int32Array(capacity);
    this.label = new Int32Array(capacity);
  }

  add(from: number, to: number, label: number): void {
    this.from[this.size] = from;
    this.to[this.size] = to;
    this.label[this.size++] = label;
  }

  /** Builds the graph. Each node's edges stay in insertion order. */
  graph(nodes: number, waypoints = nodes): Digraph {
    const { from, to, label, size } = this;
    const first = new Int32Array(nodes + 1);
    for (let edge = 0; edge < size; edge++) first[from[edge] + 1]++;
    for (let node = 0; node < nodes; node++) first[node + 1] += first[node];
    const free = first.slice();
    const graph = { nodes, first, waypoints, to: new Int32Array(size), label: new Int32Array(size) };
    for (let edge = 0; edge < size; edge++) {
      const place = free[from[edge]]++;
      graph.to[place] = to[edge];
      graph.label[place] = label[edge];
    }
    return graph;
  }
}

/** Returns the index of each node's strongly connected component, or −1 if the node is not on a cycle. */
export function cyclicComponents({ nodes, first, to }: Digraph): Int32Array {
  const component = new Int32Array(nodes).fill(-1);
  const next = first.slice();
  /**
   * The order in which each node was discovered, starting at 1. A finished node gets a very large value, so
   * that it cannot lower another node's low-link (`low`).
   */
  const order = new Int32Array(nodes);
  const low = new Int32Array(nodes);
  const path = new Int32Array(nodes);
  const open = new Int32Array(nodes);
  let visited = 0;
  let opened = 0;
  let found = 0;
  const enter = (node: number): void => {
    order[node] = low[node] = ++visited;
    open[opened++] = node;
  };
  const close = (root: number): void => {
    const isCyclic = open[opened - 1] !== root;
    for (let node = -1; node !== root;) {
      node = open[--opened];
      order[node] = nodes + 1;
      if (isCyclic) component[node] = found;
    }
    if (isCyclic) found++;
  };
  for (let root = 0; root < nodes; root++) {
    if (order[root] !== 0) continue;
    let depth = 0;
    path[0] = root;
    enter(root);
    while (depth >= 0) {
      const node = path[depth];
      if (next[node] < first[node + 1]) {
        const target = to[next[node]++];
        if (order[target] === 0) {
          enter(target);
          path[++depth] = target;
        } else if (order[target] < low[node]) low[node] = order[target];
        continue;
      }
      if (low[node] === order[node]) close(node);
      depth--;
      if (depth >= 0 && low[node] < low[path[depth]]) low[path[depth]] = low[node];
    }
  }
  return component;
}

/** Breadth-first search for shortest cycles within a strongly connected component. */
export class CycleSearch {
  private readonly graph: Digraph;
  private readonly component: Int32Array;
  private readonly seen: Int32Array;
  /** For each node, the edge by which it was reached and that edge's source. */
  private readonly edge: Int32Array;
  private readonly parent: Int32Array;
  private searches = 0;
  /** Number of edges examined so far. */
  steps = 0;

  constructor(graph: Digraph, component: Int32Array) {
    this.graph = graph;
    this.component = component;
    this.seen = new Int32Array(graph.nodes);
    this.edge = new Int32Array(graph.nodes);
    this.parent = new Int32Array(graph.nodes);
  }

  /**
   * Returns the edges of the shortest cycle that starts at `start`, or null if none has at most `longest`
   * edges.
   *
   * @param allows returns true if the cycle may use `edge`, whose source is `from`
   */
  through(
    start: number,
    allows: (edge: number, from: number) => boolean = () => true,
    longest = Number.POSITIVE_INFINITY,
  ): number[] | null {
    const { first, to, waypoints } = this.graph;
    const { component, seen, edge, parent } = this;
    const search = ++this.searches;
    let reached = [start];
    for (let length = 1; reached.length > 0 && length <= longest; length++) {
      const next: number[] = [];
      // Waypoints (auxiliary nodes) do not count toward a cycle's length, so they join the current search
      // level. `reached` therefore grows during this loop.
      for (let i = 0; i < reached.length; i++) {
        const node = reached[i];
        this.steps += first[node + 1] - first[node];
        for (let at = first[node]; at < first[node + 1]; at++) {
          const target = to[at];
          if (seen[target] === search || component[target] !== component[start]) continue;
          if (!allows(at, node)) continue;
          seen[target] = search;
          edge[target] = at;
          parent[target] = node;
          if (target === start) return this.pathTo(start);
          (target >= waypoints ? reached : next).push(target);
        }
      }
      reached = next;
    }
    return null;
  }

  private pathTo(start: number): number[] {
    const path: number[] = [];
    let node = start;
    do {
      path.push(this.edge[node]);
      node = this.parent[node];
    } while (node !== start);
    return path.reverse();
  }
}

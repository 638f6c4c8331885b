/** Finds and classifies the dependency cycles that an isolation level forbids. */

import type { IsolationAnomaly } from "./anomalies.ts";
import { CycleSearch, cyclicComponents } from "./cycles.ts";
import type { Dependencies, Link } from "./dependencies.ts";
import { DependencyGraph } from "./dependency-graph.ts";
import { type IsolationRules, KIND, STAGE } from "./rules.ts";

/**
 * Maximum number of edges to examine in the search for the shortest cycle. When the search reaches this
 * limit, it returns the shortest cycle found so far.
 */
const MAX_SEARCH_STEPS = 2e7;

/**
 * Searches for the dependency cycles that one stage of the isolation check forbids (see `STAGE`).
 *
 * Transactions are indexed in order of completion, and few edges point backward in that order. The last
 * transaction of any cycle has such a back edge. Each search therefore starts from a back edge and visits
 * only earlier transactions.
 */
export class ForbiddenCycles {
  private readonly stage: number;
  private readonly graph: DependencyGraph;
  private readonly component: Int32Array;
  private readonly search: CycleSearch;
  /** Flags transactions that have already been counted as anomalous. Their back edges are ignored. */
  private readonly closed: Uint8Array;

  constructor(
    found: Dependencies,
    stage: number,
    rules: IsolationRules,
    closed = new Uint8Array(found.transactions.length),
  ) {
    this.stage = stage;
    this.closed = closed;
    this.graph = new DependencyGraph(found, stage, rules, closed);
    this.component = cyclicComponents(this.graph.digraph);
    this.search = new CycleSearch(this.graph.digraph, this.component);
  }

  /** True if there is no forbidden cycle. */
  get none(): boolean {
    return this.component.every((component) => component < 0);
  }

  /**
   * The values of `isSingle` to search with, in order. Under snapshot isolation, cycles with a single
   * anti-dependency (G-single) are more informative, so they are searched for first.
   */
  private get passes(): readonly boolean[] {
    return this.stage === STAGE.snapshot ? [true, false] : [false];
  }

  /** Returns the shortest cycle found within the step limit, or null if there is none. */
  shortest(): readonly Link[] | null {
    for (const isSingle of this.passes) {
      let best = null as readonly Link[] | null;
      const stepLimit = this.search.steps + MAX_SEARCH_STEPS;
      for (let node = 0; node < this.graph.digraph.waypoints; node++) {
        best = this.through(node, isSingle, best?.length) ?? best;
        if (best?.length === 2 || this.search.steps > stepLimit) break;
      }
      if (best !== null) return isSingle ? this.graph.shortcut(best) : best;
    }
    return null;
  }

  /**
   * Calls `call` for each transaction that closes a cycle with earlier transactions, in order of completion,
   * and flags it in `closed`.
   */
  eachClosing(call: (by: number, links: readonly Link[]) => void): void {
    for (const isSingle of this.passes) {
      for (let node = 0; node < this.graph.digraph.waypoints; node++) {
        const by = node >> 1;
        const links = this.closed[by] === 1 ? null : this.through(node, isSingle);
        if (links === null) continue;
        this.closed[by] = 1;
        call(by, links);
      }
    }
  }

  /**
   * Returns the shortest cycle through the transaction `node`. The search visits only transactions that
   * completed before `node`. Returns null if there is no such cycle with a length less than `below`.
   */
  private through(node: number, isSingle: boolean, below = Number.POSITIVE_INFINITY): readonly Link[] | null {
    const { graph, closed } = this;
    const { to } = graph.digraph;
    if (!this.hasBackEdge(node)) return null;
    const allows = (edge: number, from: number): boolean => {
      const before = graph.transactionOf(from);
      const after = graph.transactionOf(to[edge]);
      const isOtherHalf = to[edge] === (node ^ 1);
      if (after > node >> 1 || isOtherHalf) return false;
      if (isSingle && graph.isAnti(edge) !== (from === node)) return false;
      return after < before ? closed[before] === 0 : from !== node;
    };
    const path = this.search.through(node, allows, below - 1);
    return path === null ? null : graph.linksOf(path, node);
  }

  private hasBackEdge(node: number): boolean {
    const { first, to } = this.graph.digraph;
    const { component, graph } = this;
    if (component[node] < 0) return false;
    for (let edge = first[node]; edge < first[node + 1]; edge++)
      if (component[to[edge]] === component[node] && graph.transactionOf(to[edge]) < node >> 1) return true;
    return false;
  }
}

/** Classifies a cycle that `stage` forbids and no weaker stage does. */
export function nameCycle(stage: number, cycle: readonly Link[], found: Dependencies): IsolationAnomaly {
  if (stage === STAGE.dirty) return "dirty write";
  if (stage === STAGE.committed) return "circular information flow";
  if (stage === STAGE.serial) return "write skew";
  if (stage === STAGE.strict || stage === STAGE.recent) return nameRealTimeCycle(cycle);
  const anti = cycle.filter(({ kind }) => kind === KIND.anti);
  const into = anti.map(({ from }) => cycle.find(({ to }) => to === from) as Link);
  // If the snapshots are mutually consistent, the cycle must include a transaction that overwrote a write
  // that was missing from its snapshot.
  if (into.some(({ kind }) => kind === KIND.overwrite)) return "lost update";
  if (into.some(({ kind }) => kind === KIND.write)) return "write conflict";
  if (anti.length > 1) return "long fork";
  const { key } = anti[0];
  if (into[0].key === key) return "non-repeatable read";
  // The reader saw one write of another transaction, the writer. If the writer also wrote the key on which
  // the reader missed a write, the reader saw only part of the writer's updates. The writer's version of that
  // key must be later than the version that was read, or the cycle would have no anti-dependency.
  const { accesses } = found.transactions[into[0].from];
  const isHalfSeen = accesses.some((access) => access.kind === "write" && access.key === key);
  return isHalfSeen ? "fractured read" : "read skew";
}

/** Classifies a cycle that includes real-time edges. */
function nameRealTimeCycle(cycle: readonly Link[]): IsolationAnomaly {
  const data = cycle.filter(({ kind }) => kind !== KIND.time);
  if (data.length > 1) return "causal reverse";
  if (data[0].kind === KIND.anti) return "stale read";
  return data[0].kind === KIND.read ? "read from the future" : "immortal write";
}

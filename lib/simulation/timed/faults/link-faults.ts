/**
 * Active link faults.
 *
 * Faults are kept as a list and evaluated for one link at a time. A table indexed by pair of nodes would take
 * 10 GB for a partition of 100,000 nodes.
 */
import type { Distribution } from "../../../core/distributions.ts";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import type { NodeId } from "../../../core/spec/system.ts";

/** The links that a fault affects: all links, a list of links, or the links between groups. */
export class LinkSet {
  private readonly nodes: number;
  /** The listed links, encoded as `from * nodes + to`. Null if the fault has no list. */
  private readonly listed: ReadonlySet<number> | null;
  /** The group of each node. Null unless the fault is a partition. */
  private readonly groupOf: Int32Array | null;

  constructor(spec: FaultSpec, nodes: number) {
    this.nodes = nodes;
    const links = "links" in spec ? spec.links : null;
    this.listed = links === null ? null : new Set(links.map(([from, to]) => from * nodes + to));
    this.groupOf = spec.fault === "partition" ? new Int32Array(nodes) : null;
    // Nodes that are not in any group form group 0.
    if (spec.fault === "partition")
      for (const [i, group] of spec.groups.entries())
        for (const node of group) (this.groupOf as Int32Array)[node] = i + 1;
  }

  has(from: NodeId, to: NodeId): boolean {
    if (this.groupOf !== null) return this.groupOf[from] !== this.groupOf[to];
    return this.listed === null || (to < this.nodes && this.listed.has(from * this.nodes + to));
  }

  /**
   * Returns a node's equivalence class. The fault affects all nodes of a class in the same way. The
   * exceptions are the endpoints of explicitly listed links (see `ends`).
   */
  classOf(node: NodeId): number {
    return this.groupOf === null ? 0 : this.groupOf[node];
  }

  /** The endpoints of the listed links. Each needs its own equivalence class. */
  get ends(): readonly NodeId[] {
    return [...(this.listed ?? [])].flatMap((link) => [Math.floor(link / this.nodes), link % this.nodes]);
  }
}

/** A fault on a set of links, with its probability per message and any delay that it adds. */
export interface LinkFault {
  readonly links: LinkSet;
  readonly probability: number;
  readonly extra: Distribution | null;
}

/** Returns the probability that at least one of several independent faults affects a message on this link. */
export function faultProbability(faults: readonly LinkFault[], from: NodeId, to: NodeId): number {
  let chance = 0;
  for (const { links, probability } of faults)
    if (links.has(from, to)) chance = 1 - (1 - chance) * (1 - probability);
  return chance;
}

/**
 * Returns, for each node, the number of nodes that it can exchange messages with, including itself. A node
 * that is down gets 0.
 *
 * Nodes that every fault treats alike have the same count, so this compares classes of nodes rather than all
 * pairs.
 *
 * @param alone the isolated nodes, each of which forms its own class
 */
export function reachOf(
  isUp: readonly boolean[],
  cuts: readonly LinkSet[],
  alone: Iterable<NodeId>,
  isCut: (from: NodeId, to: NodeId) => boolean,
): number[] {
  const own = new Set([...alone, ...cuts.flatMap((links) => links.ends)]);
  const classes = new Map<string, { readonly first: NodeId; up: number }>();
  const classOf = isUp.map((up, node) => {
    const name = own.has(node) ? `node ${node}` : cuts.map((links) => links.classOf(node)).join();
    const found = classes.get(name) ?? { first: node, up: 0 };
    if (up) found.up++;
    classes.set(name, found);
    return found;
  });
  const reach = new Map<object, number>();
  for (const one of classes.values()) {
    let sum = 0;
    for (const other of classes.values())
      if (other === one || (!isCut(one.first, other.first) && !isCut(other.first, one.first)))
        sum += other.up;
    reach.set(one, sum);
  }
  return isUp.map((up, node) => (up ? (reach.get(classOf[node]) ?? 0) : 0));
}

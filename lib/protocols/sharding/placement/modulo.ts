/**
 * Modulo placement: hash(key) mod n. It is well balanced, but nearly every key moves when n changes.
 *
 * Going from n to n + 1 nodes moves a fraction n/(n + 1) of the keys. Consistent hashing was designed to
 * replace this scheme (Karger, Lehman, Leighton, Panigrahy, Levine, and Lewin, "Consistent hashing and random
 * trees", STOC 1997, §1).
 */
import type { NodeId } from "../../../core/spec/system.ts";
import { hashKey, type Key } from "./key-hash.ts";
import {
  checkedCount,
  checkedNodes,
  checkedSeed,
  nodesWith,
  nodesWithout,
  type Placement,
} from "./placement.ts";

class Modulo implements Placement {
  readonly name = "modulo";
  readonly nodes: readonly NodeId[];
  private readonly seed: number;

  constructor(nodes: readonly NodeId[], seed: number) {
    this.nodes = checkedNodes("modulo", nodes);
    this.seed = checkedSeed("modulo", seed);
  }

  owner(key: Key): NodeId {
    return this.nodes[hashKey(key, this.seed) % this.nodes.length];
  }

  /** Returns the owner and the nodes that follow it in `nodes`. */
  replicas(key: Key, count: number): NodeId[] {
    const n = this.nodes.length;
    checkedCount("modulo", "replicas", count, n);
    const first = hashKey(key, this.seed) % n;
    return Array.from({ length: count }, (_, i) => this.nodes[(first + i) % n]);
  }

  shares(): readonly number[] {
    return this.nodes.map(() => 1 / this.nodes.length);
  }

  with(node: NodeId): Placement {
    return new Modulo(nodesWith("modulo", this.nodes, node), this.seed);
  }

  without(node: NodeId): Placement {
    return new Modulo(nodesWithout("modulo", this.nodes, node), this.seed);
  }
}

/**
 * Places keys by hash(key) mod n, with the nodes in the given order.
 *
 * @throws DomainError unless the nodes are distinct integers >= 0
 * @example
 * placements.modulo({ nodes: [0, 1, 2, 3] }).shares(); // => [0.25, 0.25, 0.25, 0.25]
 */
export function modulo(given: { readonly nodes: readonly NodeId[]; readonly seed?: number }): Placement {
  return new Modulo(given.nodes, given.seed ?? 0);
}

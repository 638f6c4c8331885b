/**
 * Maglev hashing. Nodes take turns claiming their next preferred free entry in a lookup table of prime size
 * M.
 *
 * Source: Eisenbud et al., "Maglev: a fast and reliable software network load balancer", NSDI 2016, §3.4,
 * pseudocode 1. A node's preference order is (offset + j·skip) mod M. Entry counts differ by at most one
 * between nodes. Removing a node reassigns slightly more entries than it owned (§5.3). The paper recommends M
 * > 100 n to keep shares within 1% of each other.
 */
import { checkNames, DomainError, show } from "../../../core/errors.ts";
import type { NodeId } from "../../../core/spec/system.ts";
import { hashKey, hashNode, type Key } from "./key-hash.ts";
import { checkedNodes, checkedSeed, nodesWith, nodesWithout, type Placement } from "./placement.ts";

/** Options for `placements.maglev`. */
export interface MaglevOptions {
  readonly nodes: readonly NodeId[];
  /**
   * Size of the lookup table, a prime greater than the number of nodes. Defaults to 65537, the paper's
   * smaller size.
   */
  readonly size?: number;
  readonly seed?: number;
}

function isPrime(n: number): boolean {
  if (!Number.isInteger(n) || n < 2) return false;
  for (let i = 2; i * i <= n; i++) if (n % i === 0) return false;
  return true;
}

/** Builds the lookup table. Each entry is an index into `nodes`. */
function buildTable(nodes: readonly NodeId[], size: number, seed: number): Int32Array {
  const next = Float64Array.from(nodes, (node) => hashNode(node, 0, seed) % size);
  const skip = Float64Array.from(nodes, (node) => (hashNode(node, 1, seed) % (size - 1)) + 1);
  const table = new Int32Array(size).fill(-1);
  for (let filled = 0; ;) {
    for (let i = 0; i < next.length; i++) {
      let entry = next[i];
      const step = skip[i];
      while (table[entry] >= 0) {
        entry += step;
        if (entry >= size) entry -= size;
      }
      table[entry] = i;
      next[i] = entry;
      if (++filled === size) return table;
    }
  }
}

/** A placement by Maglev hashing, as returned by `placements.maglev`. */
export class Maglev implements Placement {
  readonly name = "maglev";
  readonly nodes: readonly NodeId[];
  readonly size: number;
  private readonly seed: number;
  private readonly table: Int32Array;

  constructor({ nodes, size = 65537, seed = 0 }: MaglevOptions) {
    this.nodes = checkedNodes("maglev", nodes);
    this.seed = checkedSeed("maglev", seed);
    if (!isPrime(size) || size <= nodes.length || size > 2 ** 31)
      throw new DomainError(
        `maglev: size must be a prime > the number of nodes, ${nodes.length}, got ${show(size)}`,
      );
    this.size = size;
    this.table = buildTable(this.nodes, size, seed);
  }

  owner(key: Key): NodeId {
    return this.nodes[this.table[hashKey(key, this.seed) % this.size]];
  }

  /** Returns the node at table entry `i` (0 … size − 1). */
  entry(i: number): NodeId {
    return this.nodes[this.table[i]];
  }

  shares(): readonly number[] {
    const shares = new Array<number>(this.nodes.length).fill(0);
    for (const holder of this.table) shares[holder]++;
    return shares.map((entries) => entries / this.size);
  }

  with(node: NodeId): Maglev {
    return new Maglev({ nodes: nodesWith("maglev", this.nodes, node), size: this.size, seed: this.seed });
  }

  without(node: NodeId): Maglev {
    return new Maglev({ nodes: nodesWithout("maglev", this.nodes, node), size: this.size, seed: this.seed });
  }
}

/**
 * Places keys by Maglev hashing.
 *
 * @throws DomainError if `size` is not a prime greater than the number of nodes
 * @example
 * placements.maglev({ nodes: [0, 1, 2], size: 7 }).shares().map((share) => share >= 2 / 7 && share <= 3 / 7); // => [true, true, true]
 */
export function maglev(options: MaglevOptions): Maglev {
  checkNames("maglev", "option", Object.keys(options), ["nodes", "size", "seed"]);
  return new Maglev(options);
}

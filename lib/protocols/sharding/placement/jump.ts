/**
 * Jump consistent hash. A key jumps through a pseudorandom, increasing sequence of buckets, and lands in the
 * last one below n.
 *
 * Source: Lamping and Veach, "A fast, minimal memory, consistent hash algorithm", arXiv 1406.2294 (2014),
 * figure 1. It needs no memory and fewer than ln n + 1 steps on average. Shares are equal up to the 31-bit
 * resolution of a step (2e-7 at 1000 nodes). Buckets are numbered consecutively, so only the last node can be
 * removed.
 */
import { DomainError } from "../../../core/errors.ts";
import type { NodeId } from "../../../core/spec/system.ts";
import { hashKey, type Key } from "./key-hash.ts";
import { checkedNodes, checkedSeed, nodesWith, nodesWithout, type Placement } from "./placement.ts";

/** The paper's multiplier, 2862933555777941757, split into 32-bit halves and 16-bit quarters. */
const HIGH = 0x27bb2ee6 | 0;
const LOW = 0x87b0b0fd | 0;
const LOW_TOP = 0x87b0;
const LOW_BOTTOM = 0xb0fd;
const TWO_31 = 2147483648;
/** Seed offset for the hash that supplies the upper 32 bits of a key. */
const UPPER_SEED = 0x85ebca6b;

/**
 * Returns the jump consistent hash bucket (0 … buckets − 1) for a 64-bit key, given as two 32-bit halves.
 *
 * It reproduces the paper's arithmetic modulo 2^64 exactly, using 32-bit operations and doubles.
 *
 * @example
 * jumpBucket(0, 256, 1024); // => 520
 */
export function jumpBucket(upper: number, lower: number, buckets: number): number {
  let high = upper | 0;
  let low = lower | 0;
  let bucket = 0;
  for (let next = 0; next < buckets;) {
    bucket = next;
    // Compute key = key·multiplier + 1. The product of the low halves is split into four parts to get its
    // carry into the high half.
    const top = low >>> 16;
    const bottom = low & 0xffff;
    const middle = top * LOW_BOTTOM + bottom * LOW_TOP + ((bottom * LOW_BOTTOM) >>> 16);
    const carry = top * LOW_TOP + Math.floor(middle / 65536);
    high = (Math.imul(high, LOW) + Math.imul(low, HIGH) + carry) | 0;
    low = (Math.imul(low, LOW) + 1) | 0;
    if (low === 0) high = (high + 1) | 0;
    next = Math.floor((bucket + 1) * (TWO_31 / ((high >>> 1) + 1)));
  }
  return bucket;
}

class Jump implements Placement {
  readonly name = "jump";
  readonly nodes: readonly NodeId[];
  private readonly seed: number;

  constructor(nodes: readonly NodeId[], seed: number) {
    this.nodes = checkedNodes("jump", nodes);
    this.seed = checkedSeed("jump", seed);
  }

  owner(key: Key): NodeId {
    const upper = hashKey(key, (this.seed ^ UPPER_SEED) >>> 0);
    return this.nodes[jumpBucket(upper, hashKey(key, this.seed), this.nodes.length)];
  }

  shares(): readonly number[] {
    return this.nodes.map(() => 1 / this.nodes.length);
  }

  with(node: NodeId): Placement {
    return new Jump(nodesWith("jump", this.nodes, node), this.seed);
  }

  /**
   * Removes the last node. Removing any other node would renumber the later buckets and move their keys (§2).
   */
  without(node: NodeId): Placement {
    const left = nodesWithout("jump", this.nodes, node);
    const last = this.nodes[this.nodes.length - 1];
    if (node !== last)
      throw new DomainError(
        `jump: node to remove must be the last one, ${last} (Lamping, Veach §2), got ${node}`,
      );
    return new Jump(left, this.seed);
  }
}

/**
 * Places keys by jump consistent hash, with the nodes as buckets in the given order.
 *
 * @example
 * placements.jump({ nodes: [0, 1] }).with(2).nodes; // => [0, 1, 2]
 */
export function jump(given: { readonly nodes: readonly NodeId[]; readonly seed?: number }): Placement {
  return new Jump(given.nodes, given.seed ?? 0);
}

/**
 * A node's block tree and best chain.
 *
 * Blocks are immutable and shared between nodes. A node keeps all blocks near its tip, but of the older
 * blocks only those on its best chain.
 */
export interface Block {
  /** 0 for the genesis block. */
  readonly id: number;
  readonly height: number;
  readonly parent: Block | null;
  /** The node that mined the block. */
  readonly miner: number;
}

export const GENESIS: Block = { id: 0, height: 0, parent: null, miner: -1 };

/** Depth below the tip within which a node keeps stale blocks. */
const RETAINED_DEPTH = 100;

/**
 * The point where two chains diverge: their last common block, and the next block of each chain. A chain's
 * next block is null if the chain ends at the common block.
 */
export interface Fork {
  readonly common: Block;
  readonly roots: readonly [Block | null, Block | null];
}

export function forkOf(one: Block, other: Block): Fork {
  let a = one;
  let b = other;
  let rootA: Block | null = null;
  let rootB: Block | null = null;
  while (a !== b)
    if (a.height >= b.height) {
      rootA = a;
      a = a.parent as Block;
    } else {
      rootB = b;
      b = b.parent as Block;
    }
  return { common: a, roots: [rootA, rootB] };
}

export class BlockTree {
  /** Known blocks in arrival order, so parents precede their children. */
  readonly known = new Set<Block>([GENESIS]);
  /** Tip of the best chain. */
  best: Block = GENESIS;
  /** At or below this height, only blocks on the best chain are kept. */
  private floor = -1;

  has(block: Block): boolean {
    if (this.known.has(block)) return true;
    if (block.height > this.floor) return false;
    let one = this.best;
    while (one.height > block.height) one = one.parent as Block;
    return one === block;
  }

  /** Adds a block whose parent is known. */
  add(block: Block): void {
    this.known.add(block);
    if (this.known.size <= 3 * RETAINED_DEPTH) return;
    this.floor = Math.max(this.floor, this.best.height - RETAINED_DEPTH);
    for (const old of this.known) if (old.height <= this.floor) this.known.delete(old);
  }

  /** Returns the number of blocks in the subtree rooted at `root`. */
  weight(root: Block): number {
    const inside = new Set([root]);
    for (const block of this.known) if (block.parent !== null && inside.has(block.parent)) inside.add(block);
    return inside.size;
  }

  /**
   * Returns the tip reached from `root` by always following the heaviest subtree. Ties go to the block that
   * this node saw first.
   */
  heaviestTip(root: Block): Block {
    let tip = root;
    for (;;) {
      const children = [...this.known].filter(({ parent }) => parent === tip);
      if (children.length === 0) return tip;
      const weights = children.map((child) => this.weight(child));
      tip = children[weights.indexOf(Math.max(...weights))];
    }
  }
}

/**
 * The blocks that one node knows, and the chain that it takes for valid.
 *
 * Blocks are shared between nodes and never change. A node remembers all blocks near the end of its chain; of older ones, only those
 * in its chain.
 */
export interface Block {
  /** 0: the first block, which every node has. */
  readonly id: number;
  readonly height: number;
  readonly parent: Block | null;
  /** The node that found it. */
  readonly miner: number;
}

export const GENESIS: Block = { id: 0, height: 0, parent: null, miner: -1 };

/** Blocks below the end of the chain within which a node remembers those that are not in the chain. */
const REMEMBERED = 100;

/** Where two chains part: the last common block, and the first block after it of each; null where a chain ends there. */
export interface Fork {
  readonly common: Block;
  readonly roots: readonly [Block | null, Block | null];
}

export function forkOf(one: Block, other: Block): Fork {
  let [a, b] = [one, other];
  let [rootA, rootB]: [Block | null, Block | null] = [null, null];
  while (a !== b)
    if (a.height >= b.height) [rootA, a] = [a, a.parent as Block];
    else [rootB, b] = [b, b.parent as Block];
  return { common: a, roots: [rootA, rootB] };
}

export class BlockTree {
  /** In the order in which they came, so that parents come before their children. */
  readonly known = new Set<Block>([GENESIS]);
  /** The end of the chain that the node takes for valid. */
  best: Block = GENESIS;
  /** Up to this height only the chain is remembered. */
  private floor = -1;

  has(block: Block): boolean {
    if (this.known.has(block)) return true;
    if (block.height > this.floor) return false;
    let one = this.best;
    while (one.height > block.height) one = one.parent as Block;
    return one === block;
  }

  /** Takes in a block whose parent is known. */
  add(block: Block): void {
    this.known.add(block);
    if (this.known.size <= 3 * REMEMBERED) return;
    this.floor = Math.max(this.floor, this.best.height - REMEMBERED);
    for (const old of this.known) if (old.height <= this.floor) this.known.delete(old);
  }

  /** Number of blocks in the subtree that begins at `root`. */
  weight(root: Block): number {
    const inside = new Set([root]);
    for (const block of this.known) if (block.parent !== null && inside.has(block.parent)) inside.add(block);
    return inside.size;
  }

  /** The end of the chain from `root` on that always follows the heaviest subtree; of equal ones, the first that came. */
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

/** Fork choice invariants. They recompute the best chain from all known blocks, independently of the node. */
import type { ChainNode } from "./node.ts";
import type { Block } from "./tree.ts";

/**
 * The invariants are skipped once a node knows more than this many blocks. Randomized tests never create this
 * many blocks, so they are checked throughout. A long simulation is checked only during its first simulated
 * hours.
 */
const MAX_CHECKED_BLOCKS = 40;

/**
 * Returns whether the node's tip is the highest known block. Unless `tieSwitch` is set, a tie must go to the
 * block that the node saw first.
 */
export function longestIsFollowed({ tree, settings, attack }: ChainNode): boolean {
  if (tree.known.size > MAX_CHECKED_BLOCKS || attack !== null) return true;
  const highest = Math.max(...[...tree.known].map(({ height }) => height));
  const first = [...tree.known].find(({ height }) => height === highest);
  return settings.tieSwitch > 0 ? tree.best.height === highest : tree.best === first;
}

/** Returns whether the chain follows the heaviest subtree at every fork, and ends at a leaf. */
export function heaviestIsFollowed({ tree, attack }: ChainNode): boolean {
  if (tree.known.size > MAX_CHECKED_BLOCKS || attack !== null) return true;
  const blocks = [...tree.known];
  const follows = (block: Block, ancestor: Block): boolean => {
    let one: Block | null = block;
    while (one !== null && one.height > ancestor.height) one = one.parent;
    return one === ancestor;
  };
  const weight = (root: Block): number => blocks.filter((block) => follows(block, root)).length;
  for (let one = tree.best; one.parent !== null; one = one.parent) {
    const { parent } = one;
    const rivals = blocks.filter((block) => block.parent === parent && block !== one);
    if (rivals.some((rival) => weight(rival) > weight(one))) return false;
  }
  return blocks.every(({ parent }) => parent !== tree.best);
}

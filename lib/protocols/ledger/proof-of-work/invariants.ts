/** What must be true of each node's chain, worked out from all blocks that it knows and not as the node does it. */
import type { ChainNode } from "./node.ts";
import type { Block } from "./tree.ts";

/** Blocks up to which all of them are looked at: in walks and in the first hours of a run. */
const LOOKED_AT = 40;

/** No known block is higher than the end of the chain; of equally high ones, the node has the one that came first. */
export function longestIsFollowed({ tree, settings, attack }: ChainNode): boolean {
  if (tree.known.size > LOOKED_AT || attack !== null) return true;
  const highest = Math.max(...[...tree.known].map(({ height }) => height));
  const first = [...tree.known].find(({ height }) => height === highest);
  return settings.tieSwitch > 0 ? tree.best.height === highest : tree.best === first;
}

/** At each fork, no branch beside the chain has more blocks than the chain's own. */
export function heaviestIsFollowed({ tree, attack }: ChainNode): boolean {
  if (tree.known.size > LOOKED_AT || attack !== null) return true;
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

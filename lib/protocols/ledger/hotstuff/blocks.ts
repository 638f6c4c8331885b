/** HotStuff's block tree: walking it, pruning it, extending it, and applying records on disk. */
import type { Certificate } from "../../parts/certificates.ts";
import { execute } from "../ledger.ts";
import type { Block, Ctx, Disk, HotStuffRecord, Ref, Replica } from "./state.ts";

/**
 * Follows parent links from block `last` down to the height of block `done`, and returns the blocks on that
 * path, oldest first.
 *
 * `end` is the block at which the walk stopped. It equals `done`, unless a block is missing or `last` does
 * not descend from `done`.
 */
export function pathTo(blocks: ReadonlyMap<Ref, Block>, last: Ref, done: Ref): { path: Block[]; end: Ref } {
  const path: Block[] = [];
  let end = last;
  for (let block = blocks.get(end); block && end.height > done.height; block = blocks.get(end)) {
    path.push(block);
    end = block.parent.of;
  }
  return { path: path.reverse(), end };
}

/**
 * Deletes the blocks at or below the height of `done`, the last committed block. Keeps `done` itself and the
 * blocks in the last `kept` heights.
 */
export function prune(blocks: Map<Ref, Block>, done: Ref, kept = 0): void {
  for (const ref of blocks.keys()) if (ref !== done && ref.height <= done.height - kept) blocks.delete(ref);
}

/**
 * Creates a block that extends `parent`. The block contains pending transactions that are not already in one
 * of its ancestors.
 */
export function blockOn(node: Replica, parent: Certificate<Ref>, context: Ctx): Block {
  const inAncestors = new Set<number>();
  for (let block = node.blocks.get(parent.of); block; block = node.blocks.get(block.parent.of))
    if (block.ref.height > node.done.height) for (const { id } of block.writes) inAncestors.add(id);
  const writes = node.ledger.next(context.settings.blockLimit, inAncestors);
  const height = parent.of.height + 1;
  const id = ++node.made * context.nodes + context.self;
  const full = writes.length > 0 ? height : parent.of.full;
  const proof = parent.of.view === node.view - 1 ? null : node.proof;
  return { ref: { view: node.view, height, id, full }, parent, proof, writes };
}

export function store(disk: Disk, { blocks, adopted, ...last }: HotStuffRecord): void {
  if (adopted !== null) {
    disk.machine = adopted.machine.copy();
    disk.done = adopted.done;
  }
  for (const block of blocks) disk.blocks.set(block.ref, block);
  const { path, end } = pathTo(disk.blocks, last.done, disk.done);
  for (const { ref, writes } of end === disk.done ? path : []) {
    for (const operation of writes) execute(disk.machine, operation);
    disk.done = ref;
  }
  prune(disk.blocks, disk.done);
  disk.last = last;
}

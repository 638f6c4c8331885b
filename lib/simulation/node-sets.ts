/**
 * Number of bits in a random node mask. Bit i selects node i. In clusters of more than 32 nodes, the pattern
 * repeats.
 */
import type { RandomStream } from "../core/random/random.ts";

const MASK_BITS = 31;

const subsetCount = (nodes: number): number => 2 ** Math.min(nodes, MASK_BITS);

/** Draws a random subset of the nodes as a bit mask. It may be empty or complete. */
export const drawSet = (random: RandomStream, nodes: number): number => random.integer(subsetCount(nodes));

/** Draws one side of a partition: a nonempty proper subset, as a bit mask. Returns 0 for a single node. */
export const drawPart = (random: RandomStream, nodes: number): number =>
  nodes < 2 ? 0 : 1 + random.integer(subsetCount(nodes) - 2);

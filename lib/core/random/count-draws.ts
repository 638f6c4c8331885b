/** Counts the draws of a stream afterward, which spares each draw a counter. */
import type { RandomStream } from "./random.ts";

/** Number of random words from which draws are no longer counted. Most draws take two. */
export const MANY_DRAWS = 2000;

/** Returns the number of words, up to `MANY_DRAWS`, by which a stream is ahead of an unused copy. It advances the copy. */
export function drawsOf(used: RandomStream, copy: RandomStream): number {
  const last = used.state();
  let count = 0;
  for (; count < MANY_DRAWS && copy.state().some((word, i) => word !== last[i]); count++) copy.nextInt32();
  return count;
}

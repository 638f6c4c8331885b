/** Counts the draws of a run's streams afterward, which spares each draw a counter. */
import { RandomStream, type RandomStreams } from "./random.ts";

/** Number of random words from which draws are no longer counted. Most draws take two. */
export const MANY_DRAWS = 2000;

/** A copy of each counted stream. It lags behind the stream by the words that count. */
const copies = new WeakMap<RandomStream, RandomStream>();

/**
 * Excludes words from a stream's count, because the outcome of their draw is certain. Omitting such a draw would
 * change the later ones, and so the run of a seed.
 */
export function discountDraw(stream: RandomStream, words: number): void {
  const copy = copies.get(stream);
  if (copy !== undefined) for (let i = 0; i < words; i++) copy.nextInt32();
}

/** Returns the number of words, up to `most`, by which a stream is ahead of its copy. */
function wordsOf(stream: RandomStream, most: number): number {
  const last = stream.state();
  const copy = new RandomStream(...(copies.get(stream) ?? stream).state());
  let count = 0;
  for (; count < most && copy.state().some((word, i) => word !== last[i]); count++) copy.nextInt32();
  return count;
}

/** Hands out the same streams as the tree that it wraps, and keeps them to count their draws. */
export class CountedStreams implements RandomStreams {
  private readonly tree: RandomStreams;
  private readonly opened: (readonly [purpose: string, stream: RandomStream])[];

  constructor(tree: RandomStreams, opened: CountedStreams["opened"] = []) {
    this.tree = tree;
    this.opened = opened;
  }

  stream(name: string): RandomStream {
    const stream = this.tree.stream(name);
    copies.set(stream, new RandomStream(...stream.state()));
    // The streams of different nodes, such as "disk 0" and "disk 1", have one purpose.
    this.opened.push([name.split(" ")[0], stream]);
    return stream;
  }

  child(name: string | number): RandomStreams {
    return new CountedStreams(this.tree.child(name), this.opened);
  }

  /**
   * Returns the number of words, up to `MANY_DRAWS`, of the purpose that drew the fewest, or 0 if none drew. A sum
   * would let the many delays of a network hide the one draw that decides a run.
   */
  fewestDraws(): number {
    const counts = new Map<string, number>();
    for (const [purpose, stream] of this.opened) {
      const before = counts.get(purpose) ?? 0;
      const count = before + wordsOf(stream, MANY_DRAWS - before);
      if (count > 0) counts.set(purpose, count);
    }
    return counts.size === 0 ? 0 : Math.min(...counts.values());
  }
}

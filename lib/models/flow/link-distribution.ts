/**
 * The delay distribution of a link under load. An ordered link adds head-of-line blocking.
 *
 * A link carries several kinds of messages, such as replicated entries and commit notices. Each kind arrives
 * in bursts, released by one disk write or held back by one slow message. Each pass through the flows counts
 * this traffic, and the next pass uses the delays that result.
 */
import type { Distribution } from "../../core/distributions.ts";
import { type Atoms, constantDelay, cutDelay, meanDelay } from "../consensus/atoms.ts";
import { type BurstStream, inOrderAmong, notHeldBack } from "../consensus/link-order.ts";

/** A random delay. `alone` is the probability that a message comes out of it first in its burst. */
export interface Delay {
  readonly delay: Atoms;
  readonly alone: number;
}

/** A link's delay. `free` is the probability that no earlier message of the same kind blocked this one. */
export interface Passed extends Delay {
  readonly free: number;
}

/** Messages count as one kind if their `alone` probabilities agree to this many significant digits. */
const DIGITS = 9;

export class LinkLaw {
  /** The link's delay without blocking. The first pass, before any traffic is counted, uses only its mean. */
  private readonly own: Atoms;
  private readonly mean: Atoms;
  private readonly ordered: boolean;
  private kinds: readonly BurstStream[] = [];
  /** Messages per second counted in this pass, keyed by the probability of being first in a burst. */
  private readonly counted = new Map<number, number>();
  /** Caches. `delays` is keyed like `counted`. `free` maps a rate to the probability of not being blocked. */
  private readonly delays = new Map<number, Atoms>();
  private readonly free = new Map<number, number>();

  constructor(delay: Distribution, ordered: boolean) {
    this.own = cutDelay(delay, "propagation");
    this.mean = constantDelay(meanDelay(this.own), "propagation");
    this.ordered = ordered;
  }

  /**
   * Counts `rate` messages per second toward the link's traffic and returns their delay.
   *
   * @param alone probability that a message is first in its burst
   */
  pass(alone: number, rate: number): Passed {
    const chance = Number(alone.toPrecision(DIGITS));
    this.counted.set(chance, (this.counted.get(chance) ?? 0) + rate);
    if (!this.ordered) return { delay: this.kinds.length === 0 ? this.mean : this.own, alone, free: 1 };
    // A message blocked by one of its own kind joins that burst. Blocking by another kind forms no burst.
    const free = this.free.get(rate) ?? notHeldBack(this.own, rate);
    this.free.set(rate, free);
    return { delay: this.behindOthers(chance), alone: Math.min(alone, free), free };
  }

  private behindOthers(chance: number): Atoms {
    if (this.kinds.length === 0) return this.mean;
    const delay = this.delays.get(chance) ?? inOrderAmong(this.own, this.kinds, chance);
    this.delays.set(chance, delay);
    return delay;
  }

  /** Ends a pass and adopts the traffic counted in it. Cached delays are kept if the traffic is unchanged. */
  endPass(): void {
    const kinds = [...this.counted]
      .map(([alone, rate]) => ({ alone, rate }))
      .sort((a, b) => a.alone - b.alone);
    this.counted.clear();
    if (JSON.stringify(kinds) === JSON.stringify(this.kinds)) return;
    this.kinds = kinds;
    this.delays.clear();
  }
}

/** Random numbers for processes. They follow from the run's seed. */
import { type Distribution, toDistribution } from "../../core/distributions.ts";
import { show } from "../../core/errors.ts";
import type { RandomStream } from "../../core/random/random.ts";
import { dimensionOfText } from "../../core/units.ts";
import { ProcessMistake } from "./model.ts";

/** A number in SI units, a text such as `10 ms` or `exponential(mean=10 ms)`, or a distribution. */
export type Amount = number | string | Distribution;

/** Number of texts whose distributions a run keeps. */
const MAX_TEXTS = 1000;

/** Reads a distribution whose dimension follows from its units. */
export function distributionOfText(where: string, text: string): Distribution {
  return toDistribution(where, text, dimensionOfText(text) ?? "time");
}

export class Draws {
  private readonly stream: RandomStream;
  private readonly byText = new Map<string, Distribution>();

  constructor(stream: RandomStream) {
    this.stream = stream;
  }

  /** Draws from a distribution. A number is returned as it is. */
  draw(amount: Amount): number {
    if (typeof amount === "number") return amount;
    if (typeof amount !== "string") {
      if (typeof amount?.sample === "function") return amount.sample(this.stream);
      throw new ProcessMistake(
        `an amount must be a number, a text such as "10 ms", or a distribution, got ${show(amount)}`,
      );
    }
    const distribution = this.byText.get(amount) ?? distributionOfText("draw", amount);
    if (this.byText.size < MAX_TEXTS) this.byText.set(amount, distribution);
    return distribution.sample(this.stream);
  }

  /** Draws a number between `low` and `high`. */
  uniform(low = 0, high = 1): number {
    return low + (high - low) * this.stream.uniform();
  }

  /** Draws from the exponential distribution with the given mean, which is 1 / rate. */
  exponential(mean = 1): number {
    return mean * this.stream.exponential();
  }

  normal(mean = 0, deviation = 1): number {
    return mean + deviation * this.stream.normal();
  }

  /** Draws an integer from 0 to `count` - 1. */
  integer(count: number): number;
  integer(count: number, extra?: unknown): number {
    if (extra !== undefined)
      throw new ProcessMistake(`random.integer takes one count, got ${show(count)} and ${show(extra)}`);
    if (!(Number.isInteger(count) && count >= 1))
      throw new ProcessMistake(`random.integer needs a count >= 1, got ${show(count)}`);
    return this.stream.integer(count);
  }

  /** Returns true with the given probability. */
  bernoulli(probability: number): boolean {
    if (typeof probability !== "number" || Number.isNaN(probability))
      throw new ProcessMistake(`random.bernoulli needs a probability, got ${show(probability)}`);
    return this.stream.uniform() < probability;
  }

  /** Picks one item, with equal probabilities or in proportion to the weights. */
  pick<Item>(items: readonly Item[], weights?: readonly number[]): Item {
    if (items.length === 0 || (weights !== undefined && weights.length !== items.length))
      throw new ProcessMistake(
        `random.pick needs at least 1 item, and a weight for each or none, got ${items.length} items`,
      );
    if (weights === undefined) return items[this.stream.integer(items.length)];
    let left = this.stream.uniform() * weights.reduce((sum, weight) => sum + weight, 0);
    let index = 0;
    for (; index < items.length - 1 && left >= weights[index]; index++) left -= weights[index];
    return items[index];
  }

  /** Picks `count` items without replacement, in random order. By default, it shuffles all of them. */
  sample<Item>(items: readonly Item[], count: number = items.length): Item[] {
    if (!(Number.isInteger(count) && count >= 0 && count <= items.length))
      throw new ProcessMistake(`random.sample needs a count from 0 to ${items.length}, got ${show(count)}`);
    // A Fisher-Yates shuffle that stores only the moved positions, so that a long list is not copied.
    const moved = new Map<number, number>();
    return Array.from({ length: count }, (_, i) => {
      const at = i + this.stream.integer(items.length - i);
      const picked = moved.get(at) ?? at;
      moved.set(at, moved.get(i) ?? i);
      return items[picked];
    });
  }
}

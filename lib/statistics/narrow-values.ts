/**
 * Resolves a distribution that is too narrow for a histogram with relative buckets. Latencies from 80.0 to 80.1 ms fill
 * one such bucket, but a chart spreads them over its whole width.
 */

/** Some values in ascending order, each with the number of nearby values that it stands for. */
export type Clusters = readonly (readonly [value: number, count: number])[];

/** A range is narrow if it is below this fraction of its upper end. */
const NARROW = 0.2;
const BINS = 256;
/** Number of values after which the others are assumed to be like them. */
const MAX_VALUES = 2 ** 20;

interface Range {
  readonly min: number;
  readonly max: number;
  readonly count: number;
}

const isNarrow = ({ min, max }: Range): boolean => max - min <= NARROW * max;

/** Keeps values only while their range is narrow, so that most runs pay nothing. */
export class NarrowValues {
  private values = new Float64Array(8);
  private count = 0;
  private isOpen = true;

  /** @param range that of all values so far */
  add(value: number, range: Range): void {
    if (!this.isOpen) return;
    this.values[this.count++] = value;
    if (this.count === this.values.length) this.grow(range);
  }

  private grow(range: Range): void {
    this.isOpen = this.count < MAX_VALUES && isNarrow(range);
    if (!this.isOpen) return;
    const longer = new Float64Array(Math.min(MAX_VALUES, 8 * this.count));
    longer.set(this.values);
    this.values = longer;
  }

  copy(): NarrowValues {
    return Object.assign(new NarrowValues(), this, { values: this.values.slice() });
  }

  /** Returns the largest value and the count of each equal part of the range, or undefined if the range is wide. */
  clusters(range: Range): Clusters | undefined {
    if (this.count === 0 || !isNarrow(range)) return undefined;
    const { min, max } = range;
    if (min === max) return [[max, range.count]];
    const bins: [number, number][] = [];
    for (let i = 0; i < this.count; i++) {
      const value = this.values[i];
      const at = Math.floor((BINS * (value - min)) / (max - min));
      bins[at] ??= [value, 0];
      bins[at][0] = Math.max(bins[at][0], value);
      bins[at][1]++;
    }
    return bins.flatMap(([value, count]) => [[value, (count * range.count) / this.count] as const]);
  }
}

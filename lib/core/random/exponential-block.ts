/**
 * Generates exponential samples in blocks. The sequence is identical to that of `stream.exponential()`.
 *
 * Drawing one sample loads and stores the generator's whole state. Filling a block keeps that state in
 * registers, and the remaining array read is small enough to inline. No other code may draw from the stream.
 */
import type { RandomStream } from "./random.ts";

/** Block size. Kept small because a short run discards most of its last block. */
const LENGTH = 64;

/** A buffer of exponential samples from one stream. */
export class ExponentialBlock {
  private readonly draws = new Float64Array(LENGTH);
  private next = LENGTH;
  private readonly stream: RandomStream;

  constructor(stream: RandomStream) {
    this.stream = stream;
  }

  /** Returns the next sample, from an exponential distribution with mean 1. */
  draw(): number {
    if (this.next === LENGTH) this.fill();
    return this.draws[this.next++];
  }

  private fill(): void {
    const { draws, stream } = this;
    for (let i = 0; i < LENGTH; i++) draws[i] = stream.exponential();
    this.next = 0;
  }
}

/**
 * Named, independent random streams derived from one seed, using xoshiro128++ 1.0 (period 2^128 − 1).
 *
 * Source: Blackman & Vigna (2021), "Scrambled linear pseudorandom number generators", ACM Transactions on
 * Mathematical Software 47(4), article 36. It uses only 32-bit operations, so the hot path needs no boxing
 * and no BigInt.
 *
 * Each purpose (arrivals, sizes, links, faults, a node's protocol) has its own named stream, whose initial
 * state is a hash of the seed and the stream's path. Adding a stream or drawing from one does not affect the
 * others, so two designs can be compared with common random numbers.
 */
import { DomainError, show } from "../errors.ts";
import { hash128 } from "./murmur.ts";
import { exponentialSlowPath, exponentialTable, normalSlowPath, normalTable } from "./ziggurat.ts";

// Local copies of the imported tables. Reading an imported binding in the sampling methods would cost three
// times as much as drawing a sample.
const EXPONENTIAL = exponentialTable;
const NORMAL = normalTable;

const TWO_32 = 4294967296;
// The samplers join two words by scaling the low word down. If both terms were integers, V8 would convert them
// to 64-bit integers and back, which is slower. Either way, the sum is exact.
const TWO_MINUS_27 = 1 / 134217728;
const TWO_MINUS_32 = 1 / 4294967296;
const TWO_MINUS_53 = 1 / 9007199254740992;
/** Jump polynomial from the reference implementation. Advances the generator by 2^64 steps. */
const JUMP = [0x8764000b, 0xf542d2d3, 0x6fa035c3, 0x77f2db5b] as const;

/**
 * A stream of pseudorandom numbers. The sampling methods do not allocate memory.
 *
 * @example
 * new RandomStream(1, 2, 3, 4).nextUint32(); // => 641
 */
export class RandomStream {
  private s0: number;
  private s1: number;
  private s2: number;
  private s3: number;

  /**
   * Creates a generator from four 32-bit state words. Most callers should use `randomStreams` instead.
   *
   * @throws DomainError if all four words are 0, because the generator would then return only zeros
   */
  constructor(s0: number, s1: number, s2: number, s3: number) {
    this.s0 = s0 | 0;
    this.s1 = s1 | 0;
    this.s2 = s2 | 0;
    this.s3 = s3 | 0;
    if ((this.s0 | this.s1 | this.s2 | this.s3) === 0)
      throw new DomainError(
        "RandomStream: state must be four 32-bit words that are not all 0, got 0, 0, 0, 0",
      );
  }

  /** Returns the next output as a signed 32-bit integer. All other sampling methods build on this one. */
  nextInt32(): number {
    const s0 = this.s0;
    const s1 = this.s1;
    const s3 = this.s3;
    const sum = (s0 + s3) | 0;
    const mixed2 = this.s2 ^ s0;
    const mixed3 = s3 ^ s1;
    this.s1 = s1 ^ mixed2;
    this.s0 = s0 ^ mixed3;
    this.s2 = mixed2 ^ (s1 << 9);
    this.s3 = (mixed3 << 11) | (mixed3 >>> 21);
    return (((sum << 7) | (sum >>> 25)) + s0) | 0;
  }

  /** Returns a uniform integer from 0 to 2^32 − 1. */
  nextUint32(): number {
    return this.nextInt32() >>> 0;
  }

  /** Returns a uniform number in [0, 1), with a resolution of 2^−53. */
  uniform(): number;
  // Scripts run without a type check, so the draws also honor the arguments that `sim.random` takes.
  uniform(low?: number, high = 1): number {
    const unit = (this.nextInt32() >>> 5) * TWO_MINUS_27 + (this.nextInt32() >>> 6) * TWO_MINUS_53;
    return low === undefined ? unit : low + (high - low) * unit;
  }

  /** Samples an exponential distribution with mean 1. */
  exponential(): number;
  exponential(mean = 1): number {
    for (;;) {
      const low = this.nextInt32() >>> 0;
      const word = this.nextInt32();
      // Bits 0–7 of `word` select the ziggurat layer. Bits 11–31 and `low` form an independent 53-bit value.
      const entry = (word & 255) << 2;
      const x = ((word >>> 11) + low * TWO_MINUS_32) * (TWO_32 * EXPONENTIAL[entry]);
      if (x < EXPONENTIAL[entry + 1]) return mean * x;
      const decided = exponentialSlowPath(this, word & 255, x);
      if (decided >= 0) return mean * decided;
    }
  }

  /** Samples a normal distribution with mean 0 and standard deviation 1. */
  normal(): number;
  normal(mean?: number, deviation = 1): number {
    if (mean !== undefined) return mean + deviation * this.normal();
    for (;;) {
      const low = this.nextInt32() >>> 0;
      const word = this.nextInt32();
      const entry = (word & 255) << 2;
      const x = ((word >>> 11) + low * TWO_MINUS_32) * (TWO_32 * NORMAL[entry]);
      // Bit 8 gives the sign. Multiply by it, because a branch would be mispredicted half the time.
      const sign = 1 - ((word & 256) >>> 7);
      if (x < NORMAL[entry + 1]) return sign * x;
      const decided = normalSlowPath(this, word & 255, x);
      if (decided >= 0) return sign * decided;
    }
  }

  /**
   * Returns an unbiased uniform integer from 0 to n − 1.
   *
   * For n ≤ 2^21, where the product is exact in a double, it uses Lemire (2019), "Fast random integer
   * generation in an interval". For larger n, it uses rejection sampling with a bit mask.
   *
   * @throws DomainError if `n` is not an integer from 1 to 2^53 − 1
   * @example
   * randomStreams(1).stream("dice").integer(1); // => 0
   */
  integer(n: number): number;
  integer(n: number, extra?: unknown): number {
    if (!(n >= 1 && n <= 2097152) || Math.floor(n) !== n || extra !== undefined)
      return this.largeInteger(n, extra);
    for (;;) {
      const product = (this.nextInt32() >>> 0) * n;
      const value = Math.floor(product / TWO_32);
      const rest = product - value * TWO_32;
      // Reject 2^32 mod n of the outputs to remove the bias. The first test usually avoids the slow modulo.
      if (rest >= n || rest >= TWO_32 % n) return value;
    }
  }

  private largeInteger(n: number, extra: unknown): number {
    if (extra !== undefined)
      throw new DomainError(
        `random.integer: takes one count, got ${show(n)} and ${show(extra)}; add the lower limit to the draw`,
      );
    if (!Number.isSafeInteger(n) || n < 1) {
      throw new DomainError(
        `RandomStream.integer: n must be an integer >= 1 and <= ${Number.MAX_SAFE_INTEGER}, got ${show(n)}`,
      );
    }
    const top = Math.floor((n - 1) / TWO_32);
    const highBits = 32 - Math.clz32(top);
    const lowMask = top > 0 ? -1 : -1 >>> Math.clz32(n - 1);
    for (;;) {
      const high = highBits === 0 ? 0 : this.nextInt32() >>> (32 - highBits);
      const value = high * TWO_32 + ((this.nextInt32() & lowMask) >>> 0);
      if (value < n) return value;
    }
  }

  /** Advances the generator by 2^64 steps. Repeated jumps yield up to 2^64 non-overlapping streams. */
  jump(): void {
    let s0 = 0;
    let s1 = 0;
    let s2 = 0;
    let s3 = 0;
    for (const word of JUMP) {
      for (let bit = 0; bit < 32; bit++) {
        if (((word >>> bit) & 1) === 1) {
          s0 ^= this.s0;
          s1 ^= this.s1;
          s2 ^= this.s2;
          s3 ^= this.s3;
        }
        this.nextInt32();
      }
    }
    this.s0 = s0;
    this.s1 = s1;
    this.s2 = s2;
    this.s3 = s3;
  }

  /**
   * Reseeds the generator in place from a small integer.
   *
   * This is for fuzzing, where creating named streams would cost more than a short run does. The seed is
   * hashed, so consecutive seeds give unrelated states.
   *
   * @param key a 32-bit integer, such as a run number, that selects a different sequence for the same seed
   */
  restart(seed: number, key = 0): void {
    this.s0 = scrambled(seed);
    this.s1 = scrambled((this.s0 ^ key) + 1);
    this.s2 = scrambled(this.s1 + 1);
    this.s3 = scrambled(this.s2 + 1) | 1; // Ensures that the state is never all zeros.
  }

  /** Returns the state as four unsigned 32-bit words, for tracing or for cloning the stream. */
  state(): [number, number, number, number] {
    return [this.s0 >>> 0, this.s1 >>> 0, this.s2 >>> 0, this.s3 >>> 0];
  }
}

/** MurmurHash3's `fmix32` finalizer (Appleby), which makes each output bit depend on every input bit. */
function scrambled(word: number): number {
  let h = word | 0;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/** A tree of named random streams. The same name always gives the same sequence. */
export interface RandomStreams {
  /**
   * Returns a new stream for this name. Keep the returned stream, because another call with the same name
   * starts the same sequence from the beginning.
   */
  stream(name: string): RandomStream;
  /** Returns an independent subtree, such as one per run (by number) or per node (by name). */
  child(name: string | number): RandomStreams;
}

/** Tags that identify the kind of each component in a hashed path. */
const STREAM = 1;
const CHILD_NAME = 2;
const CHILD_NUMBER = 3;

/**
 * Appends one component to a stream's encoded path. The component is tagged, prefixed with its length, and
 * padded to a whole hash block, so distinct paths never have the same encoding.
 */
function appended(path: readonly number[], kind: number, content: readonly number[]): number[] {
  const words = [...path, kind, content.length, ...content];
  while (words.length % 4 !== 0) words.push(0);
  return words;
}

function codeUnitsOf(where: string, name: string): number[] {
  if (typeof name !== "string") throw new DomainError(`${where}: name must be a string, got ${show(name)}`);
  return Array.from({ length: name.length }, (_, i) => name.charCodeAt(i));
}

/** Returns the low and high 32 bits of a safe integer. */
function halves(value: number): [number, number] {
  return [(value % TWO_32) | 0, Math.floor(value / TWO_32)];
}

class NamedStreams implements RandomStreams {
  private readonly path: readonly number[];

  constructor(path: readonly number[]) {
    this.path = path;
  }

  stream(name: string): RandomStream {
    const h = hash128(appended(this.path, STREAM, codeUnitsOf("RandomStreams.stream", name)));
    // The all-zero state is invalid. Any nonzero word fixes it.
    const s0 = (h[0] | h[1] | h[2] | h[3]) === 0 ? 1 : h[0];
    return new RandomStream(s0, h[1], h[2], h[3]);
  }

  child(name: string | number): RandomStreams {
    if (typeof name !== "number") {
      return new NamedStreams(appended(this.path, CHILD_NAME, codeUnitsOf("RandomStreams.child", name)));
    }
    if (!Number.isSafeInteger(name) || name < 0) {
      throw new DomainError(
        `RandomStreams.child: name must be a string or an integer >= 0 and <= ${Number.MAX_SAFE_INTEGER}, got ${show(name)}`,
      );
    }
    return new NamedStreams(appended(this.path, CHILD_NUMBER, halves(name)));
  }
}

/**
 * Returns the tree of named random streams for a seed.
 *
 * @param seed an integer from 0 to 2^53 − 1. It has no default, so that every run is reproducible.
 * @throws DomainError if the seed is missing or out of range
 * @example
 * randomStreams(7).stream("arrivals").uniform() === randomStreams(7).stream("arrivals").uniform(); // => true
 * @example
 * randomStreams(7).stream("arrivals").uniform() === randomStreams(7).stream("sizes").uniform(); // => false
 */
export function randomStreams(seed: number): RandomStreams {
  if (!Number.isSafeInteger(seed) || seed < 0) {
    throw new DomainError(
      `randomStreams: seed must be an integer >= 0 and <= ${Number.MAX_SAFE_INTEGER}, got ${show(seed)}`,
    );
  }
  return new NamedStreams([...halves(seed), 0, 0]);
}

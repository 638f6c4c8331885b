/**
 * Hit rate of an LRU cache, by Che's approximation.
 *
 * Every key is assumed to stay cached for the same characteristic time T after its last use, where T solves Σ
 * (1 − e^(−p_i T)) = c. Time is measured in operations. Protolab extends this to writes, which invalidate
 * their key. A key is then cached if its last operation was a read within the past T.
 *
 * Source: Che, Tung, and Wang, "Hierarchical Web caching systems", IEEE JSAC 20(7), 2002, §III. Fricker,
 * Robert, and Roberts explain its accuracy in "A versatile and accurate approximation for LRU cache
 * performance", ITC 24, 2012, §2.
 */
import { harmonicNumber } from "../../core/math/harmonic.ts";
import { defineModel } from "../../formula/model.ts";

/**
 * Returns three values that describe the distinct keys accessed within a window of `time` operations:
 * - the expected number of such keys
 * - the derivative of that number with respect to `time`
 * - the fraction of all operations that go to those keys
 */
function touchedWithin(
  time: number,
  keys: number,
  exponent: number,
): { readonly number: number; readonly growth: number; readonly share: number } {
  const whole = harmonicNumber(keys, exponent);
  let number = 0;
  let growth = 0;
  let share = 0;
  for (let key = keys; key >= 1; key--) {
    const probability = key ** -exponent / whole;
    const touched = -Math.expm1(-probability * time);
    number += touched;
    growth += probability * (1 - touched);
    share += probability * touched;
  }
  return { number, growth, share };
}

/**
 * Returns the cache's characteristic time: the number of operations that it takes, on average, to access
 * `entries` distinct keys. The number of distinct keys is concave in time, so Newton's method converges from
 * below.
 */
function characteristicTime(entries: number, keys: number, exponent: number): number {
  let time = entries;
  for (;;) {
    const { number, growth } = touchedWithin(time, keys, exponent);
    const step = (entries - number) / growth;
    if (!(step > 1e-13 * time)) return time;
    time += step;
  }
}

/**
 * Predicts the hit rate of an LRU cache under Zipf-distributed keys, and compares it with a cache of the most
 * popular keys.
 *
 * @example
 * models.lruHitShare({ keys: 1000, exponent: 0, entries: 100 }).perfectShare; // => 0.1
 * models.lruHitShare({ keys: 10_000, entries: 100 }).hitShare < 0.45; // => true
 */
export const lruHitShare = defineModel({
  id: "lruHitShare",
  title: "Hit rate of an LRU cache (Che's approximation)",
  cites: ["Che, Tung, Wang 2002, §III", "Fricker, Robert, Roberts 2012, §2"],
  assumes: [
    "each operation picks its key independently, so there is no temporal locality",
    "all keys stay cached equally long after their last use; this is accurate for large caches, and still a good approximation for small caches",
    "after a miss, the key is cached before it is requested again",
  ],
  inputs: {
    keys: { tex: "N", dimension: "one", integer: true, min: 1, max: 1e6, meaning: "number of keys" },
    exponent: {
      tex: "s",
      dimension: "one",
      min: 0,
      max: 20,
      default: 0.99,
      meaning: "Zipf exponent of key popularity",
    },
    entries: {
      tex: "c",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      meaning: "cache capacity, in keys",
    },
    reads: {
      tex: "r",
      dimension: "one",
      above: 0,
      max: 1,
      default: 1,
      meaning: "fraction of operations that are reads; a write invalidates its key",
    },
  },
  outputs: {
    stay: {
      tex: "T",
      dimension: "one",
      meaning:
        "characteristic time: the number of operations for which a key stays cached after its last read",
    },
    hitShare: { tex: "h", dimension: "one", meaning: "fraction of reads that hit the cache" },
    perfectShare: {
      tex: "h^*",
      dimension: "one",
      meaning: "fraction of reads that would hit a cache holding only the most popular keys",
    },
  },
  functions: {
    stayOf: {
      tex: "\\mathrm{T}",
      arguments: ["one", "one", "one"],
      ranges: [{ min: 0 }, { min: 1, max: 1e6 }, { min: 0, max: 20 }],
      result: "one",
      meaning: "characteristic time: the root T of Σ (1 − e^(−p_i T)) = c",
      compute: characteristicTime,
    },
    touched: {
      tex: "\\mathrm{A}",
      arguments: ["one", "one", "one"],
      ranges: [{ min: 0 }, { min: 1, max: 1e6 }, { min: 0, max: 20 }],
      result: "one",
      meaning: "fraction of operations on keys used within the past T, Σ p_i (1 − e^(−p_i T))",
      compute: (time, keys, exponent) => touchedWithin(time, keys, exponent).share,
    },
    harmonic: {
      tex: "\\mathrm{H}",
      arguments: ["one", "one"],
      result: "one",
      meaning: "generalized harmonic number, the sum of i^−s",
      compute: harmonicNumber,
    },
  },
  equations: [
    "stay = stayOf(entries / reads, keys, exponent)",
    "hitShare = reads * touched(stay, keys, exponent)",
    "perfectShare = reads * harmonic(entries, exponent) / harmonic(keys, exponent)",
  ],
  requires: ["entries < reads * keys"],
});

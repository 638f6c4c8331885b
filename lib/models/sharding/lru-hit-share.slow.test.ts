/**
 * Checks `lruHitShare` against a published limit, exact chains for small caches, and an independent solver.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { DomainError } from "../../core/errors.ts";
import { keySampler, popularity } from "../../core/random/key-popularity.ts";
import { hotShard } from "./hot-shard.ts";
import { lruHitShare } from "./lru-hit-share.ts";

const near = (actual: number, expected: number, relative = 1e-9): void =>
  assert.ok(
    Math.abs(actual - expected) <= relative * Math.abs(expected),
    `got ${actual}, expected ${expected} within ${relative}`,
  );

const lawOf = (keys: number, exponent: number): number[] => {
  const { probability } = keySampler(popularity.zipf(keys, exponent));
  return Array.from({ length: keys }, (_, key) => probability(key));
};

test("lruHitShare: the miss rate relative to a perfect cache tends to (1 − 1/α)Γ(1 − 1/α)^α, at most e^γ ≈ 1.78", () => {
  // Jelenković, Annals of Applied Probability 9(2), 1999, p. 430 (abstract) and theorem 3. For α = 2, the
  // ratio is π/2.
  const ratio = (exponent: number, entries: number): number => {
    const { hitShare, perfectShare } = lruHitShare({ keys: 1e5, exponent, entries });
    return (1 - hitShare) / (1 - perfectShare);
  };
  near(ratio(2, 300), Math.PI / 2, 0.01);
  // Γ(2/3) = 1.3541179394264.
  near(ratio(3, 30), (2 / 3) * 1.3541179394264 ** 3, 0.03);
  assert.ok(ratio(6, 5) < 1.7811 * 1.1 && ratio(3, 30) > ratio(2, 300));
});

test("lruHitShare: uniform keys hit in proportion to the cache size, and the perfect cache matches hotShard", () => {
  for (const [keys, entries] of [
    [10, 1],
    [1000, 999],
    [1e6, 10],
  ]) {
    const even = lruHitShare({ keys, exponent: 0, entries });
    near(even.hitShare, entries / keys, 1e-9);
    near(even.stay, -keys * Math.log1p(-entries / keys), 1e-9);
  }
  // With 50% writes, the cache is still full, because keys stay longer. The hit rate is unchanged.
  near(lruHitShare({ keys: 1000, exponent: 0, entries: 100, reads: 0.5 }).hitShare, 0.1, 1e-9);
  for (const exponent of [0.5, 0.99, 2])
    near(
      lruHitShare({ keys: 5000, exponent, entries: 70 }).perfectShare,
      Number(hotShard({ keys: 5000, exponent, nodes: 3, nodeCapacity: 1, cachedKeys: 70 }).hitShare),
      1e-12,
    );
});

test("lruHitShare: matches bisection on random inputs, stays below the perfect cache, and grows with cache size", async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 3, max: 150 }),
      fc.double({ min: 0, max: 3, noNaN: true }),
      fc.nat(1000),
      fc.double({ min: 0.05, max: 1, noNaN: true }),
      (keys, exponent, some, reads) => {
        const most = Math.ceil(reads * keys) - 1;
        if (most < 1) return;
        const entries = 1 + (some % most);
        const law = lawOf(keys, exponent);
        const held = (time: number): number =>
          law.reduce((sum, p) => sum + reads * (1 - Math.exp(-p * time)), 0);
        let low = 0;
        let high = 1;
        while (held(high) < entries && high < 1e15) high *= 2;
        if (high >= 1e12) return; // The distribution is too skewed for bisection to stay accurate.
        for (let i = 0; i < 200; i++) {
          const middle = (low + high) / 2;
          if (held(middle) < entries) low = middle;
          else high = middle;
        }
        const model = lruHitShare({ keys, exponent, entries, reads });
        near(
          model.hitShare,
          law.reduce((sum, p) => sum + reads * p * (1 - Math.exp(-p * low)), 0),
          1e-9,
        );
        assert.ok(reads < 1 || model.hitShare <= model.perfectShare * (1 + 1e-9));
        if (entries + 1 < reads * keys)
          assert.ok(lruHitShare({ keys, exponent, entries: entries + 1, reads }).hitShare >= model.hitShare);
      },
    ),
    { numRuns: cases(1000), seed: 11 },
  );
});

/** Returns the exact hit rate, by power iteration on the Markov chain of ordered cache contents. */
function exactHits(law: readonly number[], entries: number): number {
  let states = new Map<string, number>([
    [
      law
        .map((_, key) => key)
        .slice(0, entries)
        .join(),
      1,
    ],
  ]);
  let hits = 0;
  for (let step = 0; step < 400; step++) {
    const next = new Map<string, number>();
    hits = 0;
    for (const [state, weight] of states) {
      const held = state.split(",").map(Number);
      for (let key = 0; key < law.length; key++) {
        const kept = held.filter((other) => other !== key);
        if (kept.length < held.length) hits += weight * law[key];
        const after = [key, ...kept].slice(0, entries).join();
        next.set(after, (next.get(after) ?? 0) + weight * law[key]);
      }
    }
    states = next;
  }
  return hits;
}

test("lruHitShare: is within 3% of the exact chain for caches of 2 out of 5 keys and 3 out of 6", () => {
  for (const [keys, entries, exponent] of [
    [5, 2, 0.6],
    [6, 3, 0.99],
  ]) {
    const exact = exactHits(lawOf(keys, exponent), entries);
    near(lruHitShare({ keys, exponent, entries }).hitShare, exact, 0.03);
  }
});

test("lruHitShare: is finite at extreme inputs, and rejects a cache that holds every key", () => {
  for (const given of [
    { keys: 1e6, exponent: 0.99, entries: 999_999 },
    { keys: 2, exponent: 20, entries: 1 },
    { keys: 1000, exponent: 20, entries: 1 },
  ])
    for (const value of Object.values(lruHitShare(given))) assert.ok(Number.isFinite(value), `${value}`);
  assert.throws(() => lruHitShare({ keys: 10, entries: 10 }), DomainError);
  assert.throws(() => lruHitShare({ keys: 10, entries: 5, reads: 0.5 }), DomainError);
});

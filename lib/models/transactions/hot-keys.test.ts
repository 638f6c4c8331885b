/** Checks the hot-key model against a simulated counter with dead time, and against sums over all keys. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../core/random/random.ts";
import { hottestOf, meanAttempts } from "./hot-keys.ts";

const near = (value: number, expected: number, relative: number): void =>
  assert.ok(Math.abs(value / expected - 1) <= relative, `${value} is not ${expected}`);
const zipf = (keys: number, exponent: number): number[] => {
  const weights = Array.from({ length: keys }, (_, i) => (i + 1) ** -exponent);
  const total = weights.reduce((a, b) => a + b);
  return weights.map((weight) => weight / total);
};

const ONE_KEY = { keys: 1, hottestShare: 0, exponent: 0 };

test("for one key with Poisson reads, the attempts are within 1% of a simulated counter with dead time", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (const readsInWindow of [0.2, 1, 5]) {
    let now = 0;
    let committed = Number.NEGATIVE_INFINITY;
    let commits = 0;
    const reads = 400_000;
    for (let i = 0; i < reads; i++) {
      now -= Math.log(1 - random.uniform()) / readsInWindow;
      // A read before the pending commit at `committed` fails validation. A later one commits one time unit
      // afterward.
      if (now >= committed) {
        committed = now + 1;
        commits++;
      }
    }
    near(meanAttempts(commits / now, 1, 1, true, ONE_KEY), reads / commits, 0.01);
  }
});

test("attempts match a sum over all keys for one-key transactions, and over all pairs for two keys", () => {
  const keys = 300;
  const exponent = 1;
  const commits = 3;
  const popularity = { keys, exponent, hottestShare: 0 };
  const shares = zipf(keys, exponent);
  near(hottestOf(1, popularity), shares[0], 1e-12);
  const one = shares.reduce((sum, share) => sum + share / (1 - commits * share), 0);
  near(meanAttempts(commits, 1, 1, true, popularity), one, 1e-4);
  // The second key is drawn without replacement.
  const asked = shares.map((share, i) =>
    shares.reduce((sum, other, j) => (i === j ? sum : sum + (share * other) / (1 - other)), share),
  );
  let two = 0;
  for (const [i, first] of shares.entries())
    for (const [j, second] of shares.entries())
      if (i !== j)
        two += (first * (second / (1 - first))) / ((1 - commits * asked[i]) * (1 - commits * asked[j]));
  near(meanAttempts(commits, 2, 1, true, popularity), two, 0.05);
});

test("one hot key among uniform keys is described by its access fraction and Σp²", () => {
  const hottestShare = 0.05;
  const others = 100;
  const commits = 8;
  const each = (1 - hottestShare) / others;
  const keys = 1 / (hottestShare ** 2 + others * each ** 2);
  near(
    meanAttempts(commits, 1, 1, true, { keys, hottestShare, exponent: 0 }),
    hottestShare / (1 - commits * hottestShare) + (1 - hottestShare) / (1 - commits * each),
    1e-9,
  );
});

test("validated writes saturate a key at one commit per window, but unvalidated writes do not", () => {
  assert.equal(meanAttempts(1, 1, 1, true, ONE_KEY), Number.POSITIVE_INFINITY);
  near(meanAttempts(1, 1, 1, false, ONE_KEY), Math.E, 1e-12);
});

/** Commits at hot keys: the counter with a dead time, one event at a time, and sums over all keys. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../core/random.ts";
import { hottestOf, meanAttempts } from "./hot-keys.ts";

const near = (value: number, expected: number, relative: number): void =>
  assert.ok(Math.abs(value / expected - 1) <= relative, `${value} is not ${expected}`);
const zipf = (keys: number, exponent: number): number[] => {
  const weights = Array.from({ length: keys }, (_, i) => (i + 1) ** -exponent);
  const total = weights.reduce((a, b) => a + b);
  return weights.map((weight) => weight / total);
};

const ONE_KEY = { keys: 1, hottestShare: 0, exponent: 0 };

test("one key, read at random moments: tries are those of a counter with a dead time, within 1 %", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (const readsInWindow of [0.2, 1, 5]) {
    let [now, committed, commits] = [0, Number.NEGATIVE_INFINITY, 0];
    const reads = 400_000;
    for (let i = 0; i < reads; i++) {
      now -= Math.log(1 - random.uniform()) / readsInWindow;
      // The last commit came at `committed`: whoever has read before it fails a time of 1 later.
      if (now >= committed) {
        committed = now + 1;
        commits++;
      }
    }
    near(meanAttempts(commits / now, 1, 1, true, ONE_KEY), reads / commits, 0.01);
  }
});

test("tries of transactions of one key are the mean over all keys, and of more keys those of a sum over all pairs", () => {
  const [keys, exponent, commits] = [300, 1, 3];
  const popularity = { keys, exponent, hottestShare: 0 };
  const shares = zipf(keys, exponent);
  near(hottestOf(1, popularity), shares[0], 1e-12);
  const one = shares.reduce((sum, share) => sum + share / (1 - commits * share), 0);
  near(meanAttempts(commits, 1, 1, true, popularity), one, 1e-4);
  // A second key is drawn from those that are left.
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

test("a hottest key beside others alike is told by its share and Σp²", () => {
  const [hottestShare, others, commits] = [0.05, 100, 8];
  const each = (1 - hottestShare) / others;
  const keys = 1 / (hottestShare ** 2 + others * each ** 2);
  near(
    meanAttempts(commits, 1, 1, true, { keys, hottestShare, exponent: 0 }),
    hottestShare / (1 - commits * hottestShare) + (1 - hottestShare) / (1 - commits * each),
    1e-9,
  );
});

test("a key is written once in the time of a validated access at most; writes that nobody validates may be more", () => {
  assert.equal(meanAttempts(1, 1, 1, true, ONE_KEY), Number.POSITIVE_INFINITY);
  near(meanAttempts(1, 1, 1, false, ONE_KEY), Math.E, 1e-12);
});

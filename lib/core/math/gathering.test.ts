import assert from "node:assert/strict";
import { test } from "node:test";
import { near, within } from "../../models/queueing/checks.fixture.ts";
import { gather, poissonAtLeast } from "./gathering.ts";

test("the tail of a Poisson distribution is right for a small mean, and for one whose first term underflows", () => {
  const tail = poissonAtLeast(2, 3);
  const expected = [1, 1 - Math.exp(-2), 1 - 3 * Math.exp(-2), 1 - 5 * Math.exp(-2)];
  assert.equal(tail.length, 4);
  for (const [j, value] of expected.entries()) near(tail[j], value);
  // Ramanujan: P(N ≥ m) ≈ 1/2 + 1/(3 √(2πm)).
  const large = poissonAtLeast(900, 900);
  near(large[900], 0.5 + 1 / (3 * Math.sqrt(2 * Math.PI * 900)), 1e-5);
  assert.deepEqual([large[0], large[1]], [1, 1]);
});

test("without a timer or with a limit of one, nothing waits, and a lone operation waits for the whole timer", () => {
  const single = { batch: 1, batchScv: 0, wait: 0, longest: 0, gapScv: 1 };
  assert.deepEqual(gather(5, 0, 9), single);
  assert.deepEqual(gather(5, 3, 1), single);
  assert.deepEqual(gather(0, 3, 9), { ...single, wait: 3, longest: 3 });
});

test("a batch that only its timer closes holds 1 + Poisson(λT) operations", () => {
  const delay = 3;
  for (const rate of [0.1, 2, 100]) {
    const mean = rate * delay;
    const { batch, batchScv, wait, longest, gapScv } = gather(rate, delay, 1e9);
    near(batch, 1 + mean);
    near(batchScv, mean / (1 + mean) ** 2, 1e-6);
    near(wait, (delay + (mean * delay) / 2) / (1 + mean));
    near(longest, delay);
    // The time between batches is T plus an exponential gap.
    near(gapScv, 1 / (1 + mean) ** 2, 1e-4);
  }
});

test("batches that always fill leave at the gaps of an Erlang distribution", () => {
  const { batch, batchScv, wait, longest, gapScv } = gather(10, 50, 5);
  near(batch, 5);
  within(batchScv, 0, 1e-12);
  near(wait, 0.2);
  near(longest, 0.6);
  near(gapScv, 1 / 5);
});

test("a batch of two fills with probability 1 − e^(−λT)", () => {
  const fills = 1 - Math.exp(-1);
  const { batch, batchScv, wait } = gather(2, 0.5, 2);
  near(batch, 1 + fills);
  near(batchScv, (fills * (1 - fills)) / (1 + fills) ** 2);
  near(wait, fills / 2 / (1 + fills));
});

test("a batch of over 10^8 operations is refused before its table is allocated", () => {
  assert.throws(() => gather(1e12, 1, 1e12), {
    name: "DomainError",
    message: "a batch must gather <= 100000000 operations, got 1000000000000",
  });
});

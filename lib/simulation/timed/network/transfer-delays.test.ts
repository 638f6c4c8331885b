import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../../core/random/random.ts";
import { TransferDelays } from "./transfer-delays.ts";

test("the delay in a window is that of the longest transfer that ends in it or later, in any order of recording", () => {
  const random = randomStreams(1).stream("transfers");
  const delays = new TransferDelays(1, 1);
  const all: { readonly delay: number; readonly end: number }[] = [];
  // Beside this window, no delay is long enough to lengthen a timeout.
  const window = 1000;
  for (let i = 0; i < 300; i++) {
    const now = 100 * random.uniform();
    const delay = 3 - now / 50 + random.uniform() / 10;
    delays.record(0, 0, delay, now);
    all.push({ delay, end: now + delay });
  }
  // The node has seen a long delay much earlier, which caps nothing.
  delays.record(0, 0, 1e4, -2e4);
  for (let from = 0; from < 110; from += 0.25) {
    const expected = Math.max(0, ...all.filter(({ end }) => end > from).map(({ delay }) => delay));
    assert.equal(delays.of(0, window, from + window), expected);
  }
});

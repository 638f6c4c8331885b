/** Checks that merging sparse bucket counts gives bit-identical results to merging the histograms. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../core/random/random.ts";
import { slow } from "../slow.fixture.ts";
import { BucketCounts } from "./bucket-counts.ts";
import { LatencyHistogram } from "./histogram.ts";

slow("merged counts give the same results as the merged histogram for every query", () => {
  const random = randomStreams(3).stream("values");
  for (let round = 0; round < 50; round++) {
    const parts = Array.from({ length: 1 + random.integer(4) }, () => {
      const values = Array.from({ length: 1 + random.integer(300) }, () => {
        const value = random.exponential() ** (1 + random.integer(5));
        return random.integer(10) === 0 ? 0 : random.integer(3) === 0 ? Number(value.toPrecision(1)) : value;
      });
      return LatencyHistogram.of(values);
    });
    const whole = LatencyHistogram.merged(parts);
    const counted = BucketCounts.merged(parts.map((part) => BucketCounts.fromJSON(part.toJSON())));
    assert.equal(counted.count, whole.count);
    for (const p of [0, 0.001, 0.1, 0.5, 0.9, 0.99, 1, random.uniform()]) {
      assert.deepEqual(counted.quantileBounds(p), whole.quantileBounds(p), `${p}`);
      assert.equal(counted.quantile(p), whole.quantile(p));
      const at = whole.quantile(p);
      for (const x of [at, at * (1 - 2 ** -50), at * 1.01, 1e-310])
        assert.equal(counted.fractionAbove(x), whole.fractionAbove(x), `${x}`);
    }
  }
});

test("empty inputs have a count of 0", () => {
  assert.equal(BucketCounts.merged([]).count, 0);
  assert.equal(BucketCounts.fromJSON(new LatencyHistogram().toJSON()).count, 0);
});

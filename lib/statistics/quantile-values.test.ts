import assert from "node:assert/strict";
import { randomStreams } from "../core/random/random.ts";
import { slow } from "../slow.fixture.ts";
import { BucketCounts } from "./bucket-counts.ts";
import { LatencyHistogram } from "./histogram.ts";
import { pairedDifference, replicationInterval } from "./interval.ts";
import { quantileValues } from "./quantile-values.ts";

slow("intervals for a p99 and for the difference of two p99s reach their coverage", () => {
  const random = randomStreams(3).stream("draws");
  const truth = Math.log(100); // The p99 of an exponential distribution with mean 1.
  const experiments = 200;
  const runs = 10;
  let single = 0;
  let pairs = 0;
  let independent = 0;
  let paired = 0;
  for (let i = 0; i < experiments; i++) {
    const counts = [1, 1.2].map(() => [] as BucketCounts[]);
    for (let run = 0; run < runs; run++) {
      const draws = Array.from({ length: 1000 }, () => random.exponential());
      for (const [k, scale] of [1, 1.2].entries())
        counts[k].push(BucketCounts.fromJSON(LatencyHistogram.of(draws.map((x) => x * scale)).toJSON()));
    }
    const [a, b] = counts.map((list) => quantileValues(list, 0.99));
    const one = replicationInterval(a);
    const apart = pairedDifference(b, a);
    if (one.low <= truth && truth <= one.high) single++;
    if (apart.low <= 0.2 * truth && 0.2 * truth <= apart.high) pairs++;
    independent += one.halfWidth;
    paired += apart.halfWidth;
  }
  // Require 95% of 200, minus three standard deviations.
  assert.ok(single >= 180, `${single} of ${experiments}`);
  assert.ok(pairs >= 180, `${pairs} of ${experiments}`);
  assert.ok(paired < independent / 3, `${paired / independent}`);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { quantileSorted } from "simple-statistics";
import { cases } from "../cases.fixture.ts";
import { randomStreams } from "../core/random/random.ts";
import { slow } from "../slow.fixture.ts";
import { LatencyHistogram } from "./histogram.ts";
import { quantileInterval, sampleQuantile, sectionedQuantile } from "./quantiles.ts";
import { quantileRank } from "./rank.ts";

test("the rank is ceil(p·n) as in exact arithmetic, despite floating-point rounding", () => {
  assert.ok(0.07 * 100 > 7, "a case where plain ceil is wrong");
  for (let n = 1; n <= 300; n++) {
    for (let t = 0; t <= 1000; t++) {
      const exact = Math.min(n, Math.max(1, Math.ceil((t * n) / 1000)));
      assert.equal(quantileRank(t / 1000, n), exact, `p = ${t}/1000, n = ${n}`);
    }
  }
  assert.equal(quantileRank(0.3 + 1e-10, 10), 4);
  assert.equal(quantileRank(0.999_999, 1e9), 999_999_000);
  assert.equal(quantileRank(0.5 + 2 ** -40, 2 ** 45), 2 ** 44 + 32);
});

test("sampleQuantile implements both definitions", async () => {
  const sorted = [15, 20, 35, 40, 50];
  assert.deepEqual(
    [0.05, 0.3, 0.4, 0.5, 1].map((p) => sampleQuantile(sorted, p)),
    [15, 20, 20, 35, 50],
  );
  assert.deepEqual(
    [0, 0.25, 0.4, 0.5, 1].map((p) => sampleQuantile(sorted, p, "type-7")),
    [15, 20, 29, 35, 50],
  );
  const sample = fc.array(fc.integer({ min: -99, max: 99 }), { minLength: 1, maxLength: 30 });
  await fc.assert(
    fc.property(sample, fc.integer({ min: 0, max: 64 }), (list, t) => {
      const values = [...list].sort((a, b) => a - b);
      const p = t / 64;
      // Brute force: the smallest sample value with at least a fraction p of the sample at or below it.
      const least = values.find((v) => values.filter((w) => w <= v).length >= p * values.length);
      assert.equal(sampleQuantile(values, p), least);
      assert.ok(Math.abs(sampleQuantile(values, p, "type-7") - quantileSorted(values, p)) < 1e-12);
    }),
    { seed: 5, numRuns: cases(500) },
  );
});

test("order-statistic ranks and coverages match published tables", () => {
  const upTo = (n: number) => Array.from({ length: n }, (_, i) => i + 1);
  // 95% intervals for the median, as [n, low rank, high rank, coverage], from the binomial tables in W. J.
  // Conover, Practical Nonparametric Statistics.
  const medians = [
    [6, 1, 6, 0.9688],
    [10, 2, 9, 0.9785],
    [20, 6, 15, 0.9586],
    [100, 40, 61, 0.9648],
  ];
  for (const [n, l, u, coverage] of medians) {
    const got = quantileInterval(upTo(n), 0.5);
    assert.deepEqual(got.ranks, [l, u]);
    assert.deepEqual([got.low, got.high], [l, u]);
    assert.equal(got.coverage.toFixed(4), coverage.toFixed(4));
  }
});

test("order-statistic coverage matches the binomial sum, and the ranks are the narrowest that reach the level", () => {
  for (const [n, p] of [
    [40, 0.25],
    [400, 0.99],
    [1000, 0.01],
    [1000, 0.9],
  ]) {
    const { ranks, coverage } = quantileInterval(
      Array.from({ length: n }, (_, i) => i),
      p,
    );
    const mass = new Float64Array(n + 1);
    for (let k = 0; k <= n; k++) {
      let log = k * Math.log(p) + (n - k) * Math.log1p(-p);
      for (let i = 1; i <= k; i++) log += Math.log((n - k + i) / i);
      mass[k] = Math.exp(log);
    }
    const between = (l: number, u: number) => mass.subarray(l, u).reduce((a, b) => a + b, 0);
    const [l, u] = ranks;
    assert.ok(Math.abs(between(l, u) - coverage) < 1e-10);
    assert.ok(coverage >= 0.95 && coverage < 0.99, `${n}, ${p}: ${coverage}`);
    // Narrowing by one rank on either side would leave more than 2.5% outside.
    assert.ok(between(0, l + 1) > 0.025 && between(u - 1, n + 1) > 0.025);
  }
});

test("a sample that is too small for its quantile is rejected with the size needed", () => {
  const throws = (call: () => unknown, message: string) =>
    assert.throws(call, { name: "DomainError", message });
  const upTo = (n: number) => Array.from({ length: n }, (_, i) => i);
  throws(
    () => quantileInterval(upTo(367), 0.99),
    "quantileInterval: needs at least 368 values for p = 0.99 at level 0.95, got 367",
  );
  assert.deepEqual(quantileInterval(upTo(368), 0.99).ranks[1], 368);
  throws(
    () => quantileInterval(upTo(5), 0.5),
    "quantileInterval: needs at least 6 values for p = 0.5 at level 0.95, got 5",
  );
  throws(
    () => quantileInterval(upTo(10), 0.01),
    "quantileInterval: needs at least 368 values for p = 0.01 at level 0.95, got 10",
  );
  throws(() => quantileInterval(upTo(10), 1), "quantileInterval: p must be > 0 and < 1, got 1");
  throws(() => sampleQuantile([], 0.5), "sampleQuantile: needs at least 1 value, got 0");
  throws(
    () => sampleQuantile([1, 3, 2], 0.5),
    "sampleQuantile: sorted must be ascending, got 3 before 2 at index 2",
  );
  throws(() => sampleQuantile([1], -0.1), "sampleQuantile: p must be >= 0 and <= 1, got -0.1");
  throws(
    () => sampleQuantile([1], 0.5, "type-8" as never),
    'sampleQuantile: definition must be "inverse-cdf" or "type-7", got "type-8"',
  );
});

slow("the interval for a million values is fast and matches the normal approximation", () => {
  const n = 1_000_000;
  const { ranks } = quantileInterval(
    Float64Array.from({ length: n }, (_, i) => i),
    0.999,
  );
  // The ranks should be 999,000 ± 1.96·√(n·p·(1-p)), which is ± 61.9.
  assert.ok(
    Math.abs(ranks[0] - (999_000 - 61.9)) < 3 && Math.abs(ranks[1] - (999_000 + 62.9)) < 3,
    `${ranks}`,
  );
});

test("sectioning estimates from the merged runs, with bounds set by the variance of the per-run fractions", () => {
  const stream = randomStreams(41).stream("sections");
  const parts = Array.from({ length: 8 }, () => Array.from({ length: 1000 }, () => stream.exponential()));
  const got = sectionedQuantile(
    parts.map((part) => LatencyHistogram.of(part)),
    0.95,
    0.9,
  );
  const all = parts.flat().sort((a, b) => a - b);
  const merged = sampleQuantile(all, 0.95);
  const shares = parts.map((part) => part.filter((value) => value > merged).length / 1000);
  const mean = shares.reduce((a, b) => a + b, 0) / 8;
  const variance = shares.reduce((sum, share) => sum + (share - mean) ** 2, 0) / 7;
  // The 95th percentile of Student's t with 7 degrees of freedom is 1.894579.
  const reach = 1.894579 * Math.sqrt(variance / 8);
  const near = (value: number, p: number) =>
    assert.ok(Math.abs(value / sampleQuantile(all, p) - 1) < 0.01, `${value} against ${p}`);
  assert.ok(Math.abs(got.mean / merged - 1) <= 2 ** -10);
  near(got.low, 0.95 - reach);
  near(got.high, 0.95 + reach);
  assert.equal(got.halfWidth, (got.high - got.low) / 2);
  assert.deepEqual([got.n, got.level], [8, 0.9]);
});

test("sectioning matches a hand calculation with five runs", () => {
  const parts = [10, 20, 30, 40, 50].map((above) =>
    LatencyHistogram.of(Array.from({ length: 100 }, (_, i) => (i < above ? 4 : i < above + 30 ? 2 : 1))),
  );
  // Of the 500 values, 200 are 1, 150 are 2, and 150 are 4. The per-run fractions have variance 0.025, so the
  // margin is 2.776·√(0.025/5) = 0.196. The bounds are the 152nd and 348th values.
  const { mean, low, high } = sectionedQuantile(parts, 0.5);
  assert.ok(Math.abs(mean / 2 - 1) <= 2 ** -10);
  assert.ok(low === 1 && Math.abs(high / 2 - 1) <= 2 ** -9, `${low} to ${high}`);
  // For p = 0.6, the upper bound is the 398th value, which is a 4.
  assert.equal(sectionedQuantile(parts, 0.6).high, 4);
});

test("one congested run widens the p99 interval even if the other runs agree on a low value", () => {
  const quiet = () => LatencyHistogram.of(Array.from({ length: 1000 }, (_, i) => 1 + i / 1000));
  const crowd = LatencyHistogram.of(Array.from({ length: 1000 }, (_, i) => (i < 950 ? 1 + i / 1000 : 9)));
  const { mean, low, high } = sectionedQuantile([...Array.from({ length: 9 }, quiet), crowd], 0.99);
  // 50 of the 10,000 values are 9. The p99 is just below 2, but the data do not rule out 9.
  assert.ok(mean > 1.98 && mean < 2 && low < 1.99, `${low} to ${mean}`);
  assert.equal(high, 9);
});

test("sectioning does not average percentiles, so one slow run can move the merged p99", () => {
  const fast = () => LatencyHistogram.of(Array(1000).fill(1));
  const slow = LatencyHistogram.of([...Array(900).fill(1), ...Array(100).fill(9)]);
  const { mean, low, high } = sectionedQuantile([slow, fast(), fast(), fast()], 0.99);
  // 100 of 4,000 values are 9, so the merged p99 is 9; the average of the p99s would be 3.
  assert.ok(Math.abs(mean - 9) < 0.01, `${mean}`);
  assert.deepEqual([low, high], [1, 9]);
});

test("constant data give an exact interval, a quantile between two modes spans both, and bounds are nonnegative", () => {
  const equal = [1, 2, 3].map(() => LatencyHistogram.of(Array(100).fill(0.5)));
  assert.deepEqual(
    sectionedQuantile(equal, 0.9),
    { mean: 0.5, low: 0.5, high: 0.5, halfWidth: 0, level: 0.95, n: 3 }, //
  );
  const mixed = (shares: readonly number[]) =>
    shares.map((share) =>
      LatencyHistogram.of(Array.from({ length: 100 }, (_, i) => (i < 100 * share ? 1e-6 : 1))),
    );
  const { low, high } = sectionedQuantile(mixed([0.4, 0.45, 0.55, 0.6]), 0.5);
  assert.deepEqual([low, high], [1e-6, 1]);
  const nothing = sectionedQuantile(mixed([0, 0, 1, 1]), 0.5);
  assert.deepEqual([nothing.low, nothing.high], [0, 1]);
});

test("sectioning rejects too few runs, and runs that are too short", () => {
  const of = (n: number) => LatencyHistogram.of(Array(n).fill(1));
  const throws = (call: () => unknown, message: string) =>
    assert.throws(call, { name: "DomainError", message });
  throws(() => sectionedQuantile([of(1000)], 0.5), "sectionedQuantile: needs at least 2 runs, got 1");
  throws(
    () => sectionedQuantile([of(500), of(499)], 0.99),
    "sectionedQuantile: run 1 needs at least 500 values for p = 0.99, got 499",
  );
  throws(
    () => sectionedQuantile([of(500), of(100)], 0.01),
    "sectionedQuantile: run 1 needs at least 500 values for p = 0.01, got 100",
  );
  throws(() => sectionedQuantile([of(10), of(10)], 1), "sectionedQuantile: p must be > 0 and < 1, got 1");
});

import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../cases.fixture.ts";
import { randomStreams } from "../core/random/random.ts";
import { mser, mser5 } from "./warm-up.ts";

/** Computes MSER directly from its definition, in O(k²) time. */
function byDefinition(series: readonly number[], size: number) {
  const k = Math.floor(series.length / size);
  const means = Array.from(
    { length: k },
    (_, j) => series.slice(j * size, (j + 1) * size).reduce((a, b) => a + b, 0) / size,
  );
  const z = (d: number) => {
    const rest = means.slice(d);
    const mean = rest.reduce((a, b) => a + b, 0) / rest.length;
    return rest.reduce((a, y) => a + (y - mean) ** 2, 0) / rest.length ** 2;
  };
  const middle = Math.floor(k / 2);
  const statistics = Array.from({ length: k - 4 }, (_, d) => z(d));
  const early = Math.min(...statistics.slice(0, middle + 1));
  return {
    count: statistics.indexOf(early) * size,
    statistic: early,
    tooShort: Math.min(...statistics.slice(middle + 1), Number.POSITIVE_INFINITY) < early,
  };
}

test("the one-pass algorithm matches the definition", async () => {
  // Integer values keep rounding from affecting which truncation is the minimum.
  const series = fc.array(fc.integer({ min: -1000, max: 1000 }), { minLength: 50, maxLength: 200 });
  let short = 0;
  await fc.assert(
    fc.property(series, fc.integer({ min: 1, max: 5 }), fc.boolean(), (list, size, trend) => {
      const values = trend ? list.map((x, i) => x + 100 * i) : list;
      const got = mser(values, size);
      const want = byDefinition(values, size);
      assert.ok(Math.abs(got.statistic - want.statistic) <= 1e-9 * Math.max(1, want.statistic));
      assert.equal(got.count, want.count);
      assert.equal(got.tooShort, want.tooShort);
      short += got.tooShort ? 1 : 0;
    }),
    { seed: 4, numRuns: cases(500) },
  );
  assert.ok(short > cases(50) && short < cases(450), `both outcomes must occur, got tooShort ${short} times`);
});

test("a known transient is truncated where it ends", () => {
  const stream = randomStreams(21).stream("warm-up");
  const noise = Array.from({ length: 5000 }, () => stream.normal());
  // A step of 10 standard deviations that lasts until observation 600.
  assert.equal(mser5(noise.map((x, i) => x + (i < 600 ? 10 : 0))).count, 600);
  // The decay 10·exp(-i/100) falls below a tenth of the noise after 460 observations, and a hundredth after
  // 690.
  const decay = mser5(noise.map((x, i) => x + 10 * Math.exp(-i / 100)));
  assert.ok(decay.count >= 200 && decay.count <= 700, `cut at ${decay.count}`);
  assert.equal(decay.tooShort, false);
  // Without a transient, little is dropped.
  assert.ok(mser5(noise).count <= 500, `cut at ${mser5(noise).count}`);
  assert.deepEqual(mser5(new Float64Array(100).fill(3)), { count: 0, statistic: 0, tooShort: false });
});

test("a run that has not reached steady state is flagged as too short", () => {
  const stream = randomStreams(22).stream("warm-up");
  const rising = Array.from({ length: 1000 }, (_, i) => i + stream.normal());
  assert.equal(mser5(rising).tooShort, true);
  const late = Array.from({ length: 1000 }, (_, i) => (i < 700 ? 10 : 0) + stream.normal());
  assert.equal(mser5(late).tooShort, true);
  const settled = Array.from({ length: 1000 }, (_, i) => (i < 300 ? 10 : 0) + stream.normal());
  assert.equal(mser5(settled).tooShort, false);
});

test("rejects invalid input", () => {
  const throws = (call: () => unknown, message: string, name = "DomainError") =>
    assert.throws(call, { name, message });
  throws(() => mser5([1, 2, 3]), "mser5: needs at least 50 observations, got 3");
  throws(() => mser5([...Array(50).fill(1), Number.NaN]), "mser5: series[50] must be finite, got NaN");
  throws(() => mser([1], 0), "mser: batchSize must be an integer >= 1, got 0");
});

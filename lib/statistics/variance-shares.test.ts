import assert from "node:assert/strict";
import { test } from "node:test";
import { type RandomStream, randomStreams } from "../core/random/random.ts";
import { slow } from "../slow.fixture.ts";
import { type PairOutputs, samplePairs, type VarianceShare, varianceShares } from "./variance-shares.ts";

type Output = (inputs: readonly number[], random: RandomStream) => number;

/**
 * Evaluates an output `replications` times at every sample point, with independent noise, and returns its
 * Sobol' indices.
 */
function sharesOf(output: Output, inputs: number, size: number, replications = 1, seed = 1): VarianceShare[] {
  const streams = randomStreams(seed);
  const noise = streams.stream("noise");
  const parts = samplePairs(inputs, size, streams.stream("points")).map((part) =>
    part.map(({ a, b }): PairOutputs => {
      const at = (point: readonly number[]): number[] =>
        Array.from({ length: replications }, () => output(point, noise));
      return { a: at(a), b: at(b), mixed: a.map((_, i) => at(a.map((x, j) => (j === i ? b[j] : x)))) };
    }),
  );
  return varianceShares(parts) ?? [];
}

/**
 * The Ishigami function with a = 7 and b = 0.1, whose indices have a closed form (Ishigami and Homma, ISUMA
 * 1990).
 */
const ishigami: Output = (inputs) => {
  const [x, y, z] = inputs.map((u) => Math.PI * (2 * u - 1));
  return Math.sin(x) + 7 * Math.sin(y) ** 2 + 0.1 * z ** 4 * Math.sin(x);
};
const TRUTH = { firstOrder: [0.3139, 0.4424, 0], total: [0.5576, 0.4424, 0.2437] } as const;

test("the Sobol' indices of the Ishigami function match their closed form", () => {
  const found = sharesOf(ishigami, 3, 2);
  for (const order of ["firstOrder", "total"] as const)
    for (const [i, truth] of TRUTH[order].entries()) {
      const { mean, halfWidth } = found[i][order];
      assert.ok(Math.abs(mean - truth) < 0.02, `${order} of input ${i}: ${mean}, not ${truth}`);
      assert.ok(halfWidth < 0.02, `${order} of input ${i}: ± ${halfWidth}`);
    }
});

slow("confidence intervals reach their coverage, with and without noise", () => {
  const noisy: Output = (inputs, random) => ishigami(inputs, random) + 4 * random.normal();
  let covered = 0;
  let all = 0;
  for (let seed = 0; seed < 12; seed++)
    for (const found of [sharesOf(ishigami, 3, 1, 1, seed), sharesOf(noisy, 3, 1, 2, seed)])
      for (const order of ["firstOrder", "total"] as const)
        for (const [i, truth] of TRUTH[order].entries()) {
          const { low, high } = found[i][order];
          all++;
          if (low <= truth + 5e-5 && high >= truth - 5e-5) covered++;
        }
  // Of 144 intervals at 95%, correlated in groups of six, at least 124 cover with a probability of about
  // 99.9%.
  assert.ok(covered >= 124, `${covered} of ${all}`);
});

test("noise is not mistaken for an interaction", () => {
  // Two additive inputs each contribute half of the variance. The noise has as much variance as both
  // together.
  const sum: Output = ([x, y], random) => x + y + random.normal() * Math.sqrt(1 / 6);
  for (const { firstOrder, total } of sharesOf(sum, 2, 2, 2)) {
    assert.ok(Math.abs(firstOrder.mean - 0.5) < 0.05, `${firstOrder.mean}`);
    assert.ok(Math.abs(total.mean - 0.5) < 0.05, `${total.mean}`);
  }
});

test("a constant output has no indices, and too many inputs are rejected", () => {
  assert.deepEqual(
    sharesOf(() => 1, 2, 0),
    [],
  );
  assert.throws(() => samplePairs(11, 0, randomStreams(1).stream("points")), /from 1 to 10, got 11/);
});

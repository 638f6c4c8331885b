import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { stepsOf } from "../../statistics/compact-distribution.ts";
import { distributionsOf } from "./distributions.ts";
import { Recorder } from "./recorder.ts";

/** Each shape's quantile function, and the error that it allows at a value. */
const SHAPES: Readonly<Record<string, readonly [(p: number) => number, (value: number) => number]>> = {
  "a heavy tail": [(p) => 0.001 / (1 - p), (value) => 0.003 * value],
  "a narrow range": [(p) => 0.08 + 1e-4 * p * p, () => 5e-7],
  "whole numbers": [(p) => Math.floor(20 * p) - 5, () => 0],
  "a constant": [() => 0.0123, () => 0],
};

for (const [name, [quantile, allowed]] of Object.entries(SHAPES))
  test(`the stored steps of ${name} are the order statistics of all runs`, () => {
    const random = randomStreams(1).stream(name);
    for (const length of [1, 7, 3000]) {
      const runs = [0, 1, 2].map(() => Array.from({ length }, () => quantile(random.uniform())));
      const summaries = runs.map((values) => {
        const recorder = new Recorder(length);
        for (const value of values) recorder.observe("size", value);
        return { own: { size: 0 }, latencies: recorder.latencies, ...recorder.observations };
      });
      const { size, ...others } = distributionsOf(summaries as never);
      const sorted = runs.flat().sort((a, b) => a - b);
      const steps = stepsOf(size);
      assert.deepEqual([size.count, size.min, size.max, others], [3 * length, sorted[0], sorted.at(-1), {}]);
      assert.ok(size.steps.length < 700);
      for (const [i, { x, p }] of steps.entries()) {
        const exact = sorted[Math.round(p * size.count) - 1];
        const before = steps[i - 1]?.p ?? 0;
        assert.ok(Math.abs(x - exact) <= allowed(exact), `${x} is not ${exact}`);
        assert.ok(p - before <= Math.min(0.005, 0.3 * (1 - p)) + 1.01 / size.count, `a gap before ${p}`);
      }
    }
  });

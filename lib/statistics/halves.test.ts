/** Checks `Halves` against means computed from the full series. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DomainError } from "../core/errors.ts";
import { randomStreams } from "../core/random/random.ts";
import { slow } from "../slow.fixture.ts";
import { Halves } from "./halves.ts";

function kept(values: readonly number[]): [number, number] {
  const middle = Math.floor(values.length / 2);
  const mean = (from: number, to: number): number => {
    let sum = 0;
    for (let i = from; i < to; i++) sum += values[i];
    return sum / (to - from);
  };
  return [mean(0, middle), mean(middle, values.length)];
}

function halvesOf(values: readonly number[], expected = values.length): [number, number] | null {
  const halves = new Halves(expected);
  for (const value of values) halves.add(value);
  return halves.means;
}

const stream = randomStreams(5).stream("halves");
const drifting = (count: number): number[] =>
  Array.from({ length: count }, (_, i) => stream.exponential() * (1 + i / count));

test("Halves is bit-exact for every length up to 300, and for 65,535 and 65,536", () => {
  assert.equal(halvesOf([], 5), null);
  assert.equal(halvesOf([7]), null);
  for (const count of [...Array.from({ length: 299 }, (_, i) => i + 2), 65_535, 65_536]) {
    const values = drifting(count);
    assert.deepEqual(halvesOf(values), kept(values));
    // The series may be shorter than expected, for example if operations fail.
    if (count < 200) assert.deepEqual(halvesOf(values, 2 * count + 1), kept(values));
  }
});

slow(
  "Halves splits longer series within 1/32,768 of the middle, and the means stay accurate under drift",
  () => {
    for (const count of [65_537, 100_001, 1_000_003]) {
      const values = drifting(count);
      const found = halvesOf(values) as [number, number];
      const truth = kept(values);
      for (const half of [0, 1]) assert.ok(Math.abs(found[half] - truth[half]) < 1e-4 * truth[half]);
      // The two halves together must account for every value.
      const size = 2 ** Math.ceil(Math.log2(count / 2 ** 16));
      const first = Math.floor(count / 2 / size) * size;
      assert.ok(Math.floor(count / 2) - first < count / 2 ** 15);
      const whole = found[0] * first + found[1] * (count - first);
      const sum = values.reduce((a, b) => a + b, 0);
      assert.ok(Math.abs(whole - sum) < 1e-9 * sum);
    }
  },
);

test("Halves accepts a series twice as long as expected, and rejects an expected length of 0", () => {
  const values = Array.from({ length: 64 }, (_, i) => i);
  assert.deepEqual(halvesOf(values, 32), kept(values));
  assert.throws(() => new Halves(0), DomainError);
});

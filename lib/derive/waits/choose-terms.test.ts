import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { type Candidate, chooseForEachPoint, chooseTerms } from "./choose-terms.ts";

const LOADS = Array.from({ length: 16 }, (_, i) => 0.05 * (i + 1));
const QUEUE = LOADS.map((load) => load / (1 - load));

const candidate = (wait: string, values: readonly number[], price = 0.004): Candidate => ({
  wait,
  values,
  price,
});

/** Returns the index and the factor of each term that is chosen for some waits, beside an idle latency of 1. */
function chosen(waits: readonly number[], candidates: readonly Candidate[], most = 3): number[][] {
  const samples = waits.map((wait) => ({ wait, latency: 1 + wait, weight: 1 }));
  return chooseTerms(candidates, samples, most).terms.map(({ index, factor }) => [index, factor]);
}

const times = (factor: number): number[] => QUEUE.map((wait) => factor * wait);

test("a plain term that is close enough gets no factor", () => {
  assert.deepEqual(chosen(times(1.04), [candidate("a", LOADS), candidate("b", QUEUE)]), [[1, 1]]);
});

test("one that is not gets a factor of two digits", () => {
  assert.deepEqual(chosen(times(1.512), [candidate("b", QUEUE)]), [[0, 1.5]]);
});

test("no factor is negative, or so large that it would hide another term", () => {
  for (const factor of [-0.1, 100]) {
    const terms = chosen(times(factor), [candidate("b", QUEUE)]);
    assert.ok(
      terms.every(([, one]) => one === 1),
      String(terms),
    );
  }
});

test("a negligible wait gets no term, and the cheaper of two equal terms wins", () => {
  assert.deepEqual(chosen(times(0.001), [candidate("b", times(0.001))]), []);
  assert.deepEqual(chosen(QUEUE, [candidate("a", QUEUE, 0.01), candidate("b", QUEUE)]), [[1, 1]]);
});

test("terms add up, unless they are alternatives or too many", () => {
  const both = QUEUE.map((wait, i) => wait + LOADS[i]);
  const first = candidate("a", LOADS);
  const second = candidate("b", QUEUE);
  assert.deepEqual(chosen(both, [first, second]), [
    [0, 1],
    [1, 1],
  ]);
  assert.equal(chosen(both, [first, { ...second, wait: "a" }]).length, 1);
  assert.equal(chosen(both, [first, second], 1).length, 1);
});

test("a busy point is fitted although many idle ones hide its error", () => {
  const idle = {};
  const busy = {};
  const waits = Array.from({ length: 60 }, (_, i) => (i < 2 ? 1 : 0));
  const samples = waits.map((wait) => ({ swept: wait ? busy : idle, wait, latency: 1 + wait, weight: 1 }));
  const candidates = [{ wait: "queue", price: 0.004, values: waits.map((wait) => 0.8 * wait) }];
  assert.deepEqual(chooseTerms(candidates, samples, 1).terms, [{ index: 0, factor: 1 }]);
  assert.ok(Math.abs(chooseForEachPoint(candidates, samples, 1).terms[0].factor - 1.25) < 0.06);
});

/** Returns the terms for equal samples with a latency of 1, so that a wait is also its relative error. */
function forEqual(wait: number, value: number, samples = 4, plainError?: number): number[] {
  const all = Array(samples).fill({ wait, latency: 1, weight: 3 });
  return chooseTerms([candidate("a", Array(samples).fill(value))], all, 3, plainError).terms.map(
    ({ factor }) => factor,
  );
}

test("a fit is tried above an error of 2.5%, and must then gain 0.8%", () => {
  assert.deepEqual([forEqual(0.224, 0.2), forEqual(0.226, 0.2)], [[1], [1.1]]);
  assert.deepEqual([forEqual(0.027, 0.02, 4, 0), forEqual(0.03, 0.02, 4, 0)], [[1], [1.5]]);
});

test("a factor is between 0.1 and 6", () => {
  assert.deepEqual(
    [0.09, 0.11, 5.9, 6.1].map((wait) => forEqual(wait, 1)),
    [[], [0.11], [5.9], [1]],
  );
});

test("each term needs four samples", () => {
  assert.deepEqual([forEqual(0.5, 0.5, 3), forEqual(0.5, 0.5, 4)], [[], [1]]);
});

test("the error is the root mean square of the relative errors, by their weights", () => {
  const samples = [
    { wait: 1, latency: 2, weight: 3 },
    { wait: 0, latency: 1, weight: 4 },
  ];
  near(chooseTerms([], samples, 1).error, 0.3);
  assert.equal(chooseTerms([], [], 1).error, 0);
});

test("a point that is missed by more than 6% counts four times as much", () => {
  const factorsFor = (wait: number, idle: number): number[] => {
    const busy = {};
    const others = {};
    const samples = Array.from({ length: idle + 1 }, (_, i) => ({
      swept: i === 0 ? busy : others,
      wait: i === 0 ? wait : 0,
      latency: 1,
      weight: 1,
    }));
    const only = candidate(
      "a",
      samples.map((one) => one.wait),
      0.02,
    );
    return chooseForEachPoint([only], samples, 1).terms.map(({ factor }) => factor);
  };
  // With a weight of w among k other samples, the error is w / √(w² + k) of the miss. The term costs 0.02.
  assert.deepEqual([factorsFor(0.059, 99), factorsFor(0.061, 99), factorsFor(0.061, 199)], [[], [1], []]);
});

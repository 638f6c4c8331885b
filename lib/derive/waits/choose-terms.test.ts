import assert from "node:assert/strict";
import { test } from "node:test";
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

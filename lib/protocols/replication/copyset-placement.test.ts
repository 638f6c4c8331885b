import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { copysetsOf, orderSets, sharedSets } from "./copyset-placement.ts";

test("a permutation is split into disjoint, uniformly random sets, and leftover nodes are omitted", () => {
  const stream = randomStreams(1).stream("sets");
  const first = new Array<number>(8).fill(0);
  for (let draw = 0; draw < 8000; draw++) {
    const sets = orderSets(8, 3, stream);
    assert.deepEqual([sets.length, new Set(sets.flat()).size], [2, 6]);
    first[sets[0][0]]++;
  }
  // The bound is five standard deviations around the mean of 1000.
  for (const count of first) assert.ok(Math.abs(count - 1000) < 150, first.join());
});

test("a scatter width of 6 takes three permutations, and shared-set counts are symmetric", () => {
  const copysets = copysetsOf(300, 3, 6, randomStreams(2).stream("sets"));
  assert.equal(copysets.length, 300);
  const shared = sharedSets(300, copysets);
  for (const [node, others] of shared.entries()) {
    assert.equal(
      [...others.values()].reduce((a, b) => a + b, 0),
      6,
    );
    for (const [other, count] of others) assert.equal(shared[other].get(node), count);
  }
});

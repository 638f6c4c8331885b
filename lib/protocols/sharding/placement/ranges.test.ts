import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../../cases.fixture.ts";
import { DomainError } from "../../../core/errors.ts";
import { type RangeMap, ranges } from "./ranges.ts";

/** Returns the owner of every key by scanning the ranges, and checks that they have no gaps or overlaps. */
function byWalking(map: RangeMap): number[] {
  const held: number[] = [];
  for (const { first, end, owner } of map.ranges) {
    assert.equal(first, held.length, "no gap, no overlap");
    assert.ok(end > first, "no empty range");
    for (let key = first; key < end; key++) held.push(owner);
  }
  assert.equal(held.length, map.keys);
  return held;
}

test("any sequence of splits, merges, moves, and membership changes keeps one owner per key and rising epochs", async () => {
  const step = fc.tuple(fc.constantFrom("split", "merge", "move", "with", "without"), fc.nat(199), fc.nat(9));
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      let map = ranges({ nodes: [0, 1, 2], keys: 200 });
      for (const [what, at, node] of steps) {
        const before = { map, held: byWalking(map) };
        try {
          if (what === "split") map = map.split(at);
          else if (what === "merge") map = map.merge(at);
          else if (what === "move") map = map.move(at, node);
          else map = what === "with" ? map.with(node) : map.without(node);
        } catch (error) {
          assert.ok(error instanceof DomainError);
          continue;
        }
        const held = byWalking(map);
        held.forEach((owner, key) => {
          assert.equal(map.owner(key), owner);
          const old = before.map.ranges[before.map.rangeOf(key)];
          const now = map.ranges[map.rangeOf(key)];
          if (old.owner !== owner) assert.ok(now.epoch > old.epoch, "a change of owner must raise the epoch");
        });
        if (what === "split" || what === "merge") assert.deepEqual(held, before.held);
        if (what === "with")
          held.forEach((owner, key) => {
            assert.ok(owner === before.held[key] || owner === node);
          });
        if (what === "without")
          held.forEach((owner, key) => {
            assert.ok(before.held[key] === node || owner === before.held[key]);
          });
      }
    }),
    { numRuns: cases(300), seed: 1 },
  );
});

test("adding or removing a node moves only its share of a million keys, to within 1%", () => {
  const four = ranges({ nodes: [0, 1, 2, 3], keys: 1_000_000 });
  const five = four.with(9);
  for (const share of five.shares()) assert.ok(Math.abs(share - 0.2) < 0.01 * 0.2);
  const moved = five.ranges.reduce((sum, { first, end, owner }) => sum + (owner === 9 ? end - first : 0), 0);
  assert.ok(Math.abs(moved - 200_000) < 2000);
  for (const share of five.without(1).shares()) assert.ok(Math.abs(share - 0.25) < 0.01 * 0.25);
});

test("only adjacent ranges with the same owner can merge, and a merge undoes a split", () => {
  const map = ranges({ nodes: [0, 1], keys: 10 });
  assert.deepEqual(map.split(3).merge(0), map);
  assert.equal(map.split(5), map, "splitting at an existing boundary must do nothing");
  assert.throws(
    () => map.merge(0),
    (error) =>
      error instanceof DomainError &&
      error.message === "ranges: merge needs a next range with the same owner, 0, got 1",
  );
  assert.throws(() => map.merge(9), DomainError);
  assert.throws(() => map.owner(10), DomainError);
  assert.throws(() => map.owner("a"), DomainError);
  assert.throws(() => map.without(0).without(1), DomainError);
  assert.throws(() => ranges({ nodes: [0, 1, 2], keys: 2 }), DomainError);
});

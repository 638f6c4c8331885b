/** Tests the transaction semantics and the persistent array that holds their state. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../core/random/random.ts";
import { workload } from "../core/spec/workloads.ts";
import { semanticsOf } from "./index.ts";
import { SharedArray } from "./shared-array.ts";
import { accessesOf } from "./transaction.ts";

test("SharedArray matches a plain map, and older versions are unchanged", () => {
  const random = new RandomStream(1, 2, 3, 4);
  const plain = new Map<number, number>();
  const kept: [SharedArray, Map<number, number>][] = [];
  let shared = new SharedArray(-1);
  for (let i = 0; i < 3000; i++) {
    const place = random.integer(i % 3 === 0 ? 2 ** 20 : 100);
    if (i % 500 === 0) kept.push([shared, new Map(plain)]);
    plain.set(place, i);
    shared = shared.with(place, i);
  }
  for (const [array, held] of [...kept, [shared, plain] as const])
    for (const place of plain.keys()) assert.equal(array.get(place), held.get(place) ?? -1);
});

test("distant indexes in a SharedArray do not collide", () => {
  const places = [3, 3 + 2 ** 20, 3 + 2 ** 21, 2 ** 22 - 1];
  const shared = places.reduce((array, place) => array.with(place, place), new SharedArray(-1));
  for (const place of places) assert.equal(shared.get(place), place);
});

test("a transaction returns the values that it read and applies its writes atomically", () => {
  const calls = semanticsOf("transaction");
  const [state, answer] = calls.call("transact", ["r", 3], ["w", 1, 17]).apply(undefined);
  assert.deepEqual(answer, { saw: [-1, -1] });
  const next = calls.call("transact", ["w", 3, 18], ["r", 1]);
  assert.deepEqual(next.apply(state)[1], { saw: [-1, 17] });
  assert.equal(next.reads, false);
  assert.equal(calls.call("transact", ["r", 3], ["r", 1]).reads, true);
  assert.deepEqual(accessesOf([["w", 3, 18]], { saw: [5], wrote: 18.5 }), [
    { kind: "read", key: 3, value: 5 },
    { kind: "write", key: 3, value: 18.5 },
  ]);
  assert.deepEqual(accessesOf([["r", 3]], { saw: [] }), [{ kind: "read", key: 3, value: -2 }]);
});

test("a workload's transactionSize selects the transaction semantics and is validated", () => {
  assert.equal(workload.poisson(10, { transactionSize: 3, keys: 9 }).semantics, "transaction");
  assert.throws(() => workload.poisson(10, { transactionSize: 3, keys: 2 }), {
    message: "workload: transactionSize must be an integer >= 1 and <= 2, got 3",
  });
  assert.throws(() => workload.poisson(10, { transactionSize: 3, keys: 9, semantics: "lock" }), {
    message: 'workload: transactionSize needs the semantics transaction, got "lock"',
  });
});

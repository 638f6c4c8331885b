/** Compares `ValueStore` with a plain `Map`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../random/random.ts";
import { ValueStore } from "./value-store.ts";

test("matches a Map for small and large keys, and copies are independent", () => {
  const stream = randomStreams(1).stream("keys");
  const anyKey = () => stream.integer(stream.integer(2) === 0 ? 2000 : 1_000_000);
  const store = new ValueStore();
  const table = new Map<number, number>();
  const inOrder = (of: Map<number, number>) => [...of].sort(([a], [b]) => a - b);
  for (let value = 0; value < 5000; value++) {
    const written = anyKey();
    const other = anyKey();
    store.set(written, value);
    table.set(written, value);
    assert.equal(store.get(other), table.get(other) ?? -1);
    assert.equal(store.get(written), value);
  }
  assert.deepEqual(store.entries(), inOrder(table));
  const copy = store.copy();
  for (const [key, value] of table) copy.set(key, value + 1);
  assert.deepEqual(store.entries(), inOrder(table));
  assert.equal(copy.get(store.entries()[0][0]), store.entries()[0][1] + 1);
});

test("writes that nothing has read keep their order, in the store and in its copy", () => {
  const store = new ValueStore();
  for (const value of [1, 2]) store.set(5000, value);
  const copy = store.copy();
  store.set(5000, 3);
  copy.set(6000, 4);
  assert.equal(store.copy().copy().get(5000), 3);
  assert.deepEqual(store.entries(), [[5000, 3]]);
  assert.deepEqual([copy.get(5000), copy.get(6000)], [2, 4]);
});

test("a write after a copy changes only its own store", () => {
  const store = new ValueStore();
  store.set(5000, 1);
  assert.equal(store.get(5000), 1);
  const copy = store.copy();
  store.set(5000, 2);
  assert.deepEqual([store.get(5000), copy.get(5000)], [2, 1]);
});

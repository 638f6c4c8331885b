/** Compares `IdSet` with a plain `Set`, and tests how it forgets old IDs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { randomStreams } from "../random/random.ts";
import { IdSet } from "./id-set.ts";

const MOST = 1 << 20;

test("matches a plain set for IDs in any order, and copies are independent", () => {
  const random = randomStreams(1).stream("ids");
  const ids = new IdSet();
  const plain = new Set<number>();
  for (let i = 0; i < 5000; i++) {
    const id = random.integer(i + 40);
    assert.equal(ids.has(id), plain.has(id), `id ${id}`);
    ids.add(id);
    plain.add(id);
  }
  for (let id = 0; id < 6000; id++) assert.equal(ids.has(id), plain.has(id), `id ${id}`);
  const copy = ids.copy();
  copy.add(7000);
  assert.ok(copy.has(7000) && !ids.has(7000));
});

test("IDs outside the window are forgotten and cannot be added", () => {
  const ids = new IdSet();
  ids.add(3);
  ids.add(40);
  ids.add(MOST + 3);
  assert.ok(ids.forgets(3) && !ids.has(3));
  assert.ok(!ids.forgets(4) && !ids.has(4));
  assert.ok(ids.has(40) && ids.has(MOST + 3));
  ids.add(3);
  assert.ok(!ids.has(3) && ids.has(MOST + 3), "an old ID must not overwrite a newer one");
  ids.add(5 * MOST);
  assert.ok(!ids.has(40) && ids.forgets(4 * MOST) && !ids.has(4 * MOST + 40) && ids.has(5 * MOST));
});

slow("a jump forgets exactly the IDs that leave the window", () => {
  for (const first of [0, 5, 31])
    for (const jump of [1, 26, 27, 31, 32, 33, 100]) {
      const ids = new IdSet();
      for (let id = 0; id < MOST + first; id++) ids.add(id);
      const last = MOST + first - 1 + jump;
      ids.add(last);
      for (let id = first + jump - 1; id <= first + jump + 70; id++)
        assert.equal(ids.has(id), id > last - MOST);
      for (let id = MOST + first; id < last; id++) assert.ok(!ids.has(id), `${id} after ${jump}`);
    }
});

test("memory stays bounded regardless of the number of IDs", () => {
  const held = (ids: IdSet): number =>
    Object.values(ids).reduce((sum, field) => sum + (Array.isArray(field) ? field.length : 1), 0);
  const ids = new IdSet();
  for (let id = 0; id < MOST; id++) ids.add(id);
  const full = held(ids);
  assert.ok(full <= MOST / 32 + 1, `${full} entries`);
  for (let id = MOST; id < 3 * MOST; id++) ids.add(id);
  assert.equal(held(ids), full);
});

test("merge gives the union, before and after the ring wraps", () => {
  for (const shift of [0, 2 * MOST]) {
    const a = new IdSet();
    const b = new IdSet();
    for (const id of [1, 64, 95]) a.add(id + shift);
    for (const id of [0, 64, 300]) b.add(id + shift);
    a.merge(b);
    for (const id of [0, 1, 64, 95, 300]) assert.ok(a.has(id + shift), `id ${id + shift}`);
    assert.ok(!a.has(2 + shift) && !a.has(299 + shift) && !b.has(1 + shift));
  }
});

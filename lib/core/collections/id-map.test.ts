import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../random/random.ts";
import { IdMap } from "./id-map.ts";

interface Item {
  readonly id: number;
  readonly step: number;
}

test("it keeps the items and the order of a built-in map, while its IDs move on", () => {
  const random = randomStreams(1).stream("steps");
  const own = new IdMap<Item>();
  const plain = new Map<number, Item>();
  for (let step = 0; step < 5000; step++) {
    const id = Math.floor(step / 50) + random.integer(40);
    assert.equal(own.has(id), plain.has(id));
    if (random.uniform() < 0.5) {
      const item = { id, step };
      own.add(item);
      plain.set(id, item);
    } else {
      assert.equal(own.take(id), plain.get(id));
      plain.delete(id);
    }
    assert.equal(own.size, plain.size);
    if (step % 25 === 0) assert.deepEqual(own.oldest(), [...plain.values()]);
  }
});

test("the oldest items skip the excluded IDs, and stop at the limit", () => {
  const own = new IdMap<{ readonly id: number }>();
  for (const id of [9, 2, 7, 4]) own.add({ id });
  assert.deepEqual(own.oldest(2, new Set([2])), [{ id: 9 }, { id: 7 }]);
});

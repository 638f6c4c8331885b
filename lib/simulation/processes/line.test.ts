import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { comparePriorities, Line } from "./line.ts";

test("a line of several chunks acts like a sorted array, also once a user holds that array", () => {
  const random = randomStreams(1).stream("line");
  const line = new Line<number>();
  const plain = [] as number[];
  for (let step = 0; step < 9000; step++) {
    const item = random.uniform();
    const at = random.integer(Math.max(1, plain.length));
    if (step < 3000 || step >= 6000) {
      const position = plain.filter((one) => one <= item).length;
      assert.equal(
        line.countLeading((one) => one <= item),
        position,
      );
      line.insert(position, item);
      plain.splice(position, 0, item);
    } else {
      assert.equal(
        line.findIndex((one) => one >= plain[at]),
        at,
      );
      if (item < 0.5) line.remove(plain.splice(at, 1)[0]);
      else assert.equal(line.takeAt(at), plain.splice(at, 1)[0]);
    }
    if (step === 7500) assert.equal(line.array.pop(), plain.pop());
    assert.ok(line.length === plain.length && line.first === plain[0] && line.last === plain.at(-1));
  }
  assert.deepEqual(line.array, plain);
});

test("lists of priorities are compared item by item", () => {
  assert.deepEqual([[1, 10], 2, [1, 2], [1], 0].sort(comparePriorities), [0, [1], [1, 2], [1, 10], 2]);
});

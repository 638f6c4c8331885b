import assert from "node:assert/strict";
import { test } from "node:test";
import { Memo } from "./memo.ts";

test("a memo computes each key once, and drops the oldest result when it is full", () => {
  const memo = new Memo<number>(2);
  const computed: number[] = [];
  const values = [0, 1, 0, 2, 1, 0].map((key) =>
    memo.get(key, () => {
      computed.push(key);
      return 10 * key;
    }),
  );
  assert.deepEqual(values, [0, 10, 0, 20, 10, 0]);
  assert.deepEqual(computed, [0, 1, 2, 0]);
});

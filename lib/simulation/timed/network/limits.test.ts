import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { Bucket, type Part } from "./limits.ts";

const PART: Part = { start: 0, bytes: 100, rate: 2 };

test("a bucket saves the tokens of one round trip at most", () => {
  const bucket = new Bucket(3);
  assert.deepEqual(
    [4, 2, 2, 1].map((seconds) => bucket.tryTake(seconds, 10)),
    [false, true, false, true],
  );
  assert.deepEqual([bucket.limitAt(PART, 10), bucket.limitAt(PART, 11)], [2, Number.POSITIVE_INFINITY]);
});

test("a part starts once the tokens of earlier bytes have been earned", () => {
  const bucket = new Bucket(3);
  bucket.take(PART, 10, 20);
  near(bucket.startOf(PART), 22);
  assert.equal(bucket.startOf({ ...PART, start: 30 }), 30);
  assert.equal(bucket.startOf({ ...PART, rate: Number.POSITIVE_INFINITY }), 0);
});

test("saved tokens last until the excess over the window's rate has used them", () => {
  const bucket = new Bucket(3, 10);
  assert.deepEqual(
    [12, 20].map((time) => bucket.lastsUntil(PART, 10, time)),
    [12.5, 20.75],
  );
  assert.equal(bucket.lastsUntil(PART, 2, 12), Number.POSITIVE_INFINITY);
});

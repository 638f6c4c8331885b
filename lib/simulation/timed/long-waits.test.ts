import assert from "node:assert/strict";
import { test } from "node:test";
import { LongWaits } from "./long-waits.ts";

type Given = readonly [from: number, seconds: number, owner?: string, mayBeIdle?: boolean];

function watching(...given: readonly Given[]): LongWaits {
  const waits = new LongWaits();
  for (const [key, [from, seconds, owner = "a", mayBeIdle = false]] of given.entries())
    if (waits.isLong(seconds, from)) waits.add(key, { what: owner, owner, from, seconds, mayBeIdle });
  return waits;
}

test("the period is that of the longest wait, whatever lies between two of them", () => {
  const found = watching([0, 35], [35, 25], [60, 35], [95, 25], [120, 35], [155, 3]).slowest(157);
  assert.deepEqual(found, {
    what: "a",
    mayBeIdle: false,
    longest: 35,
    period: 60,
    seconds: 31,
    isPending: true,
  });
  assert.equal(watching([0, 9], [20, 10], [31, 11], [44, 12]).slowest(50)?.period, 13);
});

test("processes that follow each other share a period, and those that overlap do not", () => {
  assert.equal(watching([0, 10], [12, 10, "b"]).slowest(20)?.period, 12);
  assert.equal(watching([0, 10], [3, 10, "b"]).slowest(12)?.period, 0);
});

test("a wait does not count if it was withdrawn, or began in the last eighth of the run", () => {
  const waits = watching([0, 500], [0, 20]);
  assert.deepEqual([waits.withdraw(0, 20), waits.withdraw(1, 20)], [true, false]);
  assert.deepEqual([waits.slowest(20)?.longest, waits.slowest(20)?.isPending], [20, false]);
  assert.deepEqual(
    [69, 71].map((from) => watching([from, 500]).slowest(80)?.longest),
    [500, undefined],
  );
});

test("an idle worker hides no wait", () => {
  const slowest = (seconds: number) => watching([0, 600, "idle", true], [0, seconds]).slowest(30);
  assert.deepEqual([slowest(58)?.what, slowest(58)?.otherwise?.what, slowest(700)?.what], ["idle", "a", "a"]);
});

test("among thousands of waits, the longest stays", () => {
  const many = Array.from({ length: 3000 }, (_, i): Given => [0, i === 7 ? 99 : 1 + i / 3000, String(i)]);
  assert.equal(watching(...many).slowest(10)?.what, "7");
});

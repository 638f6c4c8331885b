/** When messages are taken for lost: never while the own port is sending, and ever less often. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Patience } from "./patience.ts";

const IDLE = { backlog: () => 0 };

/** At which of the next looks something is sent again, while all stands still. */
function dueAt(patience: Patience, looks: number, backlog = 0, delay = 0): number[] {
  return Array.from({ length: looks }, (_, i) => i + 1).filter(() =>
    patience.look(5, 9, { backlog: () => backlog, transferDelay: () => delay }, 0.1),
  );
}

test("after its least, then twice as late each time, and every sixteenth look at the latest", () => {
  for (const [least, expected] of [
    [1, [1, 2, 4, 8, 16, 32, 48]],
    [2, [2, 4, 8, 16, 32, 48]],
  ] as const) {
    const patience = new Patience(least);
    assert.equal(patience.look(5, 9, IDLE, 0.1), false); // it has moved to 5
    assert.deepEqual(dueAt(patience, 50), expected);
  }
});

test("while the own port still sends for more than half a look, nothing is lost and no time counts", () => {
  const patience = new Patience(2);
  patience.look(5, 9, IDLE, 0.1);
  assert.deepEqual(dueAt(patience, 20, 0.06), []);
  assert.deepEqual(dueAt(patience, 4, 0.04), [2, 4]);
});

test("slow transfers put off the first retransmission", () => {
  const patience = new Patience(2);
  patience.look(5, 9, IDLE, 0.1);
  // Four transfers of 250 ms and half the timeout take 11 checks.
  assert.deepEqual(dueAt(patience, 40, 0, 0.25), [16, 32]);
});

test("any move begins patience anew, and where nothing is open nothing is late", () => {
  const patience = new Patience(2);
  patience.look(5, 9, IDLE, 0.1);
  assert.deepEqual(dueAt(patience, 3), [2]);
  assert.equal(patience.look(6, 9, IDLE, 0.1), false);
  assert.deepEqual(
    [1, 2].map(() => patience.look(6, 9, IDLE, 0.1)),
    [false, true],
  );
  for (let i = 0; i < 20; i++) assert.equal(patience.look(9, 9, IDLE, 0.1), false);
});

/** Tests retransmission timing: exponential backoff, suspended while the send queue is backed up. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RetransmitTimer } from "./retransmission.ts";

const IDLE = { backlog: () => 0, transferDelay: () => 0 };

/** Returns which of the next `looks` checks trigger a retransmission if there is no progress. */
function dueAt(patience: RetransmitTimer, looks: number, backlog = 0, delay = 0): number[] {
  return Array.from({ length: looks }, (_, i) => i + 1).filter(() =>
    patience.look(5, 9, { backlog: () => backlog, transferDelay: () => delay }, 0.1),
  );
}

test("retransmissions back off exponentially from the minimum, up to every sixteenth check", () => {
  for (const [least, expected] of [
    [1, [1, 2, 4, 8, 16, 32, 48]],
    [2, [2, 4, 8, 16, 32, 48]],
  ] as const) {
    const patience = new RetransmitTimer(least);
    assert.equal(patience.look(5, 9, IDLE, 0.1), false); // Progress to index 5.
    assert.deepEqual(dueAt(patience, 50), expected);
  }
});

test("the timeout is suspended while the send backlog exceeds half the check interval", () => {
  const patience = new RetransmitTimer(2);
  patience.look(5, 9, IDLE, 0.1);
  assert.deepEqual(dueAt(patience, 20, 0.06), []);
  assert.deepEqual(dueAt(patience, 4, 0.04), [2, 4]);
});

test("slow transfers delay the first retransmission", () => {
  const patience = new RetransmitTimer(2);
  patience.look(5, 9, IDLE, 0.1);
  // Four transfers of 250 ms and half the timeout take 11 checks.
  assert.deepEqual(dueAt(patience, 40, 0, 0.25), [16, 32]);
});

test("progress resets the timeout, and nothing is retransmitted when all work is complete", () => {
  const patience = new RetransmitTimer(2);
  patience.look(5, 9, IDLE, 0.1);
  assert.deepEqual(dueAt(patience, 3), [2]);
  assert.equal(patience.look(6, 9, IDLE, 0.1), false);
  assert.deepEqual(
    [1, 2].map(() => patience.look(6, 9, IDLE, 0.1)),
    [false, true],
  );
  for (let i = 0; i < 20; i++) assert.equal(patience.look(9, 9, IDLE, 0.1), false);
});

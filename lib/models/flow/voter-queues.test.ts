import assert from "node:assert/strict";
import { test } from "node:test";
import { type QueuedVote, spreadOfWaits } from "./voter-queues.ts";

function assertSpread(votes: readonly QueuedVote[], needed: number, expected: number): void {
  const found = spreadOfWaits(votes, needed);
  assert.ok(Math.abs(found - expected) < 0.005, `${found} is not ${expected}`);
}

const exponential = { time: 5, wait: 1, busy: 1 };

test("the first of two exponential waits takes half of their mean, and the last one and a half", () => {
  assertSpread([exponential, exponential], 1, -0.5);
  assertSpread([exponential, exponential], 2, 0.5);
});

test("the first of two votes waits only if both links are busy", () => {
  const halfBusy = { ...exponential, busy: 0.5 };
  assertSpread([{ time: 0, wait: 0, busy: 0 }, halfBusy, halfBusy], 2, -0.75);
});

test("a wait keeps its mean if its vote always decides, or never", () => {
  const far = { time: 100, wait: 0, busy: 0 };
  assertSpread([exponential, far], 1, 0);
  assertSpread([exponential, far], 2, 0);
});

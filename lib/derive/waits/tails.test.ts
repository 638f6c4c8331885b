import assert from "node:assert/strict";
import { test } from "node:test";
import { controlledQuantile, requestsForTail } from "../trace/tail-probes.ts";
import { worstError } from "./tails.ts";

const EXPECTED = { idleLatency: 0.001, capacity: 1000, fullRate: 1000, messages: 9 };

test("a probe has 30 requests above its percentile, and more where queues are long", () => {
  assert.equal(requestsForTail(EXPECTED, 100, 0.75), Math.ceil(800 / 0.81));
  assert.equal(requestsForTail(EXPECTED, 100, 1 - 2 ** -7), 30 * 2 ** 7);
  assert.equal(requestsForTail(EXPECTED, 750, 0.99), 12800);
  assert.equal(requestsForTail(EXPECTED, 900, 0.99), 25000);
});

test("its warm-up outlasts two latencies", () => {
  assert.equal(requestsForTail({ ...EXPECTED, idleLatency: 2 }, 500, 0.99), 20000);
});

test("a probe with too many messages is not run", () => {
  assert.equal(requestsForTail({ ...EXPECTED, messages: 600 }, 100, 0.99), null);
  assert.equal(requestsForTail(EXPECTED, 100, 0.9999), null);
});

test("a quantile loses the noise of the ideal queue, as far as the latencies follow that queue", () => {
  const waits = [0, 1, 2, 3, 4];
  const at = (latencies: number[]): number => controlledQuantile(latencies, waits, 0.5, 1.5);
  assert.equal(at([10, 12, 14, 16, 18]), 13);
  assert.equal(at([7, 7, 7, 7, 7]), 7);
  assert.equal(at([18, 16, 14, 12, 10]), 14);
  assert.equal(controlledQuantile([1, 2, 3], [0, 0, 0], 0.5, 1), 2);
});

test("errors cancel within a swept point, but not between points", () => {
  const errors = [
    ["a", 0.25],
    ["a", -0.25],
    ["b", -0.5],
    ["b", 0.25],
    ["c", 0.0625],
  ] as const;
  assert.equal(worstError(errors), 0.125);
});

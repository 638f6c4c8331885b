import assert from "node:assert/strict";
import { test } from "node:test";
import { type Decision, disagreement } from "./agreement.ts";

/** Builds decisions from `[process, question, value]` rows, one second apart. */
function decided(
  ...rows: readonly (readonly [process: number, question: number, value: number])[]
): Decision[] {
  return rows.map(([process, question, value], time) => ({ process, question, value, time }));
}

test("decisions that agree in every instance pass", () => {
  assert.equal(disagreement(decided([0, 1, 5], [1, 1, 5], [0, 2, 6], [0, 2, 6], [2, 2, 6])), null);
});

test("different decisions by two processes violate agreement", () => {
  const rows = decided([0, 1, 5], [0, 2, 5], [1, 2, 5], [1, 1, 6]);
  assert.deepEqual(disagreement([...rows].reverse()), {
    broken: "agreement",
    decisions: [rows[0], rows[3]],
    message: "process 1 decided 6 for 1 at 3 s; process 0 had decided 5 at 0 s",
  });
});

test("a process that changes its decision violates integrity", () => {
  const rows = decided([1, 1, 5], [0, 1, 5], [0, 1, 6]);
  assert.deepEqual(disagreement(rows)?.decisions, [rows[1], rows[2]]);
  assert.equal(disagreement(rows)?.broken, "integrity");
});

test("deciding a value that was never proposed violates validity", () => {
  const rows = decided([0, 1, 5], [0, 2, 7]);
  assert.equal(disagreement(rows), null);
  assert.deepEqual(disagreement(rows, new Set([5]))?.broken, "validity");
  assert.equal(disagreement(rows, new Set([5, 7])), null);
});

test("an empty list of decisions is rejected", () => {
  assert.throws(() => disagreement([]), { message: "agreement: decisions must be at least 1, got 0" });
});

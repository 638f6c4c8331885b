/** Tests the conversion of transaction calls for the isolation checker. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { semanticsOf } from "../../semantics/index.ts";
import type { Step, TransactionAnswer } from "../../semantics/transaction.ts";
import type { CalledOperation } from "../linearizability/call-search.ts";
import { isolationViolation } from "./transaction-rows.ts";

const calls = semanticsOf("transaction");

/** Builds a transaction that runs for half a second, starting at time `id`. */
const row = (id: number, steps: readonly Step[], answer?: TransactionAnswer): CalledOperation => ({
  id,
  client: id,
  kind: "write",
  key: 0,
  value: id,
  invoked: id,
  completed: id + 0.5,
  outcome: answer === undefined ? "unknown" : "ok",
  call: calls.call("transact", ...steps),
  ...(answer === undefined ? {} : { answer: { ...answer } }),
});

test("reading a value from an abandoned attempt is an aborted read at levels that forbid it", () => {
  const history = [
    row(1, [["w", 0, 1]], { saw: [-1], wrote: 1.5 }),
    row(2, [["r", 0]], { saw: [1] }),
    row(3, [["r", 0]], { saw: [1.5] }),
  ];
  assert.match(String(isolationViolation(history, "read-committed")), /^aborted read/);
  assert.equal(isolationViolation(history, "read-uncommitted"), null);
  assert.equal(isolationViolation(history.slice(0, 1), "strict-serializable"), null);
});

test("reading any attempt's value from a key that it did not write is a garbage read", () => {
  const wrote = row(1, [["w", 0, 1]], { saw: [-1], wrote: 1.5 });
  for (const value of [1, 1.5]) {
    const history = [wrote, row(2, [["r", 7]], { saw: [value] })];
    assert.match(String(isolationViolation(history, "read-uncommitted")), /^garbage read/);
  }
});

test("a transaction with no reply counts as committed if any attempt's write was read", () => {
  const open = row(1, [["w", 0, 1]]);
  const seen = row(2, [["w", 0, 2]], { saw: [1.5], wrote: 2 });
  assert.equal(isolationViolation([open, seen], "strict-serializable"), null);
  // Two transactions that both overwrite it give a lost update.
  const late = row(3, [["w", 0, 3]], { saw: [1.5], wrote: 3 });
  assert.match(String(isolationViolation([open, seen, late], "snapshot")), /^lost update/);
  // A later read that misses it violates real-time order. Read-only transactions also report their attempt.
  const read = row(2, [["r", 0]], { saw: [1.5], wrote: 2 });
  const old = row(4, [["r", 0]], { saw: [-1], wrote: 4 });
  assert.match(String(isolationViolation([open, read, old], "strict-serializable")), /\(rt\)/);
});

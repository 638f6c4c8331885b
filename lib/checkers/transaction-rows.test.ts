/** Transactions asked for as calls, as the judge of isolation sees them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { semanticsOf } from "../semantics/index.ts";
import type { Step, TransactionAnswer } from "../semantics/transaction.ts";
import type { CalledOperation } from "./call-search.ts";
import { isolationViolation } from "./transaction-rows.ts";

const calls = semanticsOf("transaction");

/** A transaction that takes its second of the history. */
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

test("what an attempt wrote that was not the one to commit is an aborted read, at the levels that forbid it", () => {
  const history = [
    row(1, [["w", 0, 1]], { saw: [-1], wrote: 1.5 }),
    row(2, [["r", 0]], { saw: [1] }),
    row(3, [["r", 0]], { saw: [1.5] }),
  ];
  assert.match(String(isolationViolation(history, "read-committed")), /^aborted read/);
  assert.equal(isolationViolation(history, "read-uncommitted"), null);
  assert.equal(isolationViolation(history.slice(0, 1), "strict-serializable"), null);
});

test("a value found at a key that its transaction does not write is nobody's, whichever attempt it is of", () => {
  const wrote = row(1, [["w", 0, 1]], { saw: [-1], wrote: 1.5 });
  for (const value of [1, 1.5]) {
    const history = [wrote, row(2, [["r", 7]], { saw: [value] })];
    assert.match(String(isolationViolation(history, "read-uncommitted")), /^garbage read/);
  }
});

test("a transaction without an answer has committed where somebody has read what it wrote, whichever attempt did", () => {
  const open = row(1, [["w", 0, 1]]);
  const seen = row(2, [["w", 0, 2]], { saw: [1.5], wrote: 2 });
  assert.equal(isolationViolation([open, seen], "strict-serializable"), null);
  // Two that have both replaced it: one update is lost.
  const late = row(3, [["w", 0, 3]], { saw: [1.5], wrote: 3 });
  assert.match(String(isolationViolation([open, seen, late], "snapshot")), /^lost update/);
  // Or it is forgotten again. Who only reads tells its attempt as well.
  const read = row(2, [["r", 0]], { saw: [1.5], wrote: 2 });
  const old = row(4, [["r", 0]], { saw: [-1], wrote: 4 });
  assert.match(String(isolationViolation([open, read, old], "strict-serializable")), /\(rt\)/);
});

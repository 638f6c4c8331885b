import assert from "node:assert/strict";
import { test } from "node:test";
import { semanticsOf } from "../semantics/index.ts";
import { CallStaleness } from "./call-staleness.ts";
import type { CalledOperation } from "./linearizability/call-search.ts";

type Row = [call: string, given: number[], invoked: number, completed: number, answer: unknown];

/** Feeds rows to a `CallStaleness` and returns its four totals. */
function judged(semantics: string, rows: readonly Row[]) {
  const monitor = new CallStaleness();
  for (const [id, [name, given, invoked, completed, answer]] of rows.entries()) {
    const call = semanticsOf(semantics).call(name, ...given);
    const outcome = completed === Number.POSITIVE_INFINITY ? "unknown" : "ok";
    const kind = call.reads ? "read" : "write";
    const row = { id, client: 0, kind, key: 0, value: id, invoked, completed, outcome, call, answer };
    monitor.take(row as CalledOperation);
  }
  const { reads, staleReads, versionsMissed, secondsStale } = monitor.result();
  return [reads, staleReads, versionsMissed, secondsStale];
}

test("a counter read that is two behind missed two updates, and may include concurrent ones", () => {
  const adds = [1, 2, 3].map((end) => ["add", [1], end - 0.5, end, 0] as Row);
  const get = (answer: number) => ["get", [], 5, 6, answer] as Row;
  assert.deepEqual(judged("counter", [...adds, get(3)]), [1, 0, 0, 0]);
  assert.deepEqual(judged("counter", [...adds, get(1)]), [1, 1, 2, 3]);
  const open = ["add", [1], 4, Number.POSITIVE_INFINITY, 0] as Row;
  assert.deepEqual(judged("counter", [...adds, open, get(4), get(3), get(2)]), [3, 1, 1, 2]);
});

test("seeing a removed set member is stale, unless the add and the remove were concurrent", () => {
  const add = ["add", [2], 0, 1, true] as Row;
  const has = (member: number, answer: boolean) => ["contains", [member], 5, 6, answer] as Row;
  const remove = (from: number) => ["remove", [2], from, 3, true] as Row;
  assert.deepEqual(judged("set", [add, has(2, true), has(1, false)]), [2, 0, 0, 0]);
  assert.deepEqual(judged("set", [add, has(2, false)]), [1, 1, 1, 4]);
  assert.deepEqual(judged("set", [add, remove(2), has(2, true)]), [1, 1, 1, 2]);
  assert.deepEqual(judged("set", [add, remove(0.5), has(2, true)]), [1, 0, 0, 0]);
});

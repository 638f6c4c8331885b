/** Tests the runs behind the message animation, with crashes and cut links. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readState } from "./explore-table.ts";
import { motion } from "./motion.ts";
import { linkOf, toggleFault } from "./motion-faults.ts";

test("a crash does not affect earlier events, and another node becomes leader after it", () => {
  const state = readState("system=raft&nodes=5&place=europe");
  const at = 0.2;
  const [whole, broken] = [motion(state, []), motion(state, [{ what: 0, at, until: null }])];
  const before = (trace: typeof whole): unknown[] =>
    trace.messages.filter(({ handled }) => handled !== null && handled < at);
  assert.ok(before(whole).length > 50);
  assert.deepEqual(before(broken), before(whole));
  assert.ok(!broken.messages.some(({ from, sent }) => from === 0 && sent > at));
  const next = broken.spans.find(({ kind, from }) => kind === "leads" && from > at);
  assert.ok(next !== undefined && next.process !== 0);
});

test("a cut link drops all messages until a second click restores it", () => {
  const [at, until] = [0.2, 0.3];
  const cut = toggleFault([], linkOf(2, 0), at);
  assert.deepEqual(cut, [{ what: [0, 2], at, until: null }]);
  assert.deepEqual(
    toggleFault(cut, linkOf(0, 2), at),
    [],
    "a second click at the same instant undoes the first",
  );
  const mended = toggleFault(cut, linkOf(0, 2), until);
  const { messages, cuts } = motion(readState("system=raft&nodes=5&place=europe"), mended);
  const between = messages.filter(({ from, to }) => from + to === 2 && from !== to);
  const lost = between.filter(({ sent }) => sent > at && sent < until - 0.01);
  assert.ok(lost.length > 1 && lost.every(({ handled, fate }) => handled === null && fate === "cut"));
  assert.ok(between.some(({ sent, handled }) => sent > until && handled !== null));
  assert.deepEqual(
    cuts.map(({ from, to }) => [from, to]),
    [[at, until]],
  );
  assert.deepEqual(toggleFault(mended, 1, 0.25), [
    { what: [0, 2], at, until: null },
    { what: 1, at: 0.25, until: null },
  ]);
});

test("animations work for different systems, and last longer with long round trips", () => {
  for (const id of ["balancer", "epaxos", "chain"]) {
    const { messages, to } = motion(readState(`system=${id}`), []);
    assert.ok(messages.length > 50 && messages.length < 20_000 && to >= 1, `${id}: ${messages.length}`);
  }
  assert.ok(motion(readState("system=raft&place=world"), []).to > 3);
});

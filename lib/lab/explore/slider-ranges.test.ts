import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { headingOf, typedValue } from "./knobs.ts";
import { outermost, rangeOf } from "./slider-ranges.ts";
import { readState } from "./table.ts";

test("a slider ends at its outermost valid position, also beyond invalid ones", () => {
  const isValid = (position: number): boolean => position === 0 || (position >= 3 && position <= 5);
  assert.deepEqual([outermost(0, 0, isValid), outermost(16, 0, isValid)], [0, 5]);
  for (const bound of [1, 37, 99])
    assert.equal(
      outermost(0, 100, (position) => position >= bound),
      bound,
    );
});

slow("a range follows the other settings", () => {
  const range = (query: string, name: string): unknown => {
    const state = readState(query);
    return rangeOf(state, state.system.knobs.find((knob) => knob.name === name) ?? assert.fail(name));
  };
  assert.deepEqual(range("system=multi-paxos&nodes=7", "initialLeader"), [-1, 6]);
  assert.deepEqual(range("system=multi-paxos&nodes=7&initialLeader=5", "nodes"), [6, 15]);
  assert.deepEqual(range("system=chain", "servers"), [0, 5]);
});

test("a field takes numbers as the page writes them, and a product keeps its spelling", () => {
  const typed = ["900", "1,500/s", "1,500", "2k", "0,500/s"].map((text) => typedValue(text, "rate"));
  assert.deepEqual(typed, ["900/s", "1500/s", "1500/s", "2k/s", "0,500/s"]);
  assert.equal(typedValue("2,5 ms", "time"), "2,5 ms");
  assert.equal(headingOf({ title: "etcd", topic: "Products" }), "etcd");
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { diagnose } from "./diagnose.ts";
import { CLOSED, halves, type RunParts, runs, use } from "./runs.fixture.ts";
import type { Runs } from "./state.ts";

const stateOf = (backlog: [number, number, number], more: Partial<Runs> = {}, parts: RunParts = {}): string =>
  diagnose(runs({ resources: [use("CPU", 1, { backlog })], ...parts }, { canLengthen: true, ...more })).state;

test("a saturated CPU keeps up only if both its backlog and the latency stay level", () => {
  assert.equal(stateOf([0.8, 0.82, 0.8]), "steady");
  assert.equal(stateOf([0.8, 0.3, 0.8]), "unsettled");
  assert.equal(stateOf([0.8, 0.82, 0.8], {}, { trend: [...halves(1, 2).slice(2), 1, 1] }), "unsettled");
});

test("in a closed loop, only a backlog that outlasts a request may still be growing", () => {
  assert.equal(stateOf([0.15, 0.16, 0.17], CLOSED), "steady");
  assert.equal(stateOf([1.5, 1.6, 1.7], CLOSED), "unsettled");
});

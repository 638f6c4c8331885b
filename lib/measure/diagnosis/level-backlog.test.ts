import assert from "node:assert/strict";
import { test } from "node:test";
import { diagnose } from "./diagnose.ts";
import { runs, use } from "./runs.fixture.ts";
import type { Runs } from "./state.ts";

const stateOf = (backlog: [number, number, number], more: Partial<Runs> = {}): string =>
  diagnose(runs({ resources: [use("CPU", 1, { backlog })] }, { canLengthen: true, ...more })).state;

test("a saturated CPU keeps up only if its backlog stays level", () => {
  assert.equal(stateOf([0.8, 0.82, 0.8]), "steady");
  assert.equal(stateOf([0.8, 0.3, 0.8]), "unsettled");
});

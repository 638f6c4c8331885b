/** Runs the quick test's grid with more realistic rebuild times: 1/20 and 1/50 of a node's lifetime. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LOSS_GRID, lossCase } from "./storage.fixture.ts";

for (const mttr of [0.05, 0.02])
  test(`the data loss rate matches the birth-death chain when MTTR/MTTF is ${mttr}`, () => {
    for (const group of LOSS_GRID) assert.equal(...lossCase(group, mttr));
  });

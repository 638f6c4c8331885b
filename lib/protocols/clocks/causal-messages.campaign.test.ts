/**
 * Fuzzes logical clocks with loss, duplication, and clock jumps. The clock condition must hold, and every
 * mutant must be caught.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../index.ts";
import { causalMessagesMutants } from "./causal-messages.mutants.ts";

const protocol = protocolNamed("causal-messages");

test("causal-messages: walks and fault schedules find no event out of order, with or without skew", () => {
  for (const settings of [{}, { skew: 10 }])
    assertSafe(protocol, { walks: 20_000, schedules: 100, settings });
});

test("causal-messages: every mutant is caught", () => {
  assert.ok(causalMessagesMutants.length >= 6);
  for (const mutant of causalMessagesMutants) assertCaught(mutant, { walks: 20_000, schedules: 100 });
});

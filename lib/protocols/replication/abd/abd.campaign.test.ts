/** The atomic register under faults: linearizable in every walk and schedule; each of its known bugs is caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../campaign/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { abdMutants } from "./abd.mutants.ts";

const protocol = protocolNamed("abd");

test("abd: 200,000 walks and 2,000 fault schedules, linearizable, everybody served again after each", () => {
  assertSafe(protocol, { walks: 140_000, schedules: 1400 });
  assertSafe(protocol, { walks: 30_000, schedules: 300, settings: { writeBack: "if needed" } });
  assertSafe(protocol, { walks: 30_000, schedules: 300, nodes: 5, settings: { writeBack: "if needed" } });
});

test("abd: every bug is caught", () => {
  assert.ok(abdMutants.length >= 6);
  for (const mutant of abdMutants) assertCaught(mutant, { walks: 20_000, schedules: 200 });
});

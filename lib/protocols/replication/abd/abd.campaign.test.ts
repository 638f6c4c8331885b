/** Fuzzes ABD: it must stay linearizable under faults, and every mutant must be caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { abdMutants } from "./abd.mutants.ts";

const protocol = protocolNamed("abd");

test("abd: stays linearizable and recovers in random walks and fault schedules", () => {
  assertSafe(protocol, { walks: 140_000, schedules: 1400 });
  assertSafe(protocol, { walks: 30_000, schedules: 300, settings: { writeBack: "if needed" } });
  assertSafe(protocol, { walks: 30_000, schedules: 300, nodes: 5, settings: { writeBack: "if needed" } });
});

test("abd: every mutant is caught", () => {
  assert.ok(abdMutants.length >= 6);
  for (const mutant of abdMutants) assertCaught(mutant, { walks: 20_000, schedules: 200 });
});

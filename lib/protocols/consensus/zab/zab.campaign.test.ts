/** Fuzzes Zab under faults. The protocol must be safe, and every mutant must be caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { zabMutants } from "./zab.mutants.ts";

test("zab: random walks and fault schedules find no violation, and service always resumes", () => {
  assertSafe(protocolNamed("zab"), { walks: 180_000, schedules: 1700 });
  assertSafe(protocolNamed("zab"), { walks: 20_000, schedules: 300, nodes: 5 });
});

test("zab: every mutant is caught", () => {
  assert.ok(zabMutants.length >= 16);
  for (const mutant of zabMutants) assertCaught(mutant, { walks: 200_000, schedules: 0 });
});

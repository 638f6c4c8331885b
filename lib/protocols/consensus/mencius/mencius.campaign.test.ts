/** Fuzzes Mencius under faults. The protocol must be safe, and every mutant must be caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { menciusMutants } from "./mencius.mutants.ts";

/** Revokes only a few slots at a time, so that short runs reach the end of a revoked range. */
const FEW = { revokeAhead: 4 } as const;

test("mencius: random walks and fault schedules find no violation, and service always resumes", () => {
  assertSafe(protocolNamed("mencius"), { walks: 180_000, schedules: 1500, settings: FEW });
  assertSafe(protocolNamed("mencius"), { walks: 20_000, schedules: 200, settings: FEW, nodes: 5 });
  assertSafe(protocolNamed("mencius"), { walks: 1000, schedules: 300 });
});

test("mencius: every mutant is caught", () => {
  assert.ok(menciusMutants.length >= 14);
  for (const mutant of menciusMutants) assertCaught(mutant, { walks: 200_000, schedules: 0 });
});

/** Fuzzes single-decree Paxos under faults. The protocol must be safe, and every mutant must be caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { paxosMutants } from "./paxos.mutants.ts";

test("paxos: random walks and fault schedules find no violation, and service always resumes", () => {
  assertSafe(protocolNamed("paxos"), { walks: 170_000, schedules: 1600 });
  assertSafe(protocolNamed("paxos"), { walks: 30_000, schedules: 400, nodes: 5 });
});

test("paxos: every detectable mutant is caught", () => {
  assert.ok(paxosMutants.length >= 18);
  for (const mutant of paxosMutants) assertCaught(mutant, { walks: 200_000, schedules: 0 });
});

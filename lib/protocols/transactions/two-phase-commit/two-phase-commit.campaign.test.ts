/** Fuzzes two-phase commit under faults. It stays atomic and recovers, and every mutant is caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { twoPhaseCommitMutants } from "./two-phase-commit.mutants.ts";

const protocol = protocolNamed("two-phase-commit");

test("two-phase-commit: random walks and fault schedules find no violation, and service recovers", () => {
  assertSafe(protocol, { walks: 20_000, schedules: 200 });
  assertSafe(protocol, { walks: 10_000, schedules: 100, nodes: 4, settings: { noVotes: 0.3 } });
  for (const log of ["raft", "multi-paxos", "flexible-paxos", "pig-paxos", "zab"])
    assertSafe(protocol, { walks: 4000, schedules: 60, nodes: 7, settings: { replicas: 3, log } });
});

test("two-phase-commit: every bug is caught, including those in the replicated logs", () => {
  assert.ok(twoPhaseCommitMutants.length >= 7);
  for (const mutant of twoPhaseCommitMutants) assertCaught(mutant, { walks: 20_000, schedules: 100 });
});

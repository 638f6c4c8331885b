/** Fuzzes atomic commit under faults. Every variant except 3PC stays atomic, and every mutant is caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe, campaignOf } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { atomicCommitMutants } from "./atomic-commit.mutants.ts";

const protocol = protocolNamed("atomic-commit");

test("atomic-commit: random walks and fault schedules find no violation, and service recovers", () => {
  const some = { walks: 20_000, schedules: 200 };
  for (const variant of ["two-phase", "presumed-abort", "presumed-commit"]) {
    assertSafe(protocol, { ...some, settings: { variant, noVotes: 0.2 } });
    assertSafe(protocol, { ...some, nodes: 4, settings: { variant, noVotes: 0.2, readOnly: 0.2 } });
  }
  for (const variant of ["paxos", "faster-paxos"])
    for (const [nodes, colocated] of [
      [5, false],
      [3, true],
    ] as const)
      assertSafe(protocol, {
        ...some,
        nodes,
        settings: { variant, toleratedFaults: 1, colocated, noVotes: 0.2 },
      });
});

test("three-phase commit is unsafe when a timeout does not imply a crash", () => {
  const { walks, schedules } = campaignOf(protocol, {
    walks: 2000,
    schedules: 20,
    settings: { variant: "three-phase" },
  });
  assert.equal(walks.violation?.name, "outcome");
  assert.equal(schedules.violation?.name, "outcome");
});

test("atomic-commit: every bug is caught", () => {
  for (const mutant of atomicCommitMutants) assertCaught(mutant, { walks: 20_000, schedules: 100 });
});

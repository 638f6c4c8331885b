/**
 * Fuzzes Multi-Raft: every key must stay linearizable, and every mutant of its groups' protocol must be
 * caught.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { multiRaftMutants } from "./multi-raft.mutants.ts";

test("multi-raft: stays safe and recovers in random walks and fault schedules", () => {
  const protocol = protocolNamed("multi-raft");
  assertSafe(protocol, { walks: 20_000, schedules: 200 });
  for (const log of ["multi-paxos", "flexible-paxos", "pig-paxos", "zab"])
    assertSafe(protocol, { walks: 4000, schedules: 60, nodes: 4, settings: { groups: 3, log } });
});

test("multi-raft: every mutant of the underlying log is caught", () => {
  assert.ok(multiRaftMutants.length >= 3);
  for (const mutant of multiRaftMutants) assertCaught(mutant, { walks: 20_000, schedules: 100 });
});

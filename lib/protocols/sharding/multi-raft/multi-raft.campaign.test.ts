/** Multi-Raft under faults: every key linearizable, and the bugs of its logs caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../campaign/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { multiRaftMutants } from "./multi-raft.mutants.ts";

test("multi-raft: walks and fault schedules without a violation, served again after each", () => {
  const protocol = protocolNamed("multi-raft");
  assertSafe(protocol, { walks: 20_000, schedules: 200 });
  for (const log of ["multi-paxos", "flexible-paxos", "pig-paxos", "zab"])
    assertSafe(protocol, { walks: 4000, schedules: 60, nodes: 4, settings: { groups: 3, log } });
});

test("multi-raft: every bug of its logs is caught", () => {
  assert.ok(multiRaftMutants.length >= 3);
  for (const mutant of multiRaftMutants) assertCaught(mutant, { walks: 20_000, schedules: 100 });
});

/**
 * Fuzzes commit wait over every log protocol. Timestamps must follow real-time order, and every mutant must
 * be caught.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../index.ts";
import { commitWaitMutants } from "./commit-wait.mutants.ts";

const protocol = protocolNamed("commit-wait");

test("commit-wait: walks and fault schedules find no commit out of order, and service always resumes", () => {
  assertSafe(protocol, { walks: 20_000, schedules: 100, settings: { groups: 2, maxDrift: 0.1 } });
  for (const log of ["raft", "multi-paxos", "flexible-paxos", "pig-paxos", "zab"])
    assertSafe(protocol, { walks: 2000, schedules: 30, nodes: 7, settings: { groups: 2, log } });
});

test("commit-wait: every mutant is caught", () => {
  assert.ok(commitWaitMutants.length >= 4);
  for (const mutant of commitWaitMutants) assertCaught(mutant, { walks: 20_000, schedules: 100 });
});

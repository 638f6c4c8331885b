/** Fuzzes Fast Paxos under faults. The protocol must be safe, and every mutant must be caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { campaign } from "../../../fuzzing/campaign.ts";
import { protocolNamed } from "../../index.ts";
import { fastPaxosMutants } from "./fast-paxos.mutants.ts";

const protocol = protocolNamed("fast-paxos");

test("fast-paxos: random walks and fault schedules find no violation, and service always resumes", () => {
  assertSafe(protocol, { walks: 150_000, schedules: 1500 });
  assertSafe(protocol, { walks: 30_000, schedules: 300, nodes: 5 });
  assertSafe(protocol, { walks: 20_000, schedules: 200, nodes: 4, settings: { quorum: 4, fastQuorum: 3 } });
});

test("fast-paxos: an undersized fast quorum, allowed by unsafe, violates safety", () => {
  const settings = { fastQuorum: 3, unsafe: true };
  const { walks } = campaign(protocol, {
    walks: 20_000,
    schedules: 0,
    nodes: 5,
    settings,
    stopAtFirst: true,
  });
  assert.equal(walks.violation?.kind, "claim");
});

/**
 * Omitting no-ops breaks only liveness, which shows up when service does not resume after a fault schedule.
 */
const BY_SCHEDULES: readonly string[] = ["FP15"];

test("fast-paxos: every detectable mutant is caught", () => {
  assert.ok(fastPaxosMutants.length >= 16);
  for (const mutant of fastPaxosMutants) {
    const timed = BY_SCHEDULES.includes(mutant.id);
    assertCaught(mutant, timed ? { walks: 1000, schedules: 200 } : { walks: 200_000, schedules: 0 });
  }
});

/**
 * Fuzzes the lock service under faults. Fencing prevents late writes on every log protocol, late writes occur
 * without it, and every mutant is caught.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe, campaignOf } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { lockServiceMutants } from "./lock-service.mutants.ts";

const protocol = protocolNamed("lock-service");

test("lock-service: random walks and fault schedules find no violation, and service recovers", () => {
  assertSafe(protocol, { walks: 0, schedules: 500 });
  assertSafe(protocol, { walks: 30_000, schedules: 100, settings: { lease: 4 } });
  assertSafe(protocol, { walks: 2000, schedules: 60, nodes: 5, settings: { wakes: "all" } });
  for (const log of ["raft", "multi-paxos", "flexible-paxos", "pig-paxos", "zab"])
    assertSafe(protocol, { walks: 2000, schedules: 60, nodes: 5, settings: { log } });
});

test("without fencing, a paused client writes after a later holder", () => {
  const { walks } = campaignOf(protocol, {
    walks: 10_000,
    schedules: 0,
    settings: { fencing: "off", lease: 10 },
  });
  assert.ok(walks.violations > 0 && walks.violation?.name === "exclusion");
});

test("lock-service: every bug is caught", () => {
  for (const mutant of lockServiceMutants) assertCaught(mutant, { walks: 40_000, schedules: 400 });
});

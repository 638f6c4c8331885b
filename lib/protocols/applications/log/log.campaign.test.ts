/** Fuzzes the replicated log: committed batches must survive faults, and every mutant must be caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { logMutants } from "./log.mutants.ts";

const protocol = protocolNamed("log");

test("log: stays safe and recovers in random walks and fault schedules", () => {
  assertSafe(protocol, { walks: 100_000, schedules: 1000 });
  const groups = { partitions: 2, consumers: 2, minInSync: 2 };
  for (const rebalance of ["eager", "cooperative"])
    assertSafe(protocol, { walks: 5000, schedules: 100, nodes: 5, settings: { ...groups, rebalance } });
  assertSafe(protocol, { walks: 5000, schedules: 100, settings: { acks: "leader" } });
});

test("log: every mutant is caught", () => {
  assert.equal(logMutants.length, 3);
  for (const mutant of logMutants) assertCaught(mutant, { walks: 20_000, schedules: 0 });
});

/**
 * Fuzzes Sentinel: each epoch must have one primary, replicas must match it and recover, and every mutant
 * must be caught.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { quickFailovers, sentinelMutants } from "./sentinel.mutants.ts";

const protocol = protocolNamed("sentinel");

test("sentinel: stays safe and recovers in random walks and fault schedules", () => {
  assertSafe(protocol, { walks: 10_000, schedules: 200, nodes: 6, settings: quickFailovers });
  const nearest = { ...quickFailovers, reads: "nearest", minReplicas: 1 };
  assertSafe(protocol, { walks: 2000, schedules: 50, nodes: 6, settings: nearest });
});

test("sentinel: every mutant is caught", () => {
  assert.equal(sentinelMutants.length, 3);
  for (const mutant of sentinelMutants) assertCaught(mutant, { walks: 2000, schedules: 400 });
});

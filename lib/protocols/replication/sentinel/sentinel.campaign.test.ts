/** Sentinels under faults: one primary for each epoch, equal copies, served again afterwards; each of its known bugs is caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../campaign/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { quickFailovers, sentinelMutants } from "./sentinel.mutants.ts";

const protocol = protocolNamed("sentinel");

test("sentinel: walks and fault schedules without a violation, served again after each", () => {
  assertSafe(protocol, { walks: 10_000, schedules: 200, nodes: 6, settings: quickFailovers });
  const nearest = { ...quickFailovers, reads: "nearest", minReplicas: 1 };
  assertSafe(protocol, { walks: 2000, schedules: 50, nodes: 6, settings: nearest });
});

test("sentinel: every known bug is caught", () => {
  assert.equal(sentinelMutants.length, 3);
  for (const mutant of sentinelMutants) assertCaught(mutant, { walks: 2000, schedules: 400 });
});

/**
 * Fuzzes the Dynamo store: acknowledged writes and unseen siblings must survive faults, and every mutant must
 * be caught.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { dynamoStoreMutants } from "./dynamo-store.mutants.ts";

const protocol = protocolNamed("dynamo-store");

test("dynamo-store: keeps acknowledged writes and siblings in random walks and fault schedules", () => {
  const repaired = { readRepair: true, antiEntropy: 0.5 };
  assertSafe(protocol, { walks: 80_000, schedules: 800, nodes: 5 });
  assertSafe(protocol, { walks: 60_000, schedules: 600, nodes: 5, settings: repaired });
  const lastWriter = { ...repaired, sloppy: false, conflicts: "last writer wins" };
  assertSafe(protocol, { walks: 60_000, schedules: 600, nodes: 5, settings: lastWriter });
});

test("dynamo-store: every mutant is caught", () => {
  assert.ok(dynamoStoreMutants.length >= 4);
  for (const mutant of dynamoStoreMutants) assertCaught(mutant, { walks: 20_000, schedules: 200 });
});

/** Dynamo's store under faults: acknowledged writes are held, no sibling is dropped unseen; each of its known bugs is caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../campaign/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { dynamoStoreMutants } from "./dynamo-store.mutants.ts";

const protocol = protocolNamed("dynamo-store");

test("dynamo-store: 200,000 walks and 2,000 fault schedules: acknowledged writes are held, siblings kept", () => {
  const repaired = { readRepair: true, antiEntropy: 0.5 };
  assertSafe(protocol, { walks: 80_000, schedules: 800, nodes: 5 });
  assertSafe(protocol, { walks: 60_000, schedules: 600, nodes: 5, settings: repaired });
  const lastWriter = { ...repaired, sloppy: false, conflicts: "last writer wins" };
  assertSafe(protocol, { walks: 60_000, schedules: 600, nodes: 5, settings: lastWriter });
});

test("dynamo-store: every bug is caught", () => {
  assert.ok(dynamoStoreMutants.length >= 4);
  for (const mutant of dynamoStoreMutants) assertCaught(mutant, { walks: 20_000, schedules: 200 });
});

/** Conflict-free types under faults: equal updates give equal states in every walk and schedule; each known bug is caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../campaign/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { crdtMutants } from "./crdt.mutants.ts";

const protocol = protocolNamed("crdt");

test("crdt: 200,000 walks and 2,000 fault schedules: replicas with equal updates are equal", () => {
  assertSafe(protocol, { walks: 40_000, schedules: 400 });
  assertSafe(protocol, { walks: 40_000, schedules: 400, semantics: "counter", settings: { deltas: true } });
  assertSafe(protocol, { walks: 40_000, schedules: 400, semantics: "set", settings: { deltas: true } });
  assertSafe(protocol, { walks: 40_000, schedules: 400, semantics: "set", nodes: 5 });
  assertSafe(protocol, { walks: 40_000, schedules: 400, semantics: "set", settings: { set: "LWW" } });
});

test("crdt: every bug is caught", () => {
  assert.ok(crdtMutants.length >= 4);
  for (const mutant of crdtMutants) assertCaught(mutant, { walks: 20_000, schedules: 200 });
});

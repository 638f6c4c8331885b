/**
 * Fuzzes the CRDTs: replicas with the same updates must have the same state, and every mutant must be caught.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { crdtMutants } from "./crdt.mutants.ts";

const protocol = protocolNamed("crdt");

test("crdt: keeps strong eventual consistency in random walks and fault schedules", () => {
  assertSafe(protocol, { walks: 40_000, schedules: 400 });
  assertSafe(protocol, { walks: 40_000, schedules: 400, semantics: "counter", settings: { deltas: true } });
  assertSafe(protocol, { walks: 40_000, schedules: 400, semantics: "set", settings: { deltas: true } });
  assertSafe(protocol, { walks: 40_000, schedules: 400, semantics: "set", nodes: 5 });
  assertSafe(protocol, { walks: 40_000, schedules: 400, semantics: "set", settings: { set: "LWW" } });
});

test("crdt: every mutant is caught", () => {
  assert.ok(crdtMutants.length >= 4);
  for (const mutant of crdtMutants) assertCaught(mutant, { walks: 20_000, schedules: 200 });
});

/**
 * Fuzzes EPaxos under faults. Interfering commands must execute in one order, and every mutant must be
 * caught.
 */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { epaxosMutants } from "./epaxos.mutants.ts";

test("epaxos: random walks and fault schedules find no violation, and service always resumes", () => {
  assertSafe(protocolNamed("epaxos"), { walks: 160_000, schedules: 1600 });
  // Recovery needs TryPreAccept only with five or more replicas.
  assertSafe(protocolNamed("epaxos"), { walks: 40_000, schedules: 400, nodes: 5 });
});

test("epaxos: every mutant is caught", () => {
  for (const mutant of epaxosMutants) assertCaught(mutant, { walks: 40_000, schedules: 500 });
});

/**
 * Fuzzes chain replication and CRAQ: they must stay linearizable and recover from faults, and every mutant
 * must be caught.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { chainMutants, craqMutants } from "./chain.mutants.ts";

for (const name of ["chain", "craq"]) {
  const protocol = protocolNamed(name);
  test(`${name}: stays linearizable and recovers in 200,000 random walks and 2,000 fault schedules`, () => {
    assertSafe(protocol, { walks: 100_000, schedules: 1000, nodes: 4 });
    assertSafe(protocol, { walks: 60_000, schedules: 600, nodes: 5, settings: { replicas: 3, chains: 2 } });
    assertSafe(protocol, { walks: 40_000, schedules: 400, nodes: 3 });
  });
}

test("chain, craq: every mutant is caught", () => {
  assert.ok(chainMutants.length >= 7 && craqMutants.length >= 3);
  for (const mutant of [...chainMutants, ...craqMutants])
    assertCaught(mutant, { walks: 20_000, schedules: 1000 });
});

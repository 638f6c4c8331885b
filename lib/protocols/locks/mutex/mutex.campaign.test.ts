/**
 * Fuzzes mutual exclusion under message loss, duplication, and reordering. It stays safe and live, and every
 * mutant is caught.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { mutexMutants } from "./mutex.mutants.ts";
import { ALGORITHMS } from "./state.ts";

const protocol = protocolNamed("mutex");

for (const algorithm of ALGORITHMS)
  test(`mutex, ${algorithm}: 30,000 walks and 300 fault schedules`, () => {
    assertSafe(protocol, { walks: 20_000, schedules: 200, settings: { algorithm } });
    assertSafe(protocol, { walks: 10_000, schedules: 100, nodes: 7, settings: { algorithm } });
  });

test("mutex: every bug is caught", () => {
  assert.ok(mutexMutants.length >= 9);
  for (const mutant of mutexMutants) assertCaught(mutant, { walks: 20_000, schedules: 200 });
});

/**
 * Fuzzes clock synchronization under faults. Every interval must contain the true time, and every mutant must
 * be caught.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../index.ts";
import { clockSyncMutants } from "./clock-sync.mutants.ts";

const protocol = protocolNamed("clock-sync");

test("clock-sync: walks and fault schedules find no wrong interval, for every method and with small or large drift", () => {
  for (const method of ["cristian", "ntp", "truetime"])
    for (const maxDrift of [200e-6, 0.1])
      assertSafe(protocol, {
        walks: 20_000,
        schedules: 150,
        nodes: 5,
        settings: { method, maxDrift, servers: method === "truetime" ? 3 : 1, pollInterval: 1 },
      });
});

test("clock-sync: every mutant is caught", () => {
  assert.ok(clockSyncMutants.length >= 4);
  for (const mutant of clockSyncMutants) assertCaught(mutant, { walks: 20_000, schedules: 100 });
});

/**
 * Fuzzes primary-backup: it must stay linearizable when a quorum stores each acknowledged write, and every
 * mutant must be caught.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { primaryBackupMutants } from "./primary-backup.mutants.ts";

const protocol = protocolNamed("primary-backup");

test("primary-backup: stays safe and recovers in random walks and fault schedules", () => {
  assertSafe(protocol, { walks: 10_000, schedules: 200 });
  assertSafe(protocol, { walks: 10_000, schedules: 200, settings: { mode: "semi-synchronous" } });
  const five = { mode: "semi-synchronous", acks: 2 };
  assertSafe(protocol, { walks: 2000, schedules: 50, nodes: 5, settings: five });
  for (const detector of ["nfd-e", "phi-accrual"])
    assertSafe(protocol, { walks: 2000, schedules: 50, settings: { mode: "semi-synchronous", detector } });
  const loose = { mode: "asynchronous", reads: "nearest" };
  assertSafe(protocol, { walks: 2000, schedules: 50, settings: loose });
  // Without failover, no backup is promoted, and none diverges so that it needs a full copy.
  const idle = { failover: false, idleInterval: 10 };
  assertSafe({ ...protocol, sometimes: {} }, { walks: 2000, schedules: 200, settings: idle });
});

test("primary-backup: every mutant is caught", () => {
  assert.equal(primaryBackupMutants.length, 6);
  for (const mutant of primaryBackupMutants) assertCaught(mutant, { walks: 0, schedules: 400 });
});

/** Fuzzes the transaction store under faults in every mode, and checks that every mutant is caught. */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { transactionStoreMutants } from "./transaction-store.mutants.ts";

const protocol = protocolNamed("transaction-store");
const some = { walks: 20_000, schedules: 100, semantics: "transaction" };

test("transaction-store: random walks and fault schedules find no violation, and service recovers", () => {
  for (const deadlocks of ["wound-wait", "wait-die", "detection", "lock-timeout"])
    assertSafe(protocol, { ...some, settings: { deadlocks } });
  // Fuzzed transactions use three keys. With two servers, two keys share one. With three, none do.
  for (const servers of [2, 3])
    assertSafe(protocol, { ...some, settings: { concurrency: "optimistic", servers } });
  for (const isolation of ["read-committed", "read-uncommitted"])
    assertSafe(protocol, { ...some, settings: { isolation } });
});

test("transaction-store: plain reads and writes are linearizable", () => {
  for (const concurrency of ["locking", "optimistic"])
    assertSafe(protocol, { walks: 20_000, schedules: 100, settings: { concurrency } });
});

test("transaction-store: every bug is caught", () => {
  for (const mutant of transactionStoreMutants) assertCaught(mutant, { walks: 100_000, schedules: 300 });
});

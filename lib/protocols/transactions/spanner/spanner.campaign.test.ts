/**
 * Fuzzes Spanner under faults and clock drift on every log protocol, and checks that every mutant is caught.
 */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { spannerMutants } from "./spanner.mutants.ts";

const protocol = protocolNamed("spanner");
const semantics = "transaction";

test("spanner: random walks and fault schedules find no violation, and service recovers", () => {
  assertSafe(protocol, { walks: 5000, schedules: 100, semantics });
  assertSafe(protocol, {
    walks: 5000,
    schedules: 100,
    settings: { maxDrift: 0.1, pollInterval: 1 },
    semantics,
  });
  // Skip the `sometimes` checks. Single-key operations never restart, and short runs miss rare events.
  const some = { ...protocol, sometimes: {} };
  assertSafe(some, { walks: 5000, schedules: 100 });
  assertSafe(some, {
    walks: 5000,
    schedules: 100,
    semantics,
    settings: { maxDrift: 0.5, pollInterval: 1, replicas: 1, wait: false },
  });
  for (const log of ["raft", "multi-paxos", "flexible-paxos", "pig-paxos", "zab"])
    assertSafe(some, { walks: 2000, schedules: 30, nodes: 7, settings: { log }, semantics });
});

test("spanner: every bug is caught", () => {
  for (const mutant of spannerMutants) assertCaught(mutant, { walks: 100_000, schedules: 300 });
});

/** Fuzzes Mysticeti under faults and with Byzantine nodes, and checks that every mutant is caught. */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { mysticetiMutants } from "./mysticeti.mutants.ts";

const mysticeti = protocolNamed("mysticeti");

test("mysticeti: random walks and fault schedules find no violation, and service recovers", () => {
  assertSafe(mysticeti, { walks: 120_000, schedules: 1200, nodes: 4 });
  // A small depth forces snapshots and re-proposed transactions.
  assertSafe(mysticeti, { walks: 70_000, schedules: 700, nodes: 4, settings: { leaders: 1, depth: 4 } });
  assertSafe(mysticeti, { walks: 10_000, schedules: 100, nodes: 7, settings: { leaders: 7 } });
});

test("mysticeti: every known bug is caught", () => {
  for (const mutant of mysticetiMutants) assertCaught(mutant, { walks: 200_000, schedules: 2000 });
});

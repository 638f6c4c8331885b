/** Fuzzes PBFT under faults and with Byzantine nodes, and checks that every mutant is caught. */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { pbftMutants } from "./pbft.mutants.ts";

const pbft = protocolNamed("pbft");

test("pbft: random walks and fault schedules find no violation, and service recovers", () => {
  const often = { checkpointEvery: 2, inFlight: 2 };
  assertSafe(pbft, { walks: 120_000, schedules: 1200, nodes: 4 });
  assertSafe(pbft, { walks: 70_000, schedules: 700, nodes: 4, settings: often });
  assertSafe(pbft, { walks: 10_000, schedules: 100, nodes: 7 });
});

test("pbft: every known bug is caught", () => {
  for (const mutant of pbftMutants) assertCaught(mutant, { walks: 200_000, schedules: 0 });
});

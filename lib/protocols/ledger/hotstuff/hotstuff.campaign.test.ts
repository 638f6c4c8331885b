/** Fuzzes HotStuff under faults and with Byzantine nodes, and checks that every mutant is caught. */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { hotstuffMutants } from "./hotstuff.mutants.ts";

const hotstuff = protocolNamed("hotstuff");

test("hotstuff: random walks and fault schedules find no violation, and service recovers", () => {
  assertSafe(hotstuff, { walks: 100_000, schedules: 900, nodes: 4 });
  assertSafe(hotstuff, { walks: 80_000, schedules: 900, nodes: 4, settings: { chain: 2 } });
  assertSafe(hotstuff, { walks: 10_000, schedules: 100, nodes: 4, settings: { spread: "everyone" } });
  assertSafe(hotstuff, { walks: 10_000, schedules: 100, nodes: 7, settings: { chain: 2 } });
});

test("hotstuff: every known bug is caught", () => {
  for (const mutant of hotstuffMutants) assertCaught(mutant, { walks: 200_000, schedules: 0 });
});

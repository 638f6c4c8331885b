/** Fuzzes Narwhal under faults and with Byzantine nodes, and checks that every mutant is caught. */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { narwhalMutants } from "./narwhal.mutants.ts";

const narwhal = protocolNamed("narwhal");

test("narwhal: random walks and fault schedules find no violation, and service recovers", () => {
  assertSafe(narwhal, { walks: 100_000, schedules: 900, nodes: 4, settings: { headerSize: 0 } });
  assertSafe(narwhal, { walks: 80_000, schedules: 900, nodes: 4, settings: { headerSize: 0, rule: "tusk" } });
  assertSafe(narwhal, { walks: 10_000, schedules: 100, nodes: 4 });
  assertSafe(narwhal, { walks: 10_000, schedules: 100, nodes: 7, settings: { headerSize: 0 } });
});

test("narwhal: every known bug is caught", () => {
  for (const mutant of narwhalMutants) assertCaught(mutant, { walks: 200_000, schedules: 2000 });
});

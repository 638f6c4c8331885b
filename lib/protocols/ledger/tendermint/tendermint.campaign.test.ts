/** Fuzzes Tendermint under faults and with Byzantine nodes, and checks that every mutant is caught. */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { tendermintMutants } from "./tendermint.mutants.ts";

const tendermint = protocolNamed("tendermint");

test("tendermint: random walks and fault schedules find no violation, and service recovers", () => {
  const hasty = { commitWait: 0, proposeTimeout: 0.1, voteTimeout: 0.05, timeoutStep: 0.05 };
  assertSafe(tendermint, { walks: 190_000, schedules: 900, nodes: 4 });
  assertSafe(tendermint, { walks: 0, schedules: 1000, nodes: 4, settings: hasty });
  assertSafe(tendermint, { walks: 10_000, schedules: 100, nodes: 7 });
});

test("tendermint: every known bug is caught", () => {
  for (const mutant of tendermintMutants) assertCaught(mutant, { walks: 200_000, schedules: 0 });
});

/** Fuzzes Calvin under faults, and checks that every mutant is caught. */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { calvinMutants } from "./calvin.mutants.ts";

const protocol = protocolNamed("calvin");

test("calvin: random walks and fault schedules find no violation, and service recovers", () => {
  assertSafe(protocol, { walks: 20_000, schedules: 100, semantics: "transaction" });
  assertSafe(protocol, { walks: 20_000, schedules: 100 });
});

test("calvin: every bug is caught", () => {
  for (const mutant of calvinMutants) assertCaught(mutant, { walks: 100_000, schedules: 300 });
});

/** Fuzzes sagas under faults. No saga stays partially applied, and every mutant is caught. */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { sagaMutants } from "./saga.mutants.ts";

test("saga: random walks and fault schedules find no violation, and service recovers", () => {
  assertSafe(protocolNamed("saga"), { walks: 20_000, schedules: 100 });
});

test("saga: every bug is caught", () => {
  for (const mutant of sagaMutants) assertCaught(mutant, { walks: 100_000, schedules: 300 });
});

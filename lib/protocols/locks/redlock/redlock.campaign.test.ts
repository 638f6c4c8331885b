/** Fuzzes Redlock under faults. Fencing prevents lost updates, and the mutant without fencing is caught. */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { redlockMutants } from "./redlock.mutants.ts";

const protocol = protocolNamed("redlock");

test("redlock: random walks and fault schedules find no violation, and service recovers", () => {
  for (const nodes of [3, 4, 6]) assertSafe(protocol, { walks: 20_000, schedules: 300, nodes });
});

test("redlock: every bug is either caught or masked by fencing", () => {
  for (const mutant of redlockMutants) assertCaught(mutant, { walks: 40_000, schedules: 400 });
});

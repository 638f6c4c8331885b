import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { erased } from "../../../simulation/protocol.ts";
import { proofOfStakeMutants, WALK_SETTINGS } from "./proof-of-stake.mutants.ts";
import { proofOfStake } from "./proof-of-stake.ts";

const counts = { walks: cases(200_000), schedules: cases(2000) };

test("finalized blocks never conflict", () =>
  assertSafe(erased(proofOfStake), { ...counts, nodes: 4, settings: WALK_SETTINGS }));

for (const mutant of proofOfStakeMutants)
  test(`${mutant.id} ${mutant.name} is caught`, () => assertCaught(mutant, counts));

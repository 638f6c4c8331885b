import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { erased } from "../../../simulation/protocol.ts";
import { proofOfWorkMutants, WALK_SETTINGS } from "./proof-of-work.mutants.ts";
import { proofOfWork } from "./proof-of-work.ts";

const counts = { walks: cases(200_000), schedules: cases(2000) };

for (const rule of ["longest", "heaviest"])
  test(`under the ${rule} rule, nodes follow the chain with the most work, and payments become final`, () =>
    assertSafe(erased(proofOfWork), { ...counts, nodes: 4, settings: { ...WALK_SETTINGS, rule } }));

for (const mutant of proofOfWorkMutants)
  test(`${mutant.id} ${mutant.name} is caught`, () => assertCaught(mutant, counts));

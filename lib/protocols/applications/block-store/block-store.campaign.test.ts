import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { erased } from "../../../simulation/protocol.ts";
import { blockStoreMutants, FUZZ_NODES, FUZZ_SETTINGS } from "./block-store.mutants.ts";
import { blockStore } from "./block-store.ts";

const counts = { walks: cases(200_000), schedules: cases(2000) };

test("the block store stays safe and recovers from every fault schedule", () =>
  assertSafe(erased(blockStore), { ...counts, nodes: FUZZ_NODES, settings: FUZZ_SETTINGS }));

for (const mutant of blockStoreMutants)
  test(`${mutant.id} ${mutant.name} is caught`, () => assertCaught(mutant, counts));

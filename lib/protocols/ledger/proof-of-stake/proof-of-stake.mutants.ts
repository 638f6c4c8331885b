/** Proof-of-stake mutants, each of which breaks one rule. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { GENESIS, stakeRules } from "./node.ts";
import { proofOfStake } from "./proof-of-stake.ts";

/** Settings with short epochs, so that blocks are finalized even in a short randomized test run. */
export const WALK_SETTINGS = { slotTime: 0.05, slotsPerEpoch: 2 } as const;
const CASPER = "Buterin and Griffith 2017";

function mutant(
  id: string,
  name: string,
  source: string,
  patch: Partial<typeof stakeRules>,
  { nodes = 4, slotsPerEpoch = 2 } = {},
): Mutant {
  const protocol = erased({ ...proofOfStake, rules: { ...stakeRules, ...patch } });
  return { id, name, source, kind: "safety", nodes, settings: { ...WALK_SETTINGS, slotsPerEpoch }, protocol };
}

export const proofOfStakeMutants: readonly Mutant[] = [
  mutant("PS1", "half-is-enough", CASPER, { isEnough: (votes, validators) => 2 * votes >= validators }),
  mutant("PS2", "two-votes-in-an-epoch", CASPER, { mayVote: () => true }, { nodes: 3, slotsPerEpoch: 4 }),
  mutant("PS3", "head-beside-the-justified-block", "Buterin et al. 2020", { start: () => GENESIS }),
];

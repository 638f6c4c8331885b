/** Narwhal mutants, each of which breaks one rule. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { narwhal } from "./narwhal.ts";
import { type NarwhalRules, narwhalRules } from "./state.ts";

const mutant = (id: string, name: string, source: string, patch: Partial<NarwhalRules>): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  nodes: 4,
  settings: { headerSize: 0 },
  protocol: erased({ ...narwhal, rules: { ...narwhalRules, ...patch } }),
});

let votes = 0;

export const narwhalMutants: readonly Mutant[] = [
  mutant("N1", "votes-twice", "Danezis et al. 2022, §3.1: one header per author and round", {
    mayVote: () => true,
  }),
  mutant("N2", "too-little-support", "Spiegelman et al. 2022, §5: f + 1 votes commit a leader", {
    commits: (support) => support > 0,
  }),
  mutant(
    "N3",
    "ignores-linked-leaders",
    "Danezis et al. 2022, §5: earlier leaders reachable from the committed leader are ordered first",
    {
      comesFirst: () => false,
    },
  ),
  mutant(
    "N4",
    "one-node-votes-twice",
    "Danezis et al. 2022, §3.1: a certificate has votes from 2f + 1 distinct nodes",
    {
      voterOf: () => votes++,
    },
  ),
];

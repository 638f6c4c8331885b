/** HotStuff mutants, each of which breaks one rule. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { hotstuff } from "./hotstuff.ts";
import { type HotStuffRules, hotStuffRules } from "./state.ts";

const mutant = (
  id: string,
  name: string,
  source: string,
  patch: Partial<HotStuffRules>,
  chain = 2,
): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  nodes: 4,
  settings: { chain },
  protocol: erased({ ...hotstuff, rules: { ...hotStuffRules, ...patch } }),
});

let votes = 0;

export const hotstuffMutants: readonly Mutant[] = [
  mutant(
    "H1",
    "commit-rule-ignores-gaps",
    "relab/hotstuff, issue 249: the commit rule does not require consecutive views",
    {
      commits: () => true,
    },
  ),
  mutant("H2", "votes-twice", "Yin et al. 2019, §4: one vote per view", {
    mayVote: (node, block, chain) => hotStuffRules.mayVote({ ...node, voted: 0 }, block, chain),
  }),
  mutant(
    "H3",
    "forgets-its-lock",
    "Yin et al. 2019, Algorithm 1, safeNode",
    { mayVote: ({ voted }, block) => block.ref.view > voted },
    3,
  ),
  mutant(
    "H4",
    "one-node-votes-twice",
    "Yin et al. 2019, §3: a certificate has votes from n − f distinct nodes",
    {
      voterOf: () => votes++,
    },
  ),
  mutant(
    "H5",
    "leader-chooses-an-old-branch",
    "Gelashvili et al. 2022, §3: a block must extend the highest certificate in its timeout certificate",
    { mayVote: ({ voted }, block) => block.ref.view > voted },
  ),
];

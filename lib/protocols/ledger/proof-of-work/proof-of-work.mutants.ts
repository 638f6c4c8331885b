/** Proof-of-work mutants, each of which breaks one rule. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { chainRules } from "./node.ts";
import { proofOfWork } from "./proof-of-work.ts";

/** A block interval close to the network delay, so that forks are frequent. */
export const WALK_SETTINGS = { interval: 0.05, confirmations: 2 } as const;
const WALK_NODES = 4;

function mutant(
  id: string,
  name: string,
  source: string,
  patch: Partial<typeof chainRules>,
  settings: Mutant["settings"] = {},
): Mutant {
  const protocol = erased({ ...proofOfWork, rules: { ...chainRules, ...patch } });
  return {
    id,
    name,
    source,
    kind: "safety",
    nodes: WALK_NODES,
    settings: { ...WALK_SETTINGS, ...settings },
    protocol,
  };
}

export const proofOfWorkMutants: readonly Mutant[] = [
  mutant(
    "PW1",
    "longest-instead-of-heaviest",
    "Sompolinsky and Zohar 2015",
    { work: (_tree, root, tip) => tip.height - root.height + 1 },
    { rule: "heaviest" },
  ),
  mutant("PW2", "withheld-block-taken-for-the-first", "Eyal and Sirer 2014", {
    changesOnTie: () => true,
  }),
  mutant("PW3", "final-one-block-early", "Nakamoto 2008, §11", {
    isFinal: (blocks, confirmations) => blocks + 1 >= confirmations,
  }),
];

/** Mysticeti mutants, each of which breaks one rule. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { maxFaulty } from "../ledger.ts";
import { type MysticetiRules, mysticetiRules } from "./graph.ts";
import { mysticeti } from "./mysticeti.ts";

const mutant = (id: string, name: string, rule: string, patch: Partial<MysticetiRules>): Mutant => ({
  id,
  name,
  source: `Babel et al. 2023: ${rule}`,
  kind: "safety",
  nodes: 4,
  protocol: erased({ ...mysticeti, rules: { ...mysticetiRules, ...patch } }),
});

export const mysticetiMutants: readonly Mutant[] = [
  mutant("MY1", "one-certificate-commits", "2f + 1 certificates commit a leader", { commits: () => true }),
  mutant("MY2", "skips-too-soon", "2f + 1 blocks without a vote skip a leader", {
    skips: (against, nodes) => against >= maxFaulty(nodes),
  }),
  mutant(
    "MY3",
    "anchor-too-near",
    "the anchor for an undecided slot must come after that slot's certificate round",
    {
      anchorDistance: 2,
    },
  ),
  mutant("MY4", "two-blocks-count-twice", "quorums count nodes, not blocks", { voterOf: (ref) => ref }),
];

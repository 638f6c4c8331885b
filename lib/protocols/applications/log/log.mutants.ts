/** Mutants of the replicated log. Each one breaks a single rule. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { log } from "./log.ts";
import { logRules } from "./rules.ts";
import type { LogRules } from "./state.ts";

const mutant = (id: string, name: string, source: string, patch: Partial<LogRules>): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  protocol: erased({ ...log, rules: { ...logRules, ...patch } }),
});

export const logMutants: readonly Mutant[] = [
  mutant("G1", "truncation-by-high-watermark", "Kafka, KIP-101, scenario 1", {
    cutFirst: ({ high }) => high,
  }),
  mutant("G2", "unclean-leader-election", "Kafka, unclean.leader.election.enable", { mayLead: () => true }),
  mutant("G3", "commit-before-processing", "Kafka, Design, Message Delivery Semantics: at most once", {
    committable: ({ position }) => position,
  }),
];

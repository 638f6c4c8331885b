/**
 * Mutants of chain replication and CRAQ. Each one breaks a single rule.
 *
 * Sources: van Renesse & Schneider, OSDI 2004, §3 (invariants, server failures, and adding a tail); Terrace &
 * Freedman, ATC 2009, §2.3 (clean and dirty objects).
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { chain } from "./chain.ts";
import { craq, craqRules } from "./craq.ts";
import { type ChainRules, chainRules, headOf } from "./state.ts";

const CHAIN = "van Renesse & Schneider, Chain Replication, OSDI 2004, §3";
const CRAQ = "Terrace & Freedman, Object Storage on CRAQ, ATC 2009, §2.3";

type Found = Pick<Mutant, "nodes" | "settings">;

const ofChain = (id: string, name: string, patch: Partial<ChainRules>, found: Found = {}): Mutant => ({
  id,
  name,
  source: CHAIN,
  kind: "safety",
  nodes: 4,
  ...found,
  protocol: erased({ ...chain, rules: { ...chainRules, ...patch } }),
});

export const chainMutants: readonly Mutant[] = [
  ofChain("C1", "query-at-the-head", { queried: headOf, needed: () => 0 }),
  ofChain("C2", "answered-before-the-tail", { settled: ({ stored }) => stored }),
  ofChain("C3", "removed-server-still-answers", { mayServe: () => true }),
  ofChain("C4", "halted-too-soon", { isHalted: () => true }),
  ofChain("C5", "old-chain-still-heard", { isCurrent: () => true }),
  ofChain("C6", "new-tail-without-all", { hasCaughtUp: () => true }),
  ofChain("C7", "passed-on-before-fsync", {
    keep(record, ctx) {
      if (record.kind === "chains") ctx.persist(record);
    },
  }),
];

const ofCraq = (id: string, name: string, patch: Partial<ChainRules>): Mutant => ({
  id,
  name,
  source: CRAQ,
  kind: "safety",
  nodes: 4,
  protocol: erased({ ...craq, rules: { ...craqRules, ...patch } }),
});

export const craqMutants: readonly Mutant[] = [
  ofCraq("A1", "dirty-taken-for-clean", { needed: () => 0 }),
  ofCraq("A2", "clean-before-the-tail", { settled: ({ stored }) => stored }),
  ofCraq("A3", "removed-server-still-answers", { mayServe: () => true }),
];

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

type MutantSetup = Pick<Mutant, "nodes" | "settings">;

const chainMutant = (
  id: string,
  name: string,
  patch: Partial<ChainRules>,
  found: MutantSetup = {},
): Mutant => ({
  id,
  name,
  source: CHAIN,
  kind: "safety",
  nodes: 4,
  ...found,
  protocol: erased({ ...chain, rules: { ...chainRules, ...patch } }),
});

export const chainMutants: readonly Mutant[] = [
  chainMutant("C1", "query-at-the-head", { queried: headOf, needed: () => 0 }),
  chainMutant("C2", "answered-before-the-tail", { settled: ({ stored }) => stored }),
  chainMutant("C3", "removed-server-still-answers", { mayServe: () => true }),
  chainMutant("C4", "halted-too-soon", { isHalted: () => true }),
  chainMutant("C5", "old-chain-still-heard", { isCurrent: () => true }),
  chainMutant("C6", "new-tail-without-all", { hasCaughtUp: () => true }),
  chainMutant("C7", "passed-on-before-fsync", {
    keep(record, ctx) {
      if (record.kind === "chains") ctx.persist(record);
    },
  }),
];

const craqMutant = (id: string, name: string, patch: Partial<ChainRules>): Mutant => ({
  id,
  name,
  source: CRAQ,
  kind: "safety",
  nodes: 4,
  protocol: erased({ ...craq, rules: { ...craqRules, ...patch } }),
});

export const craqMutants: readonly Mutant[] = [
  craqMutant("A1", "dirty-taken-for-clean", { needed: () => 0 }),
  craqMutant("A2", "clean-before-the-tail", { settled: ({ stored }) => stored }),
  craqMutant("A3", "removed-server-still-answers", { mayServe: () => true }),
];

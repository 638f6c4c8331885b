/**
 * Calvin mutants, each of which breaks one rule.
 *
 * Source: Thomson et al., SIGMOD 2012, §3.1 (epoch order and input logging), §3.2 (deterministic locking),
 * and §5 (input retention).
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { calvin } from "./calvin.ts";
import { type CalvinRules, calvinRules } from "./rules.ts";

function mutant(id: string, name: string, section: string, patch: Partial<CalvinRules>): Mutant {
  const protocol = erased({ ...calvin, rules: { ...calvinRules, ...patch } });
  const source = `Thomson et al., SIGMOD 2012, ${section}`;
  return { id, name, source, kind: "safety", settings: {}, protocol, semantics: "transaction" };
}

export const calvinMutants: readonly Mutant[] = [
  mutant("C1", "begins-before-all-inputs", "§3.1", { complete: (heard) => Math.max(...heard) }),
  mutant("C2", "order-of-arrival", "§3.1", { compare: () => 0 }),
  mutant("C3", "inputs-not-logged-before-send", "§3.1", { isForced: () => false }),
  mutant("C4", "reads-without-locks", "§3.2", { locksReads: () => false }),
  mutant("C5", "inputs-forgotten-too-early", "§5", { settled: (done) => Math.max(...done) }),
];

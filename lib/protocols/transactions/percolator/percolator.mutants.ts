/**
 * Percolator mutants, each of which breaks one rule.
 *
 * Sources: Peng & Dabek, OSDI 2010, §2.2, figure 6; Cahill, Röhm & Fekete, SIGMOD 2008, §3, for the conflict
 * flags of serializable snapshot isolation.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { percolator } from "./percolator.ts";
import { type PercolatorRules, percolatorRules } from "./rules.ts";

const FIGURE = "Peng & Dabek, OSDI 2010, figure 6";
const SSI = "Cahill, Röhm & Fekete, SIGMOD 2008, §3";

function mutant(
  id: string,
  name: string,
  source: string,
  patch: Partial<PercolatorRules>,
  settings: Mutant["settings"] = {},
): Mutant {
  const protocol = erased({ ...percolator, rules: { ...percolatorRules, ...patch } });
  return { id, name, source, kind: "safety", settings, protocol, semantics: "transaction" };
}

const SERIALIZABLE = { isolation: "serializable" } as const;

export const percolatorMutants: readonly Mutant[] = [
  mutant("L1", "read-passes-locks", FIGURE, { mustWait: () => false }),
  mutant("L2", "lost-update", FIGURE, { mayWrite: (isLocked) => !isLocked }),
  mutant("L3", "write-passes-locks", FIGURE, { mayWrite: (_isLocked, newest, start) => newest < start }),
  mutant("L4", "rollback-not-remembered", FIGURE, { remembersRollback: () => false }),
  mutant("L5", "commit-without-lock", FIGURE, { needsLock: () => false }),
  mutant("L6", "write-skew", SSI, { isDangerous: () => false }, SERIALIZABLE),
  mutant(
    "L7",
    "committed-pivot-overlooked",
    SSI,
    { isDangerous: (own) => own.readBefore && own.readOld },
    SERIALIZABLE,
  ),
  // Models an oracle that prefetches timestamps and hands out one that predates recent commits.
  mutant("L8", "snapshot-of-a-moment-ago", "Peng & Dabek, OSDI 2010, §2.3", { start: (drawn) => drawn - 2 }),
];

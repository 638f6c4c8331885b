/**
 * Transaction store mutants, each of which breaks one rule.
 *
 * Sources:
 * - Anomalies caused by early lock release: Berenson et al., "A Critique of ANSI SQL Isolation Levels",
 *   SIGMOD 1995.
 * - Optimistic validation: Kung & Robinson, TODS 1981, §3.
 * - Forced log writes: Mohan, Lindsay & Obermarck, TODS 1986, §2.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type StoreRules, storeRules } from "./rules.ts";
import { transactionStore } from "./transaction-store.ts";

const LOCKS = "Berenson et al., SIGMOD 1995, §2";
const VALIDATION = "Kung & Robinson, TODS 6(2), 1981, §3";
const FORCED = "Mohan, Lindsay & Obermarck, TODS 11(4), 1986, §2";

function mutant(
  id: string,
  name: string,
  source: string,
  patch: Partial<StoreRules>,
  settings: Mutant["settings"] = {},
): Mutant {
  const protocol = erased({ ...transactionStore, rules: { ...storeRules, ...patch } });
  return { id, name, source, kind: "safety", settings, protocol, semantics: "transaction" };
}

const OPTIMISTIC = { concurrency: "optimistic" } as const;
/** Only two servers, so that one of them stores several of a transaction's keys. */
const TWO_SERVERS = { ...OPTIMISTIC, servers: 2 } as const;

export const transactionStoreMutants: readonly Mutant[] = [
  mutant("X1", "early-lock-release", LOCKS, {
    mode: (settings, writes, single) => (writes ? storeRules.mode(settings, writes, single) : "brief"),
  }),
  mutant("X2", "vote-without-locks", LOCKS, { mayPrepare: () => true }),
  mutant("X3", "lost-update", VALIDATION, { isUnchanged: () => true }, OPTIMISTIC),
  mutant("X4", "write-skew", VALIDATION, { conflicts: () => false }, OPTIMISTIC),
  mutant("X5", "no-counted-as-yes", FORCED, { allows: () => true }, OPTIMISTIC),
  mutant(
    "X8",
    "late-vote-counted",
    VALIDATION,
    { isAwaited: (_vote, phase) => phase !== "reading" },
    TWO_SERVERS,
  ),
  mutant("X6", "vote-without-prepare-record", FORCED, { isForced: (what) => what !== "prepared" }),
  mutant("X7", "decision-not-logged-before-send", FORCED, { isForced: (what) => what !== "committing" }),
];

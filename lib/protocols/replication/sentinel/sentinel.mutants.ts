/** Mutants of Redis Sentinel. Each one breaks a single rule. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { sentinel, sentinelRules } from "./sentinel.ts";
import type { SentinelRules } from "./state.ts";

const MANUAL = "Redis documentation, High availability with Redis Sentinel";

/** Short timeouts that allow several failovers in ten seconds. */
export const quickFailovers = { downAfter: 0.1, failoverTimeout: 0.2, quorum: 1 } as const;

const mutant = (id: string, name: string, source: string, patch: Partial<SentinelRules>): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  nodes: 6,
  settings: quickFailovers,
  protocol: erased({ ...sentinel, rules: { ...sentinelRules, ...patch } }),
});

export const sentinelMutants: readonly Mutant[] = [
  mutant("S1", "votes-twice-in-an-epoch", `${MANUAL}, configuration epochs`, {
    mayVote: (voted, asked) => asked >= voted,
  }),
  mutant("S2", "elected-without-a-majority", `${MANUAL}, quorum`, { votesNeeded: () => 1 }),
  mutant("S3", "replica-skips-a-lost-write", "Redis documentation, Replication, offsets", {
    isNext: (held, offset) => offset > held,
  }),
];

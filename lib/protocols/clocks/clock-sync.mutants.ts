/**
 * Clock synchronization mutants: variants that each break one rule.
 *
 * Sources:
 * - Cristian, "Probabilistic clock synchronization", Distributed Computing 3, 1989, §3. Half a round trip is
 *   an estimate, not a bound, and drift must be accounted for.
 * - RFC 5905, §8. A reply is bogus if its origin timestamp does not match the last request.
 */
import type { Mutant } from "../../simulation/mutant.ts";
import { erased } from "../../simulation/protocol.ts";
import { clockSync } from "./clock-sync.ts";
import { type ClockRules, clockRules } from "./time-bounds.ts";

const CRISTIAN = "Cristian, Probabilistic clock synchronization, Distributed Computing 3, 1989, §3";
const NTP = "RFC 5905, §8";

/**
 * A clock drift large enough to expose a bug within a short randomized test (a random walk of 200 actions).
 */
const DRIFTING = { maxDrift: 0.1 } as const;

const mutant = (id: string, name: string, source: string, patch: Partial<ClockRules>): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  settings: DRIFTING,
  protocol: erased({ ...clockSync, rules: { ...clockRules, ...patch } }),
});

export const clockSyncMutants: readonly Mutant[] = [
  mutant("CS1", "drift-between-polls-forgotten", CRISTIAN, {
    aged: ({ at, interval }, localTime) => ({
      earliest: interval.earliest + localTime - at,
      latest: interval.latest + localTime - at,
    }),
  }),
  mutant("CS2", "half-a-round-trip-taken-as-exact", CRISTIAN, {
    bounds(exchange, facts) {
      const { earliest, latest } = clockRules.bounds(exchange, facts);
      return { earliest: (earliest + latest) / 2, latest: (earliest + latest) / 2 };
    },
  }),
  mutant("CS3", "answer-to-an-earlier-question", NTP, {
    isExpected: () => true,
    sentAt: (_echoed, lastAsked) => lastAsked,
  }),
  mutant("CS4", "drift-during-the-exchange-forgotten", CRISTIAN, {
    bounds: (exchange, facts) => clockRules.bounds(exchange, { ...facts, maxDrift: 0 }),
  }),
];

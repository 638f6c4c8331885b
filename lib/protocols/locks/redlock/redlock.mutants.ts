/**
 * Redlock mutants, each of which breaks one rule.
 *
 * With fencing, the resource rejects conflicting writes, so fuzzing catches only the mutant that disables
 * fencing. For the other mutants, `redlock.test.ts` turns fencing off and measures how often two clients hold
 * the lock at once.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { redlock } from "./redlock.ts";
import { type RedlockRules, redlockRules } from "./state.ts";

const SANFILIPPO = "Sanfilippo, Distributed Locks with Redis, 2015";
const KLEPPMANN = "Kleppmann, How to do distributed locking, 2016";

const mutant = (
  id: string,
  name: string,
  source: string,
  kind: "safety" | "equivalent",
  patch: Partial<RedlockRules>,
): Mutant => ({
  id,
  name,
  source,
  kind,
  nodes: 4,
  ...(kind === "equivalent"
    ? { reason: "with fencing, the resource rejects the conflicting write when two clients hold the lock" }
    : {}),
  protocol: erased({ ...redlock, rules: { ...redlockRules, ...patch } }),
});

export const redlockMutants: readonly Mutant[] = [
  mutant("RL1", "paused-client-without-fencing", KLEPPMANN, "safety", { accepts: () => true }),
  mutant("RL2", "no-delayed-restart", SANFILIPPO, "equivalent", { restartDelay: () => 0 }),
  mutant("RL3", "expiry-by-the-wall-clock", KLEPPMANN, "equivalent", { clock: (ctx) => ctx.wallTime() }),
  mutant("RL4", "release-without-owner-check", SANFILIPPO, "equivalent", { mayRelease: () => true }),
  mutant("RL5", "time-to-acquire-not-counted", SANFILIPPO, "equivalent", { validity: (_, { ttl }) => ttl }),
  mutant("RL6", "half-of-the-masters", SANFILIPPO, "equivalent", {
    quorum: (masters) => Math.floor(masters / 2),
  }),
];

/**
 * Redlock with one rule broken at a time. What the resource refuses does no harm, so only a resource that takes everything is caught by
 * campaigns; how often the others let two holders in where nothing else keeps them apart stands in `redlock.test.ts`.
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
  ...(kind === "equivalent" ? { reason: "with fencing the resource refuses what two holders do" } : {}),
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

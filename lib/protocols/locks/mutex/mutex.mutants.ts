/** Mutual exclusion mutants, each of which breaks one rule from the algorithm's paper. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { mutex } from "./mutex.ts";
import { type MutexRules, mutexRules, type Settings } from "./state.ts";

const LAMPORT = "Lamport, Time, Clocks, and the Ordering of Events, CACM 21(7), 1978";
const RICART = "Ricart & Agrawala, An Optimal Algorithm for Mutual Exclusion, CACM 24(1), 1981, §3";
const MAEKAWA = "Maekawa, A √N Algorithm for Mutual Exclusion, TOCS 3(2), 1985, §3";
const SUZUKI = "Suzuki & Kasami, A Distributed Mutual Exclusion Algorithm, TOCS 3(4), 1985";
const LE_LANN = "Le Lann, Distributed Systems: Towards a Formal Approach, IFIP 1977";

const mutant = (
  id: string,
  name: string,
  algorithm: Settings["algorithm"],
  source: string,
  patch: Partial<MutexRules>,
): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  settings: { algorithm },
  protocol: erased({ ...mutex, rules: { ...mutexRules, ...patch } }),
});

export const mutexMutants: readonly Mutant[] = [
  mutant("X1", "no-deferred-reply", "ricart-agrawala", RICART, { mustDefer: () => false }),
  mutant("X2", "tie-without-node-number", "ricart-agrawala", RICART, {
    comesBefore: (request, other) => request.stamp < other.stamp,
  }),
  mutant("X3", "tie-in-queues", "lamport", LAMPORT, {
    comesBefore: (request, other) => request.stamp < other.stamp,
  }),
  mutant("X4", "one-consent-short", "lamport", LAMPORT, { consentsNeeded: (others) => others - 1 }),
  mutant("X5", "messages-out-of-order", "lamport", LAMPORT, { isInOrder: () => true }),
  mutant("X6", "relinquished-while-inside", "maekawa", MAEKAWA, {
    mayRelinquish: ({ phase }) => phase !== "outside",
  }),
  mutant("X7", "granted-twice", "central", RICART, { mayGrant: () => true }),
  // A node that waits too long assumes that the token is lost and creates another.
  mutant("X8", "token-made-twice", "suzuki-kasami", SUZUKI, {
    replaceToken: (nodes) => ({ granted: Array(nodes).fill(0), waiting: [] }),
  }),
  mutant("X9", "token-kept-when-passed", "token-ring", LE_LANN, { afterPassing: (token) => token }),
];

/**
 * Mutants of the ABD atomic register. Each one breaks a single rule.
 *
 * Sources: Attiya, Bar-Noy & Dolev, JACM 42(1), 1995, §3 (readers write back); Lynch & Shvartsman, FTCS 1997,
 * §3 (with multiple writers, a write first queries the highest tag, and writer IDs break ties).
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type AbdRules, abd, abdRules } from "./abd.ts";

const SINGLE_WRITER =
  "Attiya, Bar-Noy & Dolev, Sharing Memory Robustly in Message-Passing Systems, JACM 1995, §3";
const MULTI_WRITER = "Lynch & Shvartsman, Robust emulation of shared memory, FTCS 1997, §3";

const mutant = (id: string, name: string, source: string, patch: Partial<AbdRules>): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  protocol: erased({ ...abd, rules: { ...abdRules, ...patch } }),
});

export const abdMutants: readonly Mutant[] = [
  mutant("Q1", "read-without-write-back", SINGLE_WRITER, { mustWriteBack: () => false }),
  mutant("Q2", "write-without-tag-query", MULTI_WRITER, {
    // Derives the tag from the writer alone, ignoring the tags of other writers.
    written: ({ id, key, bytes, client }) => ({ key, count: 1 + client, value: id, bytes }),
  }),
  mutant("Q3", "no-writer-id-tie-break", MULTI_WRITER, {
    isNewer: (cell, than) => cell.count > (than?.count ?? 0),
  }),
  mutant("Q4", "first-reply-wins", SINGLE_WRITER, { adopts: (_cell, newest) => newest === null }),
  mutant("Q5", "quorums-miss", SINGLE_WRITER, { quorumSize: ({ replicas }) => Math.floor(replicas / 2) }),
  mutant("Q6", "stored-before-fsync", SINGLE_WRITER, { keep() {} }),
];

/**
 * Logical clock mutants: variants that each break one rule.
 *
 * Sources: Lamport, CACM 21(7), 1978 (IR1, IR2, and the total order that breaks ties by process); Mattern,
 * 1989, §4; and Kulkarni et al., "Logical Physical Clocks", OPODIS 2014, §2 and §3 (physical time alone, and
 * the naive algorithm).
 */
import type { Mutant } from "../../simulation/mutant.ts";
import { erased } from "../../simulation/protocol.ts";
import { causalMessages, type LogicalRules, logicalRules } from "./causal-messages.ts";

const LAMPORT = "Lamport, CACM 21(7), 1978";
const VECTOR = "Mattern, Virtual Time and Global States of Distributed Systems, 1989, §4";
const HYBRID = "Kulkarni et al., Logical Physical Clocks, OPODIS 2014, §3";

const mutant = (id: string, name: string, source: string, patch: Partial<LogicalRules>): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  settings: { skew: 10 },
  protocol: erased({ ...causalMessages, rules: { ...logicalRules, ...patch } }),
});

export const causalMessagesMutants: readonly Mutant[] = [
  mutant("LC1", "no-merge-at-receipt", LAMPORT, { nextLamport: (time) => time + 1 }),
  mutant("LC2", "tie-without-node", LAMPORT, { place: (lamport) => lamport }),
  mutant("LC3", "vector-without-merge", VECTOR, {
    nextVector: (time, self) => logicalRules.nextVector(time, self),
  }),
  mutant("LC4", "receipt-counted-for-all", VECTOR, {
    nextVector(time, self, received) {
      const next = logicalRules.nextVector(time, self, received);
      return received === undefined
        ? next
        : next.map((events, node) => (node === self ? events : events + 1));
    },
  }),
  mutant("LC5", "physical-time-alone", HYBRID, {
    nextHybrid: (_time, shown) => ({ physical: shown, counter: 0 }),
  }),
  mutant("LC6", "counter-of-the-message-forgotten", HYBRID, {
    nextHybrid: (time, shown, received) =>
      logicalRules.nextHybrid(time, shown, received && { ...received, counter: 0 }),
  }),
];

/**
 * Mutants of the conflict-free replicated data types (CRDTs). Each one breaks a single rule.
 *
 * Source: Shapiro et al., INRIA RR-7506, 2011. A merge must compute a least upper bound (§2.3), so it must be
 * idempotent, commutative, and associative.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type CrdtRules, crdt, crdtRules } from "./crdt.ts";

const STUDY = "Shapiro et al., A comprehensive study of CRDTs, INRIA RR-7506, 2011";

const mutant = (
  id: string,
  name: string,
  section: string,
  patch: Partial<CrdtRules>,
  more: Pick<Mutant, "semantics" | "settings">,
): Mutant => ({
  id,
  name,
  source: `${STUDY}, ${section}`,
  kind: "safety",
  protocol: erased({ ...crdt, rules: { ...crdtRules, ...patch } }),
  ...more,
});

export const crdtMutants: readonly Mutant[] = [
  mutant(
    "D1",
    "counter-summed-on-merge",
    "§3.1.3",
    { joinedTotal: (mine, theirs) => mine + theirs },
    { semantics: "counter" },
  ),
  mutant("D2", "merge-not-idempotent", "§2.3", { isHeld: () => false }, { semantics: "set" }),
  mutant("D3", "remove-without-tags", "§3.3.5", { isRemoved: () => false }, { semantics: "set" }),
  // If two replicas write within the same second, each keeps its own value.
  mutant(
    "D4",
    "whole-seconds-without-tie-break",
    "§3.2.1",
    { isLater: (tag, than) => Math.floor(tag.time / 1e6) > Math.floor(than.time / 1e6) },
    {},
  ),
];

/**
 * Saga mutants, each of which breaks one rule.
 *
 * Sources: Garcia-Molina & Salem, SIGMOD 1987, §4, for compensation and logging; the documentation of Seata's
 * TCC mode for "suspension", in which a step arrives after its own compensation.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { saga } from "./saga.ts";
import { type SagaRules, sagaRules } from "./state.ts";

const PAPER = "Garcia-Molina & Salem, SIGMOD 1987, §4";

function mutant(id: string, name: string, source: string, patch: Partial<SagaRules>, nodes = 3): Mutant {
  const protocol = erased({ ...saga, rules: { ...sagaRules, ...patch } });
  return { id, name, source, kind: "safety", nodes, settings: {}, protocol };
}

export const sagaMutants: readonly Mutant[] = [
  mutant("G1", "step-left-standing", PAPER, { lastToUndo: (failed) => failed - 2 }),
  mutant("G2", "late-answer-counted", PAPER, {
    isAwaited: ({ undoes }, _service, undone) => undoes === undone,
  }),
  // With fewer services, a delayed request is more likely to be for a step that was already compensated.
  mutant(
    "G3",
    "step-after-its-compensation",
    "Seata, TCC mode: suspension",
    { remembersUndone: () => false },
    2,
  ),
  mutant("G4", "end-not-logged-before-answer", PAPER, { isForced: () => false }),
];

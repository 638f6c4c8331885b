/** The raw findings of a sizing search, from which `SizingAnswer` and its text are built. */
import type { PointShape } from "../../measure/planning/points.ts";
import type { FormulaAnswer } from "./formula.ts";
import type { SizingCost } from "./result.ts";
import type { Trial } from "./trials.ts";
import type { SizedParameter } from "./value-text.ts";

/** The size that one scenario requires on its own. */
export interface ScenarioRequirement {
  /** The chosen candidate's trial in this scenario, or the last candidate's if none passes. */
  readonly trial: Trial;
  /** Index of the first candidate that passes this scenario. Null if none does. */
  readonly index: number | null;
  /** The trial of the candidate at `index`. Falls back to `trial` if there is none. */
  readonly own: Trial;
}

export interface SearchFindings {
  readonly sought: SizedParameter;
  readonly points: readonly PointShape[];
  /** Index of the chosen candidate in `points`. Null if no candidate meets the targets. */
  readonly index: number | null;
  /** One entry per scenario, with the failure-free one first. Empty if the targets are infeasible. */
  readonly needs: readonly ScenarioRequirement[];
  /**
   * Trials that show why earlier candidates fail. For a numeric parameter, the list has one failed trial, of
   * the candidate just before the chosen candidate. For a non-numeric parameter, the list has a failed trial
   * for each earlier candidate.
   */
  readonly misses: readonly Trial[];
  /**
   * The headroom check: the first candidate that passes at `load` times the stated load. Null if not checked.
   */
  readonly withMoreLoad: { readonly load: number; readonly index: number | null } | null;
  readonly trials: readonly Trial[];
  readonly formula: (FormulaAnswer & { readonly index: number | null; readonly isExact: boolean }) | null;
  readonly confidence: number;
  readonly protocol: string;
  readonly targets: readonly string[];
  readonly cost: SizingCost | null;
  /** A sentence that lists the resources included in the cost. */
  readonly billed: string | null;
  /** Sentences on a deployment's placement, on its overloaded or lost services, and on sampling. */
  readonly notes?: readonly string[];
  /** Why no candidate can meet the targets, if that is known without simulating. */
  readonly impossible: string | null;
}

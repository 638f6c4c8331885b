/** Everything that a search found. The result and its sentences are built from it. */
import type { PointShape } from "../points.ts";
import type { SizingCost } from "./answer.ts";
import type { FormulaAnswer } from "./formula.ts";
import type { Trial } from "./trials.ts";
import type { Sought } from "./value-words.ts";

/** One scenario, and the first candidate that would be enough for it alone. */
export interface Need {
  /** The trial of the overall result in this scenario, or of the last candidate if there is no result. */
  readonly trial: Trial;
  /** Null if no candidate is enough. */
  readonly index: number | null;
  /** The trial of the candidate at `index`. */
  readonly own: Trial;
}

export interface Facts {
  readonly sought: Sought;
  readonly points: readonly PointShape[];
  /** Position of the result among the candidates. Null if none meets the targets. */
  readonly index: number | null;
  /** The scenario without failures comes first. Empty if the targets are impossible. */
  readonly needs: readonly Need[];
  /** Why the candidate before the result fails. For words, why each earlier one fails. */
  readonly misses: readonly Trial[];
  /** The first candidate that is enough for a higher load. Null if that was not searched. */
  readonly withMoreLoad: { readonly load: number; readonly index: number | null } | null;
  readonly trials: readonly Trial[];
  readonly formula: (FormulaAnswer & { readonly index: number | null; readonly isExact: boolean }) | null;
  readonly confidence: number;
  readonly protocol: string;
  readonly targets: readonly string[];
  readonly cost: SizingCost | null;
  /** A sentence that says what the cost includes. */
  readonly billed: string | null;
  /** Why no candidate can meet the targets, if that is known without simulating. */
  readonly impossible: string | null;
}

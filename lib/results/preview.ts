/** Connects a running sweep to a display of its results so far, such as a notebook's live chart. */
import type { Prediction } from "../measure/comparison/comparison.ts";
import type { PointPlan } from "../measure/planning/plan.ts";
import type { RunFacts, StudyDescription } from "./result-data.ts";
import type { StudyRow } from "./row.ts";

/** A sweep that is planned, and whose models have been evaluated. */
export interface PlannedSweep extends Pick<RunFacts, "settings" | "measures"> {
  readonly study: StudyDescription;
  readonly plans: readonly PointPlan[];
  /** Predictions, indexed by point and then by model. */
  readonly predictions: readonly (readonly Prediction[])[];
}

export interface Preview {
  add(row: StudyRow): void;
  /** Removes the display, whether the sweep finished, failed, or was canceled. */
  end(): void;
}

let open: (sweep: PlannedSweep) => Preview | undefined = () => undefined;

export function usePreviews(make: typeof open): void {
  open = make;
}

/** Starts showing a sweep. Returns undefined if there is no display for it. */
export const previewOf: typeof open = (sweep) => open(sweep);

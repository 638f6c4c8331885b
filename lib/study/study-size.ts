/** Estimates how much work a study is before it runs. */
import { DomainError } from "../core/errors.ts";
import type { RunSettings } from "./options.ts";
import type { PointPlan } from "./plan.ts";
import { type GridFactor, gridSize } from "./points.ts";

/** Operations a second that one thread simulates, roughly: for estimates before anything is known. */
export const ROUGH_SPEED = 300_000;

export function refuseLargeGrid(factors: readonly GridFactor[], settings: RunSettings): void {
  const size = gridSize(factors);
  if (size <= settings.maxPoints) return;
  const operations = size * settings.minReplications * ((settings.operations ?? 5000) + 1000);
  const hours = operations / ROUGH_SPEED / 3600;
  throw new DomainError(
    `study: grid must be <= ${settings.maxPoints} points, got ${size} (about ${Number(hours.toPrecision(2))} hours of one thread; maxPoints: ${size} allows it)`,
  );
}

/** Operations of one thread from which its code is compiled for long runs. */
export const LONG_STUDY = 3e6;

/** Operations that a study simulates in any case. */
export function leastOperations(plans: readonly PointPlan[], { minReplications }: RunSettings): number {
  return plans.reduce((sum, plan) => sum + (plan.operations + (plan.warmUp ?? 0)) * minReplications, 0);
}

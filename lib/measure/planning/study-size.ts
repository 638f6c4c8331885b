/** Estimates the cost of a study before it runs. */
import { DomainError } from "../../core/errors.ts";
import type { RunSettings } from "./options.ts";
import type { PointPlan } from "./plan.ts";
import { type GridFactor, gridSize } from "./points.ts";

/** Rough number of operations that one thread simulates per second. */
export const ROUGH_SPEED = 300_000;

export function checkGridSize(factors: readonly GridFactor[], settings: RunSettings): void {
  const size = gridSize(factors);
  if (size <= settings.maxPoints) return;
  const operations = size * settings.minReplications * ((settings.operations ?? 5000) + 1000);
  const hours = operations / ROUGH_SPEED / 3600;
  throw new DomainError(
    `study: grid must be <= ${settings.maxPoints} points, got ${size} (about ${Number(hours.toPrecision(2))} hours on one thread; set maxPoints: ${size} to allow it)`,
  );
}

/**
 * Number of operations per thread above which a study counts as long. Its workers then tune the JIT compiler
 * for long runs.
 */
const LONG_STUDY = 3e6;
/** A run with fewer operations spends too little time in the event loop to gain from that tuning. */
const LONG_RUN = 2000;

/** Returns whether tuning the JIT compiler for long runs saves more time than the extra compilation takes. */
export function isLongStudy(plans: readonly PointPlan[], settings: RunSettings, workers: number): boolean {
  const long = plans.filter(({ operations, warmUp }) => operations + (warmUp ?? 0) >= LONG_RUN);
  return minTotalOperations(long, settings) >= LONG_STUDY * workers;
}

/**
 * Returns the number of operations that a study simulates if every point needs only the minimum number of
 * runs.
 */
export function minTotalOperations(plans: readonly PointPlan[], { minReplications }: RunSettings): number {
  return plans.reduce((sum, plan) => sum + (plan.operations + (plan.warmUp ?? 0)) * minReplications, 0);
}

/** Whether a study should end before threads could start. */
export const isShortStudy = (plans: readonly PointPlan[], settings: RunSettings): boolean =>
  minTotalOperations(plans, settings) < ROUGH_SPEED / 2;

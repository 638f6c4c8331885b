/** Lifts the limits on the size of inputs, in this thread and in the worker threads that it starts later. */
import { LIMITS } from "../core/limits.ts";

/** Whether the limits are lifted. */
export const limitsAreLifted = (): boolean => globalThis.process?.env?.["PROTOLAB_LIMITS"] === "off";

/**
 * Accepts inputs beyond Protolab's size limits from now on, as the environment variable `PROTOLAB_LIMITS=off` does.
 * An oversized input may then exhaust time or memory instead of getting an error.
 *
 * @example typeof liftLimits; // => "function"
 */
export function liftLimits(): void {
  for (const name of Object.keys(LIMITS)) Object.assign(LIMITS, { [name]: Number.POSITIVE_INFINITY });
  Object.assign(globalThis.process?.env ?? {}, { PROTOLAB_LIMITS: "off" });
}

if (limitsAreLifted()) liftLimits();

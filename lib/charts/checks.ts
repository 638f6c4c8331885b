/** Validation of plotted data. */
import { DomainError, show } from "../core/errors.ts";

/** Returns `value` if it is a finite number, and throws a DomainError otherwise. */
export function finite(where: string, name: string, value: unknown): number {
  if (typeof value === "number" && Number.isFinite(value)) return value;
  throw new DomainError(`${where}: ${name} must be finite, got ${show(value)}`);
}

/** Returns `list` if it is a non-empty array, and throws a DomainError otherwise. */
export function nonEmpty<T>(where: string, name: string, list: readonly T[], itemName: string): readonly T[] {
  if (Array.isArray(list) && list.length > 0) return list;
  throw new DomainError(`${where}: ${name} must contain at least one ${itemName}, got ${show(list)}`);
}

/**
 * Validates a confidence interval and returns its bounds, or undefined if neither is given. The interval must
 * contain `value`. A bound may be infinite.
 */
export function interval(
  where: string,
  name: string,
  value: number,
  ends: { readonly low?: number; readonly high?: number },
): [number, number] | undefined {
  const { low, high } = ends;
  if (low === undefined && high === undefined) return undefined;
  if (typeof low !== "number" || typeof high !== "number" || Number.isNaN(low) || Number.isNaN(high))
    throw new DomainError(`${where}: ${name} interval must have both low and high, got ${show([low, high])}`);
  if (!(low <= value && value <= high))
    throw new DomainError(
      `${where}: ${name} interval must contain the estimate ${show(value)}, got ${show(low)} to ${show(high)}`,
    );
  return [low, high];
}

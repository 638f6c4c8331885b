/** Samples a model between the swept values of a parameter, and locates its saturation point. */
import { DomainError } from "../../core/errors.ts";
import type { ModelValue } from "./source.ts";

/** Number of steps from the first to the last swept value. */
const STEPS = 48;
const BISECTIONS = 14;
/** Small counts, such as cluster sizes, are not interpolated, because a sweep skips even sizes on purpose. */
const SMALL_COUNT = 15;

/** The swept values of a parameter, and the kind of values that lie between them. */
export interface Sweep {
  readonly values: readonly number[];
  readonly isLog: boolean;
  readonly isCount: boolean;
}

/** Returns the swept values and evenly spaced values between them, in ascending order. */
export function refine({ values, isLog, isCount }: Sweep): number[] {
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const steps = low === high || (isCount && high <= SMALL_COUNT) ? 0 : STEPS - 1;
  const between = Array.from({ length: steps }, (_, i) => {
    const fraction = (i + 1) / STEPS;
    const value = isLog ? low * (high / low) ** fraction : low + (high - low) * fraction;
    return isCount ? Math.round(value) : value;
  });
  return [...new Set([...values, ...between])].sort((a, b) => a - b);
}

/** A model's stable values, and the parameter values at which it becomes unstable. */
export interface Curve {
  readonly points: readonly (readonly [at: number, value: number])[];
  readonly limits: readonly number[];
}

/**
 * Evaluates a model at the given values.
 *
 * @param isContinuous whether to search for the limit between each stable value and an unstable neighbor
 */
export function sampleCurve(
  values: readonly number[],
  evaluate: (at: number) => ModelValue,
  isContinuous: boolean,
): Curve {
  const samples = values.map((at) => [at, evaluate(at)] as const).filter(([, value]) => value !== undefined);
  const points = samples.flatMap(([at, value]) => (typeof value === "number" ? [[at, value] as const] : []));
  const limits: number[] = [];
  for (let i = 1; i < samples.length; i++) {
    const [before, after] = [samples[i - 1], samples[i]];
    if ((before[1] === "unstable") === (after[1] === "unstable")) continue;
    let [stable, unstable] = after[1] === "unstable" ? [before[0], after[0]] : [after[0], before[0]];
    for (let step = 0; isContinuous && step < BISECTIONS; step++) {
      const middle = (stable + unstable) / 2;
      const value = evaluate(middle);
      if (value === undefined) break;
      if (value === "unstable") unstable = middle;
      else {
        stable = middle;
        points.push([middle, value]);
      }
    }
    limits.push(unstable);
  }
  return { points: points.sort((a, b) => a[0] - b[0]), limits };
}

/** Calls a user's model function. Calling a model that has no steady state throws, which counts as unstable. */
export function valueOrUnstable(evaluate: () => number | null | undefined): ModelValue {
  try {
    const value = evaluate();
    return typeof value === "number" && Number.isFinite(value) ? value : undefined;
  } catch (error) {
    if (error instanceof DomainError && /: unstable\b/.test(error.message)) return "unstable";
    throw error;
  }
}

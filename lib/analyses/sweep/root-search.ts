/** Finds the positive value at which a costly, monotonic error is zero, by secant steps on a logarithmic scale. */

export interface Trial {
  readonly value: number;
  /** ln(result/target). It is infinite if the value gives no result. */
  readonly error: number;
}

export interface RootSearch {
  readonly start: number;
  /** Whether the error is expected to rise with the value. The search turns around if it does not. */
  readonly rises: boolean;
  readonly tolerance: number;
  /** Returns the nearest value that may be tried. */
  allowed(value: number): number;
  errorAt(value: number): Promise<number>;
}

const MAX_TRIALS = 16;
const MIN_STEP = 0.02;
const MAX_STEP = Math.log(30);
/** An error that grows by less than this may be noise. */
const NOISE = 0.03;

/** Returns the logarithm of the factor between the last value and the next. */
function stepAfter(trials: readonly Trial[], rises: boolean): number {
  const [last, before] = [...trials].reverse();
  const limited = (size: number): number =>
    Math.min(MAX_STEP, Math.max(MIN_STEP, Math.abs(size) || MAX_STEP));
  if (before === undefined) return (last.error > 0 === rises ? -1 : 1) * limited(last.error);
  const previous = Math.log(last.value / before.value);
  const secant = (previous * last.error) / (before.error - last.error);
  const beyond = [...trials].reverse().find(({ error }) => error > 0 !== last.error > 0);
  if (beyond !== undefined) {
    const width = Math.log(beyond.value / last.value);
    return secant / width > 0 && secant / width < 0.95 ? secant : width / 2;
  }
  const gain = Math.abs(before.error) - Math.abs(last.error);
  if (gain < -NOISE) return -Math.sign(previous) * (Math.abs(previous) + limited(before.error));
  return Math.sign(previous) * (gain > 0 ? limited(secant) : MAX_STEP);
}

/** Returns a value on the side of the start that has no trial. A flat error may have led the search to the wrong limit. */
function acrossStart([start, ...others]: readonly Trial[]): number {
  const sides = new Set(others.map(({ value }) => Math.sign(value - start.value)));
  const isBracketed = others.some(({ error }) => error > 0 !== start.error > 0);
  return sides.size === 1 && !isBracketed ? start.value * Math.exp(-[...sides][0] * MAX_STEP) : start.value;
}

/** Returns the trial with the smallest error. It exceeds the tolerance if no allowed value was found to meet it. */
export async function searchRoot({ start, rises, tolerance, allowed, errorAt }: RootSearch): Promise<Trial> {
  const trials: Trial[] = [];
  let value = allowed(start);
  while (trials.length < MAX_TRIALS && trials.every((one) => one.value !== value)) {
    const error = await errorAt(value);
    trials.push({ value, error });
    if (Math.abs(error) <= tolerance) break;
    const next = allowed(value * Math.exp(stepAfter(trials, rises)));
    value = next === value ? allowed(acrossStart(trials)) : next;
  }
  return trials.reduce((best, one) => (Math.abs(one.error) < Math.abs(best.error) ? one : best));
}

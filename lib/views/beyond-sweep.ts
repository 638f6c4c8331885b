/** Finds the parts of a curve that are simulated, confirmed by traced requests, or neither. */
import type { Support } from "../charts/figures/series-input.ts";
import { extent } from "../charts/ticks.ts";
import type { Traced } from "../measure/comparison/comparison.ts";

/** Largest relative gap between a formula and traced requests that confirms it, including any wait that they do not show. */
const TOLERANCE = 0.1;
/** Each traced value is up to this factor beyond the previous one, unless the curve has no value between them. */
const STEP = 4;
/** Most events that one trace may take. */
const MAX_EVENTS = 1e6;

/** How far traced requests confirm a curve, and whether they contradict it further out. */
interface Reach {
  readonly to: number;
  readonly isRefuted: boolean;
}

/**
 * Traces outward in steps, so that each step forecasts the cost of the next.
 *
 * @param values those beyond the swept one, the nearest first
 */
export function confirmedReach(
  swept: number,
  values: readonly number[],
  traceAt: (value: number) => Traced | undefined,
): Reach {
  const start = values.length > 0 ? traceAt(swept) : undefined;
  // Traces cannot judge a formula that they already miss where it is simulated, as that of full batches.
  if (start === undefined || start.error > TOLERANCE) return { to: swept, isRefuted: false };
  let last = { value: swept, events: start.events };
  // Until two traces show how their cost grows, it is taken to be proportional.
  let growth = 1;
  for (const [i, value] of values.entries()) {
    const next = values[i + 1] / last.value;
    if (next <= STEP && next >= 1 / STEP) continue;
    const ratio = value / last.value;
    if (last.events * ratio ** growth > MAX_EVENTS) break;
    const traced = traceAt(value);
    if (traced === undefined) break;
    if (traced.error > TOLERANCE) return { to: last.value, isRefuted: true };
    if (traced.error + (traced.unchecked ?? 0) > TOLERANCE) break;
    growth = Math.log(traced.events / last.events) / Math.log(ratio) || 0;
    last = { value, events: traced.events };
  }
  return { to: last.value, isRefuted: false };
}

/** Returns nothing if the curve stays within the swept values. */
export function beyondSweep(
  swept: readonly number[],
  drawn: readonly number[],
  traceAt: (value: number) => Traced | undefined,
): Support | undefined {
  const [low, high] = extent(swept);
  if (drawn.every((value) => value >= low && value <= high)) return undefined;
  const below = confirmedReach(low, drawn.filter((value) => value < low).reverse(), traceAt);
  const above = confirmedReach(
    high,
    drawn.filter((value) => value > high),
    traceAt,
  );
  return {
    simulated: [low, high],
    confirmed: [below.to, above.to],
    isRefuted: below.isRefuted || above.isRefuted,
  };
}

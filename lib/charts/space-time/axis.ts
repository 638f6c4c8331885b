/**
 * The time axis of a space-time diagram.
 *
 * A short window late in a run is labeled relative to a round base time, which the axis title states. For
 * example, a 40 ms window at 12 s has ticks 3, 4, … ms rather than 12.003, 12.004, … s.
 */
import { chooseUnit, shortened, type Tick, unitFactor } from "../axis.ts";
import { linearTicks, tickText } from "../ticks.ts";

/** The unit, title, and ticks of a time axis. */
export interface TimeScale {
  /** The time that the axis counts from, in seconds. */
  readonly base: number;
  /** Seconds per display unit. */
  readonly factor: number;
  readonly unit: string;
  readonly title: string;
  /** Ticks, in display units relative to `base`. */
  readonly ticks: readonly Tick[];
  /** The window's length as text, such as `window of 40 ms`. */
  readonly lengthText: string;
}

/** Builds the axis for a window given in seconds, with at most `most` ticks. */
export function timeScale(from: number, to: number, most = 12): TimeScale {
  const span = to - from;
  // If the window is short relative to its start time, count from a round time at or before the start.
  const grid = 10 ** Math.ceil(Math.log10(span));
  const base = from >= 10 * span ? Number((Math.floor(from / grid + 1e-9) * grid).toPrecision(12)) : 0;
  const unit = chooseUnit([base === 0 ? Math.max(Math.abs(from), to) : to - base], "time");
  const factor = unitFactor("spaceTime", unit, "time");
  const positions = linearTicks([(from - base) / factor, (to - base) / factor], most);
  return {
    base,
    factor,
    unit,
    title: base === 0 ? `time [${unit}]` : `time after ${tickText(base)} s [${unit}]`,
    ticks: positions.map((at) => ({ at, text: tickText(at, positions) })),
    lengthText: `window of ${durationText(span)}`,
  };
}

/** Formats a duration in a readable unit. */
export function durationText(seconds: number): string {
  const unit = chooseUnit([seconds], "time");
  return `${tickText(shortened(seconds / unitFactor("spaceTime", unit, "time")))} ${unit}`;
}

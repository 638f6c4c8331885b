/** Splits a day into pieces (equal time slices), and groups the pieces by load. */
import { LoadSchedule } from "../../core/spec/load-schedule.ts";
import type { ScheduleSpec } from "../../core/spec/system.ts";

export interface DayPiece {
  readonly index: number;
  /** Start of the piece, in seconds from the start of the day. */
  readonly from: number;
  readonly to: number;
  /** Expected number of requests. */
  readonly requests: number;
  /** Highest rate within the piece, in requests per second. */
  readonly peak: number;
  /**
   * How fast the load is rising. This is the expected number of requests in the 30 minutes after this time
   * slice starts, minus the number in the 30 minutes before. If the slice is longer than 30 minutes, its
   * length is used instead.
   */
  readonly rise: number;
}

/** A group of pieces with similar load. The result has one row per group. */
export interface DayPart {
  readonly name: string;
  readonly pieces: readonly DayPiece[];
}

const RISE_SECONDS = 1800;

/** Splits a day into equal pieces of about `length` seconds. */
export function piecesOf(schedule: ScheduleSpec, length: number): DayPiece[] {
  const day = new LoadSchedule(schedule);
  const count = Math.max(1, Math.round(day.length / length));
  const innerPeaks = new Float64Array(count);
  for (const [at, rate] of schedule.points) {
    const index = Math.min(count - 1, Math.floor((at * count) / day.length));
    innerPeaks[index] = Math.max(innerPeaks[index], rate);
  }
  const by = (time: number): number => day.at(time).expected;
  const span = Math.max(RISE_SECONDS, day.length / count);
  return Array.from({ length: count }, (_, index) => {
    const from = (index * day.length) / count;
    const to = ((index + 1) * day.length) / count;
    const peak = Math.max(innerPeaks[index], day.at(from).rate, day.at(to).rate);
    const rise = by(from + span) - 2 * by(from) + by(from - span);
    return { index, from, to, requests: by(to) - by(from), peak, rise };
  });
}

export const requestsOf = (pieces: readonly DayPiece[]): number =>
  pieces.reduce((sum, { requests }) => sum + requests, 0);

/**
 * Load levels, busiest first. Each number is the fraction of the day's time slices whose load is at that
 * level or higher.
 */
const LOAD_LEVELS = [
  ["highest load", 0.06],
  ["high load", 0.2],
  ["medium load", 0.5],
  ["low load", 1],
] as const;
/** Maximum fraction of the day's time slices that go into the "steepest rise" group. */
const STEEPEST_FRACTION = 0.06;
/** A rise of at most this many requests is treated as a rounding error. */
const MIN_RISE = 1e-3;

/**
 * Groups the day's time slices into one group for the steepest ramp-up and four groups by load level. Omits
 * empty groups.
 */
export function partsOf(pieces: readonly DayPiece[]): DayPart[] {
  const steepest = [...pieces]
    .sort((a, b) => b.rise - a.rise || a.from - b.from)
    .slice(0, Math.round(STEEPEST_FRACTION * pieces.length))
    .filter(({ rise }) => rise > MIN_RISE);
  const taken = new Set(steepest);
  const byLoad = pieces
    .filter((piece) => !taken.has(piece))
    .sort((a, b) => b.requests - a.requests || a.from - b.from);
  const ends = LOAD_LEVELS.map(([, fraction]) => Math.ceil(fraction * byLoad.length));
  const levels = LOAD_LEVELS.map(([name], i) => ({ name, pieces: byLoad.slice(ends[i - 1] ?? 0, ends[i]) }));
  return [{ name: "steepest rise", pieces: steepest }, ...levels].filter((part) => part.pieces.length > 0);
}

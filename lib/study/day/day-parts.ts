/** Cuts a day into pieces, and groups the pieces by their load. */
import { LoadSchedule } from "../../core/load-schedule.ts";
import type { ScheduleSpec } from "../../core/system.ts";

export interface DayPiece {
  readonly index: number;
  /** Seconds from the start of the day. */
  readonly from: number;
  readonly to: number;
  /** Expected number of requests. */
  readonly requests: number;
  /** Highest rate within the piece, in requests per second. */
  readonly peak: number;
  /** Expected requests in the half hour after the start of the piece, minus those in the half hour before. */
  readonly rise: number;
}

/** Pieces with a similar load. A result reports each part in its own row. */
export interface DayPart {
  readonly name: string;
  readonly pieces: readonly DayPiece[];
}

const RISE_SECONDS = 1800;

/** Cuts a day into equal pieces of about `length` seconds. */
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
    const [from, to] = [(index * day.length) / count, ((index + 1) * day.length) / count];
    const peak = Math.max(innerPeaks[index], day.at(from).rate, day.at(to).rate);
    const rise = by(from + span) - 2 * by(from) + by(from - span);
    return { index, from, to, requests: by(to) - by(from), peak, rise };
  });
}

export const requestsOf = (pieces: readonly DayPiece[]): number =>
  pieces.reduce((sum, { requests }) => sum + requests, 0);

/** Cumulative fractions of the pieces, from the highest load down. */
const LOADS = [
  ["highest load", 0.06],
  ["high load", 0.2],
  ["medium load", 0.5],
  ["low load", 1],
] as const;
const STEEPEST = 0.06;
/** Smaller rises are rounding errors, in requests. */
const LEAST_RISE = 1e-3;

/** Groups the pieces into the steepest rise and four levels of load. Empty parts are left out. */
export function partsOf(pieces: readonly DayPiece[]): DayPart[] {
  const steepest = [...pieces]
    .sort((a, b) => b.rise - a.rise || a.from - b.from)
    .slice(0, Math.round(STEEPEST * pieces.length))
    .filter(({ rise }) => rise > LEAST_RISE);
  const taken = new Set(steepest);
  const byLoad = pieces
    .filter((piece) => !taken.has(piece))
    .sort((a, b) => b.requests - a.requests || a.from - b.from);
  const ends = LOADS.map(([, fraction]) => Math.ceil(fraction * byLoad.length));
  const levels = LOADS.map(([name], i) => ({ name, pieces: byLoad.slice(ends[i - 1] ?? 0, ends[i]) }));
  return [{ name: "steepest rise", pieces: steepest }, ...levels].filter((part) => part.pieces.length > 0);
}

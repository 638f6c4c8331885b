/** Decides which pieces of a day every run simulates, and how the others are sampled. */
import type { LoadSchedule } from "../../core/load-schedule.ts";
import { type DayPart, type DayPiece, requestsOf } from "./day-parts.ts";
import type { Probed } from "./day-probe.ts";

/** What each run simulates. Pieces are given by their indexes. */
export interface DayPlan {
  readonly runs: number;
  /** Pieces that every run simulates. */
  readonly required: readonly number[];
  /** Required pieces that may leave a backlog behind. A run goes on for at least a lead-in after them. */
  readonly stressed: readonly number[];
  /** Groups of similar pieces, each sorted by load. A run samples one piece that it has not simulated from each group. */
  readonly strata: readonly (readonly number[])[];
}

export interface PlanInput extends Pick<Probed, "safeRate" | "lead"> {
  readonly day: LoadSchedule;
  readonly pieces: readonly DayPiece[];
  readonly parts: readonly DayPart[];
  /** Requests that all runs together should simulate. */
  readonly budget: number;
  /** Requests after which a run stops simulating without gaps, unless it is following a backlog. */
  readonly limit: number;
  /** Rate at which demand reaches the capacity of the bottleneck, or null if it is unknown. */
  readonly capacity: number | null;
  readonly isAutoscaled: boolean;
  /** Whether a fault begins or ends during the day. */
  readonly hasEvents: boolean;
  /** Pieces in which an earlier attempt met a backlog. */
  readonly surprises: readonly DayPiece[];
}

export const USUAL_RUNS = 6;
const [LEAST_RUNS, MOST_RUNS] = [4, 10];
/** Requests that all runs together may simulate even at the lowest effort, where accuracy needs them. */
export const LEAST_BUDGET = 3e6;
/** This many requests take a fraction of a second, so they are spent on more runs at any effort. */
const NEGLIGIBLE = 1e5;
/** A day gets fewer than the usual runs if these would simulate more than this many requests. */
const COSTLY = 1.3e7;
const BUSIEST_PIECES = 2;
/** An autoscaled fleet may fall behind if the rate exceeds the mean of the lead-in by this factor. */
const SURGE = 1.3;
/** A day is simulated in full if sampling would simulate this fraction of it anyway. */
const NEARLY_ALL = 0.7;
/** Strata are split beyond the budget until the predicted relative error of a run is below this. */
const TARGET_ERROR = 0.1;
const [MOST_EXTRA_STRATA, MOST_STRATA] = [24, 60];

const clamp = (value: number, least: number, most: number): number => Math.min(most, Math.max(least, value));
const indexesOf = (pieces: Iterable<DayPiece>): number[] => Array.from(pieces, ({ index }) => index);
const highest = (pieces: readonly DayPiece[], by: (piece: DayPiece) => number): DayPiece[] =>
  [...pieces].sort((a, b) => by(b) - by(a) || b.requests - a.requests || a.from - b.from);

export function planDay(input: PlanInput): DayPlan {
  const { day, pieces, parts, budget, limit, lead } = input;
  const full = (least: number): DayPlan => ({
    runs: clamp(Math.floor(budget / day.whole), least, MOST_RUNS),
    required: indexesOf(pieces),
    stressed: [],
    strata: [],
  });
  if (input.hasEvents || (LEAST_RUNS * day.whole <= budget && day.whole <= limit)) return full(LEAST_RUNS);
  const stressed = stressedPieces(input);
  const busiest = [
    ...highest(pieces, ({ peak }) => peak).slice(0, BUSIEST_PIECES),
    highest(pieces, ({ requests }) => requests)[0],
  ];
  const required = new Set([pieces[0], ...stressed, ...busiest]);
  const requiredCost = requestsOf([...required]);
  const windowCost = (day.whole / day.length) * (pieces[0].to + lead);
  const windows = Math.floor((budget / USUAL_RUNS - requiredCost) / windowCost);
  const groups = parts.map((part) => part.pieces.filter((piece) => !required.has(piece)));
  const strata = stratify(groups, difficultyOf(input, required), Math.min(windows, MOST_STRATA));
  const cost = requiredCost + strata.length * windowCost;
  const runsFor = (requests: number): number =>
    clamp(Math.floor(Math.max(budget, COSTLY) / requests), LEAST_RUNS, USUAL_RUNS);
  if (cost >= NEARLY_ALL * day.whole && day.whole <= limit) return full(runsFor(day.whole));
  return {
    runs: clamp(Math.floor(Math.max(budget, NEGLIGIBLE) / cost), runsFor(cost), MOST_RUNS),
    required: indexesOf(required).sort((a, b) => a - b),
    stressed: indexesOf(stressed),
    // The required pieces are sampled only by a run that had to stop before it reached them all.
    strata: [...strata, highest([...required], ({ peak }) => -peak)].map(indexesOf),
  };
}

/** Ratio of a piece's highest rate to the mean rate of its lead-in. */
function surgeOf({ day, lead }: PlanInput, { from, peak }: DayPiece): number {
  const requests = day.at(from).expected - day.at(from - lead).expected;
  return (peak * lead) / Math.max(1, requests);
}

/** Returns the pieces in which a backlog may build up. */
function stressedPieces(input: PlanInput): DayPiece[] {
  const { pieces, safeRate, isAutoscaled, surprises, budget } = input;
  const surges = pieces.map((piece) => (isAutoscaled ? surgeOf(input, piece) : 0));
  const resembles = (piece: DayPiece, other: DayPiece): boolean =>
    piece.peak >= 0.95 * other.peak && surges[piece.index] >= surges[other.index];
  const found = new Set(
    pieces.filter((piece) => piece.peak > safeRate || surprises.some((other) => resembles(piece, other))),
  );
  let left = Math.max(budget, LEAST_BUDGET) / USUAL_RUNS;
  for (const piece of highest(pieces, ({ index }) => surges[index])) {
    if (surges[piece.index] < SURGE || left <= 0) break;
    found.add(piece);
    left -= piece.requests + piece.peak * input.lead;
  }
  return [...found];
}

/**
 * Returns a rough guess of the time that a piece's requests spend in the system. It treats the system as an M/M/1 queue
 * whose busiest sampled piece has a utilization of 90%. A bad guess widens the intervals, but does not bias them.
 */
function difficultyOf(input: PlanInput, required: ReadonlySet<DayPiece>): (piece: DayPiece) => number {
  const { pieces, capacity, isAutoscaled } = input;
  const peaks = pieces.filter((piece) => !required.has(piece)).map(({ peak }) => peak);
  const top = Math.min(capacity ?? Number.POSITIVE_INFINITY, Math.max(Number.MIN_VALUE, ...peaks));
  const guesses = pieces.map((piece) => {
    const load = Math.max(piece.peak / top, isAutoscaled ? surgeOf(input, piece) / SURGE : 0);
    return piece.requests / (1 - 0.9 * Math.min(1, load));
  });
  return ({ index }) => guesses[index];
}

/** Variance of the total of `values`, estimated from one random value. */
function samplingVariance(values: readonly number[]): number {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  return values.length * values.reduce((sum, value) => sum + (value - mean) ** 2, 0);
}

/** Splits the group with the largest sampling variance at its mean, until there are enough groups. */
function stratify(
  groups: readonly (readonly DayPiece[])[],
  difficulty: (piece: DayPiece) => number,
  affordable: number,
): DayPiece[][] {
  const strata = groups
    .filter((group) => group.length > 0)
    .map((group) => highest(group, (piece) => -difficulty(piece)));
  const total = strata.flat().reduce((sum, piece) => sum + difficulty(piece), 0);
  while (strata.length > 0 && strata.length < Math.max(affordable, MOST_EXTRA_STRATA)) {
    const variances = strata.map((stratum) => samplingVariance(stratum.map(difficulty)));
    const error = Math.sqrt(variances.reduce((sum, variance) => sum + variance, 0));
    if (error <= TARGET_ERROR * total && strata.length >= affordable) break;
    // Once the load explains little, the largest stratum has the most sampling noise.
    const isFlat = error <= 0.1 * TARGET_ERROR * total;
    const sizes = isFlat ? strata.map((stratum) => requestsOf(stratum) * (stratum.length - 1)) : variances;
    const at = sizes.indexOf(Math.max(...sizes));
    const stratum = strata[at];
    if (stratum.length < 2) break;
    const mean = stratum.reduce((sum, piece) => sum + difficulty(piece), 0) / stratum.length;
    const cut = isFlat ? stratum.length >> 1 : stratum.findIndex((piece) => difficulty(piece) > mean);
    strata.splice(at, 1, stratum.slice(0, cut), stratum.slice(cut));
  }
  return strata;
}

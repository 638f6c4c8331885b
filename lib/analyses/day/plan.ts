/** Decides which pieces (time slices) of a day every run must simulate, and how to sample the rest. */
import type { LoadSchedule } from "../../core/spec/load-schedule.ts";
import { type DayPart, type DayPiece, requestsOf } from "./parts.ts";
import type { Probed } from "./probe.ts";

/** The sampling plan that all runs follow. A piece is a time slice of the day, identified by its index. */
export interface DayPlan {
  readonly runs: number;
  /** Pieces that every run simulates. */
  readonly required: readonly number[];
  /**
   * Indexes of the time slices in which a backlog may build up. Every run simulates these slices, and
   * continues for at least one warm-up period after each of them.
   */
  readonly stressed: readonly number[];
  /**
   * Groups of similar time slices, sorted by load. From each group, a run samples one slice that the run has
   * not already simulated.
   */
  readonly strata: readonly (readonly number[])[];
}

export interface PlanInput extends Pick<Probed, "safeRate" | "lead"> {
  readonly day: LoadSchedule;
  readonly pieces: readonly DayPiece[];
  readonly parts: readonly DayPart[];
  /** Target number of simulated requests, summed over all runs. */
  readonly budget: number;
  /**
   * Maximum number of requests that a run may simulate in continuous stretches of the day. Requests that
   * arrive during a backlog do not count.
   */
  readonly limit: number;
  /** Arrival rate that saturates the bottleneck, in requests per second. Null if unknown. */
  readonly capacity: number | null;
  readonly isAutoscaled: boolean;
  /** Whether a fault begins or ends during the day. */
  readonly hasEvents: boolean;
  /** Pieces (time slices) in which an earlier attempt at simulating the day found an unexpected backlog. */
  readonly surprises: readonly DayPiece[];
}

export const DEFAULT_RUNS = 6;
const MIN_RUNS = 4;
const MAX_RUNS = 10;
/**
 * Lower bound on the simulation budget for the time slices that an accurate result requires. The budget is a
 * number of requests, summed over all runs. The `effort` option cannot reduce the budget below this bound.
 */
export const MIN_BUDGET = 3e6;
/**
 * A number of requests that takes under a second to simulate. Extra runs are added up to this total, even if
 * the `effort` option is very low.
 */
const NEGLIGIBLE_REQUESTS = 1e5;
/** The number of runs is reduced if the default number would simulate more than this many requests. */
const COSTLY_REQUESTS = 1.3e7;
const BUSIEST_PIECES = 2;
/** Autoscaling may fall behind when a piece's peak rate is this many times the mean rate just before it. */
const SURGE_FACTOR = 1.3;
/**
 * If sampling would cover at least this fraction of the day's requests, the whole day is simulated instead.
 */
const FULL_DAY_THRESHOLD = 0.7;
/**
 * Target relative sampling error of one run. The groups of time slices to sample from (strata) are split
 * until this target is met, even if the plan then simulates more than the target number of requests.
 */
const TARGET_ERROR = 0.1;
const MAX_STRATA_OVER_BUDGET = 24;
const MAX_STRATA = 60;

const clamp = (value: number, least: number, most: number): number => Math.min(most, Math.max(least, value));
const indexesOf = (pieces: Iterable<DayPiece>): number[] => Array.from(pieces, ({ index }) => index);
const sortDescending = (pieces: readonly DayPiece[], by: (piece: DayPiece) => number): DayPiece[] =>
  [...pieces].sort((a, b) => by(b) - by(a) || b.requests - a.requests || a.from - b.from);

export function planDay(input: PlanInput): DayPlan {
  const { day, pieces, parts, budget, limit, lead } = input;
  const full = (least: number): DayPlan => ({
    runs: clamp(Math.floor(budget / day.whole), least, MAX_RUNS),
    required: indexesOf(pieces),
    stressed: [],
    strata: [],
  });
  if (input.hasEvents || (MIN_RUNS * day.whole <= budget && day.whole <= limit)) return full(MIN_RUNS);
  const stressed = stressedPieces(input);
  const busiest = [
    ...sortDescending(pieces, ({ peak }) => peak).slice(0, BUSIEST_PIECES),
    sortDescending(pieces, ({ requests }) => requests)[0],
  ];
  const required = new Set([pieces[0], ...stressed, ...busiest]);
  const requiredCost = requestsOf([...required]);
  const windowCost = (day.whole / day.length) * (pieces[0].to + lead);
  const windows = Math.floor((budget / DEFAULT_RUNS - requiredCost) / windowCost);
  const groups = parts.map((part) => part.pieces.filter((piece) => !required.has(piece)));
  const strata = stratify(groups, difficultyOf(input, required), Math.min(windows, MAX_STRATA));
  const cost = requiredCost + strata.length * windowCost;
  const runsFor = (requests: number): number =>
    clamp(Math.floor(Math.max(budget, COSTLY_REQUESTS) / requests), MIN_RUNS, DEFAULT_RUNS);
  if (cost >= FULL_DAY_THRESHOLD * day.whole && day.whole <= limit) return full(runsFor(day.whole));
  return {
    runs: clamp(Math.floor(Math.max(budget, NEGLIGIBLE_REQUESTS) / cost), runsFor(cost), MAX_RUNS),
    required: indexesOf(required).sort((a, b) => a - b),
    stressed: indexesOf(stressed),
    // Add the time slices that every run must simulate as a final sampling group. A run samples from this
    // group only if the run stopped early and so did not simulate all of those slices.
    strata: [...strata, sortDescending([...required], ({ peak }) => -peak)].map(indexesOf),
  };
}

/** Returns the ratio of a piece's peak rate to the mean rate during the warm-up before it. */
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
  let left = Math.max(budget, MIN_BUDGET) / DEFAULT_RUNS;
  for (const piece of sortDescending(pieces, ({ index }) => surges[index])) {
    if (surges[piece.index] < SURGE_FACTOR || left <= 0) break;
    found.add(piece);
    left -= piece.requests + piece.peak * input.lead;
  }
  return [...found];
}

/**
 * Returns a function that roughly estimates the total time that the requests of a time slice spend in the
 * system. The function models the system as an M/M/1 queue that reaches 90% utilization in the busiest
 * sampled slice. The estimate is used only to group slices for sampling, so a poor estimate widens the
 * confidence intervals but does not bias the results.
 */
function difficultyOf(input: PlanInput, required: ReadonlySet<DayPiece>): (piece: DayPiece) => number {
  const { pieces, capacity, isAutoscaled } = input;
  const peaks = pieces.filter((piece) => !required.has(piece)).map(({ peak }) => peak);
  const top = Math.min(capacity ?? Number.POSITIVE_INFINITY, Math.max(Number.MIN_VALUE, ...peaks));
  const guesses = pieces.map((piece) => {
    const load = Math.max(piece.peak / top, isAutoscaled ? surgeOf(input, piece) / SURGE_FACTOR : 0);
    return piece.requests / (1 - 0.9 * Math.min(1, load));
  });
  return ({ index }) => guesses[index];
}

/** Returns the variance of estimating the sum of `values` from a single randomly chosen value. */
function samplingVariance(values: readonly number[]): number {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  return values.length * values.reduce((sum, value) => sum + (value - mean) ** 2, 0);
}

/** Builds the strata by repeatedly splitting the group with the largest sampling variance at its mean. */
function stratify(
  groups: readonly (readonly DayPiece[])[],
  difficulty: (piece: DayPiece) => number,
  affordable: number,
): DayPiece[][] {
  const strata = groups
    .filter((group) => group.length > 0)
    .map((group) => sortDescending(group, (piece) => -difficulty(piece)));
  const total = strata.flat().reduce((sum, piece) => sum + difficulty(piece), 0);
  while (strata.length > 0 && strata.length < Math.max(affordable, MAX_STRATA_OVER_BUDGET)) {
    const variances = strata.map((stratum) => samplingVariance(stratum.map(difficulty)));
    const error = Math.sqrt(variances.reduce((sum, variance) => sum + variance, 0));
    if (error <= TARGET_ERROR * total && strata.length >= affordable) break;
    // Once the load is nearly uniform within each group of time slices, split the largest group in half,
    // because that group then contributes the most sampling noise.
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

/** Solves two models for the values at which the better one changes, and matches them with the simulation. */
import type { Axis } from "../where-it-holds/axis.ts";
import { type Sample, searchLine } from "../where-it-holds/line-search.ts";
import type { Duel, Winner } from "./duel.ts";

/** A change of the better side between two values of the parameter. */
export interface Change {
  readonly low: number;
  readonly high: number;
  /** The side that is better above the change. */
  readonly above: 0 | 1;
}

/** A crossing of the models, and the two values at which the simulation checks it. */
export interface Solved extends Change {
  readonly value: number;
}

/**
 * How the simulation relates to a crossing.
 *
 * - `confirmed`: on both sides of it, the simulation has the winner that the models predict.
 * - `contradicted`: on at least one side, the simulation has the other winner.
 * - `undecided`: on at least one side, the simulation shows no clear difference.
 * - `unpredicted`: only the simulation has this crossing.
 */
export type Confirmation = "confirmed" | "contradicted" | "undecided" | "unpredicted";

export interface Matched {
  readonly status: Confirmation;
  readonly above: 0 | 1;
  readonly predicted: number | null;
  /** The nearest simulated values with opposite winners, or null if the simulation has no such crossing. */
  readonly simulated: { readonly low: number; readonly high: number } | null;
}

/** Relative difference below which two predictions count as equal. */
const TIE = 1e-9;

/** Returns the side with the better prediction. Two unstable models are tied. */
export function predictedWinner([a, b]: readonly (number | null)[], isHigherBetter: boolean): Winner {
  if (a === null || b === null || a === b || Math.abs(a - b) < TIE * Math.min(Math.abs(a), Math.abs(b)))
    return null;
  return a < b === isHigherBetter ? 1 : 0;
}

/** Lists the changes of the winner, skipping values at which neither side wins. */
export function changesIn(samples: readonly Sample<Winner>[]): Change[] {
  const decided = samples.filter(([, winner]) => winner !== null);
  return decided.flatMap(([high, above], i) =>
    i === 0 || above === null || above === decided[i - 1][1] ? [] : [{ low: decided[i - 1][0], high, above }],
  );
}

/**
 * Finds every crossing of the models that the grid of `fine` separates, by bisection.
 * @param margin relative distance from a crossing at which the simulation checks it
 */
export async function solveModels(
  fine: Axis,
  winnerAt: (value: number) => Winner,
  margin: number,
): Promise<{ readonly solved: Solved[]; readonly samples: Sample<Winner>[] }> {
  const evaluate = async (value: number): Promise<Winner> => winnerAt(value);
  const samples = await searchLine(fine, fine.grid, evaluate, (low, high) => low !== high);
  const changes = changesIn(samples);
  const values = changes.map(({ low, high }) => (low + high) / 2);
  const solved = changes.map(({ low, high, above }, i): Solved => {
    const value = values[i];
    // Move closer if the margin reaches past another crossing, or to where both models are unstable.
    const flank = (sign: number, closest: number, wanted: Winner): number => {
      for (let distance = margin; distance > margin / 64; distance /= 2) {
        const at = fine.nearest(Number((value + sign * distance * Math.abs(value)).toPrecision(4)));
        const isBeforeNext = sign * (at - (values[i + sign] ?? sign * Number.MAX_VALUE)) < 0;
        if (sign * (at - value) > 0 && isBeforeNext && winnerAt(at) === wanted) return at;
      }
      return closest;
    };
    // For an integer parameter, report the first value at which the new winner is better.
    const isStep = high - low > 1e-3 * Math.abs(value) && fine.between(low, high) === null;
    return {
      value: isStep ? high : value,
      low: flank(-1, low, above === 0 ? 1 : 0),
      high: flank(1, high, above),
      above,
    };
  });
  return { solved, samples };
}

/** Pairs each crossing of the models with the nearest simulated one in the same direction. */
export function matchCrossings(solved: readonly Solved[], duels: readonly Sample<Duel>[]): Matched[] {
  const winners = new Map(duels.map(([value, { winner }]) => [value, winner]));
  const left = new Set(changesIn([...winners]));
  const statusOf = ({ low, high, above }: Solved): Confirmation => {
    const below = winners.get(low) ?? null;
    const beyond = winners.get(high) ?? null;
    if (below === above || (beyond !== null && beyond !== above)) return "contradicted";
    return below === null || beyond === null ? "undecided" : "confirmed";
  };
  const distance = ({ value }: Solved, { low, high }: Change): number =>
    Math.max(0, low - value, value - high);
  const pairs = solved
    .flatMap((one) => [...left].filter(({ above }) => above === one.above).map((change) => ({ one, change })))
    .sort((a, b) => distance(a.one, a.change) - distance(b.one, b.change));
  const found = new Map<Solved, Change>();
  for (const { one, change } of pairs) if (!found.has(one) && left.delete(change)) found.set(one, change);
  const bracket = (change: Change | undefined): Matched["simulated"] =>
    change === undefined ? null : { low: change.low, high: change.high };
  const position = ({ predicted, simulated }: Matched): number => predicted ?? simulated?.low ?? 0;
  return [
    ...solved.map((one): Matched => {
      const { above, value } = one;
      return { status: statusOf(one), above, predicted: value, simulated: bracket(found.get(one)) };
    }),
    ...[...left].map(
      (change): Matched => ({
        status: "unpredicted",
        above: change.above,
        predicted: null,
        simulated: bracket(change),
      }),
    ),
  ].sort((a, b) => position(a) - position(b));
}

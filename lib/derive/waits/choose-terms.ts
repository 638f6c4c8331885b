/** Chooses the terms of a wait. Those of queueing theory are tried as they stand, before any gets a fitted factor. */
import { average } from "../../core/math/sum.ts";
import { SubsetFits, subsets } from "../algebra/least-squares.ts";

export interface Candidate {
  /** Its value at each sample. */
  readonly values: readonly number[];
  /** Candidates for the same wait are alternatives, of which at most one is chosen. */
  readonly wait: string;
  /** The reduction of the relative error that justifies it. */
  readonly price: number;
}

export interface Sample {
  /** The measured latency, and the part of it that the terms are to explain. */
  readonly latency: number;
  readonly wait: number;
  /** The factor on the sample's relative error. */
  readonly weight: number;
}

export interface Choice {
  /** The index of each chosen term, with its factor. A factor of 1 was not fitted. */
  readonly terms: readonly { readonly index: number; readonly factor: number }[];
  /** The root mean square of the relative errors. */
  readonly error: number;
}

/** A fitted factor must reduce the root mean square of the relative errors by this much. */
export const FACTOR_PRICE = 0.008;
/** Plain terms with this error need no fit. */
export const PLAIN_ERROR = 0.025;
/** A factor outside of this range would make its term stand for something else. */
const FACTORS = [0.1, 6];
/** Number of sets of each size that are extended by another term. */
const KEPT = 12;

type Scored = Choice & { readonly score: number };

/**
 * @param most the most terms to choose
 * @param plainError the error up to which plain terms need no fit
 * @param factorPrice the reduction of the error that justifies a fitted factor
 */
export function chooseTerms(
  candidates: readonly Candidate[],
  samples: readonly Sample[],
  most: number,
  plainError = PLAIN_ERROR,
  factorPrice = FACTOR_PRICE,
): Choice {
  const fits = new SubsetFits(
    candidates.map(({ values }) => values),
    samples.map(({ wait }) => wait),
    samples.map(({ latency, weight }) => weight / latency),
  );
  const total = samples.reduce((all, { weight }) => all + weight ** 2, 0) || 1;
  const scored = (plain: readonly number[], free: readonly number[]): Scored[] => {
    const fit = fits.fit(free, plain);
    if (fit === null || fit.factors.some((factor) => !(factor >= FACTORS[0] && factor <= FACTORS[1])))
      return [];
    const terms = [
      ...plain.map((index) => ({ index, factor: 1 })),
      ...free.map((index, i) => ({ index, factor: Number(fit.factors[i].toPrecision(2)) })),
    ].sort((a, b) => a.index - b.index);
    const error = Math.sqrt(fit.error / total);
    const price = terms.reduce((all, { index }) => all + candidates[index].price, factorPrice * free.length);
    return [{ terms, error, score: error + price }];
  };
  const search = (mayFit: boolean): Scored => {
    let best = scored([], [])[0];
    let kept: number[][] = [[]];
    for (let size = 1; size <= Math.min(most, samples.length / 4); size++) {
      const extended = kept.flatMap((set) =>
        [...candidates.keys()].flatMap((i) =>
          set.some((j) => candidates[j].wait === candidates[i].wait)
            ? []
            : [[...set, i].sort((a, b) => a - b)],
        ),
      );
      const sets = [...new Map(extended.map((set) => [set.join(), set])).values()];
      const frees = Array.from({ length: mayFit ? size + 1 : 1 }, (_, count) => subsets(size, count)).flat();
      const tried = sets.flatMap((set) =>
        frees
          .flatMap((free) =>
            scored(
              set.filter((_, i) => !free.includes(i)),
              free.map((i) => set[i]),
            ),
          )
          .sort((a, b) => a.score - b.score)
          .slice(0, 1),
      );
      tried.sort((a, b) => a.score - b.score);
      if (tried[0]?.score < best.score) best = tried[0];
      kept = tried
        .slice(0, size === 1 ? undefined : KEPT)
        .map(({ terms }) => terms.map(({ index }) => index));
    }
    return best;
  };
  const plain = search(false);
  return plain.error <= plainError ? plain : search(true);
}

/** A point whose samples are off by this fraction on average gets that factor on their weights. */
const MISSED = 0.06;
const EMPHASIS = 4;

/**
 * Chooses terms that miss no swept point by much. Among many idle points, one busy point hardly shows in the mean error.
 *
 * @param samples each with the point near which it was taken
 * @param thrift the factor on the price of a fit, and on the error up to which none is tried
 */
export function chooseForEachPoint(
  candidates: readonly Candidate[],
  samples: readonly (Sample & { readonly swept: object })[],
  most: number,
  thrift = 1,
): Choice {
  const choose = (own: readonly Sample[]): Choice =>
    chooseTerms(candidates, own, most, thrift * PLAIN_ERROR, thrift * FACTOR_PRICE);
  const points = [...Map.groupBy([...samples.keys()], (i) => samples[i].swept).values()];
  const missesOf = ({ terms }: Choice): number[] => {
    const errors = samples.map(
      ({ wait, latency }, i) =>
        terms.reduce((rest, { index, factor }) => rest - factor * candidates[index].values[i], wait) /
        latency,
    );
    return points.map((own) => Math.abs(average(own.map((i) => errors[i]))));
  };
  const first = choose(samples);
  const misses = missesOf(first);
  const missed = points.flatMap((own, i) => (misses[i] > MISSED ? own : []));
  if (missed.length === 0) return first;
  const stressed = samples.map((one, i) =>
    missed.includes(i) ? { ...one, weight: EMPHASIS * one.weight } : one,
  );
  const second = choose(stressed);
  return Math.max(...missesOf(second)) < Math.max(...misses) ? second : first;
}

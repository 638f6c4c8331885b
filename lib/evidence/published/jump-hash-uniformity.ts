/**
 * Checks how evenly ring hashing and jump consistent hash spread keys over buckets, against the standard
 * errors and intervals that Lamping and Veach published.
 */
import { models } from "../../models/index.ts";
import { placements } from "../../protocols/sharding/placements.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

/** Number of buckets in the paper's figure, inferred from its standard errors. */
const BUCKETS = 1000;
/**
 * Number of random rings to sample, keyed by the number of ring points (virtual nodes) per bucket. Rings with
 * fewer points vary more.
 */
const RINGS = new Map([
  [1, 600],
  [10, 200],
  [100, 80],
  [1000, 60],
]);
const ROUNDING_NOTE = "the published value is rounded to two decimals";
const JUMP_NOTE =
  "the paper does not state the number of buckets. The exact 31-bit Markov chain matches the published standard error at about 40 buckets. The paper's ring results suggest 1000 buckets, for which the chain gives a standard error 32 times as large. Both errors are far too small to observe with any number of keys";

/** Returns the coefficient of variation of fractions that sum to 1. */
function relativeSpread(shares: readonly number[]): number {
  const squares = shares.reduce((sum, share) => sum + (share * shares.length - 1) ** 2, 0);
  return Math.sqrt(squares / (shares.length - 1));
}

/**
 * Returns each bucket's exact fraction of the keys under jump consistent hash, assuming independent 31-bit
 * random integers.
 *
 * A key in bucket b jumps to j or beyond if x <= (b + 1)·steps/j, where x is uniform on 1 … steps.
 */
export function jumpShares(buckets: number, steps = 2 ** 31): number[] {
  const beyond = (b: number, j: number): number => Math.floor(((b + 1) * steps) / j) / steps;
  const visits = new Array<number>(buckets).fill(0);
  visits[0] = 1;
  for (let j = 1; j < buckets; j++)
    for (let b = 0; b < j; b++)
      visits[j] += visits[b] * ((j === b + 1 ? 1 : beyond(b, j)) - beyond(b, j + 1));
  return visits.map((visit, b) => visit * (b === buckets - 1 ? 1 : beyond(b, buckets)));
}

export const jumpHashUniformity: Reproduction = {
  table: "jump_hash_uniformity",
  tried:
    "ring hashing is checked with the model and by sampling random rings of 1000 buckets; jump hash is checked with its exact 31-bit Markov chain",
  async run({ seed, effort, signal, progress }) {
    const cases = new Cases(this.table);
    const deviation = cases.tolerance("sd 1%");
    const interval = cases.tolerance("CI 2%");
    // The smallest values are printed with one or two digits, so their rounding error exceeds 2%.
    const printed = (tolerance: { readonly relative?: number }) => ({ ...tolerance, absolute: 0.005 });
    for (const [i, row] of cases.table.rows.entries()) {
      const points = Number(row.points_per_bucket);
      const name = points > 0 ? `ring, ${points} points a bucket` : "jump";
      const published = Number(row.standard_error);
      const low = Number(row.ci99_low);
      const high = Number(row.ci99_high);
      if (points === 0) {
        const shares = jumpShares(BUCKETS);
        const ours = relativeSpread(shares);
        cases.formula(name, "standard error of a share, exact chain", published, ours, deviation, JUMP_NOTE);
        // The paper's interval is a normal interval around 1, printed to eight decimals.
        cases.formula(
          name,
          "99 % interval of a share, low end",
          low,
          1 - 2.5758 * ours,
          {
            absolute: 0.5e-8,
          },
          JUMP_NOTE,
        );
        cases.formula(
          name,
          "99 % interval of a share, high end",
          high,
          1 + 2.5758 * ours,
          {
            absolute: 0.5e-8,
          },
          JUMP_NOTE,
        );
        continue;
      }
      const model = (probability: number) => models.keyShares({ nodes: BUCKETS, points, probability });
      cases.formula(
        name,
        "standard error of a share, formula",
        published,
        model(0.5).loadDeviation,
        deviation,
      );
      const ends = printed(interval as { readonly relative?: number });
      cases.formula(
        name,
        "0.5 % quantile of a share, formula",
        low,
        model(0.005).quantileOverMean,
        ends,
        ROUNDING_NOTE,
      );
      cases.formula(
        name,
        "99.5 % quantile of a share, formula",
        high,
        model(0.995).quantileOverMean,
        ends,
        ROUNDING_NOTE,
      );
      const spreads: number[] = [];
      for (let r = 0; r < (RINGS.get(points) ?? 20) * effort; r++) {
        const nodes = Array.from({ length: BUCKETS }, (_, node) => node);
        spreads.push(
          relativeSpread(placements.ring({ nodes, points, seed: (seed * 1009 + r) >>> 0 }).shares()),
        );
        if (r % 10 === 0) await yieldOrAbort(signal);
      }
      const drawn = replicationInterval(spreads);
      cases.simulated(name, "standard error of a share, drawn rings", published, drawn, deviation);
      progress((i + 1) / cases.table.rows.length);
    }
    return cases.list;
  },
};

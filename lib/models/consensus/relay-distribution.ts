/**
 * Computes the time until relays have forwarded the replies of enough followers. Used by the `relay` model.
 */

import type { Distribution } from "../../core/distributions.ts";
import { bisect } from "../../core/math/bisect.ts";
import { incompleteBeta, normalCdf } from "../../core/math/special.ts";
import { integratePieces } from "./quorums/gauss-legendre.ts";

/** Quantiles of the relay's own round trip, used as integration breakpoints. */
const LEVELS = [0.001, 0.02, 0.15, 0.5, 0.85, 0.98, 0.999];
/**
 * If there are more than this many relay groups of each size, the number of groups that have replied is
 * approximated by a normal distribution.
 */
const NORMAL_THRESHOLD = 64;

/**
 * Returns the probability that a relay group of g nodes has not replied by time t. The group's reply takes
 * one round trip between the leader and the relay, plus the slowest of the relay's round trips to the other g
 * − 1 members.
 */
function groupLate(trip: Distribution, g: number, t: number): number {
  if (g === 1) return trip.survival(t);
  const cuts = [...LEVELS, trip.cdf(t - trip.minimum), trip.cdf(t - trip.maximum)];
  const late = (u: number): number => {
    const rest = t - trip.quantile(u);
    // Compute 1 − F^{g−1} from the survival function, to keep small probabilities accurate.
    return rest < 0 ? 1 : -Math.expm1((g - 1) * Math.log1p(-trip.survival(rest)));
  };
  return Math.max(0, Math.min(1, integratePieces(late, 0, 1, cuts, 8)));
}

/**
 * Returns the probability that at most k of n groups have replied, if each is late with probability `late`.
 */
function atMost(n: number, k: number, late: number): number {
  if (k < 0) return 0;
  return k >= n ? 1 : incompleteBeta(n - k, k + 1, late);
}

/**
 * A set of relay groups of equal size. Holds the number of groups, their size, and the probability that a
 * given group has not replied yet.
 */
interface Groups {
  readonly count: number;
  readonly size: number;
  readonly late: number;
}

/** Returns the probability that the groups that have replied hold fewer than `needed` followers. */
function stillShort(one: Groups, other: Groups, needed: number): number {
  const [few, many] = one.count <= other.count ? [one, other] : [other, one];
  if (needed === few.count * few.size + many.count * many.size)
    return -Math.expm1(few.count * Math.log1p(-few.late) + many.count * Math.log1p(-many.late));
  if (few.count > NORMAL_THRESHOLD) return nearlyNormal(few, many, needed);
  let short = 0;
  for (let i = 0; i <= few.count; i++) {
    const exactly = atMost(few.count, i, few.late) - atMost(few.count, i - 1, few.late);
    short += exactly * atMost(many.count, Math.ceil((needed - i * few.size) / many.size) - 1, many.late);
  }
  return Math.min(1, short);
}

function nearlyNormal(few: Groups, many: Groups, needed: number): number {
  const mean = few.count * few.size * (1 - few.late) + many.count * many.size * (1 - many.late);
  const spread = ({ count, size, late }: Groups): number => count * size ** 2 * late * (1 - late);
  const variance = spread(few) + spread(many);
  return variance === 0 ? Number(mean < needed) : normalCdf((needed - 0.5 - mean) / Math.sqrt(variance));
}

/**
 * Returns the mean time until relays have replied for enough followers.
 *
 * @param trip round-trip time between two nodes
 * @param followers number of followers, split into `groups` as evenly as possible
 * @param needed number of followers that must have replied
 */
export function relayedMean(trip: Distribution, followers: number, groups: number, needed: number): number {
  const size = Math.floor(followers / groups);
  const more = followers - size * groups;
  // A group of one replies after one round trip. Larger groups take two.
  const first = size === 1 && groups - more > 0 ? 1 : 2;
  const last = size === 1 && more === 0 ? 1 : 2;
  if (trip.variance === 0) return (first === 1 && groups - more >= needed ? 1 : last) * trip.mean;
  const late = (t: number): number =>
    stillShort(
      { count: more, size: size + 1, late: more === 0 ? 0 : groupLate(trip, size + 1, t) },
      { count: groups - more, size, late: groupLate(trip, size, t) },
      needed,
    );
  /**
   * Returns the time at which the probability of still lacking enough replies (`late`) falls to `level`. With
   * many groups, this probability drops steeply, so the integration needs breakpoints at such times.
   */
  const fallsTo = (level: number): number => {
    let low = 0;
    let high = 2 * trip.mean;
    while (late(high) > level) {
      low = high;
      high = 2 * high;
    }
    return bisect(low, high, (time) => late(time) > level, { steps: 40 }).high;
  };
  const cuts = [trip.minimum + trip.maximum, ...[0.999, 0.5, 0.001].map(fallsTo)];
  let at = first * trip.minimum;
  let mean = at;
  const end = last * trip.maximum;
  let step = trip.quantile(0.9) - trip.minimum;
  for (let i = 0; i < 400 && at < end; i++) {
    const next = Math.min(end, at + step);
    const piece = integratePieces(late, at, next, cuts, 16);
    mean += piece;
    at = next;
    if (i >= 4) step *= 1.5;
    if (piece <= 1e-11 * mean) break;
  }
  return mean;
}

/**
 * Validation failures of optimistic transactions under skewed key popularity.
 *
 * A commit to a key invalidates every transaction that has already read it. The next commit must come from a
 * transaction that reads the key afterward, and so is at least a time V later. Commits to one key therefore
 * behave like a counter with dead time V (Feller, "On probability problems in the theory of counters",
 * Courant Anniversary Volume, 1948). At c commits per second, an access is still valid after V with
 * probability 1 − cV. Writes that are not validated have no dead time, so the probability is then e^(−cV).
 */
import { harmonicNumber } from "../../core/math/harmonic.ts";

/**
 * Relative size of the key groups that speed up sums over Zipf-distributed keys. Keys of similar popularity
 * are grouped, and the group that starts at rank r has about r·GROUP_WIDTH keys. The relative error of the
 * sum is below 1e-5.
 */
const GROUP_WIDTH = 0.01;

/**
 * A key popularity distribution. If `exponent` is positive, the distribution is Zipf over `keys` keys.
 * Otherwise, `keys` is the effective number of keys, 1/Σp², where p is each key's access probability. In that
 * case, one key may be hotter than the rest.
 */
export interface Popularity {
  readonly keys: number;
  readonly hottestShare: number;
  readonly exponent: number;
}

/** Returns the fraction of accesses that go to the hottest key. */
const shareOfHottest = ({ keys, hottestShare, exponent }: Popularity): number =>
  exponent > 0 ? 1 / harmonicNumber(Math.floor(keys), exponent) : Math.max(1 / keys, hottestShare);

/**
 * Returns the fraction of transactions that access the hottest key. If all keys are equally popular, this is
 * exactly the transaction size divided by the number of keys.
 */
export function hottestOf(size: number, popularity: Popularity): number {
  const hottest = shareOfHottest(popularity);
  const isLikeOthers = popularity.exponent === 0 && hottest === 1 / popularity.keys;
  return isLikeOthers ? Math.min(1, size * hottest) : 1 - (1 - hottest) ** size;
}

/**
 * Yields all keys but the hottest, in groups of equal popularity, as [number of keys, access probability of
 * each].
 */
function* otherKeys(popularity: Popularity): Generator<readonly [count: number, share: number]> {
  const { exponent } = popularity;
  const hottest = shareOfHottest(popularity);
  if (exponent === 0) {
    // Choose the popularity of the other keys so that the sum of squared access probabilities, over all keys,
    // equals 1/keys.
    const each = Math.max(0, 1 / popularity.keys - hottest ** 2) / (1 - hottest);
    if (each > 0) yield [(1 - hottest) / each, each];
    return;
  }
  const keys = Math.floor(popularity.keys);
  for (let first = 2; first <= keys;) {
    const count = Math.min(keys + 1 - first, Math.max(1, Math.floor(GROUP_WIDTH * first)));
    yield [count, hottest * (first + (count - 1) / 2) ** -exponent];
    first += count;
  }
}

/**
 * Returns the mean number of attempts for a transaction that accesses `size` distinct keys, or Infinity if
 * the hottest key cannot sustain the write rate.
 *
 * @param commits mean number of commits during the time between an access and its validation, multiplied by
 *   the fraction of accesses that are writes
 * @param validatedFraction fraction of accesses that are validated
 * @param validatesWrites whether writes are validated
 */
export function meanAttempts(
  commits: number,
  size: number,
  validatedFraction: number,
  validatesWrites: boolean,
  popularity: Popularity,
): number {
  const tries = (conflicts: number): number => {
    if (validatedFraction === 0) return 1;
    if (!validatesWrites) return 1 + validatedFraction * Math.expm1(conflicts);
    return conflicts < 1 ? 1 + (validatedFraction * conflicts) / (1 - conflicts) : Number.POSITIVE_INFINITY;
  };
  const hottest = shareOfHottest(popularity);
  const hottestProbability = hottestOf(size, popularity);
  const atHottest = tries(commits * hottestProbability);
  if (hottest === 1) return atHottest;
  let atOthers = 0;
  let rest = 0;
  for (const [count, share] of otherKeys(popularity)) {
    // Estimate the probability that a transaction accesses this key. For large transactions, the estimate
    // could exceed the probability for the hottest key, so cap the estimate at that value.
    const probability = Math.min(hottestProbability, ((size - hottestProbability) * share) / (1 - hottest));
    atOthers += count * share * tries(commits * probability);
    rest += count * share;
  }
  atOthers = rest === 0 ? 1 : atOthers / rest;
  if (atOthers === Number.POSITIVE_INFINITY) return atOthers;
  return atOthers ** (size - 1) * (hottestProbability * atHottest + (1 - hottestProbability) * atOthers);
}

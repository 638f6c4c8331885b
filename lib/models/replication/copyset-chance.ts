/**
 * The probability that a set of simultaneously failed nodes holds all replicas of some data.
 *
 * Copysets are generated as in copyset replication (Cidon et al. 2013, §4): random permutations of the nodes,
 * each split into disjoint sets, with no set repeated. For up to N/R sets, the probability is exact, by
 * inclusion–exclusion. For more, the probabilities of the individual permutations are multiplied and
 * corrected for the absence of repeats. If every possible set is in use, any R failures lose data.
 */
import { binomial } from "../binomial.ts";
import { integratePieces } from "../consensus/quorums/gauss-legendre.ts";

/**
 * Counts the replica sets on a ring that consist of one node plus others chosen from the next `width` nodes.
 *
 * These are the sets that have a large enough gap between two adjacent members. If `width` is large, a set
 * can have several such gaps, so the count uses inclusion–exclusion.
 */
export function windowSets(nodes: number, replicas: number, width: number): number {
  let sum = 0;
  for (let gaps = 1; gaps <= replicas; gaps++) {
    const free = nodes - 1 - gaps * (nodes - width - 1);
    if (free < replicas - 1) break;
    sum -= (-1) ** gaps * binomial(replicas, gaps) * binomial(free, replicas - 1);
  }
  return (nodes / replicas) * sum;
}

/**
 * Maximum number of factors that `logDrawnNone` computes exactly in its product of probabilities. An integral
 * approximates the remaining factors.
 */
const MAX_FACTORS = 64;

/**
 * Returns the log probability that no data is lost if the copysets are drawn at random. Let M be the number
 * of possible replica sets (`all`), m the number of those that consist only of failed nodes (`lost`), and c
 * the number of distinct copysets drawn (`sets`). The probability is C(M − m, c)/C(M, c).
 */
function logDrawnNone(all: number, lost: number, sets: number): number {
  if (lost === 0) return 0;
  // The probability of no loss is at most e^(−sets·lost/all), which underflows to 0 once the exponent is
  // below −750.
  if (sets > all - lost || (sets * lost) / all > 750) return -Infinity;
  const factor = (i: number): number => Math.log1p(-sets / (all - i));
  let sum = 0;
  for (let i = 0; i < Math.min(lost, MAX_FACTORS); i++) sum += factor(i);
  const cuts = [1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48].map((k) => all * (1 - 2 ** -k));
  return sum + integratePieces(factor, MAX_FACTORS - 0.5, lost - 0.5, cuts, 16);
}

/**
 * If the expected number of lost copysets exceeds this value, data loss is almost certain and the alternating
 * inclusion–exclusion sum loses its precision.
 */
const MAX_EXPECTED_LOSSES = 12;

/**
 * Returns the log probability that no copyset has all of its nodes down, if the copysets are disjoint. `sets`
 * must be an integer.
 */
function logDisjointNone(down: number, nodes: number, replicas: number, sets: number): number {
  if (sets === 0 || down < replicas) return 0;
  if (down > nodes - sets) return -Infinity;
  const all = binomial(nodes, replicas);
  const lost = binomial(down, replicas);
  if (replicas === 1 || (sets * lost) / all > MAX_EXPECTED_LOSSES) return logDrawnNone(all, lost, sets);
  // Inclusion–exclusion: Σ (−1)^j C(sets, j) P(j given sets are all down).
  let term = 1;
  let none = 0;
  for (let j = 0; j < sets && (j + 1) * replicas <= down; j++) {
    term *= -(sets - j) / (j + 1);
    for (let i = j * replicas; i < (j + 1) * replicas; i++) term *= (down - i) / (nodes - i);
    none += term;
    if (Math.abs(term) < 1e-18 * Math.abs(none)) break;
  }
  // If a loss is almost certain, rounding can make the probability of no loss negative.
  return Math.log1p(Math.max(-1, none));
}

/**
 * Returns the log probability that no copyset has all of its nodes down. The copysets need not be disjoint,
 * but `sets` must be an integer.
 */
function logNone(down: number, nodes: number, replicas: number, sets: number): number {
  const perPermutation = Math.floor(nodes / replicas);
  if (sets <= perPermutation) return logDisjointNone(down, nodes, replicas, sets);
  const all = binomial(nodes, replicas);
  const lost = binomial(down, replicas);
  const drawn = logDrawnNone(all, lost, sets);
  if (drawn === -Infinity) return drawn;
  /**
   * Returns a correction to the log probability that no data is lost. The correction accounts for the fact
   * that copysets formed from one permutation of the nodes are disjoint, unlike sets drawn at random.
   */
  const correction = (count: number): number =>
    logDisjointNone(down, nodes, replicas, count) - logDrawnNone(all, lost, count);
  return (
    drawn + Math.floor(sets / perPermutation) * correction(perPermutation) + correction(sets % perPermutation)
  );
}

/**
 * Returns the probability that `down` uniformly chosen nodes include every member of some copyset.
 *
 * @param copysets number of copysets; the result is interpolated if it is not an integer
 */
export function lossChance(down: number, nodes: number, replicas: number, copysets: number): number {
  if (down < replicas) return 0;
  const whole = Math.floor(copysets);
  const part = copysets - whole;
  const lower = -Math.expm1(logNone(down, nodes, replicas, whole));
  return part === 0
    ? lower
    : (1 - part) * lower - part * Math.expm1(logNone(down, nodes, replicas, whole + 1));
}

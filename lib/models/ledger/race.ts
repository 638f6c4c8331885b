/** The race between an attacker's private chain and the public chain in a double-spend attack. */
import { incompleteBeta, incompleteGammaP, logGamma } from "../../core/math/special.ts";

/**
 * Returns the exact probability that an attacker with a fraction q of the hash power reverses a payment after
 * `blocks` confirmations.
 *
 * This follows Rosenfeld 2014, in which the attacker has pre-mined one block. The number of blocks that it
 * mines during the confirmations is negative binomial. After that, catching up is a gambler's ruin problem.
 * Both terms are computed as incomplete beta functions, which avoids cancellation when the risk is small.
 */
export function exactRisk(q: number, blocks: number): number {
  if (q === 0) return blocks === 0 ? 1 : 0;
  if (blocks === 0 || q >= 0.5) return 1;
  return Math.min(1, incompleteBeta(blocks, blocks + 1, q) + incompleteBeta(blocks + 1, blocks, q));
}

/**
 * Returns Nakamoto's approximation of the double-spend probability (Nakamoto 2008, §11). It treats the
 * confirmation time as fixed, so the attacker's block count is Poisson.
 */
export function poissonRisk(q: number, blocks: number): number {
  if (q === 0) return blocks === 0 ? 1 : 0;
  if (blocks === 0 || q >= 0.5) return 1;
  const ratio = q / (1 - q);
  const mean = blocks * ratio;
  let risk = incompleteGammaP(blocks + 1, mean);
  for (let found = 0; found <= blocks; found++)
    risk += Math.exp(
      found * Math.log(mean) - mean - logGamma(found + 1) + (blocks - found) * Math.log(ratio),
    );
  return Math.min(1, risk);
}

/**
 * Returns the fewest confirmations for which `risk` is below `limit`. The risk must decrease with each block.
 */
export function blocksFor(risk: (q: number, blocks: number) => number, q: number, limit: number): number {
  let low = 0;
  let high = 1;
  while (risk(q, high) >= limit) {
    low = high;
    high = 2 * high;
  }
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (risk(q, middle) >= limit) low = middle;
    else high = middle;
  }
  return high;
}

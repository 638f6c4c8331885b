/**
 * Steady state of a Markov chain by GTH elimination (Grassmann, Taksar, and Heyman 1985). It never subtracts,
 * so probabilities as small as 1e-12 keep their precision.
 */

/**
 * The unnormalized state probabilities are rescaled when they exceed this threshold. The threshold is low
 * enough that processing one more state cannot cause an overflow.
 */
const RESCALE_THRESHOLD = 1e100;

/**
 * Returns the fraction of time spent in each state. An isolated state, whose rates are all 0, gets 0.
 *
 * @param rates `rates[i][j]` is the rate from state i to state j. The diagonal is ignored, and the matrix is
 *   overwritten.
 */
export function steadyState(rates: readonly Float64Array[]): Float64Array {
  const n = rates.length;
  const out = new Float64Array(n);
  for (let k = n - 1; k > 0; k--) {
    let leaving = 0;
    for (let j = 0; j < k; j++) leaving += rates[k][j];
    out[k] = leaving;
    if (leaving === 0) continue;
    for (let i = 0; i < k; i++) {
      const into = rates[i][k] / leaving;
      if (into === 0) continue;
      for (let j = 0; j < k; j++) if (j !== i) rates[i][j] += into * rates[k][j];
    }
  }
  const share = new Float64Array(n);
  share[0] = 1;
  let sum = 1;
  for (let k = 1; k < n; k++) {
    if (out[k] === 0) continue;
    for (let i = 0; i < k; i++) share[k] += (share[i] * rates[i][k]) / out[k];
    sum += share[k];
    if (sum < RESCALE_THRESHOLD) continue;
    // Rescale to avoid overflow. The first states are almost never visited, so they may safely underflow.
    for (let i = 0; i <= k; i++) share[i] /= sum;
    sum = 1;
  }
  return share.map((one) => one / sum);
}

/**
 * Mean fraction of nodes that push gossip has informed by a given time.
 *
 * The number of informed nodes is a pure birth process (Bailey 1975, §5). Randomness in the first few steps
 * shifts the whole curve in time, so the mean is not the logistic curve. In a large cluster, the logistic
 * curve is a fifth too high at its midpoint. For large n, early growth is e^t times an exponential random
 * variable, and the logistic curve holds from there on (Kendall 1966).
 */
import { integratePieces } from "../consensus/quorums/gauss-legendre.ts";

/**
 * The Markov chain is solved directly for up to this many nodes. Larger clusters use the large-n limit, which
 * is accurate to 1.5%.
 */
const MAX_EXACT_NODES = 300;
/** Number of rounds after which the uninformed fraction is zero to machine precision. */
const MAX_ROUNDS = 60;

/**
 * Returns the mean informed fraction by integrating the Markov chain with the fourth-order Runge–Kutta
 * method.
 */
function byChain(nodes: number, rounds: number): number {
  const rate = Float64Array.from({ length: nodes + 1 }, (_, i) => (i * (nodes - i)) / (nodes - 1));
  const steps = Math.ceil(rounds * Math.max(50, nodes));
  const step = rounds / steps;
  let probabilities = new Float64Array(nodes + 1);
  probabilities[1] = 1;
  const slope = (at: Float64Array): Float64Array =>
    at.map((probability, i) => (i === 0 ? 0 : rate[i - 1] * at[i - 1] - rate[i] * probability));
  const moved = (by: Float64Array, time: number): Float64Array =>
    probabilities.map((x, i) => x + time * by[i]);
  for (let i = 0; i < steps; i++) {
    const a = slope(probabilities);
    const b = slope(moved(a, step / 2));
    const c = slope(moved(b, step / 2));
    const d = slope(moved(c, step));
    probabilities = probabilities.map((x, k) => x + (step / 6) * (a[k] + 2 * b[k] + 2 * c[k] + d[k]));
  }
  return Math.min(1, probabilities.reduce((sum, probability, i) => sum + probability * i, 0) / nodes);
}

/**
 * Returns the mean fraction of informed nodes in the limit of large n, ∫ e^(−w) w/(w + y) dw. This is the
 * logistic curve averaged over w, a random factor that reflects how fast the first few nodes were informed.
 */
function byLimit(nodes: number, rounds: number): number {
  const y = (nodes - 1) * Math.exp(-rounds);
  const share = (w: number): number => (Math.exp(-w) * w) / (w + y);
  return integratePieces(share, 0, MAX_ROUNDS, [y / 100, y / 10, y, 0.1, 1, 3, 8, 20], 16);
}

/**
 * Returns the mean fraction of informed nodes.
 *
 * @param rounds time since the first node was informed, in units of one node's mean time between pushes
 */
export function meanInformedFraction(nodes: number, rounds: number): number {
  if (rounds === 0) return 1 / nodes;
  if (rounds > Math.log(nodes) + MAX_ROUNDS) return 1;
  return nodes <= MAX_EXACT_NODES ? byChain(nodes, Math.min(rounds, MAX_ROUNDS)) : byLimit(nodes, rounds);
}

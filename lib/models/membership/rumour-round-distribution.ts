/**
 * Mean number of synchronous gossip rounds until all nodes are informed. Each node calls one random peer per
 * round.
 *
 * The number of informed nodes is a Markov chain. While few are informed, its transitions are computed
 * exactly: pushes land like balls in bins, and pulls succeed independently. Once many are informed,
 * randomness matters little until the very end. From there, the code iterates the expected counts and treats
 * the remaining nodes as independent.
 */

/** Which nodes make calls: informed nodes (push), uninformed nodes (pull), or both. */
export type RumourMode = "push" | "pull" | "push-pull";

/**
 * The Markov chain's transitions are computed exactly up to this many informed nodes, and approximated for
 * larger numbers. The resulting mean number of rounds is within 0.1% of the exact value.
 */
const MAX_EXACT = 256;
const NEGLIGIBLE = 1e-15;

/** Returns the distribution of the number of uninformed nodes that one round of pushes reaches. */
function pushDistribution(informed: number, nodes: number): Float64Array {
  const left = nodes - informed;
  const probabilities = new Float64Array(Math.min(informed, left) + 1);
  probabilities[0] = 1;
  for (let call = 0; call < informed; call++)
    for (let m = Math.min(call + 1, probabilities.length - 1); m >= 0; m--) {
      const stays = probabilities[m] * (1 - (left - m) / (nodes - 1));
      probabilities[m] = stays + (m > 0 ? (probabilities[m - 1] * (left - m + 1)) / (nodes - 1) : 0);
    }
  return probabilities;
}

/** Returns the binomial distribution of the number of successful pulls, without its negligible upper tail. */
function pullDistribution(pullers: number, share: number): number[] {
  if (share >= 1) return [...new Array<number>(pullers).fill(0), 1];
  const probabilities: number[] = [];
  let probability = Math.exp(pullers * Math.log1p(-share));
  for (let k = 0; k <= pullers; k++) {
    probabilities.push(probability);
    if (k > pullers * share && probability < NEGLIGIBLE) break;
    probability *= ((pullers - k) / (k + 1)) * (share / (1 - share));
  }
  return probabilities;
}

/**
 * Approximates the mean number of remaining rounds when many nodes are informed, by iterating the expected
 * counts.
 */
function roundsFromMany(informed: number, nodes: number, mode: RumourMode): number {
  const first = nodes - informed;
  let left = first;
  let rounds = 0;
  for (;;) {
    const allInformed = left >= first ? (first === 0 ? 1 : 0) : Math.exp(first * Math.log1p(-left / first));
    if (1 - allInformed < 1e-12) return rounds;
    rounds += 1 - allInformed;
    const knowing = nodes - left;
    if (mode !== "pull") left *= Math.exp(knowing * Math.log1p(-1 / (nodes - 1)));
    if (mode !== "push") left *= Math.max(0, 1 - knowing / (nodes - 1));
  }
}

/** Returns the mean number of rounds until all nodes are informed, starting from one informed node. */
export function meanRounds(nodes: number, mode: RumourMode): number {
  const exact = Math.min(MAX_EXACT, nodes - 1);
  const cache = new Map<number, number>([[nodes, 0]]);
  const from = (informed: number): number => {
    const found = cache.get(informed) ?? roundsFromMany(informed, nodes, mode);
    cache.set(informed, found);
    return found;
  };
  for (let informed = exact; informed >= 1; informed--) {
    const left = nodes - informed;
    let stays = 0;
    let more = 0;
    const byPush = mode === "pull" ? [1] : pushDistribution(informed, nodes);
    for (const [m, pushProbability] of byPush.entries()) {
      if (pushProbability < NEGLIGIBLE) continue;
      const byPull = mode === "push" ? [1] : pullDistribution(left - m, informed / (nodes - 1));
      for (const [k, pullProbability] of byPull.entries())
        if (m + k === 0) stays += pushProbability * pullProbability;
        else more += pushProbability * pullProbability * from(informed + m + k);
    }
    cache.set(informed, (1 + more) / (1 - stays));
  }
  return from(1);
}

/**
 * Reference solutions for small systems of parallel queues, solved numerically as Markov chains. A state
 * lists the queue lengths in descending order. The service rate is 1, and a queue holds at most `longest`
 * requests.
 */

interface Chain {
  readonly states: readonly (readonly number[])[];
  /** For each state, its transitions as [target state, rate]. */
  readonly moves: readonly (readonly (readonly [number, number])[])[];
}

const sorted = (lengths: readonly number[]): number[] => [...lengths].sort((a, b) => b - a);

/** Returns the probability that each position in the sorted state is the shortest of d sampled queues. */
function chances(n: number, d: number, distinct: boolean): number[] {
  // Position i is chosen if all d samples are among the first i + 1 positions, but not all among the first i.
  const allAmong = (k: number): number => {
    let p = 1;
    for (let j = 0; j < d; j++) p *= distinct ? Math.max(0, k - j) / (n - j) : k / n;
    return p;
  };
  return Array.from({ length: n }, (_, i) => allAmong(i + 1) - allAmong(i));
}

function chainOf(n: number, lambda: number, d: number, distinct: boolean, longest: number): Chain {
  const index = new Map<string, number>();
  const states: number[][] = [];
  const build = (prefix: number[]): void => {
    if (prefix.length === n) {
      index.set(prefix.join(), states.length);
      states.push(prefix);
      return;
    }
    for (let length = 0; length <= (prefix.at(-1) ?? longest); length++) build([...prefix, length]);
  };
  build([]);
  const joins = chances(n, d, distinct);
  const moves = states.map((state) => {
    const list: [number, number][] = [];
    const go = (place: number, by: number, rate: number): void => {
      const next = sorted(state.map((length, i) => (i === place ? length + by : length)));
      const to = index.get(next.join());
      if (to !== undefined && rate > 0) list.push([to, rate]);
    };
    for (let i = 0; i < n; i++) {
      go(i, 1, n * lambda * joins[i]);
      if (state[i] > 0) go(i, -1, 1);
    }
    return list;
  });
  return { states, moves };
}

/**
 * Returns the mean response time by Little's law, from the stationary distribution found by Gauss–Seidel
 * iteration.
 */
export function exactTime(n: number, lambda: number, d: number, distinct: boolean, longest: number): number {
  const { states, moves } = chainOf(n, lambda, d, distinct, longest);
  const from: [number, number][][] = states.map(() => []);
  moves.forEach((list, i) => {
    for (const [to, rate] of list) from[to].push([i, rate]);
  });
  const leaving = moves.map((list) => list.reduce((sum, [, rate]) => sum + rate, 0));
  const p = new Float64Array(states.length).fill(1 / states.length);
  for (let sweep = 0; sweep < 5000; sweep++) {
    let change = 0;
    let total = 0;
    for (let i = 0; i < p.length; i++) {
      let flow = 0;
      for (const [source, rate] of from[i]) flow += p[source] * rate;
      const value = flow / leaving[i];
      change += Math.abs(value - p[i]);
      p[i] = value;
      total += value;
    }
    for (let i = 0; i < p.length; i++) p[i] /= total;
    if (change < 1e-11 * total) break;
  }
  const inSystem = states.reduce((sum, state, i) => sum + p[i] * state.reduce((a, b) => a + b, 0), 0);
  return inSystem / (n * lambda);
}

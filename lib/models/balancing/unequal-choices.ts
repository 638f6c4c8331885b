/**
 * Divides requests among servers of unequal speed, if each request joins the shortest of d sampled queues.
 *
 * This is the mean field of Mitzenmacher (2001, §3) with several classes of servers. If a fraction s_k of the other servers
 * holds at least k requests, a server with k requests gets new ones in proportion to (s_k^d − s_{k+1}^d)/(s_k − s_{k+1}). Each
 * class is then a birth-death chain, and the chains give the next s_k.
 */
import { Memo } from "../../core/collections/memo.ts";
import { sum } from "../../core/math/sum.ts";
import { exponentialWait, type Waits } from "./balanced-wait.ts";

/** More choices hardly change the fractions of the requests, but slow the iteration. */
const MAX_CHOICES = 12;
/** Longest queue that the chains represent, beyond the workers. */
const MAX_QUEUE = 80;
const MAX_ITERATIONS = 3000;
const PRECISION = 1e-4;
/** If no request waits, only the fractions of the requests matter. They settle within this many iterations. */
const ENOUGH_WITHOUT_WAITS = 150;

interface Speeds {
  readonly count: number;
  readonly speed: number;
}

interface Solved {
  readonly share: number;
  readonly waits: Waits;
}

/** Returns the stationary distribution of the number of requests at a server, given its arrival rate in each state. */
function occupancy(arrivals: readonly number[], speed: number, workers: number): number[] {
  const logs = [0];
  for (const [k, rate] of arrivals.slice(0, -1).entries())
    logs.push(logs[k] + Math.log(rate / (speed * Math.min(k + 1, workers))));
  const peak = logs.reduce((most, one) => Math.max(most, one));
  const weights = logs.map((one) => Math.exp(one - peak));
  const total = sum(weights);
  return weights.map((weight) => weight / total);
}

/** Returns the relative arrival rate at a server in each state, if a fraction `mixed[k]` of the others holds k requests. */
function arrivalRates(mixed: readonly number[], d: number): number[] {
  const rates = new Array<number>(mixed.length);
  for (let k = mixed.length - 1, longer = 0; k >= 0; longer += mixed[k--]) {
    const isRare = mixed[k] <= 1e-6 * longer || mixed[k] === 0;
    rates[k] = isRare ? d * longer ** (d - 1) : ((longer + mixed[k]) ** d - longer ** d) / mixed[k];
  }
  return rates;
}

function solve(
  classes: readonly Speeds[],
  workers: number,
  load: number,
  choices: number,
): readonly Solved[] {
  const servers = sum(classes.map(({ count }) => count));
  const d = Math.min(choices, MAX_CHOICES);
  const meanSpeed = sum(classes.map(({ count, speed }) => count * speed)) / servers;
  const even = occupancy(new Array<number>(workers + MAX_QUEUE).fill(load), meanSpeed, workers);
  let chains = classes.map(() => even);
  const rivalsOf = (own: number): number[] =>
    even.map(
      (_, k) =>
        sum(classes.map(({ count }, c) => (count - Number(c === own)) * chains[c][k])) / (servers - 1),
    );
  for (let i = 0, change = 1; i < MAX_ITERATIONS && change > PRECISION * Math.min(1, load); i++) {
    const arrivals = classes.map((_, own) => arrivalRates(rivalsOf(own), d));
    const accepted = sum(
      chains.map((chain, c) => classes[c].count * sum(chain.map((p, k) => p * arrivals[c][k]))),
    );
    change = 0;
    chains = chains.map((chain, c) => {
      const next = occupancy(
        arrivals[c].map((rate) => (rate * load * servers) / accepted),
        classes[c].speed,
        workers,
      );
      change += sum(next.map((one, k) => Math.abs(one - chain[k])));
      // Full steps would oscillate, the more so with many choices.
      return chain.map((one, k) => one + (next[k] - one) / (2 * d));
    });
    if (
      i >= ENOUGH_WITHOUT_WAITS &&
      workers > 1 &&
      chains.every((chain) => sum(chain.slice(workers)) < PRECISION)
    )
      break;
  }
  const served = chains.map(
    (chain, c) => classes[c].speed * sum(chain.map((p, k) => p * Math.min(k, workers))),
  );
  const total = sum(served.map((rate, c) => rate * classes[c].count));
  return chains.map((chain, c) => {
    // Arrivals find k requests as often as departures leave k behind.
    const found = chain.slice(workers + 1).map((p) => (p * workers * classes[c].speed) / served[c]);
    const probability = sum(found);
    const mean = sum(found.map((p, ahead) => p * (ahead + 1)));
    return {
      share: served[c] / total,
      waits: exponentialWait(probability, mean > 0 ? probability / mean : 1),
    };
  });
}

const known = new Memo<readonly Solved[]>(64);

/**
 * Returns the fraction of the requests that each server of a class gets, and its waits.
 *
 * @param load the offered load per server, in workers of speed 1. It must be below the mean capacity.
 */
export const unequalChoices = (...given: Parameters<typeof solve>): readonly Solved[] =>
  known.get(JSON.stringify(given), () => solve(...given));

/** Describes a network of queues, and computes its exact response time without Protolab's models. */
import { type Distribution, deterministic, exponential, lognormal, pareto } from "protolab";

/** One M/M/1 queue, of which every situation changes a few numbers. Times are in seconds. */
export const PLAIN = {
  /** The mean service time, its squared coefficient of variation, and a Pareto shape that replaces that. */
  work: 0.01,
  scv: 1,
  shape: 0,
  /** The servers of a queue, and the most requests that it holds. 0 means no limit. */
  slots: 1,
  room: 0,
  /** Numbers of queues in series, and of those from which a request picks one at random. */
  stages: 1,
  shards: 1,
  /** A delay for all requests, and the fraction that then visits the queues. */
  front: 0,
  visit: 1,
  /** The probability and the length of a further delay. */
  late: 0,
  lateBy: 0,
  /** The times between outages and of each outage. With `random`, the first is exponential. */
  up: 0,
  down: 0,
  random: 0,
  /** The rate of Poisson arrivals, or else the number of users and their mean think time. */
  arriving: 0,
  people: 0,
  thinking: 0,
};
export type Queues = typeof PLAIN;

/** The offered work of an open loop, as a fraction of the capacity. */
export const loadOf = ({ arriving, visit, work, slots, shards }: Queues): number =>
  (arriving * visit * work) / (slots * shards);

/** A response time, by its mean and the probability that it exceeds a time. */
interface Time {
  readonly mean: number;
  tail(time: number): number;
}

const range = (length: number): number[] => Array.from({ length }, (_, i) => i);
const total = (values: readonly number[]): number => values.reduce((sum, one) => sum + one, 0);

/** Returns 1 and the products of the first 1, 2, … factors. */
function products(length: number, factor: (i: number) => number): number[] {
  const all = [1];
  for (let i = 1; i < length; i++) all.push(all[i - 1] * factor(i));
  return all;
}

const erlang = (stages: number, mean: number): Time => ({
  mean: stages * mean,
  tail: (time) => Math.exp(-time / mean) * total(products(stages, (i) => time / mean / i)),
});

const mixed = (weights: readonly number[], times: readonly Time[]): Time => ({
  mean: total(times.map(({ mean }, i) => mean * weights[i])) / total(weights),
  tail: (time) => total(times.map((one, i) => one.tail(time) * weights[i])) / total(weights),
});

const after = (delay: number, { mean, tail }: Time): Time => ({
  mean: delay + mean,
  tail: (time) => (time < delay ? 1 : tail(time - delay)),
});

/** @param weights those of the numbers of requests that an arrival finds at one server */
const behind = (weights: readonly number[], work: number): Time =>
  mixed(
    weights,
    weights.map((_, ahead) => erlang(ahead + 1, work)),
  );

function severalServers(queues: Queues): Time {
  const { slots, work } = queues;
  const load = loadOf(queues);
  const states = products(slots + 1, (i) => (slots * load) / i);
  const wait = work / (slots * (1 - load));
  const tail = (time: number): number =>
    (wait * Math.exp(-time / wait) - work * Math.exp(-time / work)) / (wait - work);
  return mixed(
    [total(states.slice(0, -1)), states[slots] / (1 - load)],
    [erlang(1, work), { mean: work + wait, tail }],
  );
}

export function serviceOf({ work, scv, shape }: Queues): Distribution {
  if (shape > 0) return pareto({ shape, minimum: (work * (shape - 1)) / shape });
  if (scv === 0) return deterministic(work);
  return scv === 1 ? exponential(work) : lognormal({ mean: work, scv });
}

/** Solves M/G/1 on a grid. The wait is a geometric sum of residual service times (Pollaczek and Khinchine). */
export function generalService(queues: Queues): Time {
  const { work } = queues;
  const load = loadOf(queues);
  const service = serviceOf(queues);
  const mean = work + (load * (service.variance + work ** 2)) / (2 * work * (1 - load));
  const cells = range(8000);
  const step = (20 * mean) / 8000;
  const residual = cells.map((i) => {
    const times = range(50).map((k) => (i - 0.49 + k / 50) * step);
    return (total(times.map((time) => (time < 0 ? 0 : service.survival(time)))) * step) / (50 * work);
  });
  const wait = new Float64Array(cells.length);
  for (const i of cells) {
    let sum = i === 0 ? 1 - load : 0;
    for (let k = 1; k <= i; k++) sum += load * residual[k] * wait[i - k];
    wait[i] = sum / (1 - load * residual[0]);
  }
  const tail = (time: number): number =>
    1 - total(cells.map((i) => (time > i * step ? wait[i] * service.cdf(time - i * step) : 0)));
  return { mean, tail };
}

function atQueues(queues: Queues): Time {
  const { work, scv, shape, slots, room, stages, people, thinking } = queues;
  const load = loadOf(queues);
  if (people > 0)
    return behind(
      products(people, (i) => ((people - i) * work) / thinking),
      work,
    );
  if (room > 0)
    return behind(
      products(room, () => load),
      work,
    );
  if (slots > 1) return severalServers(queues);
  return scv === 1 && shape === 0 ? erlang(stages, work / (1 - load)) : generalService(queues);
}

/**
 * Returns the mean and the p99 of a stable system. With outages, the servers must be so many that nothing queues.
 *
 * @param haltsWork whether an outage also holds up the requests in service, as a pause of the node does
 */
export function answerOf(queues: Queues, haltsWork = false): { mean: number; p99: number } {
  const { front, visit, late, lateBy, up, down, work } = queues;
  const served = after(front, mixed([visit, 1 - visit], [atQueues(queues), { mean: 0, tail: () => 0 }]));
  const usual = mixed([late, 1 - late], [after(lateBy, served), served]);
  const rests = range(2000).map((i) => after(((i + 0.5) * down) / 2000, usual));
  const halted = haltsWork ? work : 0;
  const { mean, tail } =
    down === 0
      ? usual
      : mixed(
          [up - halted, halted, down],
          [
            usual,
            after(down, usual),
            mixed(
              rests.map(() => 1),
              rests,
            ),
          ],
        );
  let low = 0;
  let high = 100 * mean;
  while (high - low > 1e-7 * high)
    if (tail((low + high) / 2) > 0.01) low = (low + high) / 2;
    else high = (low + high) / 2;
  return { mean, p99: high };
}

/**
 * Represents the random time at which an operation reaches a point in its flow. That time is a chain of
 * random link and disk delays plus the mean time spent at CPUs and NICs.
 *
 * The chains form a tree. Two paths with a common prefix share the same random delays, not independent copies
 * of them. When paths join at a quorum, only the delays after their fork are treated as independent.
 */

import type { KthVote, Voter } from "../consensus/decision.ts";
import {
  type Atoms,
  addDelays,
  condense,
  constantDelay,
  DELAY_PARTS,
  type DelayPart,
  meanDelay,
  mixDelays,
  partsOf,
} from "../consensus/quorums/atoms.ts";

/** One random delay in a chain, linked to the delay before it. */
interface Step {
  readonly before: Step | null;
  readonly delay: Atoms;
  /**
   * The same delay without disk writes. It is tracked separately because links can reorder operations, but
   * disks cannot.
   */
  readonly links: Atoms;
}

export interface RandomTime {
  /** The most recent random delay, or null if there has been none. */
  readonly step: Step | null;
  /**
   * Mean service time at CPUs and NICs so far. `waiting` is the mean queueing time at CPUs and NICs, and
   * `mean` is the mean of the total elapsed time.
   */
  readonly service: number;
  readonly waiting: number;
  readonly mean: number;
  /** The part of `waiting` spent in each queue, by queue index. It is used to build the wait distribution. */
  readonly queued: readonly number[];
  /**
   * Probability that the operation is the first of its burst. A burst forms behind a slow message or when
   * operations share a disk write.
   */
  readonly alone: number;
  /** Probability that no link has blocked the operation behind earlier messages. */
  readonly free: number;
}

/** Returns the start of a path, after `service` seconds of work. `queues` is the total number of queues. */
export function startOfPath(service: number, queues: number): RandomTime {
  return {
    step: null,
    service,
    waiting: 0,
    mean: service,
    queued: new Array(queues).fill(0),
    alone: 1,
    free: 1,
  };
}

/** Advances `moment` by the given service and waiting times. */
export function afterWork(moment: RandomTime, service: number, waiting: number): RandomTime {
  return {
    ...moment,
    service: moment.service + service,
    waiting: moment.waiting + waiting,
    mean: moment.mean + service + waiting,
  };
}

/** Advances `moment` by a wait in the given queue. */
export function queuedAt(moment: RandomTime, queue: number, wait: number): RandomTime {
  if (wait === 0) return moment;
  const queued = moment.queued.map((before, i) => (i === queue ? before + wait : before));
  return { ...afterWork(moment, 0, wait), queued };
}

const NONE = constantDelay(0, "propagation");

function stepped(moment: RandomTime, delay: Atoms, links: Atoms, alone: number): RandomTime {
  const step = { before: moment.step, delay, links };
  return { ...moment, step, mean: moment.mean + meanDelay(delay), alone };
}

/** Advances `moment` by the random delay of a link. */
export const sent = (moment: RandomTime, link: Atoms, alone: number, free: number): RandomTime => ({
  ...stepped(moment, link, link, alone),
  free: Math.min(moment.free, free),
});
/** Advances `moment` by the random delay of a disk write. */
export const durable = (moment: RandomTime, disk: Atoms, alone: number): RandomTime =>
  stepped(moment, disk, NONE, Math.min(moment.alone, alone));

/** Cache of convolutions, because the same pairs of distributions are added many times. */
const sums = new WeakMap<Atoms, WeakMap<Atoms, Atoms>>();

function sumOf(a: Atoms, b: Atoms): Atoms {
  if (a === NONE) return b;
  if (b === NONE) return a;
  const known = sums.get(a) ?? new WeakMap<Atoms, Atoms>();
  sums.set(a, known);
  const sum = known.get(b) ?? addDelays(a, b);
  known.set(b, sum);
  return sum;
}

/** Selects one of a step's two distributions: with or without disk writes. */
type StepDistribution = "delay" | "links";

function delaySince(fork: Step | null, { step }: RandomTime, law: StepDistribution): Atoms {
  const laws: Atoms[] = [];
  for (let at = step; at !== fork && at !== null; at = at.before) laws.push(at[law]);
  return laws.reduceRight(sumOf, NONE);
}

/** Returns the last random delay that all of `moments` share, or null if they share none. */
function forkOf(moments: readonly RandomTime[]): Step | null {
  const paths = moments.map(({ step }) => {
    const path: Step[] = [];
    for (let at = step; at !== null; at = at.before) path.unshift(at);
    return path;
  });
  let fork: Step | null = null;
  for (const [depth, step] of paths[0].entries()) {
    if (!paths.every((path) => path[depth] === step)) break;
    fork = step;
  }
  return fork;
}

/** Sums a statistic, such as the mean, over `step` and all the delays before it. */
function sumUp(step: Step | null, of: (delay: Atoms) => number): number {
  let sum = 0;
  for (let at = step; at !== null; at = at.before) sum += of(at.delay);
  return sum;
}

const meanPartOf = ({ weights, parts }: Atoms, part: DelayPart): number =>
  weights.reduce((sum, weight, i) => sum + weight * parts[part][i], 0);

/**
 * Returns the mean time that the path to a moment spends in one delay component, such as propagation or disk
 * writes.
 */
export const meanPart = ({ step }: RandomTime, part: DelayPart): number =>
  sumUp(step, (delay) => meanPartOf(delay, part));

/** Paths that join at a quorum. After the point where they fork, their delays are treated as independent. */
export interface Join {
  readonly fork: Step | null;
  /** Mean of the shared random delays before the fork. */
  readonly behind: number;
  readonly moments: readonly RandomTime[];
  readonly voters: readonly Voter[];
  /**
   * The same voters with only their link delays, excluding disk delays. If there are no disk delays, this is
   * the same array object as `voters`.
   */
  readonly byLinks: readonly Voter[];
}

type ShortenDelay = (delay: Atoms, links: Atoms) => Atoms;

/** The arrival time and weight of a vote. */
interface VoteArrival {
  readonly moment: RandomTime;
  readonly weight: number;
}

/**
 * Joins the paths of several votes at their common fork.
 *
 * @param sooner shortens a voter's delay, given that delay with and without disk writes (for cumulative acks)
 */
export function joinOf(coming: readonly VoteArrival[], sooner: ShortenDelay = (delay) => delay): Join {
  const moments = coming.map(({ moment }) => moment);
  const fork = forkOf(moments);
  const voters = coming.map(({ moment, weight }) => ({
    offset: moment.service + moment.waiting,
    delay: sooner(delaySince(fork, moment, "delay"), delaySince(fork, moment, "links")),
    weight,
  }));
  const byLinks = coming.map(({ moment }, i) => {
    const links = delaySince(fork, moment, "links");
    return { ...voters[i], delay: sooner(links, links) };
  });
  const sure = voters.every(({ delay }, i) => delay === byLinks[i].delay);
  return { fork, behind: sumUp(fork, meanDelay), moments, voters, byLinks: sure ? voters : byLinks };
}

/**
 * Returns the time at which a quorum completes, given the distribution of the arrival time of the vote that
 * completes it.
 */
export function decidedAt({ fork, behind, moments }: Join, last: KthVote, lastByLinks: KthVote): RandomTime {
  const mean = (of: (moment: RandomTime) => number): number =>
    moments.reduce((sum, moment, v) => sum + last.byVoter[v] * of(moment), 0);
  const service = mean((moment) => moment.service);
  const waiting = mean((moment) => moment.waiting);
  const delay = randomPartOf(last);
  const links = lastByLinks === last ? delay : randomPartOf(lastByLinks);
  return {
    step: { before: fork, delay, links },
    service,
    waiting,
    mean: behind + last.mean,
    queued: moments[0].queued.map((_, queue) => mean(({ queued }) => queued[queue])),
    alone: mean(({ alone }) => alone),
    free: mean(({ free }) => free),
  };
}

/**
 * Returns the distribution of the random part (link and disk delays) of the time at which the quorum
 * completes. Values with zero probability are dropped. Each remaining value is split into delay components in
 * the same proportions as the mean.
 */
function randomPartOf({ times, weights, parts, offset }: KthVote): Atoms {
  const all = times.map((time) => time - offset);
  const { values, weights: merged } = condense({ values: all, weights, parts: partsOf(all) });
  const made = DELAY_PARTS.reduce((sum, part) => sum + parts[part], 0);
  const share = (part: number): Float64Array => values.map((value) => (made > 0 ? (value * part) / made : 0));
  return {
    values,
    weights: merged,
    parts: {
      propagation: share(parts.propagation),
      disk: share(parts.disk),
      diskWait: share(parts.diskWait),
      slotWait: share(parts.slotWait),
    },
  };
}

/** Returns a time that equals one of the given times, each with equal probability. */
export function anyOf(moments: readonly RandomTime[]): RandomTime {
  const fork = forkOf(moments);
  const mean = (of: (moment: RandomTime) => number): number =>
    moments.reduce((sum, moment) => sum + of(moment), 0) / moments.length;
  const service = mean((moment) => moment.service);
  const waiting = mean((moment) => moment.waiting);
  const mix = (law: StepDistribution): Atoms =>
    condense(
      moments
        .map((moment): Atoms => {
          const later = moment.service + moment.waiting - service - waiting;
          const delay = delaySince(fork, moment, law);
          return { ...delay, values: Float64Array.from(delay.values, (value) => value + later) };
        })
        .reduce((all, one, i) => mixDelays(all, one, 1 / (i + 1))),
    );
  const step = { before: fork, delay: mix("delay"), links: mix("links") };
  return {
    step,
    service,
    waiting,
    mean: mean((moment) => moment.mean),
    queued: moments[0].queued.map((_, queue) => mean(({ queued }) => queued[queue])),
    alone: mean(({ alone }) => alone),
    free: mean(({ free }) => free),
  };
}

/** Applies `order` to the last random delay of `moment`, to account for waiting on earlier operations. */
export function heldUp(moment: RandomTime, order: (delay: Atoms, links: Atoms) => Atoms): RandomTime {
  const { step } = moment;
  if (step === null) return moment;
  const { values, weights } = order(step.delay, step.links);
  if (values === step.delay.values && weights === step.delay.weights) return moment;
  // Keep the mean of each delay component, such as propagation, unchanged. The time added by waiting for
  // earlier operations then belongs to no component, so it is reported as waiting time.
  const made = (part: DelayPart): Float64Array =>
    new Float64Array(values.length).fill(meanPartOf(step.delay, part));
  const parts = {
    propagation: made("propagation"),
    disk: made("disk"),
    diskWait: made("diskWait"),
    slotWait: made("slotWait"),
  };
  const delay = { values, weights, parts };
  return {
    ...moment,
    step: { ...step, delay },
    mean: moment.mean + meanDelay(delay) - meanDelay(step.delay),
  };
}

/** Returns the distribution of a moment's total link and disk delay, excluding CPU and NIC queues. */
export const distributionOfDelays = (moment: RandomTime): Atoms => delaySince(null, moment, "delay");

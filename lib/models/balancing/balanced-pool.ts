/**
 * Response times of a pool whose servers may differ in speed or weight, limit their connections, or share a request.
 *
 * - A policy that does not look at the load gives each server a fixed fraction of the requests, and its own queue.
 * - The other policies send more requests to faster servers (`unequal-choices.ts`).
 * - Under a limit on connections, requests avoid full servers and then share one queue at the load balancer.
 * - A request with a fan-out takes as long as its slowest part (David and Nagaraja 2003, §2.1).
 * - A hedged request takes as long as its faster copy, and the copies add load (Dean and Barroso 2013, pp. 77–78).
 */

import type { Distribution } from "../../core/distributions.ts";
import { logGamma } from "../../core/math/special.ts";
import { sum } from "../../core/math/sum.ts";
import { survivalQuantile } from "../queueing/mg1-wait.ts";
import { requireThat } from "../readers/settings.ts";
import {
  type Balancing,
  exponentialWait,
  responseSurvival,
  type Waits,
  waitDistribution,
} from "./balanced-wait.ts";
import { unequalChoices } from "./unequal-choices.ts";

/** Servers of one speed and weight. `share` is the fraction of the requests that each of them gets. */
export interface ServerClass {
  readonly count: number;
  readonly speed: number;
  readonly share: number;
  /** The waits at these servers, if finding `share` has solved their queues. */
  readonly waits?: Waits;
}

export interface Dispatch {
  readonly policy: Balancing;
  readonly choices: number;
  readonly workers: number;
  readonly fanOut: number;
  /** Most requests at one server, or 0 for no limit. */
  readonly serverLimit: number;
  /** Seconds after which a part is sent to a second server, or 0 for never. */
  readonly hedgeDelay: number;
}

/** The queue at each server of a class. `unit` is the time unit of `waits`, in seconds at speed 1. */
type Queue = ServerClass & { readonly waits: Waits; readonly unit: number };

export interface Pool extends Dispatch {
  readonly queues: readonly Queue[];
  readonly service: Distribution;
}

export const isBlind = (policy: string): boolean => policy === "random" || policy === "in turn";

export function classesOf(
  servers: number,
  fastServers: number,
  fastSpeed: number,
  weights: readonly number[],
): ServerClass[] {
  const classes = new Map<string, ServerClass>();
  let total = 0;
  for (let i = 0; i < servers; i++) {
    const speed = i < fastServers ? fastSpeed : 1;
    const share = weights[i] ?? 1;
    const key = `${speed} ${share}`;
    classes.set(key, { speed, share, count: (classes.get(key)?.count ?? 0) + 1 });
    total += share;
  }
  return [...classes.values()].map((one) => ({ ...one, share: one.share / total }));
}

const serversIn = (classes: readonly ServerClass[]): number =>
  classes.reduce((sum, { count }) => sum + count, 0);

const totalSpeed = (classes: readonly ServerClass[]): number =>
  sum(classes.map(({ count, speed }) => count * speed));

/** With fewer servers, the mean field of d choices is too optimistic if this fraction of the requests waits. */
const FEW_SERVERS = 8;
const OFTEN = 0.2;

/** Returns the classes with the fractions of the requests that a policy gives them at a load per server. */
export function followingLoad(
  classes: readonly ServerClass[],
  policy: Balancing,
  choices: number,
  workers: number,
  load: number,
): readonly ServerClass[] {
  if (isBlind(policy) || classes.length === 1) return classes;
  const servers = serversIn(classes);
  const speed = totalSpeed(classes);
  requireThat(
    "balancedLatency",
    classes.every(({ share }) => share === classes[0].share),
    `unequal weights need the policy "random" or "in turn"`,
  );
  if (load * servers >= workers * speed) return classes.map((one) => ({ ...one, share: one.speed / speed }));
  const solved = unequalChoices(classes, workers, load, policy === "shortest" ? servers : choices);
  const routed = classes.map((one, i) => ({ ...one, ...solved[i] }));
  const waiting = sum(routed.map(({ count, share, waits }) => count * share * waits.probability));
  requireThat(
    "balancedLatency",
    policy === "shortest" || servers >= FEW_SERVERS || waiting < OFTEN,
    `d choices among busy servers of unequal speed need at least ${FEW_SERVERS} servers`,
  );
  return routed;
}

/** Returns the probability that a request's parts include a given second server. */
const overlapOf = (fanOut: number, servers: number): number => (fanOut - 1) / Math.max(1, servers - 1);

/** Returns the mean queue length of an M/M/w/L queue whose arrival rate keeps `load` workers busy. */
function boundedQueue(workers: number, limit: number, load: number): number {
  const meansAt = (offered: number): { busy: number; waiting: number } => {
    let busy = 0;
    let waiting = 0;
    let last = 1;
    for (let k = 1; k <= limit && last > 1e-18; k++) {
      const odds = (last * offered) / Math.min(k, workers);
      last = odds / (1 + odds);
      busy += last * (Math.min(k, workers) - busy);
      waiting += last * (Math.max(0, k - workers) - waiting);
    }
    return { busy, waiting };
  };
  let low = load;
  let high = 1e6 * workers;
  while (high > low * (1 + 1e-12)) {
    const middle = Math.sqrt(low * high);
    if (meansAt(middle).busy > load) high = middle;
    else low = middle;
  }
  return meansAt(low).waiting;
}

/**
 * Returns the wait under a limit on connections. It lies between that of one shared queue and that without a limit. Its
 * position is the fraction of a server's queue that remains under the limit.
 */
function limitedWaits(free: Waits, shared: Waits, { workers, serverLimit }: Dispatch): Waits {
  if (serverLimit <= workers || !(free.mean > shared.mean)) return shared;
  // Random arrivals at this load give a queue whose length falls off as fast as under the policy.
  const load = workers * (1 - free.probability / free.mean);
  if (!((load / workers) ** (serverLimit - workers) > 1e-9)) return free;
  const unbounded = (waitDistribution("random", 1, workers, load, 1).mean * load) / workers;
  const left = boundedQueue(workers, serverLimit, load) / unbounded;
  const probability = shared.probability + Math.sqrt(left) * (free.probability - shared.probability);
  return exponentialWait(probability, probability / (shared.mean + left * (free.mean - shared.mean)));
}

/** Returns the wait at a server that has `load` busy workers on average. */
function waitsAt(dispatch: Dispatch, servers: number, share: number, load: number): Waits {
  const { policy, choices, workers, fanOut, serverLimit } = dispatch;
  const under = (one: Balancing, n: number): Waits => waitDistribution(one, n, workers, load, choices);
  const own = under(policy, policy === "in turn" ? 1 / (share * fanOut) : servers);
  if (serverLimit > 0) return limitedWaits(own, under("shortest", servers), dispatch);
  if (isBlind(policy) || fanOut === 1) return own;
  // The more servers a request needs, the fewer can be avoided. With all of them, no choice is left.
  const forced = overlapOf(fanOut, servers) ** 2;
  const random = under("random", servers);
  const mixed = (of: (waits: Waits) => number): number => (1 - forced) * of(own) + forced * of(random);
  return {
    probability: mixed(({ probability }) => probability),
    mean: mixed(({ mean }) => mean),
    survival: (time) => mixed(({ survival }) => survival(time)),
  };
}

/** A limit that fewer requests than this fraction would reach is left out. */
const RARELY = 0.01;

/** Returns the probability that a request would exceed a limit on connections, if the queue's length is geometric. */
const reachesLimit = ({ probability, mean }: Waits, { serverLimit, workers }: Dispatch): number =>
  serverLimit < workers
    ? 1
    : probability && probability * Math.max(0, 1 - probability / mean) ** (serverLimit - workers);

/**
 * @param load mean number of busy workers per server, if all were alike
 * @param unit the time unit of the waits at a server of speed 1, in seconds
 */
export function poolOf(
  classes: readonly ServerClass[],
  dispatch: Dispatch,
  service: Distribution,
  load: number,
  unit: number,
): Pool {
  const servers = serversIn(classes);
  const { policy, fanOut, serverLimit } = dispatch;
  const need = (holds: boolean, needed: string): void => requireThat("balancedLatency", holds, needed);
  const isEqual = classes.length === 1;
  const isSingle = fanOut === 1 && dispatch.hedgeDelay === 0;
  need(
    isEqual || isBlind(policy) || isSingle,
    `unequal servers with a fan-out or hedging need the policy "random" or "in turn"`,
  );
  if (serverLimit > 0 && !(isEqual && isSingle)) {
    const free = poolOf(classes, { ...dispatch, serverLimit: 0 }, service, load, unit);
    need(
      free.queues.every(({ waits }) => reachesLimit(waits, dispatch) < RARELY),
      "a limit on connections that is often reached needs equal servers, and no fan-out or hedging",
    );
    return free;
  }
  need(
    fanOut === 1 || new Set(classes.map(({ share }) => share)).size === 1,
    "a fan-out needs equal weights",
  );
  const queues = classes.map((one) => {
    // The mean field is too optimistic for few servers, so their waits are at least those of one shared queue.
    const waits = one.waits
      ? waitsAt(
          { ...dispatch, policy: "shortest" },
          servers,
          one.share,
          (load * servers) / totalSpeed(classes),
        )
      : waitsAt(dispatch, servers, one.share, (load * servers * one.share) / one.speed);
    return { ...one, waits: one.waits && one.waits.mean > waits.mean ? one.waits : waits, unit };
  });
  return { ...dispatch, queues, service };
}

/** Averages a value over the parts of all requests. */
export const overParts = ({ queues }: Pool, of: (queue: Queue) => number): number =>
  queues.reduce((sum, queue) => sum + queue.count * queue.share * of(queue), 0);

export const meanWait = (pool: Pool): number =>
  overParts(pool, ({ waits, unit, speed }) => (waits.mean * unit) / speed);

const logChoose = (n: number, k: number): number => logGamma(n + 1) - logGamma(k + 1) - logGamma(n - k + 1);

/** Returns the probability that a request takes longer than a time, if its parts and their copies are independent. */
function survivalOf(pool: Pool): (time: number) => number {
  const { queues, service, fanOut, hedgeDelay } = pool;
  const copies = queues.map(({ waits, unit, speed }) => {
    const survival = responseSurvival(waits, service, unit);
    return (time: number) => Math.min(1, survival(time * speed));
  });
  const hedge = (time: number): number =>
    hedgeDelay > 0 && time > hedgeDelay
      ? overParts(pool, (queue) => copies[queues.indexOf(queue)](time - hedgeDelay))
      : 1;
  const parts = copies.map((first) => (time: number) => first(time) * hedge(time));
  if (fanOut === 1) return (time) => overParts(pool, (queue) => parts[queues.indexOf(queue)](time));
  // A fan-out has no weights, so there are at most two classes. Its number of fast servers is hypergeometric.
  const fast = queues[0].count;
  const others = queues[1]?.count ?? 0;
  const draws = Array.from({ length: fanOut + 1 }, (_, j) =>
    j > fast || fanOut - j > others
      ? 0
      : Math.exp(logChoose(fast, j) + logChoose(others, fanOut - j) - logChoose(fast + others, fanOut)),
  );
  return (time) => {
    const [first, second = 1] = parts.map((part) => 1 - part(time));
    return draws.reduce((sum, draw, j) => sum + draw * (1 - first ** j * second ** (fanOut - j)), 0);
  };
}

/**
 * Returns the mean number of copies per part. Hedges add load, which causes more hedges, so this is the smallest fixed
 * point. It is 2 if the servers cannot sustain the hedges.
 *
 * @param poolAt solves the pool for a number of copies, or returns null if it is overloaded
 * @param late the time at a server from which a part is hedged
 */
export function copiesPerPart(poolAt: (copies: number) => Pool | null, late: number): number {
  for (let copies = 1, step = 0; step < 1000; step++) {
    const pool = poolAt(copies);
    if (pool === null) break;
    const next = 1 + (late > 0 ? survivalOf({ ...pool, fanOut: 1, hedgeDelay: 0 })(late) : 1);
    if (next - copies < 1e-6) return next;
    copies = next;
  }
  return 2;
}

export const responseQuantile = (pool: Pool, p: number): number =>
  survivalQuantile(survivalOf(pool), p, pool.service.mean);

/** Waits that lengthen the p99 by less than this factor need no exact shape. */
const SMALL_TAIL = 1.03;

const withoutWaits = (pool: Pool): Pool => ({
  ...pool,
  queues: pool.queues.map((queue) => ({ ...queue, waits: exponentialWait(0, 1) })),
});

/** Whether the shape of the wait is only a rough guess, and enough requests wait for that to move a percentile. */
export function hasRoughTail(pool: Pool): boolean {
  const { policy, service, fanOut, serverLimit, workers, queues } = pool;
  const isShared = serverLimit > 0 ? serverLimit <= workers : queues[0].count === 1;
  const isGuessed = serverLimit > 0 || policy === "shortest" || (fanOut > 1 && !isBlind(policy));
  const isRough = Math.abs(service.scv - 1) > 0.1 || (isGuessed && !isShared);
  if (!isRough || fanOut * overParts(pool, ({ waits }) => waits.probability) <= 0.01) return false;
  return responseQuantile(pool, 0.99) > SMALL_TAIL * responseQuantile(withoutWaits(pool), 0.99);
}

/** Integrates the survival function in steps that grow by 3%. */
function meanResponse(pool: Pool): number {
  const survival = survivalOf(pool);
  const speeds = pool.queues.map(({ speed }) => speed);
  const start = pool.service.minimum / Math.max(...speeds);
  let offset = 0;
  let mean = start;
  for (let left = 1; left > 1e-7;) {
    const step = 0.03 * Math.max(offset, 0.1 * pool.service.mean);
    left = survival(start + offset + step / 2);
    mean += left * step;
    offset += step;
  }
  return mean;
}

/**
 * Returns the mean time by which a request's slowest part outlasts an average copy. Hedging can make it negative.
 *
 * Servers that get the same requests have correlated queues. The correlation r is that of the work which arrives at two
 * servers. As for normal variables, the extra time that unequal waits cause shrinks by the factor √(1 − r).
 */
export function stragglerTime(pool: Pool): number {
  const { queues, service, fanOut, policy, hedgeDelay } = pool;
  if (fanOut === 1 && hedgeDelay === 0) return 0;
  const serving = overParts(pool, ({ speed }) => service.mean / speed);
  const independent = meanResponse(pool) - meanWait(pool) - serving;
  // The slow servers then decide alone, whatever the waits at the others.
  if (queues.length > 1 || hedgeDelay > 0) return independent;
  const idle = meanResponse(withoutWaits(pool)) - serving;
  const servers = queues[0].count;
  const [overlap, arrivalScv] =
    policy === "in turn" ? [1, fanOut / servers] : [overlapOf(fanOut, servers), 1];
  return idle + Math.sqrt(1 - (overlap * arrivalScv) / (arrivalScv + service.scv)) * (independent - idle);
}

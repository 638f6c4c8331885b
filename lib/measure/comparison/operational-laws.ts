/** Extends a model of Poisson arrivals to the capacity and to closed loops, by Little's law. */
import { meanOf } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { sum } from "../../core/math/sum.ts";
import type { Declaring } from "../../core/spec/features.ts";
import type { ArrivalSpec, ClientSpec } from "../../core/spec/system.ts";

/** Predicted values by the name of their metric. */
export type Metrics = Readonly<Record<string, number>>;

/**
 * Evaluates a model for Poisson arrivals. Returns null if it is unstable.
 *
 * @param clients replaces the workload's clients
 * @throws DomainError if the model does not apply
 */
export type OpenModel = (rate: number, clients?: readonly ClientSpec[]) => Metrics | null;

/** A system that sustains this rate has no resource that limits it. */
export const UNLIMITED = 1e9;
/** The rate of an idle system, in requests per second. */
export const IDLE_RATE = 1e-3;
const PRECISION = 1e-4;
/** The output in which a model may give the mean latency of the first group of clients. */
export const FIRST_CLIENTS = "firstClientsLatency";
/** The sites' waits are settled once they would change the users' cycles by at most this fraction. */
const SETTLED = 0.02;
const MAX_TRIALS = 5;
/** The least weight of a site's wait. Without a wait, its users alone could overload the system. */
const LEAST_WEIGHT = 0.01;

/** Returns the model's own capacity, or else the rate at which it becomes unstable, which may be Infinity. */
export function stabilityLimit(open: OpenModel, precision = PRECISION): number {
  let low = 0;
  let high = Number.POSITIVE_INFINITY;
  for (let rate = 100; high / low > 1 + precision;) {
    const metrics = open(rate);
    if (metrics?.capacity !== undefined) return metrics.capacity;
    if (metrics === null) high = rate;
    else low = rate;
    if (low >= UNLIMITED) return Number.POSITIVE_INFINITY;
    if (high <= 1 / UNLIMITED) return 0;
    rate = low === 0 ? high / 16 : Number.isFinite(high) ? Math.sqrt(low * high) : low * 16;
  }
  return Math.sqrt(low * high);
}

export const latencyOf = (metrics: Metrics | null): number =>
  metrics === null ? Number.POSITIVE_INFINITY : (metrics.clientLatency ?? metrics.commitLatency);

/** Assigns whole users to the locations in order, in proportion to their shares. */
export function usersAt(clients: readonly ClientSpec[], users: number): { at: string; users: number }[] {
  let covered = 0;
  const all = clients.map(({ at, share }) => {
    const before = Math.round(covered * users);
    covered += share;
    return { at, users: Math.round(covered * users) - before };
  });
  return all.filter((site) => site.users > 0);
}

/** Returns the latency of a lone user at a location. */
function idleLatency(open: OpenModel, at: string): number {
  try {
    return latencyOf(open(IDLE_RATE, [{ at, share: 1 }]));
  } catch (error) {
    if (!(error instanceof DomainError)) throw error;
    // If the model also rejects the stated clients, this throws the true reason.
    open(IDLE_RATE);
    throw new DomainError(
      "the model has no latency for a single closed-loop user; set a rate instead of users",
    );
  }
}

/** The users at one location. */
interface Site {
  readonly at: string;
  readonly users: number;
  /** The think time plus the latency of an idle system. */
  readonly cycle: number;
  /** A lower bound on the cycle under load. */
  readonly bound: number;
  /** The site's wait, relative to those of the other sites. */
  readonly weight: number;
}

/** A closed loop in which each site waits for its weight times `wait`. */
interface Loop {
  readonly metrics: Metrics;
  readonly wait: number;
  /** The rate that a request meets, and each site's fraction of it. */
  readonly others: number;
  readonly mix: readonly ClientSpec[];
  readonly seen: Metrics;
}

/** Returns null if requests would wait longer than `wait`, or if their rate would exceed the capacity. */
function loopAt(open: OpenModel, sites: readonly Site[], think: number, wait: number): Loop | null {
  const users = sum(sites.map((site) => site.users));
  const rates = sites.map((site) => site.users / Math.max(site.cycle + site.weight * wait, site.bound));
  const rate = sum(rates);
  const mix = sites.map(({ at }, i) => ({ at, share: rates[i] / rate }));
  const latency = users / rate - think;
  const others = Math.max(IDLE_RATE, (rate * (users - 1)) / users);
  const seen = open(others, mix);
  const full = latencyOf(seen) <= latency * (1 + PRECISION) ? open(rate * (1 - PRECISION), mix) : null;
  if (seen === null || full === null) return null;
  const commitLatency = latency - latencyOf(seen) + seen.commitLatency;
  const used = Object.entries(full).filter(([name]) => /Utilisation|Per[A-Z]/.test(name));
  // The throughput counts only the requests that succeed.
  const throughput =
    full.throughput === undefined ? rate * (1 - (full.failedShare ?? 0)) : full.throughput / (1 - PRECISION);
  const metrics = { ...Object.fromEntries(used), clientLatency: latency, commitLatency, throughput };
  return { metrics, wait, others, mix, seen };
}

/** Finds the shortest wait that `loopAt` accepts, by bisection. */
function solveLoop(open: OpenModel, sites: readonly Site[], think: number): Loop {
  const shortest = Math.min(...sites.map(({ cycle }) => cycle - think)) || sites[0].cycle;
  let low = 0;
  let high = 0;
  let found = loopAt(open, sites, think, 0);
  while (found === null) {
    if (high > UNLIMITED) throw new DomainError("the closed loop has no solution");
    low = high;
    high = 4 * high || shortest / 16;
    found = loopAt(open, sites, think, high);
  }
  while (high - low > 10 * PRECISION * (shortest + high)) {
    const middle = (low + high) / 2;
    const state = loopAt(open, sites, think, middle);
    if (state === null) low = middle;
    else {
      high = middle;
      found = state;
    }
  }
  return found;
}

/** A solution with given weights, and the weights that the open model gives at its rates. */
interface Trial {
  readonly sites: readonly Site[];
  readonly metrics: Metrics;
  readonly wanted: readonly number[];
  /** The fraction by which those weights would change a user's cycle, as a mean over the users. */
  readonly error: number;
}

function trialOf(open: OpenModel, sites: readonly Site[], think: number): Trial {
  const { metrics, wait, others, mix, seen } = solveLoop(open, sites, think);
  const weights = sites.map(({ weight }) => weight);
  const settled = { sites, metrics, wanted: weights, error: 0 };
  const isBrief = sites.every(({ cycle }) => wait <= SETTLED * cycle);
  if (sites.length === 1 || isBrief || !(FIRST_CLIENTS in seen)) return settled;
  const waits = sites.map(({ cycle }, i) => {
    const own = i === 0 ? seen : open(others, [mix[i], ...mix.toSpliced(i, 1)]);
    return Math.max(0, Number(own?.[FIRST_CLIENTS]) + think - cycle);
  });
  const meanOver = (values: readonly number[]): number => sum(mix.map(({ share }, i) => share * values[i]));
  const scale = meanOver(weights) / meanOver(waits);
  if (!Number.isFinite(scale)) return settled;
  const wanted = waits.map((own) => Math.max(LEAST_WEIGHT, scale * own));
  const errors = sites.map(
    ({ users, cycle, weight }, i) =>
      users * Math.abs(Math.log((cycle + wanted[i] * wait) / (cycle + weight * wait))),
  );
  return { sites, metrics, wanted, error: sum(errors) / sum(sites.map(({ users }) => users)) };
}

/**
 * Predicts the mean latencies, the throughput, and the utilizations of a closed loop.
 *
 * Each user cycles through its think time, its site's idle latency, and a wait. Users who are near, or whose node is
 * less busy, therefore send more requests. A request waits as in the open system at the rate of the other users, which
 * is the approximation of Bard and Schweitzer. At saturation, it waits until the throughput equals the capacity.
 * All sites wait equally long, unless the model has the output `FIRST_CLIENTS`.
 *
 * @param shortestCycle returns a lower bound on the cycle of the users at a site, given their cycle in an idle system
 */
export function closedLoopOf(
  open: OpenModel,
  arrivals: Extract<ArrivalSpec, { readonly process: "closed" }>,
  clients: readonly ClientSpec[],
  shortestCycle: (cycle: number, at: string) => number = (cycle) => cycle,
): Metrics {
  const think = meanOf(arrivals.think);
  const idle = usersAt(clients, arrivals.clients).map((site) => ({
    ...site,
    cycle: think + idleLatency(open, site.at),
  }));
  if (!idle.every(({ cycle }) => cycle > 0 && Number.isFinite(cycle)))
    throw new DomainError("a closed loop needs a model of the latency");
  const alike = idle.map((site) => ({ ...site, bound: shortestCycle(site.cycle, site.at), weight: 1 }));
  let best = trialOf(open, alike, think);
  let step = 1 / 2;
  for (let trial = 1; trial < MAX_TRIALS && best.error > SETTLED; trial++) {
    const { sites, wanted } = best;
    const moved = sites.map((site, i) => ({
      ...site,
      weight: site.weight + step * (wanted[i] - site.weight),
    }));
    const next = trialOf(open, moved, think);
    // Near saturation, a small shift of the load changes the waits greatly, so a long step overshoots.
    if (next.error < best.error) best = next;
    else step /= 4;
  }
  return best.metrics;
}

/**
 * Declares that a model covers closed loops, as it does once `closedLoopOf` has extended it. That function lets several
 * users queue as if they arrived at random. With constant costs, replies space them out, and they queue far less.
 */
export const withClosedLoops = (
  { id, outputs = {}, covers = [] }: Declaring,
  arrivals: ArrivalSpec,
  sharesBatches: boolean,
): Declaring => ({
  id,
  outputs,
  covers: [
    ...covers.filter(
      (feature) =>
        feature !== "requests timed by replies" || ("clients" in arrivals && arrivals.clients === 1),
    ),
    "non-Poisson arrivals",
    ...(sharesBatches ? (["users who share a batch"] as const) : []),
  ],
});

/** Extends a model of Poisson arrivals to the capacity and to closed loops, by Little's law. */
import { meanOf } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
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
  let sum = 0;
  const all = clients.map(({ at, share }) => {
    const before = Math.round(sum * users);
    sum += share;
    return { at, users: Math.round(sum * users) - before };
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

/**
 * Predicts the mean latencies, the throughput, and the utilizations of a closed loop.
 *
 * Each user cycles through its think time, its site's idle latency, and a wait that all sites share. Near users
 * therefore send more requests. A request waits as in the open system at the rate of the other users, which is the
 * approximation of Bard and Schweitzer. At saturation, it waits until the throughput equals the capacity.
 *
 * @param shortestCycle returns a lower bound on the cycle of the users at a site, given their cycle in an idle system
 */
export function closedLoopOf(
  open: OpenModel,
  { clients: users, think }: Extract<ArrivalSpec, { readonly process: "closed" }>,
  clients: readonly ClientSpec[],
  shortestCycle: (cycle: number, at: string) => number = (cycle) => cycle,
): Metrics {
  const sites = usersAt(clients, users).map((site) => ({
    ...site,
    cycle: meanOf(think) + idleLatency(open, site.at),
  }));
  if (!sites.every(({ cycle }) => cycle > 0 && Number.isFinite(cycle)))
    throw new DomainError("a closed loop needs a model of the latency");
  const bounds = sites.map(({ cycle, at }) => shortestCycle(cycle, at));
  const stateAt = (wait: number): Metrics | null => {
    const rates = sites.map((site, i) => site.users / Math.max(site.cycle + wait, bounds[i]));
    const rate = rates.reduce((sum, one) => sum + one, 0);
    const mix = sites.map(({ at }, i) => ({ at, share: rates[i] / rate }));
    const latency = users / rate - meanOf(think);
    const seen = open(Math.max(IDLE_RATE, (rate * (users - 1)) / users), mix);
    const full = latencyOf(seen) <= latency * (1 + PRECISION) ? open(rate * (1 - PRECISION), mix) : null;
    if (seen === null || full === null) return null;
    const commitLatency = latency - latencyOf(seen) + seen.commitLatency;
    const used = Object.entries(full).filter(([name]) => /Utilisation|Per[A-Z]/.test(name));
    // The throughput counts only the requests that succeed.
    const throughput =
      full.throughput === undefined
        ? rate * (1 - (full.failedShare ?? 0))
        : full.throughput / (1 - PRECISION);
    return { ...Object.fromEntries(used), clientLatency: latency, commitLatency, throughput };
  };
  const shortest = Math.min(...sites.map(({ cycle }) => cycle - meanOf(think))) || sites[0].cycle;
  let low = 0;
  let high = 0;
  let found = stateAt(0);
  while (found === null) {
    if (high > UNLIMITED) throw new DomainError("the closed loop has no solution");
    low = high;
    high = 4 * high || shortest / 16;
    found = stateAt(high);
  }
  while (high - low > 10 * PRECISION * (shortest + high)) {
    const middle = (low + high) / 2;
    const state = stateAt(middle);
    if (state === null) low = middle;
    else {
      high = middle;
      found = state;
    }
  }
  return found;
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

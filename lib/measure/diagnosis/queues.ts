/**
 * Describes the queues of an open loop in their steady state, so that rules can judge runs without their latencies. A run
 * that misses the long busy periods has a low mean and little spread, so a test on latencies accepts the very runs that
 * are wrong.
 */
import { distributionFrom } from "../../core/distributions.ts";
import { average, sum } from "../../core/math/sum.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { protocolIndex } from "../../protocols/index.ts";
import type { Holds } from "../../simulation/processes/holds.ts";
import { MIN_POOL } from "../../simulation/timed/load-watch.ts";
import { intervalOf } from "../estimation/estimates.ts";
import { type Delay, delaysOf } from "../estimation/rare-tails.ts";
import { queuesOf } from "../planning/run-lengths.ts";
import type { Evidence } from "./evidence.ts";
import { loneTimes } from "./probe.ts";
import { BUSY, FULL, type MeasuredResource, mayLimit } from "./resources.ts";

/** Times are in seconds. */
export interface Queue {
  /** Number of such queues that share the requests. */
  readonly peers: number;
  readonly busy: number;
  readonly wait: number;
  /** The time in which an error of the wait would show. */
  readonly latency: number;
}

/** A queue whose work the description of the system gives. */
interface DeclaredQueue extends Queue {
  /** The standard deviation of that work. */
  readonly deviation: number;
  /** The random delays behind which its requests wait. */
  readonly queueing: readonly Delay[];
}

/** Applies the formula of Kingman, which is that of Pollaczek and Khinchine for Poisson arrivals. */
function declaredQueue(
  { system, workload, rate }: Evidence,
  peers: number,
  busy: number,
  resource?: MeasuredResource,
): DeclaredQueue {
  const demand = (busy * peers) / rate;
  const delays = [...delaysOf(system, workload, rate / peers)];
  const queueing = delays.filter(({ arriving }) => arriving > 0);
  const variabilities = queueing.map(({ law, chance }) => {
    const { mean, variance } = distributionFrom(law);
    return (chance * (variance + (1 - chance) * mean ** 2)) / Math.max(demand, chance * mean) ** 2;
  });
  // Work that a protocol draws by itself is assumed to vary like an exponential time.
  const isDrawn = resource?.isSoftware === true && system.settings.serviceTime === undefined;
  const scv = Math.max(Number(isDrawn), ...variabilities.filter(Boolean));
  const wait =
    ((scv + Number(workload.arrivals.process !== "deterministic")) * busy * demand) / (2 * (1 - busy));
  const delay = delays.reduce(
    (most, { law, chance }) => Math.max(most, chance * distributionFrom(law).mean),
    longestRtt(system.network, "nodes"),
  );
  return { peers, busy, wait, latency: delay + wait, deviation: Math.sqrt(scv) * demand, queueing };
}

/** If latencies are steady beside an overloaded resource, such as a slow follower, clients do not wait for it. */
const awaited = ({ resources }: Evidence): MeasuredResource[] =>
  resources.filter((one) => !one.batches && !one.isOverloaded);

/** Whether queues are unbounded, and move. A bounded one forgets its state sooner. */
export const hasFreeQueues = ({ isOpen, sheds, summaries }: Evidence): boolean =>
  isOpen && !sheds && !summaries.some(({ stuck }) => stuck);

export function busiestQueue(e: Evidence): DeclaredQueue[] {
  const [busiest] = awaited(e);
  const { utilization: least = 0 } = {
    ...e.demands.find(({ isBounded, isEstimate }) => !isBounded && !isEstimate),
  };
  // In a short run, the busiest of many queues is often never idle, so the whole pool stands in for it.
  const pooled = busiest?.isFull && busiest.pool?.utilization;
  const { low = 0, mean = 0 } = pooled ? { low: pooled, mean: pooled } : { ...busiest?.utilization };
  // A lucky run also measures a low utilization, so the declared demand decides unless the run clearly exceeds it.
  const busy = low > least ? mean : least;
  return hasFreeQueues(e)
    ? [declaredQueue(e, queuesOf(e.system), busy, busiest)].filter(({ wait }) => wait > 0)
    : [];
}

/**
 * Returns the latency without faults and rare delays: at most that of the runs' fastest part, and of M/M/1 queues with their median.
 *
 * @param visits the fraction of the requests that queue
 */
function usualLatency({ summaries, level, latency: { mean, means }, regime }: Evidence, visits = 1): number {
  const statistic = `p${Math.floor(100 - 50 * visits)}`;
  const { mean: median = mean } = {
    ...intervalOf(summaries, { measure: "clientLatency", statistic }, level),
  };
  return Math.min(mean, (visits * median) / Math.LN2, ...(regime === "constant" ? [] : means));
}

/** Lists many like queues. With as many messages as resources, as in a broadcast, each may see every request instead. */
function pools(e: Evidence): Queue[] {
  const messages = average(e.summaries.map(({ scalars }) => scalars.messagesPerOperation));
  return awaited(e).flatMap((resource) => {
    const { size = 0, utilization = 1 } = { ...resource.pool };
    if (size <= messages) return [];
    const queue = declaredQueue(e, size, utilization, resource);
    // Routing that looks at the queues keeps them shorter than random routing does.
    const seen = usualLatency(e) - (e.latency.mean - e.excess) - queue.deviation;
    return { ...queue, wait: Math.min(queue.wait, seen), latency: e.latency.mean };
  });
}

/** Explains a wait for which no resource is busy enough by M/M/1 queues in the variables of the user's code. */
function hiddenQueues(e: Evidence): Queue[] {
  if (protocolIndex.has(e.system.protocol) || e.rate * e.latency.mean < 2 || e.resources.some(mayLimit))
    return [];
  const times = loneTimes(e);
  const alone = average(times);
  // If a fraction of the requests do exponential work and the others none, the first two moments give that fraction.
  const visits = Math.min(1, ...[(2 * alone ** 2) / average(times.map((one) => one ** 2))].filter(Boolean));
  const usual = usualLatency(e, visits);
  const queue = {
    peers: e.rate * alone,
    busy: 1 - alone / usual,
    wait: (usual - alone) / visits,
    latency: e.latency.mean / visits,
  };
  return [queue].filter(({ peers, busy }) => 2 * Math.min(peers, busy) > 1);
}

/** Whether a queue in the user's variables makes the latency at least ten times that of a lone request. */
export const hidesBusyQueue = (e: Evidence): boolean =>
  e.regime === "constant" && hiddenQueues(e).some(({ busy }) => busy >= BUSY);

/** One kind of resource of processes, over all runs. */
export interface HeldQueue extends Queue {
  readonly name: string;
  readonly runs: readonly Holds[];
  readonly slots: number;
  /** The mean time for which a job holds a slot. */
  readonly hold: number;
}

export function heldQueues({ summaries, latency, served }: Evidence): HeldQueue[] {
  const names = new Set(summaries.flatMap(({ holds = {} }) => Object.keys(holds)));
  const seconds = average(summaries.map(({ measuredSeconds = 0 }) => measuredSeconds));
  const all = [...names].map((name) => {
    const runs = summaries.flatMap(({ holds }) => holds?.[name] ?? []).filter(({ count }) => count > 0);
    const [peers, slots, count, held, waited] = (["peers", "slots", "count", "held", "waited"] as const).map(
      (key) => sum(runs.map((run) => run[key])) / runs.length,
    );
    const total = Math.max(held + waited, served * latency.mean || 0);
    const times = { hold: held / count, wait: waited / count, latency: total / count };
    return { name, runs, peers, slots, busy: held / (peers * slots * seconds), ...times };
  });
  return all.filter(({ busy }) => busy < FULL);
}

/** Lists the queues whose empty start the other rules may not notice. */
export function queuesIn(e: Evidence): Queue[] {
  if (!hasFreeQueues(e)) return [];
  if (!hasClients(e.workload)) return heldQueues(e);
  const few = busiestQueue(e).filter(({ peers }) => e.regime !== "constant" && peers < MIN_POOL);
  return [...pools(e), ...hiddenQueues(e), ...few].filter(({ wait, busy }) => wait > 0 && busy < 1);
}

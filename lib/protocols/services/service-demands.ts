/** Lower bounds on the utilization of the worker pools and connection pools in a service graph. */
import { distributionFrom } from "../../core/distributions.ts";
import type { Service, ServiceCall, ServiceStep } from "../../core/service-graph.ts";
import { stayOf } from "../../core/service-law.ts";
import type { Demand, OfferedLoad } from "../../simulation/capacity.ts";

/** Lower bounds on the time and the downstream calls that one request to a service needs. */
interface Visit {
  /** Mean work time, and mean time from the first step to the reply, in seconds. */
  readonly work: number;
  readonly duration: number;
  /** Each call with the probability that it is made. */
  readonly calls: readonly (readonly [call: ServiceCall, probability: number])[];
  readonly canFail: boolean;
}

const isSet = Number.isFinite;
const rejects = ({ queue, shed }: Service): boolean => isSet(queue) || isSet(shed);
/**
 * Whether a call can be dropped before it is served, by a deadline, an open circuit breaker, or a timeout
 * while waiting for a connection.
 */
const mayBeDropped = ({ deadline, breakAfter, pool, timeout }: ServiceCall): boolean =>
  deadline || isSet(breakAfter) || (isSet(pool) && isSet(timeout));

/**
 * Returns a lower bound on the utilization of each worker pool and connection pool.
 *
 * The bounds ignore retries, hedged requests, and network delay, which only add load. They also omit traffic
 * that might not arrive, such as calls after a step that can fail.
 */
export function serviceDemands(services: readonly Service[], load: OfferedLoad): Demand[] {
  const visitOf = visitsOf(services, load);
  const inbound = services.map((): (readonly [from: number, call: ServiceCall, probability: number])[] => []);
  for (const from of services.keys())
    for (const [call, probability] of visitOf(from).calls) inbound[call.to].push([from, call, probability]);
  const completed = (index: number): number => (rejects(services[index]) ? 0 : rateOf(index));
  const rateOf: (index: number) => number = memoized((index) =>
    inbound[index].reduce(
      (sum, [from, call, probability]) => sum + (mayBeDropped(call) ? 0 : completed(from) * probability),
      index === 0 ? load.rate : 0,
    ),
  );
  return services.flatMap((service, index): Demand[] => {
    if (service.store !== null) return [];
    const { work, duration, calls } = visitOf(index);
    const isSharded = index > 0 && inbound[index].every(([, call]) => call.byKey && !isSet(call.hedge));
    // With sharding, the server that owns the hottest key gets at least that key's fraction of the traffic.
    // An upstream cache could absorb the requests for that key. The bound still holds in that case, because
    // with skewed keys, this function assumes that no requests get past a cache.
    const servers = isSharded ? Math.min(service.servers, 1 / load.hottestKey) : service.servers;
    const workers: Demand = {
      resource: `worker pool of ${service.name}`,
      utilization: (rateOf(index) * (service.async ? work : duration)) / (servers * service.workers),
      isBounded: rejects(service),
      isConstant: service.steps.every(
        (step) => step.kind !== "work" || distributionFrom(step.work).variance === 0,
      ),
    };
    const pools = calls.map(([call, probability]) => ({
      resource: `connection pool from ${service.name} to ${services[call.to].name}`,
      utilization: (completed(index) * probability * waitFor(call, visitOf(call.to))) / (servers * call.pool),
    }));
    return [workers, ...pools];
  });
}

/** Returns a lower bound on a call's mean duration. The bound is 0 for a call that can end early. */
const waitFor = (call: ServiceCall, callee: Visit): number =>
  isSet(call.timeout) || isSet(call.hedge) || callFails(call, callee) ? 0 : callee.duration;

const callFails = (call: ServiceCall, callee: Visit): boolean =>
  isSet(call.timeout) || mayBeDropped(call) || callee.canFail;

function visitsOf(services: readonly Service[], load: OfferedLoad): (index: number) => Visit {
  const visitOf: (index: number) => Visit = memoized((index) => {
    const service = services[index];
    const calls: [ServiceCall, number][] = [];
    let [work, duration, reached, canFail] = [0, 0, 1, rejects(service) || service.store !== null];
    for (const step of service.steps) {
      if (step.kind === "cache") reached *= leastMisses(step.entries, service.servers, load);
      else if (step.kind === "work") {
        work += reached * step.mean;
        duration += reached * step.mean;
      } else for (const call of step.calls) calls.push([call, reached]);
      if (step.kind !== "calls") continue;
      duration += reached * Math.max(0, ...step.calls.map((call) => waitFor(call, visitOf(call.to))));
      if (step.calls.some((call) => !call.optional && callFails(call, visitOf(call.to))))
        [reached, canFail] = [0, true];
    }
    return { work, duration, calls, canFail };
  });
  return visitOf;
}

/**
 * Returns a lower bound on a cache's miss rate. It assumes the best case, in which every server holds
 * different keys.
 */
const leastMisses = (entries: number, servers: number, { keys, popularity }: OfferedLoad): number =>
  popularity === undefined ? Math.max(0, 1 - (entries * servers) / keys) : 0;

/**
 * Estimates the seconds that a request and its queued messages spend in the graph when there is no queueing.
 */
export function servicesStay(services: readonly Service[]): number {
  const ofStep = (step: ServiceStep): number => {
    if (step.kind === "cache") return 0;
    if (step.kind === "work") return stayOf(distributionFrom(step.work));
    return Math.max(0, ...step.calls.map(({ to }) => ofService(to)));
  };
  const ofService: (index: number) => number = memoized((index) =>
    services[index].steps.reduce((sum, step) => sum + ofStep(step), 0),
  );
  return ofService(0);
}

/** Returns the length of the longest chain of synchronous calls from the service `start`. */
export function callDepth(services: readonly Service[], start: number): number {
  const depthOf: (index: number) => number = memoized((index) =>
    Math.max(
      0,
      ...services[index].steps.flatMap((step) =>
        step.kind === "calls" ? step.calls.map(({ to }) => 1 + depthOf(to)) : [],
      ),
    ),
  );
  return depthOf(start);
}

function memoized<T>(compute: (index: number) => T): (index: number) => T {
  const known = new Map<number, T>();
  return (index) => {
    if (!known.has(index)) known.set(index, compute(index));
    return known.get(index) as T;
  };
}

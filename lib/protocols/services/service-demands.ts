/** Lower bounds on the utilization of the workers, cores, connection pools, and sockets of a deployment. */
import { distributionFrom } from "../../core/distributions.ts";
import {
  type Duration,
  firstNodes,
  memoized,
  type Service,
  type ServiceCall,
  type ServiceGraph,
  type ServiceStep,
  type Steps,
} from "../../core/services/graph.ts";
import { stayOf } from "../../core/spec/service-distribution.ts";
import type { Demand, OfferedLoad } from "../../simulation/capacity.ts";

/** Lower bounds on the time and the downstream calls that one pass through a list of steps needs. */
interface Visit {
  /** Mean work time, and mean time from the first step to the last, in seconds. */
  work: number;
  duration: number;
  /** Each call with the mean number of times that it is made. */
  readonly calls: (readonly [call: ServiceCall, times: number])[];
  /** Mean seconds for which `hold` steps keep a connection, by target. */
  readonly holds: (readonly [to: number, seconds: number])[];
  canFail: boolean;
}

type Target = Pick<ServiceCall, "to" | "steps">;

const isSet = Number.isFinite;
const rejects = ({ queue, shed }: Service): boolean => isSet(queue) || isSet(shed);

/** Finds what each list of steps needs at least. */
class Visits {
  /** The calls of `queue` steps, which need no connection. */
  readonly oneWay = new Set<ServiceCall>();
  private readonly known = new Map<Steps, Visit>();
  private readonly services: readonly Service[];
  private readonly load: OfferedLoad;

  constructor(services: readonly Service[], load: OfferedLoad) {
    this.services = services;
    this.load = load;
  }

  /**
   * Whether a call can be dropped before it is served, by a deadline, an open circuit breaker, or a timeout
   * while waiting for a connection.
   */
  mayBeDropped(
    { deadline, breakAfter, pool, timeout, to }: ServiceCall,
    { pools, sockets }: Service,
  ): boolean {
    return (
      deadline || isSet(breakAfter) || (isSet(timeout) && (isSet(pool) || pools.has(to) || sockets.has(to)))
    );
  }

  /** Returns a lower bound on a call's mean duration. The bound is 0 for a call that can end early. */
  waitFor(call: ServiceCall, caller: Service): number {
    return isSet(call.hedge) || this.fails(call, caller)
      ? 0
      : this.of(call).duration + (call.delay?.mean ?? 0);
  }

  of({ to, steps }: Target): Visit {
    const known = this.known.get(steps);
    if (known !== undefined) return known;
    const service = this.services[to];
    const visit: Visit = { work: 0, duration: 0, calls: [], holds: [], canFail: false };
    let reached = 1;
    for (const step of steps) {
      if (step.kind === "cache") reached *= leastMisses(step.entries, service.servers, this.load);
      else if (this.add(visit, step, to, reached)) {
        reached = 0;
        visit.canFail = true;
      }
    }
    this.known.set(steps, visit);
    return visit;
  }

  private fails(call: ServiceCall, caller: Service): boolean {
    const callee = this.services[call.to];
    const canReject = rejects(callee) || callee.store !== null;
    return isSet(call.timeout) || this.mayBeDropped(call, caller) || canReject || this.of(call).canFail;
  }

  /** Adds a step that runs with the probability `reached`, and returns whether the step can fail. */
  private add(
    visit: Visit,
    step: Exclude<ServiceStep, { kind: "cache" }>,
    to: number,
    reached: number,
  ): boolean {
    const service = this.services[to];
    if ("time" in step) {
      visit.duration += reached * step.time.mean;
      if (step.kind === "work") visit.work += reached * step.time.mean;
      return false;
    }
    if ("calls" in step) {
      for (const call of step.calls) visit.calls.push([call, reached]);
      if (step.kind === "queue") {
        this.oneWay.add(step.calls[0]);
        return false;
      }
      visit.duration += reached * Math.max(0, ...step.calls.map((call) => this.waitFor(call, service)));
      return step.calls.some((call) => !call.optional && this.fails(call, service));
    }
    let duration = 0;
    let canFail = false;
    for (const { steps, times: stated } of step.blocks) {
      const inner = this.of({ to, steps });
      const runs =
        step.kind === "repeat" ? step.counts.filter((n) => n > 0).length / step.counts.length : stated;
      // A failure ends a loop, so only its first round is certain.
      const times = inner.canFail ? runs : stated;
      visit.work += reached * times * inner.work;
      for (const [call, count] of inner.calls) visit.calls.push([call, reached * times * count]);
      for (const [target, seconds] of inner.holds) visit.holds.push([target, reached * times * seconds]);
      if (step.kind === "parallel") duration = Math.max(duration, inner.duration);
      else duration += (step.kind === "repeat" && step.fanOut ? runs : times) * inner.duration;
      canFail ||= inner.canFail;
    }
    if (step.kind === "background") return false;
    if (step.kind === "hold") visit.holds.push([step.to, reached * duration]);
    visit.duration += reached * duration;
    return canFail;
  }
}

/** The mean number of workers, cores, connections, and sockets that all replicas of a service have in use. */
interface Use {
  workers: number;
  cores: number;
  /** By the index of the target, or by call for a pool of one step. */
  readonly pools: Map<number | ServiceCall, number>;
  readonly sockets: Map<number, number>;
}

const increase = <Key>(sums: Map<Key, number>, key: Key, by: number): unknown =>
  sums.set(key, (sums.get(key) ?? 0) + by);

function usesOf(
  { services, entries }: ServiceGraph,
  load: OfferedLoad,
  omitted: ReadonlySet<ServiceCall>,
): Use[] {
  const visits = new Visits(services, load);
  const calleesFirst = new Map<Steps, Target>();
  const order = (target: Target): void => {
    if (calleesFirst.has(target.steps)) return;
    for (const [call] of visits.of(target).calls) order(call);
    calleesFirst.set(target.steps, target);
  };
  const rates = new Map<Steps, number>();
  for (const { call, share } of entries) {
    order(call);
    increase(rates, call.steps, share * load.rate);
  }
  const uses = services.map((): Use => ({ workers: 0, cores: 0, pools: new Map(), sockets: new Map() }));
  for (const target of [...calleesFirst.values()].reverse()) {
    const service = services[target.to];
    const use = uses[target.to];
    const rate = rates.get(target.steps) ?? 0;
    const { work, duration, calls, holds } = visits.of(target);
    const completed = rejects(service) ? 0 : rate;
    use.workers += rate * (service.async ? work : duration);
    use.cores += rate * work;
    for (const [to, seconds] of holds) increase(use.pools, to, completed * seconds);
    for (const [call, times] of calls) {
      if (omitted.has(call)) continue;
      if (!visits.mayBeDropped(call, service)) increase(rates, call.steps, completed * times);
      if (visits.oneWay.has(call)) continue;
      const open = completed * times * visits.waitFor(call, service);
      increase(use.sockets, call.to, open);
      if (isSet(call.pool) || !call.isHeld) increase(use.pools, isSet(call.pool) ? call : call.to, open);
    }
  }
  return uses;
}

/**
 * Returns a lower bound on the utilization of each limited resource.
 *
 * The bounds ignore retries, hedged requests, and network delay, which only add load. They also omit traffic
 * that might not arrive, such as calls after a step that can fail.
 *
 * @param isChecked whether health checks move a crashed replica's traffic to the service's other replicas
 * @param omitted calls whose traffic is left out
 */
export function serviceDemands(
  graph: ServiceGraph,
  load: OfferedLoad,
  isChecked: (service: Service) => boolean,
  omitted: ReadonlySet<ServiceCall> = new Set(),
): Demand[] {
  const { services } = graph;
  const uses = usesOf(graph, load, omitted);
  const first = firstNodes(services);
  const balanced = new Set(
    [...graph.calls.values()].flatMap(({ to, byKey, hedge }) => (byKey && !isSet(hedge) ? [] : to)),
  );
  const live = services.map((service, i) => {
    const down = load.down.filter((node) => node >= first[i] && node < first[i] + service.servers);
    return Math.max(1, service.servers - (isChecked(service) ? new Set(down).size : 0));
  });
  return services.flatMap((service, index): Demand[] => {
    if (service.store !== null) return [];
    const { name, allSteps } = service;
    const use = uses[index];
    const isSharded = !balanced.has(index);
    // With sharding, the server that owns the hottest key gets at least that key's fraction of the traffic.
    // An upstream cache could absorb the requests for that key. The bound still holds in that case, because
    // with skewed keys, this function assumes that no requests get past a cache.
    const servers = isSharded ? Math.min(service.servers, 1 / load.hottestKey) : live[index];
    const own = {
      isBounded: rejects(service),
      isConstant: [...allSteps.values()].every((step) => !("time" in step) || step.time.variance === 0),
    };
    const pools = [...use.pools].map(([key, open]) => {
      const [to, size] = typeof key === "number" ? [key, service.pools.get(key)] : [key.to, key.pool];
      const utilization = size === undefined ? 0 : open / (servers * size);
      return { resource: `connection pool from ${name} to ${services[to].name}`, utilization };
    });
    const sockets = [...service.sockets].map(([to, size]) => ({
      resource: `socket pool from ${name} to ${services[to].name}`,
      utilization: (use.sockets.get(to) ?? 0) / (servers * size * live[to]),
    }));
    return [
      { resource: `worker pool of ${name}`, utilization: use.workers / (servers * service.workers), ...own },
      { resource: `CPU limit of ${name}`, utilization: use.cores / (servers * service.cores), ...own },
      ...pools,
      ...sockets,
    ].map((demand) => ({ ...demand, role: name }));
  });
}

/**
 * Returns a lower bound on a cache's miss rate. It assumes the best case, in which every server holds
 * different keys.
 */
const leastMisses = (entries: number, servers: number, { keys, popularity }: OfferedLoad): number =>
  popularity === undefined ? Math.max(0, 1 - (entries * servers) / keys) : 0;

const stayIn = ({ distribution, mean }: Duration): number =>
  distribution === null ? mean : stayOf(distributionFrom(distribution));

/**
 * Estimates the seconds that a request and its queued messages spend in the graph when there is no queueing.
 */
export function servicesStay({ entries }: ServiceGraph): number {
  const longest = (times: readonly number[]): number => times.reduce((most, one) => Math.max(most, one), 0);
  const ofStep = (step: ServiceStep): number => {
    if (step.kind === "cache") return 0;
    if ("time" in step) return stayIn(step.time);
    if ("calls" in step)
      return longest(step.calls.map(({ steps, delay }) => ofSteps(steps) + (delay?.mean ?? 0)));
    const rounds = step.kind === "repeat" && !step.fanOut ? step.blocks[0].times : 1;
    return rounds * longest(step.blocks.map(({ steps }) => ofSteps(steps)));
  };
  const ofSteps: (steps: Steps) => number = memoized((steps) =>
    steps.reduce((sum, step) => sum + ofStep(step), 0),
  );
  return longest(entries.map(({ call }) => ofSteps(call.steps)));
}

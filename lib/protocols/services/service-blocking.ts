/** Follows the calls that requests wait for, to find how far an overload spreads and where it can deadlock. */
import {
  awaitedCalls,
  callsIn,
  memoized,
  type Service,
  type ServiceCall,
  type ServiceGraph,
  type Steps,
} from "../../core/services/graph.ts";
import type { OfferedLoad } from "../../simulation/capacity.ts";
import { NEAR_SATURATION } from "../../simulation/deployment.ts";
import { serviceDemands } from "./service-demands.ts";

const blocksWorkers = ({ workers, async: isAsync }: Service): boolean => Number.isFinite(workers) && !isAsync;
const limitsCalls = ({ pools, sockets, calls }: Service): boolean =>
  pools.size + sockets.size > 0 || calls.some(({ pool }) => Number.isFinite(pool));

/** Returns a function that tells whether a list of steps waits for one of `targets`, directly or through others. */
function waitsFor(targets: ReadonlySet<number>): (steps: Steps) => boolean {
  const waits: (steps: Steps) => boolean = memoized((steps) =>
    awaitedCalls(steps).some((call) => targets.has(call.to) || waits(call.steps)),
  );
  return waits;
}

/** Lists the calls during which a service holds one of a limited number of workers or connections. */
function limitedCalls({ services, calls }: ServiceGraph, index: number): ServiceCall[] {
  const { pools, sockets, allSteps } = services[index];
  const own = [...allSteps.values()].flatMap((step) => (step.kind === "calls" ? step.calls : []));
  const requests = blocksWorkers(services[index]) ? [...calls.values()].filter(({ to }) => to === index) : [];
  return [
    ...own.filter(({ to, pool }) => Number.isFinite(pool) || pools.has(to) || sockets.has(to)),
    ...requests.flatMap(({ steps }) => awaitedCalls(steps)),
  ];
}

/**
 * Lists the busy services whose queues stay short. Such a service is busy only because of callers that have
 * reached their own limit, and the backlog grows in front of that limit.
 */
function shieldedServices(graph: ServiceGraph, busy: ReadonlySet<number>, load: OfferedLoad): number[] {
  // The work of a call can outlast it after a timeout, after a hedge, or in the background.
  const isContained: (call: ServiceCall) => boolean = memoized(({ timeout, hedge, steps }) => {
    const awaited = new Set(awaitedCalls(steps));
    return (
      !Number.isFinite(Math.min(timeout, hedge)) &&
      callsIn(steps).every(([call]) => awaited.has(call) && isContained(call))
    );
  });
  const leadsTo = (targets: ReadonlySet<number>, calls: readonly ServiceCall[]): boolean => {
    const waits = waitsFor(targets);
    return calls.some(({ to, steps }) => targets.has(to) || waits(steps));
  };
  const limited = [...busy].flatMap((index) => limitedCalls(graph, index)).filter(isContained);
  const others = serviceDemands(graph, load, () => false, new Set(limited));
  return [...busy].filter((index) => {
    const own = others.filter(({ role }) => role === graph.services[index].name);
    return (
      own.length > 0 &&
      own.every(({ utilization }) => utilization <= NEAR_SATURATION) &&
      leadsTo(new Set([index]), limited) &&
      !leadsTo(busy, limitedCalls(graph, index))
    );
  });
}

/**
 * Lists the endpoints that an overload of the services `busy` does not reach. An overload spreads to every
 * service that holds a worker or a connection while it waits for an overloaded one.
 *
 * @param load if given, a busy service counts as overloaded only if a backlog can grow in its own queue
 */
export function isolatedEndpoints(
  graph: ServiceGraph,
  busy: readonly string[],
  load?: OfferedLoad,
): string[] {
  const { services, entries, calls } = graph;
  const reached = new Set(busy.map((name) => services.findIndex((one) => one.name === name)));
  if (reached.size === 0 || reached.has(-1)) return [];
  if (load !== undefined) for (const index of shieldedServices(graph, reached, load)) reached.delete(index);
  for (;;) {
    const waits = waitsFor(new Set(reached));
    const { size } = reached;
    const isDelayed = ({ to, steps }: ServiceCall): boolean => reached.has(to) || waits(steps);
    for (const { to, steps } of calls.values())
      if (blocksWorkers(services[to]) && waits(steps)) reached.add(to);
    for (const [index, service] of services.entries())
      if (limitsCalls(service) && service.calls.some(isDelayed)) reached.add(index);
    if (reached.size === size)
      return entries.flatMap(({ endpoint, call }) => (endpoint === null || isDelayed(call) ? [] : endpoint));
  }
}

/** Lists the services whose requests hold a worker while they wait for another request to the same service. */
export function reentrantServices({ services, calls }: ServiceGraph): string[] {
  const waitsForItself = memoized((index: number) => waitsFor(new Set([index])));
  const found = [...calls.values()].filter(
    ({ to, steps }) => blocksWorkers(services[to]) && waitsForItself(to)(steps),
  );
  return [...new Set(found.map(({ to }) => services[to].name))];
}

/**
 * Response time of a service call graph, modeled as a layered queueing network and solved from the leaves up.
 *
 * A worker that makes a synchronous call stays busy until the reply arrives. A layer's service time is
 * therefore its own work plus the response times of its calls (Rolia and Sevcik, "The method of layers", IEEE
 * TSE 21(8), 1995). Each server is an M/G/c queue, solved with the Allen–Cunneen approximation (Allen 1990,
 * §5.3.4). If every service does its work first and no worker blocks on a call, the system is a Jackson
 * network (1957), and the result is exact.
 */

import { distributionFrom } from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";
import type { Service, ServiceGraph } from "../../core/services/graph.ts";
import { readGraph } from "../../core/services/read-graph.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";
import { ARRIVAL_RATE, listInput, matrixInput, type Numbers, sameLength } from "../queueing/queue-symbols.ts";
import { erlangC } from "../queueing/station-wait.ts";
import { CLIENT_LATENCY, clientDelayOf, LOAD_INPUTS } from "../readers/traffic.ts";
import { deploymentLayers, UNLIMITED_WORKERS } from "./deployment-layers.ts";

/**
 * Steady state of one service: the mean and variance of its response time, and the utilization of its
 * workers.
 */
interface Layer {
  readonly mean: number;
  readonly variance: number;
  readonly utilisation: number;
}

/**
 * Solves an M/G/c queue in which each job holds a worker for a time with mean `hold` and the given variance.
 * The limits of the callers let at most `population` jobs be present. Further jobs wait at the callers, so the
 * queue's length, taken as geometric, is cut off there.
 */
function queueOf(
  rate: number,
  hold: number,
  variance: number,
  workers: number,
  population = UNLIMITED_WORKERS,
): Layer {
  if (hold === 0) return { mean: 0, variance: 0, utilisation: 0 };
  const load = rate * hold;
  const utilisation = load / workers;
  if (!(utilisation < 1))
    return { mean: Number.POSITIVE_INFINITY, variance: Number.POSITIVE_INFINITY, utilisation };
  const waitProbability =
    load === 0 || (workers >= UNLIMITED_WORKERS && utilisation < 0.5) ? 0 : erlangC(workers, load);
  const open = ((hold / (workers - load)) * (1 + variance / hold ** 2)) / 2;
  const decay = (rate * open) / (1 + rate * open);
  const wait =
    population < UNLIMITED_WORKERS ? open * (1 - decay ** Math.max(0, population - workers)) : open;
  const waits = waitProbability * wait;
  return {
    mean: hold + waits,
    variance: variance + 2 * waitProbability * wait ** 2 - waits ** 2,
    utilisation,
  };
}

/**
 * Returns the steady state of every service, given the rate of external requests to the first service.
 * `calls[i][j]` is the number of calls to service j per request at service i.
 */
export function layersOf(
  rate: number,
  [
    work,
    workers,
    servers,
    waits,
    callsFirst,
    overlaps = [],
    variabilities = [],
    populations = [],
  ]: readonly Numbers[],
  calls: readonly Numbers[],
  roundTrip: number,
): Layer[] {
  sameLength("layeredServices", { workTimes: work, workers, servers, waits, calls });
  const rates = work.map((_, i) => (i === 0 ? rate : 0));
  const order: number[] = [];
  const visit = (at: number, path: readonly number[]): void => {
    if (path.includes(at)) throw new DomainError("layeredServices: calls must not form a cycle");
    if (order.includes(at)) return;
    for (const [to, count] of calls[at].entries()) if (count > 0) visit(to, [...path, at]);
    order.push(at);
  };
  visit(0, []);
  for (const at of [...order].reverse())
    for (const [to, count] of calls[at].entries()) rates[to] += count * rates[at];
  const layers: Layer[] = work.map(() => ({ mean: 0, variance: 0, utilisation: 0 }));
  for (const at of order) {
    const called = calls[at].map((count, to) => [count, layers[to]] as const).filter(([count]) => count > 0);
    const callTime = called.reduce((sum, [count, { mean }]) => sum + count * (mean + roundTrip), 0);
    const callVariance = called.reduce((sum, [count, { variance }]) => sum + count * variance, 0);
    const own = work[at] ** 2;
    const ratePerServer = rates[at] / servers[at];
    if (waits[at] > 0) {
      const serial = work[at] + callTime;
      const hold = Number.isFinite(serial) ? serial * (1 - (overlaps[at] ?? 0)) : serial;
      const variance = variabilities[at] > 0 ? variabilities[at] * hold ** 2 : own + callVariance;
      layers[at] = queueOf(ratePerServer, hold, variance, workers[at], populations[at] || UNLIMITED_WORKERS);
    } else {
      const { mean, variance, utilisation } = queueOf(ratePerServer, work[at], own, workers[at]);
      // A request that begins with a call queues for a worker twice: once to make the call, and once for its
      // own work.
      const again = callsFirst[at] ?? 0;
      layers[at] = {
        mean: mean + callTime + (again && mean - work[at]),
        variance: variance + callVariance + (again && variance - own),
        utilisation,
      };
    }
  }
  return layers;
}

/** Rejects services that the model cannot represent. */
export function requireModeled(where: string, services: readonly Service[]): void {
  for (const { name, store, allSteps } of services) {
    if (store !== null)
      throw new DomainError(
        `${where}: service ${name} must be defined by steps, got a ${store.protocol} store`,
      );
    if ([...allSteps.values()].some(({ kind }) => kind === "queue"))
      throw new DomainError(
        `${where}: service ${name} must wait for the replies to its calls, got a queue step`,
      );
  }
}

export const roundTripOf = ({ network: { oneWay, placement } }: SystemSpec): number =>
  2 * distributionFrom(oneWay[placement[0]][placement[0]]).mean;

/** Whether each service is one layer: it has one list of work steps and calls, and only workers limit it. */
const hasOneLayerEach = ({ services }: ServiceGraph): boolean =>
  services.every(
    ({ steps, allSteps, calls, workers, cores, pools, sockets }) =>
      steps.length === allSteps.size &&
      steps.every(({ kind }) => kind !== "wait") &&
      calls.every(({ delay }) => delay === null) &&
      Number.isFinite(workers) &&
      !Number.isFinite(cores) &&
      pools.size + sockets.size === 0,
  );

function fromSystem(system: SystemSpec, workload: WorkloadSpec) {
  const { arrivals } = workload;
  const { protocol, settings } = system;
  if (protocol !== "services")
    throw new DomainError(`layeredServices: protocol must be services, got ${show(protocol)}`);
  const graph = readGraph("layeredServices", String(settings.services));
  const { services } = graph;
  requireModeled("layeredServices", services);
  const arrivalRate = "rate" in arrivals ? arrivals.rate : 0;
  const clientDelay = clientDelayOf("layeredServices", system, workload);
  if (!hasOneLayerEach(graph))
    return { arrivalRate, clientDelay, ...deploymentLayers(graph, roundTripOf(system)).inputs };
  const callsFrom = ({ steps }: Service): number[] =>
    services.map((_, to) =>
      steps.reduce(
        (sum, s) => sum + (s.kind === "calls" ? s.calls.filter((call) => call.to === to).length : 0),
        0,
      ),
    );
  return {
    arrivalRate,
    clientDelay,
    workTimes: services.map(({ steps }) =>
      steps.reduce((sum, s) => sum + (s.kind === "work" ? s.time.mean : 0), 0),
    ),
    workers: services.map(({ workers }) => workers),
    servers: services.map(({ servers }) => servers),
    waits: services.map((service) => (service.async ? 0 : 1)),
    callsFirst: services.map(({ steps }) =>
      steps.find(({ kind }) => kind !== "cache")?.kind === "calls" ? 1 : 0,
    ),
    calls: services.map(callsFrom),
    roundTrip: roundTripOf(system),
  };
}

const counts = (tex: string, min: number, max: number, meaning: string) =>
  listInput("counts", tex, "1", { dimension: "one", integer: true, min, max, meaning });

/**
 * Predicts the end-to-end response time of a service call graph from each service's work, workers, and calls.
 *
 * @example
 * models.layeredServices({ arrivalRate: 250, workTimes: ["1 ms", "2 ms"], workers: [1, 1], servers: [1, 1], waits: [0, 1], calls: [[0, 1], [0, 0]], roundTrip: 0 }).commitLatency.toFixed(6); // => "0.005333"
 */
export const layeredServices = defineModel({
  id: "layeredServices",
  title: "Response time of a service call graph (layered queueing network)",
  cites: ["Jackson 1957", "Rolia and Sevcik 1995", "Allen 1990, §5.3.4"],
  assumes: [
    "arrivals at every server are Poisson, and by default work times are exponential and calls are sequential",
    "round robin across replicas spaces arrivals more evenly than the model allows for, so latency can be 40% too high",
    "a service's cores, pool, and sockets each count as a further service that its workers call",
    "parallel steps hide the same fraction of the time as without load, so latency can be 25% too low if one branch is congested",
    "every call succeeds, and there are no timeouts, retries, caches, or circuit breakers",
    "queues are unbounded, and the system is in steady state",
  ],
  inputs: {
    arrivalRate: ARRIVAL_RATE,
    workTimes: listInput("times", "S", "s", {
      dimension: "time",
      min: 0,
      meaning: "mean work time per request at each service",
    }),
    workers: counts("c", 1, 1e6, "number of workers per server, for each service"),
    servers: counts("n", 1, 1e6, "number of servers for each service"),
    waits: counts(
      "h",
      0,
      1,
      "for each service, 1 if a worker blocks during a call, or 0 if calls are asynchronous",
    ),
    callsFirst: {
      ...counts(
        "f",
        0,
        1,
        "for each service, 1 if a request makes a call before doing any work, otherwise 0; missing entries are 0",
      ),
      default: [0],
    },
    overlaps: {
      ...listInput("fractions", "o", "1", {
        dimension: "one",
        min: 0,
        max: 1,
        meaning:
          "for each blocking service, the fraction of its work and call time that parallel steps hide; missing entries are 0",
      }),
      default: [0],
    },
    variabilities: {
      ...listInput("fractions", "c_s^2", "1", {
        dimension: "one",
        min: 0,
        meaning:
          "for each blocking service, the squared coefficient of variation of the time that a request holds a worker; 0 or a missing entry derives it from exponential work",
      }),
      default: [0],
    },
    populations: {
      ...counts(
        "K",
        0,
        1e6,
        "for each blocking service, the most requests that its callers can have at one server; 0 or a missing entry means no limit",
      ),
      default: [0],
    },
    calls: matrixInput("matrix", "V", "1", {
      dimension: "one",
      min: 0,
      meaning:
        "matrix whose entry in row i and column j is the number of calls that service i makes to service j per request",
    }),
    roundTrip: {
      tex: "d",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "network round-trip time of a call",
    },
    clientDelay: LOAD_INPUTS.clientDelay,
  },
  between: { layers: { tex: "\\Lambda", type: "layers", meaning: "steady-state metrics of every service" } },
  outputs: {
    busiest: {
      tex: "\\rho_{\\max}",
      dimension: "one",
      meaning: "fraction of workers that are busy at the bottleneck service",
    },
    commitLatency: { tex: "T", dimension: "time", meaning: "mean response time" },
    clientLatency: CLIENT_LATENCY,
  },
  functions: {
    solve: {
      tex: "\\mathrm{L}",
      arguments: [
        "rate",
        "times",
        "counts",
        "counts",
        "counts",
        "counts",
        "fractions",
        "fractions",
        "counts",
        "matrix",
        "time",
      ],
      result: "layers",
      meaning:
        "solves each service as an M/G/c queue, callees before callers; a worker that blocks on calls stays busy during both its own work and those calls",
      compute: (
        rate: number,
        work: Numbers,
        workers: Numbers,
        servers: Numbers,
        waits: Numbers,
        callsFirst: Numbers,
        overlaps: Numbers,
        variabilities: Numbers,
        populations: Numbers,
        calls: readonly Numbers[],
        trip: number,
      ) =>
        layersOf(
          rate,
          [work, workers, servers, waits, callsFirst, overlaps, variabilities, populations],
          calls,
          trip,
        ),
    },
    busy: {
      tex: "\\max\\rho",
      arguments: ["layers"],
      result: "one",
      meaning: "fraction of workers that are busy at the bottleneck service",
      // Callers of an overloaded service have infinite utilization. Skip them, so that the root cause is
      // reported.
      compute: (layers: readonly Layer[]) =>
        Math.max(...layers.map(({ utilisation }) => utilisation).filter(Number.isFinite)),
    },
    first: {
      tex: "T_1",
      arguments: ["layers"],
      result: "time",
      meaning: "mean response time of the first service",
      compute: (layers: readonly Layer[]) => layers[0].mean,
    },
  },
  equations: [
    "layers = solve(arrivalRate, workTimes, workers, servers, waits, callsFirst, overlaps, variabilities, populations, calls, roundTrip)",
    "busiest = busy(layers)",
    "commitLatency = first(layers) + roundTrip",
    "clientLatency = commitLatency + clientDelay",
  ],
  stable: ["busiest < 1"],
  loads: ["busiest"],
  reads: ["services"],
  covers: ["client distance", "in-order links", "jitter", "requests timed by replies"],
  fromSystem,
});

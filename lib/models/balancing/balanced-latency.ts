/**
 * Mean and percentiles of the response time behind a load balancer, for each class of policy.
 *
 * Source: Erlang 1917; Kleinrock 1975, §6.3; Mitzenmacher 2001, §3; Allen 1990, §5.3.4. See
 * `balanced-wait.ts` for the model that each policy uses.
 */
import {
  type Distribution,
  type DistributionInput,
  distributionFrom,
  toDistribution,
} from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";
import { allFeaturesBut } from "../../core/features.ts";
import { serviceOf } from "../../core/service-law.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import { defineModel, type StructuredInput } from "../../formula/model.ts";
import { ARRIVAL_RATE, PROBABILITY, SERVERS, UTILISATION } from "../queueing/queue-symbols.ts";
import { BALANCING, type Balancing, waitAndServiceQuantile, waitsOf } from "./balanced-wait.ts";

const SERVICE: StructuredInput<Distribution, DistributionInput> = {
  kind: "structured",
  type: "distribution",
  tex: "S",
  meaning: "service time",
  unit: "s",
  read(where, given) {
    const service = toDistribution(where, given);
    if (service.minimum >= 0 && service.mean > 0 && Number.isFinite(service.variance)) return service;
    throw new DomainError(
      `${where} must be >= 0 s with a mean > 0 s and a variance, got ${service.describe()}`,
    );
  },
};

/** Maps each balancer policy to the class that models its waiting time. Unlisted policies use "shortest". */
const KIND_OF: Readonly<Record<string, Balancing>> = {
  random: "random",
  "hash-affinity": "random",
  "round-robin": "in turn",
  "weighted-round-robin": "in turn",
  "d-choices": "shortest of some",
};

/**
 * Returns the mean latency outside queueing and service: the network round trip, transmission, and CPU time.
 */
function besides({ network, cpu }: SystemSpec, { payload }: WorkloadSpec): number {
  const { placement, oneWay } = network;
  const last = placement.length - 1;
  const mean = (law: Parameters<typeof distributionFrom>[0] | undefined): number =>
    law === undefined ? 0 : distributionFrom(law).mean;
  const ways = mean(oneWay[placement[0]][placement[last]]) + mean(oneWay[placement[last]][placement[0]]);
  const work = mean(cpu.request ?? cpu.receive) + mean(cpu.reply ?? cpu.send);
  // The payload travels in one direction only: in the request for a write, and in the reply for a read.
  const perByte = (port: number | null): number => (port === null ? 0 : 8 / port);
  const passed = perByte(network.egress) + perByte(network.ingress);
  const value = mean(payload) * (passed + 2 * cpu.perByte);
  return (
    ways + work + value + 2 * (mean(cpu.receive) + mean(cpu.send) + mean(cpu.delay)) + mean(cpu.requestDelay)
  );
}

function fromSystem(system: SystemSpec, workload: WorkloadSpec) {
  const { arrivals } = workload;
  const { protocol, settings } = system;
  if (protocol !== "balancer")
    throw new DomainError(`balancedLatency: protocol must be balancer, got ${show(protocol)}`);
  const { servers, workers, policy, choices } = settings;
  return {
    arrivalRate: "rate" in arrivals ? arrivals.rate : 0,
    service: serviceOf(settings),
    servers: Number(servers),
    workers: Number(workers),
    policy: KIND_OF[String(policy)] ?? "shortest",
    choices: Number(choices),
    overhead: besides(system, workload),
  };
}

/**
 * Predicts the response time behind a load balancer, including queueing, service, and the network round trip.
 *
 * @example
 * models.balancedLatency({ arrivalRate: 70, service: "exponential(mean=40 ms)", servers: 1, workers: 4, policy: "random" }).waitProbability.toFixed(3); // => "0.429"
 */
export const balancedLatency = defineModel({
  id: "balancedLatency",
  title: "Response time behind a load balancer, by policy",
  cites: ["Erlang 1917", "Kleinrock 1975, §6.3", "Mitzenmacher 2001, §3", "Allen 1990, §5.3.4"],
  assumes: [
    "arrivals are Poisson, servers alike, each with one queue, first come first served, steady state",
    "the shortest queue of all is taken as one queue for all servers: a bound that it comes close to",
    "the shortest of some queues is taken as among very many servers",
    "service that is not exponential scales the wait by (1 + C²)/2: exact for one worker chosen at random, else an approximation",
  ],
  inputs: {
    arrivalRate: { ...ARRIVAL_RATE, meaning: "mean arrivals per second at all servers together" },
    service: SERVICE,
    servers: { ...SERVERS, tex: "n" },
    workers: { ...SERVERS, tex: "w", default: 1, meaning: "requests that a server works on at a time" },
    policy: {
      kind: "choice",
      choices: BALANCING,
      default: "shortest",
      meaning: "which server a request goes to",
    },
    choices: { ...SERVERS, tex: "d", default: 2, meaning: "queues looked at, for the shortest of some" },
    overhead: {
      tex: "o",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "time besides: to the server and back, processors' work",
    },
    probability: PROBABILITY,
  },
  between: {
    load: { tex: "a", dimension: "one", meaning: "busy workers of a server" },
    variability: { tex: "v", dimension: "one", meaning: "what the spread of service makes of a wait" },
  },
  outputs: {
    utilisation: UTILISATION,
    waitProbability: { tex: "P_w", dimension: "one", meaning: "chance that a request must wait" },
    waitingTime: { tex: "W_q", dimension: "time", meaning: "mean time in queue" },
    commitLatency: { tex: "T", dimension: "time", meaning: "mean response time" },
    commitLatencyQuantile: { tex: "T^{(p)}", dimension: "time", meaning: "p-quantile of the response time" },
  },
  functions: {
    mean: {
      tex: "\\mathrm{E}",
      arguments: ["distribution"],
      result: "time",
      meaning: "mean",
      compute: (service: Distribution) => service.mean,
    },
    scv: {
      tex: "C^2",
      arguments: ["distribution"],
      result: "one",
      meaning: "squared coefficient of variation",
      compute: (service: Distribution) => service.scv,
    },
    chance: {
      tex: "p",
      arguments: ["choice", "one", "one", "one", "one"],
      result: "one",
      meaning: "chance to wait, by policy (balanced-wait.ts)",
      compute: (policy: string, n: number, w: number, a: number, d: number) =>
        waitsOf(policy as Balancing, n, w, a, d).chance,
    },
    wait: {
      tex: "q",
      arguments: ["choice", "one", "one", "one", "one"],
      result: "one",
      meaning: "mean wait for exponential service, in services ended by a busy server",
      compute: (policy: string, n: number, w: number, a: number, d: number) =>
        waitsOf(policy as Balancing, n, w, a, d).mean,
    },
    quantile: {
      tex: "t_p",
      arguments: ["choice", "one", "one", "one", "one", "distribution", "time", "one"],
      result: "time",
      meaning: "quantile of wait and service one after the other, by bisection",
      compute: (
        policy: string,
        n: number,
        w: number,
        a: number,
        d: number,
        service: Distribution,
        unit: number,
        p: number,
      ) => waitAndServiceQuantile(waitsOf(policy as Balancing, n, w, a, d), service, unit, p),
    },
  },
  equations: [
    "load = arrivalRate * mean(service) / servers",
    "utilisation = load / workers",
    "variability = (1 + scv(service)) / 2",
    "waitProbability = chance(policy, servers, workers, load, choices)",
    "waitingTime = wait(policy, servers, workers, load, choices) * variability * mean(service) / workers",
    "commitLatency = waitingTime + mean(service) + overhead",
    "commitLatencyQuantile = quantile(policy, servers, workers, load, choices, service, variability * mean(service) / workers, probability) + overhead",
  ],
  stable: ["utilisation < 1"],
  reads: ["balancer"],
  ignores: allFeaturesBut(
    ...([
      "payload size",
      "payload spread",
      "egress bandwidth",
      "ingress bandwidth",
      "jitter",
      "in-order links",
    ] as const),
    ...(["cpu", "cost of requests", "delay of requests", "delay of messages", "headers", "reads"] as const),
  ),
  fromSystem,
});

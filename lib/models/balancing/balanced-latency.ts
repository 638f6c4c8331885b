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
import { serviceOf } from "../../core/spec/service-distribution.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { defineModel, type StructuredInput } from "../../formula/model.ts";
import { ARRIVAL_RATE, PROBABILITY, SERVERS, UTILISATION } from "../queueing/queue-symbols.ts";
import { numbersOf } from "../readers/settings.ts";
import {
  clientDelayOf,
  clusterOf,
  duration,
  firstNodes,
  LOAD_INPUTS,
  MESSAGE_LOAD,
  MESSAGE_WAIT,
  Traffic,
} from "../readers/traffic.ts";
import { BALANCING, type Balancing, waitAndServiceQuantile, waitDistribution } from "./balanced-wait.ts";
import { supermarket } from "./supermarket.ts";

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
      `${where} must be >= 0 s, with a mean > 0 s and a finite variance, got ${service.describe()}`,
    );
  },
};

/** Maps each balancer policy to the class that models its waiting time. Unlisted policies use "shortest". */
const POLICY_CLASS: Readonly<Record<string, Balancing>> = {
  random: "random",
  "hash-affinity": "random",
  "round-robin": "in turn",
  "weighted-round-robin": "in turn",
  "d-choices": "shortest of some",
};

/**
 * Returns the mean latency outside queueing and service: the network round trip, transmission, and CPU time.
 */
function meanOverhead({ network, cpu }: SystemSpec, { payload }: WorkloadSpec): number {
  const { placement, oneWay } = network;
  const last = placement.length - 1;
  const mean = (distribution: Parameters<typeof distributionFrom>[0] | undefined): number =>
    distribution === undefined ? 0 : distributionFrom(distribution).mean;
  const roundTrip = mean(oneWay[placement[0]][placement[last]]) + mean(oneWay[placement[last]][placement[0]]);
  const work = mean(cpu.request ?? cpu.receive) + mean(cpu.reply ?? cpu.send);
  // The payload travels in one direction only: in the request for a write, and in the reply for a read.
  const perByte = (port: number | null): number => (port === null ? 0 : 8 / port);
  const linkTimePerByte = Math.max(perByte(network.egress), perByte(network.ingress));
  const payloadTime = mean(payload) * (linkTimePerByte + 2 * cpu.perByte);
  return roundTrip + work + payloadTime + 2 * (mean(cpu.receive) + mean(cpu.send) + mean(cpu.delay));
}

/** Returns the time per request at the CPU or link of the busiest load balancer. */
function dispatchTime(system: SystemSpec, workload: WorkloadSpec): number {
  const traffic = new Traffic(clusterOf("balancedLatency", system, workload));
  const { servers, dispatchers } = numbersOf(system, "servers", "dispatchers");
  const { reads } = workload;
  traffic.serve((node, share) =>
    firstNodes(servers).reduce(
      (sum, i) =>
        sum +
        traffic.send(node, dispatchers + i, share / servers, 1 - reads) +
        traffic.send(dispatchers + i, node, share / servers, reads),
      0,
    ),
  );
  return traffic.messageTime;
}

/**
 * Returns the wait under two choices with n single-worker servers, as a multiple of the wait with infinitely
 * many. A balancer that learns of completions `lag` service times late mistakes some idle servers for busy
 * ones. That adds ρ² × lag in light traffic, but is never worse than random dispatch.
 */
function twoChoicesFactor(
  policy: string,
  n: number,
  workers: number,
  load: number,
  choices: number,
  lag: number,
): number {
  if (policy !== "shortest of some" || workers > 1 || choices !== 2 || n < 2) return 1;
  // Outside this range, the correction for few servers is inaccurate.
  const rho = Math.min(0.95, Math.max(0.05, load));
  const { waitingTime, limitResponseTime } = supermarket({
    arrivalRate: n * rho,
    serviceTime: 1,
    servers: n,
  });
  const [gain, stale] = [rho / (1 - rho) - waitingTime, rho * rho * lag];
  return (waitingTime + (gain * stale) / (gain + stale)) / (limitResponseTime - 1);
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
    policy: POLICY_CLASS[String(policy)] ?? "shortest",
    choices: Number(choices),
    messageTime: dispatchTime(system, workload),
    feedbackDelay: settings.information === "own" ? meanOverhead(system, workload) : 0,
    overhead: meanOverhead(system, workload),
    clientDelay: clientDelayOf("balancedLatency", system, workload),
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
    "arrivals are Poisson, servers are identical, each has one first-come, first-served queue, and the system is in steady state",
    "join-the-shortest-queue is modeled as one queue shared by all servers, which gives a close lower bound on the wait",
    "the power of d choices is modeled in the limit of many servers, except for two choices among single-worker servers",
    "non-exponential service scales the wait by (1 + C²)/2, which is exact for random dispatch to single-worker servers and approximate otherwise",
  ],
  inputs: {
    arrivalRate: { ...ARRIVAL_RATE, meaning: "total arrival rate over all servers" },
    service: SERVICE,
    servers: { ...SERVERS, tex: "n" },
    workers: {
      ...SERVERS,
      tex: "w",
      default: 1,
      meaning: "number of requests that one server can process concurrently",
    },
    policy: {
      kind: "choice",
      choices: BALANCING,
      default: "shortest",
      meaning: "class of load-balancing policy",
    },
    choices: {
      ...SERVERS,
      tex: "d",
      default: 2,
      meaning: 'number of queues sampled by the "shortest of some" policy (power of d choices)',
    },
    overhead: {
      tex: "o",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "network round trip and CPU time added to each request",
    },
    probability: PROBABILITY,
    clientDelay: {
      tex: "o_c",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "round-trip delay between the client and the load balancer",
    },
    messageTime: LOAD_INPUTS.messageTime,
    feedbackDelay: {
      ...duration("\\tau", "delay with which the load balancer learns of completions"),
      default: 0,
    },
  },
  between: {
    load: { tex: "a", dimension: "one", meaning: "mean number of busy workers per server" },
    variability: {
      tex: "v",
      dimension: "one",
      meaning: "factor by which service-time variability and imperfect choices scale the wait",
    },
    messageLoad: MESSAGE_LOAD,
    transit: duration("t_o", "overhead plus the wait for that CPU or link"),
  },
  outputs: {
    utilisation: UTILISATION,
    waitProbability: { tex: "P_w", dimension: "one", meaning: "probability that a request has to wait" },
    waitingTime: { tex: "W_q", dimension: "time", meaning: "mean time in queue" },
    commitLatency: { tex: "T", dimension: "time", meaning: "mean response time" },
    commitLatencyQuantile: { tex: "T^{(p)}", dimension: "time", meaning: "p-quantile of the response time" },
    clientLatency: { tex: "T_c", dimension: "time", meaning: "mean latency seen by the client" },
    clientLatencyQuantile: {
      tex: "T_c^{(p)}",
      dimension: "time",
      meaning: "p-quantile of the client's latency",
    },
  },
  functions: {
    mean: {
      tex: "\\mathrm{E}",
      arguments: ["distribution"],
      result: "time",
      meaning: "mean of a distribution",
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
      meaning: "probability of waiting under the given policy",
      compute: (policy: string, n: number, w: number, a: number, d: number) =>
        waitDistribution(policy as Balancing, n, w, a, d).probability,
    },
    wait: {
      tex: "q",
      arguments: ["choice", "one", "one", "one", "one"],
      result: "one",
      meaning:
        "mean wait if service times are exponential; the unit is the mean time between completions at a fully busy server",
      compute: (policy: string, n: number, w: number, a: number, d: number) =>
        waitDistribution(policy as Balancing, n, w, a, d).mean,
    },
    quantile: {
      tex: "t_p",
      arguments: ["choice", "one", "one", "one", "one", "distribution", "time", "one"],
      result: "time",
      meaning: "quantile of the waiting time plus the service time, found by bisection",
      compute: (
        policy: string,
        n: number,
        w: number,
        a: number,
        d: number,
        service: Distribution,
        unit: number,
        p: number,
      ) => waitAndServiceQuantile(waitDistribution(policy as Balancing, n, w, a, d), service, unit, p),
    },
    few: {
      tex: "f",
      arguments: ["choice", "one", "one", "one", "one", "one"],
      result: "one",
      meaning: "factor by which few servers and delayed feedback scale the wait under two choices",
      compute: twoChoicesFactor,
    },
  },
  equations: [
    "load = arrivalRate * mean(service) / servers",
    "utilisation = load / workers",
    "messageLoad = arrivalRate * messageTime",
    `transit = overhead + ${MESSAGE_WAIT}`,
    "variability = (1 + scv(service)) / 2 * few(policy, servers, workers, load, choices, feedbackDelay / mean(service))",
    "waitProbability = chance(policy, servers, workers, load, choices)",
    "waitingTime = wait(policy, servers, workers, load, choices) * variability * mean(service) / workers",
    "commitLatency = waitingTime + mean(service) + transit",
    "commitLatencyQuantile = quantile(policy, servers, workers, load, choices, service, variability * mean(service) / workers, probability) + transit",
    "clientLatency = commitLatency + clientDelay",
    "clientLatencyQuantile = commitLatencyQuantile + clientDelay",
  ],
  stable: ["utilisation < 1", "messageLoad < 1"],
  reads: ["balancer"],
  covers: [
    "reads",
    "client distance",
    "payload size",
    "payload spread",
    "headers",
    "egress bandwidth",
    "ingress bandwidth",
    "jitter",
    "in-order links",
    "cpu",
    "cost of requests",
    "delay of requests",
    "delay of messages",
    "requests timed by replies",
  ],
  fromSystem,
});

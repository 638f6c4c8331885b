/**
 * Mean and percentiles of the response time behind a load balancer, for each class of policy.
 *
 * Source: Erlang 1917; Kleinrock 1975, §6.3; Mitzenmacher 2001, §3; Allen 1990, §5.3.4. See
 * `balanced-wait.ts` for the model that each policy uses, and `balanced-pool.ts` for unequal servers, limits on
 * connections, fan-out, and hedging.
 */

import { type Distribution, type DistributionInput, toDistribution } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { defineModel, type StructuredInput } from "../../formula/model.ts";
import { ARRIVAL_RATE, PROBABILITY, readNumbers, SERVERS, UTILISATION } from "../queueing/queue-symbols.ts";
import {
  duration,
  LOAD_INPUTS,
  MESSAGE_LOAD,
  MESSAGE_WAIT,
  REPLY_WAIT,
  REQUEST_TIME,
} from "../readers/traffic.ts";
import { fromSystem } from "./balanced-inputs.ts";
import {
  classesOf,
  copiesPerPart,
  type Dispatch,
  followingLoad,
  hasRoughTail,
  meanWait,
  overParts,
  type Pool,
  poolOf,
  responseQuantile,
  type ServerClass,
  stragglerTime,
} from "./balanced-pool.ts";
import { BALANCING, type Balancing } from "./balanced-wait.ts";
import { supermarket } from "./supermarket.ts";

export const SERVICE: StructuredInput<Distribution, DistributionInput> = {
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

const WEIGHTS: StructuredInput<readonly number[], readonly number[]> & {
  readonly default: readonly number[];
} = {
  kind: "structured",
  type: "weights",
  tex: "\\omega",
  meaning: "relative fraction of the traffic for each server; servers beyond the list have weight 1",
  unit: "1",
  default: [],
  read: (where, given) =>
    Array.isArray(given) && given.length === 0
      ? []
      : readNumbers(where, given, { dimension: "one", above: 0, meaning: "weight of a server" }),
};
const COUNT = { dimension: "one", integer: true, min: 0, default: 0 } as const;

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
  const gain = rho / (1 - rho) - waitingTime;
  const stale = rho * rho * lag;
  return (waitingTime + (gain * stale) / (gain + stale)) / (limitResponseTime - 1);
}

/** Returns the mean number of copies per part. `load` and `utilization` are those without hedges. */
function withHedges(
  classes: readonly ServerClass[],
  dispatch: Dispatch,
  service: Distribution,
  load: number,
  unit: number,
  utilization: number,
  overhead: number,
): number {
  if (dispatch.hedgeDelay === 0) return 1;
  const poolAt = (copies: number): Pool | null =>
    copies * utilization < 1 ? poolOf(classes, dispatch, service, copies * load, unit) : null;
  return copiesPerPart(poolAt, dispatch.hedgeDelay - overhead);
}

/** Declares a function of the solved pool. */
const ofPool = <Result extends "time" | "one">(
  tex: string,
  result: Result,
  meaning: string,
  compute: (pool: Pool) => number,
) => ({ tex, arguments: ["pool"], result, meaning, compute }) as const;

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
    "arrivals are Poisson, each server has one first-come, first-served queue, and the system is in steady state",
    "join-the-shortest-queue is modeled as one queue shared by all servers, which gives a close lower bound on the wait",
    "the power of d choices is modeled in the limit of many servers, except for two choices among single-worker servers",
    "non-exponential service scales the wait by (1 + C²)/2, or by (1 + nC²)/(1 + n) under round robin, which is exact for random dispatch to single-worker servers and approximate otherwise",
    "unequal servers rarely reach a limit on connections; under a policy that follows the load, they get the fractions of the requests that they would get among many servers",
    "the two copies of a hedged request take independent times, and the slower one is not canceled",
    "a limit of at most one connection per worker gives one shared queue; a higher limit is interpolated between that and no limit",
    "the parts of a fan-out have independent service times; the correlation of their waits is approximated for the mean, and ignored for quantiles",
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
    requestTime: REQUEST_TIME,
    feedbackDelay: {
      ...duration("\\tau", "delay with which the load balancer learns of completions"),
      default: 0,
    },
    fanOut: {
      ...SERVERS,
      tex: "k",
      default: 1,
      meaning: "number of servers that must reply to each request",
    },
    serverLimit: {
      ...COUNT,
      tex: "L",
      meaning: "maximum number of requests at one server; 0 means no limit",
    },
    fastServers: { ...COUNT, tex: "n_f", meaning: "number of servers that run at `fastSpeed`" },
    fastSpeed: {
      tex: "s_f",
      dimension: "one",
      above: 0,
      default: 1,
      meaning: "relative speed of those servers",
    },
    weights: WEIGHTS,
    hedgeDelay: {
      ...duration("t_h", "time without a reply after which a second server gets the request; 0 means never"),
      default: 0,
    },
  },
  between: {
    classes: { tex: "\\mathcal{C}", type: "classes", meaning: "the servers, grouped by speed and weight" },
    routed: {
      tex: "\\mathcal{C}'",
      type: "classes",
      meaning: "those groups, with the fractions of the requests that the policy gives them",
    },
    dispatch: { tex: "\\mathcal{D}", type: "dispatch", meaning: "the rules by which requests go to servers" },
    firstUtilization: { tex: "\\rho_1", dimension: "one", meaning: "utilization without hedges" },
    copies: { tex: "m", dimension: "one", meaning: "mean number of copies of a part, including hedges" },
    unit: duration("u", "time unit of the waits"),
    pool: { tex: "\\mathcal{Q}", type: "pool", meaning: "the queues at the servers" },
    limited: {
      tex: "\\ell",
      dimension: "one",
      meaning: "1 if requests wait only at the load balancer, otherwise 0",
    },
    slots: { tex: "w'", dimension: "one", meaning: "number of workers per server that can be busy" },
    gapScv: {
      tex: "c_a^2",
      dimension: "one",
      meaning: "variability of the gaps between arrivals at a queue",
    },
    holdTime: duration("H", "mean time for which a request occupies a worker or its connection"),
    load: { tex: "a", dimension: "one", meaning: "mean number of busy workers per server, without hedges" },
    variability: {
      tex: "v",
      dimension: "one",
      meaning: "factor by which service-time variability and imperfect choices scale the wait",
    },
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
    messageLoad: MESSAGE_LOAD,
    roughTail: {
      tex: "r",
      dimension: "one",
      meaning: "1 if the quantiles are only rough estimates, otherwise 0",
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
    classesOf: {
      tex: "\\mathrm{classes}",
      arguments: ["one", "one", "one", "weights"],
      result: "classes",
      meaning: "groups of servers with the same speed and weight",
      compute: classesOf,
    },
    busiest: {
      tex: "b",
      arguments: ["classes"],
      result: "one",
      meaning: "largest ratio of a server's fraction of the requests to its speed",
      compute: (classes: ServerClass[]) => Math.max(...classes.map(({ share, speed }) => share / speed)),
    },
    follow: {
      tex: "\\mathrm{follow}",
      arguments: ["classes", "choice", "one", "one", "one"],
      result: "classes",
      meaning: "fractions of the requests that servers of unequal speed get, from a mean field",
      compute: followingLoad,
    },
    rules: {
      tex: "\\mathrm{rules}",
      arguments: ["choice", "one", "one", "one", "one", "time"],
      result: "dispatch",
      meaning: "the policy and its settings",
      compute: (
        policy: Balancing,
        choices: number,
        workers: number,
        fanOut: number,
        serverLimit: number,
        hedgeDelay: number,
      ): Dispatch => ({ policy, choices, workers, fanOut, serverLimit, hedgeDelay }),
    },
    hedged: {
      tex: "\\mathrm{copies}",
      arguments: ["classes", "dispatch", "distribution", "one", "time", "one", "time"],
      result: "one",
      meaning: "smallest number of copies per part that is consistent with the load of the hedges",
      compute: withHedges,
    },
    queues: {
      tex: "\\mathrm{queues}",
      arguments: ["classes", "dispatch", "distribution", "one", "time"],
      result: "pool",
      meaning: "waiting-time distribution at each class of servers under the policy",
      compute: poolOf,
    },
    chance: ofPool("p", "one", "probability of waiting", (pool) =>
      overParts(pool, ({ waits }) => waits.probability),
    ),
    wait: ofPool("q", "time", "mean wait", meanWait),
    slowness: ofPool("\\sigma", "one", "mean of 1/speed over the requests", (pool) =>
      overParts(pool, ({ speed }) => 1 / speed),
    ),
    straggler: ofPool(
      "\\Delta",
      "time",
      "mean time by which the slowest part outlasts an average copy",
      stragglerTime,
    ),
    rough: ofPool("\\mathrm{rough}", "one", "1 if the shape of the wait is not known", (pool) =>
      Number(hasRoughTail(pool)),
    ),
    gaps: {
      tex: "C_A^2",
      arguments: ["choice", "one"],
      result: "one",
      meaning:
        "squared coefficient of variation of the gaps at a server that gets a fraction of the requests",
      compute: (policy: string, fraction: number) => (policy === "in turn" ? fraction : 1),
    },
    quantile: {
      tex: "t_p",
      arguments: ["pool", "one"],
      result: "time",
      meaning: "quantile of the waiting time plus the service time of the slowest part, found by bisection",
      compute: responseQuantile,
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
    "classes = classesOf(servers, fastServers, fastSpeed, weights)",
    "limited = serverLimit > workers ? 0 : min(1, serverLimit)",
    "slots = limited > 0 ? serverLimit : workers",
    "holdTime = mean(service) + limited * overhead",
    "load = arrivalRate * fanOut * holdTime / servers",
    "routed = follow(classes, policy, choices, slots, load)",
    "firstUtilization = load / slots * servers * busiest(routed)",
    "messageLoad = arrivalRate * messageTime",
    `transit = overhead + ${MESSAGE_WAIT} + ${REPLY_WAIT}`,
    "gapScv = limited > 0 ? 1 : gaps(policy, fanOut / servers)",
    "variability = (gapScv + scv(service) * (mean(service) / holdTime)^2) / (gapScv + 1) * (limited + fastServers * abs(fastSpeed - 1) > 0 ? 1 : few(policy, servers, workers, load, choices, feedbackDelay / mean(service)))",
    "unit = variability * holdTime / slots",
    "dispatch = rules(policy, choices, slots, fanOut, serverLimit, hedgeDelay)",
    "copies = hedged(routed, dispatch, service, load, unit, firstUtilization, overhead)",
    "utilisation = copies * firstUtilization",
    "pool = queues(routed, dispatch, service, copies * load, unit)",
    "waitProbability = chance(pool)",
    "waitingTime = wait(pool)",
    "commitLatency = waitingTime + mean(service) * slowness(pool) + straggler(pool) + transit",
    "commitLatencyQuantile = quantile(pool, probability) + transit",
    "roughTail = rough(pool)",
    "clientLatency = commitLatency + clientDelay",
    "clientLatencyQuantile = commitLatencyQuantile + clientDelay",
  ],
  requires: ["fanOut <= servers", "requestTime <= messageTime"],
  stable: ["utilisation < 1", "messageLoad < 1"],
  loads: ["utilisation", "messageLoad"],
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

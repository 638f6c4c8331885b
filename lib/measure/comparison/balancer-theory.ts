/**
 * Selects the queueing model for a load balancer's policy and derives the model's inputs from the system.
 *
 * This lets one call cover a sweep over policies: `.compareWith(balancerTheory, { tolerance: 0.05 })`. Points
 * with no known model, such as join-the-shortest-queue with finitely many servers or herding on stale
 * information, are reported as not applicable.
 */
import { distributionFrom } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { serviceOf } from "../../core/spec/service-distribution.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { joinIdleQueue } from "../../models/balancing/join-idle-queue.ts";
import { staticSplit } from "../../models/balancing/static-split.ts";
import { supermarket } from "../../models/balancing/supermarket.ts";
import { ekM1 } from "../../models/queueing/ek-m1.ts";
import { mg1 } from "../../models/queueing/mg1.ts";
import type { PolicySettings } from "../../protocols/balancing/policies/policy.ts";
import type { ComparableModel } from "./comparison.ts";

interface Load {
  readonly settings: PolicySettings;
  /** Total requests per second. */
  readonly arrivalRate: number;
  readonly serviceTime: number;
  readonly servers: number;
  /** Mean round-trip time between a dispatcher and a server, in seconds. */
  readonly roundTrip: number;
}

type ModelResult =
  | { readonly stable: true; readonly outputs: Readonly<Record<string, number>> }
  | { readonly stable: false; readonly reason: string };

/**
 * Balancer settings that no queueing model accounts for, with their defaults. A model applies only if each of
 * these settings keeps its default.
 */
const REQUIRED_DEFAULTS = {
  fanOut: 1,
  workers: 1,
  hedgeDelay: 0,
  tied: false,
  backups: 0,
  serverLimit: 0,
  queueLimit: 0,
  inFlightLimit: 0,
  coldTime: 0,
  scaleInterval: 0,
} as const;

/** A timeout of at least this many mean service times is taken never to expire. */
const LONG_TIMEOUT = 100;

function reject(rule: string, got: unknown): never {
  throw new DomainError(`balancerTheory: ${rule}, got ${String(got)}`);
}

/** Derives the load from a system and its workload. Throws a DomainError if no model covers them. */
function loadOf(system: SystemSpec, workload: WorkloadSpec): Load {
  if (system.protocol !== "balancer") reject("protocol must be balancer", system.protocol);
  const settings = system.settings as unknown as PolicySettings;
  if (workload.arrivals.process !== "poisson") reject("arrivals must be Poisson", workload.arrivals.process);
  for (const [name, value] of Object.entries(REQUIRED_DEFAULTS))
    if (system.settings[name] !== value) reject(`${name} must be ${value}`, system.settings[name]);
  const { tryTimeout, serviceTime } = settings;
  if (tryTimeout > 0 && tryTimeout < LONG_TIMEOUT * serviceTime) reject("tryTimeout must be 0", tryTimeout);
  if (String(system.settings.weights) !== "") reject("weights must be empty", system.settings.weights);
  const { placement, oneWay } = system.network;
  const link = (from: number, to: number): number =>
    distributionFrom(oneWay[placement[from]][placement[to]]).mean;
  const last = placement.length - 1;
  return {
    settings,
    arrivalRate: workload.arrivals.rate,
    serviceTime: settings.serviceTime,
    servers: settings.servers,
    roundTrip: link(0, last) + link(last, 0),
  };
}

/** Throws a DomainError unless the load meets the given model assumptions. */
function requireAssumptions(
  load: Load,
  ...rules: readonly ("exponential" | "one dispatcher" | "equal servers")[]
): void {
  const { dispatchers, fastServers, policy } = load.settings;
  const law = serviceOf(load.settings);
  if (rules.includes("exponential") && law.spec.distribution !== "exponential")
    reject(`service must be exponential for ${policy}`, `a squared coefficient of variation of ${law.scv}`);
  if (rules.includes("one dispatcher") && dispatchers !== 1)
    reject(`dispatchers must be 1 for ${policy}`, dispatchers);
  if (rules.includes("equal servers") && fastServers !== 0)
    reject(`fastServers must be 0 for ${policy}`, fastServers);
}

const rates = ({ settings, servers, serviceTime }: Load): number[] =>
  Array.from(
    { length: servers },
    (_, i) => (i < settings.fastServers ? settings.fastSpeed : 1) / serviceTime,
  );

/** Queueing models by policy name. */
const POLICY_MODELS: Readonly<Record<string, (load: Load) => ModelResult>> = {
  random(load) {
    requireAssumptions(load, "equal servers");
    const { arrivalRate, servers, serviceTime, settings } = load;
    const serviceScv = serviceOf(settings).scv;
    return mg1.evaluate({ arrivalRate: arrivalRate / servers, serviceTime, serviceScv });
  },
  "round-robin"(load) {
    requireAssumptions(load, "exponential", "one dispatcher", "equal servers");
    const { arrivalRate, servers, serviceTime } = load;
    return ekM1.evaluate({ arrivalRate: arrivalRate / servers, serviceTime, stages: servers });
  },
  "weighted-round-robin": (load) => POLICY_MODELS["round-robin"](load),
  "d-choices"(load) {
    requireAssumptions(load, "exponential", "one dispatcher", "equal servers");
    const { arrivalRate, servers, serviceTime, settings } = load;
    if (settings.information !== "own")
      reject('information must be "own" for d-choices', settings.information);
    const sampling = settings.replacement ? "independent" : "distinct";
    return supermarket.evaluate({ arrivalRate, serviceTime, servers, choices: settings.choices, sampling });
  },
  "idle-queue"(load) {
    requireAssumptions(load, "exponential", "equal servers");
    const { arrivalRate, servers, serviceTime, settings } = load;
    return joinIdleQueue.evaluate({ arrivalRate, serviceTime, servers, dispatchers: settings.dispatchers });
  },
  "static-split"(load) {
    requireAssumptions(load, "exponential");
    if (load.settings.plannedRate !== load.arrivalRate)
      reject(`plannedRate must be the arrival rate ${load.arrivalRate}/s`, load.settings.plannedRate);
    return staticSplit.evaluate({ serviceRates: rates(load), arrivalRate: load.arrivalRate });
  },
  /** The controller converges to the optimal static split once it has enough measurements. */
  controller(load) {
    requireAssumptions(load, "exponential");
    return staticSplit.evaluate({ serviceRates: rates(load), arrivalRate: load.arrivalRate });
  },
};

const TIME = { dimension: "time" } as const;

/**
 * Predicts a load balancer's mean response time with the queueing model of its policy. The time runs from a
 * request's arrival at the dispatcher to its reply, so it includes the round trip to the server.
 */
export const balancerTheory: ComparableModel & {
  fromSystem(system: SystemSpec, workload: WorkloadSpec): Load;
  evaluate(load: Load): ModelResult;
} = {
  id: "balancerTheory",
  title: "Queueing model of the load-balancing policy",
  outputs: {
    commitLatency: {
      ...TIME,
      tex: "T",
      meaning: "mean response time, including the round trip to the server",
    },
  },
  fromSystem: loadOf,
  evaluate(load) {
    const { policy } = load.settings;
    const formula = Object.hasOwn(POLICY_MODELS, policy) ? POLICY_MODELS[policy] : undefined;
    if (formula === undefined)
      reject(`policy must be one that has a model (${Object.keys(POLICY_MODELS).join(", ")})`, policy);
    const evaluation = formula(load);
    if (!evaluation.stable) return evaluation;
    return { stable: true, outputs: { commitLatency: evaluation.outputs.responseTime + load.roundTrip } };
  },
};

/** Finds options inside a service graph that have no effect, such as `backoff` without `retries`. */

import { hasLanes, type Service, type ServiceCall, type ServiceStep } from "../../core/services/graph.ts";
import { readServices } from "../../core/services/read-graph.ts";
import type { ParameterTable, ValuesOf } from "../../core/settings/parameters.ts";
import { readParameters } from "../../core/settings/parameters.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import type { Setup } from "../../simulation/conditions.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import type { IdleSetting } from "../idle-settings.ts";
import { findProtocol } from "../index.ts";
import { keysText, tooFewKeys } from "./common.ts";

type Settings = ValuesOf<ParameterTable>;
type Given = Readonly<Record<string, unknown>>;
type IdleOf = (protocol: AnyProtocol, setup: Setup<Settings>, given: Given | undefined) => IdleSetting[];

/**
 * A tuple of an option's name, whether the option is set but has no effect, and the condition under which the
 * option would have an effect.
 */
type Rule = readonly [option: string, isIdle: boolean, unless: string];

const NEVER = Number.POSITIVE_INFINITY;
const CAN_FAIL = "the call can fail (a timeout, or queue or shed at the callee)";

/**
 * Lists the options that have no effect, over all services.
 *
 * @param idleOf finds the settings that have no effect in a store's protocol
 */
export function idleServiceOptions(
  setup: Setup<Settings>,
  given: Given | undefined,
  idleOf: IdleOf,
): IdleSetting[] {
  const services = readServices("services", String(setup.settings.services));
  // Use the user's original settings, because `derive` fills in each store's defaults.
  const stated = given?.services ? readServices("services", String(given.services)) : undefined;
  const graph = new Graph(services, Number(setup.settings.checkInterval) > 0);
  return services.flatMap((service, index) => [
    ...idleOptions(service.name, serviceRules(service)),
    ...[...service.allSteps].flatMap(([path, step]) =>
      idleInStep(path, step, service, graph, setup.workload),
    ),
    ...idleInStore(service, stated?.[index].store?.settings, setup, idleOf),
  ]);
}

/** Determines whether the calls in a service graph can time out or fail. */
class Graph {
  readonly services: readonly Service[];
  private readonly failing = new Map<Service, boolean>();
  private readonly forking = new Map<Service, boolean>();
  private readonly expiring = new Map<Service, boolean>();

  private readonly checksAll: boolean;

  /** @param checksAll whether every service with several replicas has health checks */
  constructor(services: readonly Service[], checksAll: boolean) {
    this.checksAll = checksAll;
    this.services = services;
  }

  /** Returns whether a call's attempts have a time limit, from its own timeout or an inherited deadline. */
  expires(call: ServiceCall, caller: Service): boolean {
    return call.timeout < NEVER || (call.deadline && this.getsDeadlines(caller));
  }

  /**
   * Returns whether an attempt can fail. Without a time limit, a lost message makes the attempt hang rather
   * than fail.
   */
  canFail(call: ServiceCall, caller: Service): boolean {
    return this.expires(call, caller) || this.canReject(this.services[call.to]);
  }

  /** Returns whether one request can run several lists of steps at once. */
  forks(service: Service): boolean {
    return cached(this.forking, service, () => hasLanes(service));
  }

  private getsDeadlines(service: Service): boolean {
    return cached(this.expiring, service, () =>
      this.services.some((caller) =>
        caller.calls.some(
          (call) => this.services[call.to] === service && call.deadline && this.expires(call, caller),
        ),
      ),
    );
  }

  private canReject(service: Service): boolean {
    return cached(
      this.failing,
      service,
      () =>
        service.store !== null ||
        (service.servers > 1 && (this.checksAll || service.healthCheck !== null)) ||
        service.queue < NEVER ||
        service.shed < NEVER ||
        [...service.allSteps.values()].some(
          (step) =>
            step.kind === "calls" && step.calls.some((call) => !call.optional && this.canFail(call, service)),
        ),
    );
  }
}

function cached(cache: Map<Service, boolean>, service: Service, compute: () => boolean): boolean {
  const known = cache.get(service);
  if (known !== undefined) return known;
  // Endpoints can lead back to a service.
  cache.set(service, false);
  const value = compute();
  cache.set(service, value);
  return value;
}

const idleOptions = (path: string, rules: readonly Rule[]): IdleSetting[] =>
  rules
    .filter(([, isIdle]) => isIdle)
    .map(([option, , unless]) => exact(`${path}.${option}`, `has no effect unless ${unless}`));

const exact = (name: string, text: string): IdleSetting => ({
  name,
  message: `${name} ${text}`,
  isExact: true,
  rejects: false,
});

const shortfall = (name: string, text: string | null): IdleSetting[] =>
  text === null ? [] : [{ name, message: `with ${name}, ${text}`, isExact: false, rejects: false }];

function serviceRules(service: Service): Rule[] {
  const { name, allSteps, store, servers, cores, calls } = service;
  const waits = [...allSteps.values()].some(({ kind }) => kind === "calls" || kind === "wait");
  const unused = (field: string, limits: ReadonlyMap<number, number>): Rule => [
    field,
    [...limits.keys()].some((target) => calls.every(({ to }) => to !== target)),
    `${name} calls each of its targets`,
  ];
  return [
    ["async", service.async && store === null && !waits, "the service waits for a call"],
    ["policy", service.policy !== null && servers === 1, `${name} has several replicas`],
    ["healthCheck", service.healthCheck !== null && servers === 1, `${name} has several replicas`],
    ["scheduling", service.scheduling === "fifo" && cores === NEVER, "cores is set"],
    unused("pool", service.pools),
    unused("sockets", service.sockets),
  ];
}

function idleInStep(
  path: string,
  step: ServiceStep,
  service: Service,
  graph: Graph,
  workload: WorkloadSpec,
): IdleSetting[] {
  if (step.kind === "cache") {
    const oneKey = `nearly every request is a hit, because ${keysText(1)}; set keys`;
    // A short expiry causes misses even with one key.
    return shortfall(`${path}.cache`, workload.keys === 1 && step.expires === NEVER ? oneKey : null);
  }
  if (step.kind !== "calls") return [];
  return step.calls.flatMap((call, at) => {
    const place = step.calls.length === 1 ? path : `${path}.calls[${at}]`;
    const { name, servers } = graph.services[call.to];
    return [
      ...idleOptions(place, callRules(call, service, graph)),
      ...shortfall(`${place}.byKey`, call.byKey ? tooFewKeys(workload, servers, `servers of ${name}`) : null),
      ...shortfall(`${place}.hedge`, hedgeShortfall(call, graph.services[call.to])),
    ];
  });
}

/**
 * Explains why a call's hedged request is ineffective, or returns null. The explanation does not claim that
 * hedging has no effect at all. Even a hedged request that is never sent sets a timer, which can shift other
 * events slightly.
 */
function hedgeShortfall(
  { hedge, timeout, pool, byKey }: ServiceCall,
  { name, servers }: Service,
): string | null {
  if (hedge === NEVER) return null;
  if (hedge > timeout) return "no second copy is sent, because the timeout is shorter";
  if (pool === 1) return "no second copy is sent, because the pool has one connection";
  if (servers === 1) return `both copies go to the same server, because ${name} has one server`;
  return byKey ? "both copies go to the same server, because only one has the key (byKey)" : null;
}

function callRules(call: ServiceCall, caller: Service, graph: Graph): Rule[] {
  const callee = graph.services[call.to];
  const isSafe = !graph.canFail(call, caller);
  const neverRetries = call.retries === 0 || isSafe;
  const retrying = call.retries === 0 ? "retries > 0" : CAN_FAIL;
  // A blocking worker has at most one attempt of this call in flight, or two with a hedge.
  const mostOpen =
    caller.async || graph.forks(caller) ? NEVER : caller.workers * (call.hedge < NEVER ? 2 : 1);
  return [
    ["retries", call.retries > 0 && isSafe, CAN_FAIL],
    ["backoff", call.backoff > 0 && neverRetries, retrying],
    ["budget", call.budget < NEVER && neverRetries, retrying],
    ["breaker", call.breakAfter < NEVER && isSafe, CAN_FAIL],
    ["optional", call.optional && isSafe, CAN_FAIL],
    [
      "deadline",
      call.deadline && !graph.expires(call, caller),
      "the call has a timeout or inherits a deadline",
    ],
    [
      "pool",
      call.pool < NEVER && call.pool >= mostOpen,
      `it is below ${mostOpen}, the most calls that ${caller.name}'s workers can have open`,
    ],
    ["byKey", call.byKey && callee.servers === 1, `${callee.name} has several servers`],
    ["reads", call.reads !== null && callee.store === null, `${callee.name} is a store`],
  ];
}

function idleInStore(
  { name, store, servers }: Service,
  stated: Given | undefined,
  setup: Setup<Settings>,
  idleOf: IdleOf,
): IdleSetting[] {
  const protocol = store === null ? undefined : findProtocol(store.protocol);
  if (store === null || protocol === undefined || stated === undefined) return [];
  const path = `${name}.settings.`;
  const isKnown = (key: string): boolean => Object.hasOwn(protocol.parameters, key);
  const known = Object.fromEntries(Object.entries(stated).filter(([key]) => isKnown(key)));
  // Assume that the store sees reads, writes, and retries at any node, regardless of the clients' workload.
  const { roles: _, ...load } = setup.workload;
  const workload = { ...load, reads: 0.5, retry: 1 };
  const inner = {
    ...setup,
    settings: store.settings as Settings,
    nodes: servers,
    workload,
    maySaturate: true,
  };
  const idle = idleOf(protocol, inner, readParameters(protocol.name, protocol.parameters, known));
  return [
    ...Object.keys(stated)
      .filter((key) => !isKnown(key))
      .map((key) => exact(path + key, `has no effect, because ${protocol.name} has no such setting`)),
    ...idle
      .filter((one) => isKnown(one.name) && one.isExact)
      .map((one) => ({ ...one, name: path + one.name, message: path + one.message })),
  ];
}

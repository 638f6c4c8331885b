/** Adapts a service to the balancer's policies, health checks, and autoscaler. */

import type { BalancerOptions, Service } from "../../core/services/graph.ts";
import { readParameters } from "../../core/settings/parameters.ts";
import type { NodeId } from "../../simulation/protocol.ts";
import { type BalancerSettings, balancerParameters } from "../balancing/balancer-settings.ts";
import type { BalancerContext } from "../balancing/server-node.ts";
import type { Alarms } from "./alarms.ts";
import type { ServicesContext, ServicesMessage, ServicesSettings } from "./services.ts";

let defaults: BalancerSettings | undefined;

/** Returns a service's health checks, or null. Stores have their own failure detection. */
export function checksOf(service: Service, { checkInterval }: ServicesSettings): BalancerOptions | null {
  if (service.healthCheck !== null || !(checkInterval > 0)) return service.healthCheck;
  return service.store === null && service.servers > 1 ? { checkInterval } : null;
}

/** Returns the settings of a balancer whose servers are the service's replicas, starting at node `first`. */
export function asBalancer(service: Service, first: NodeId, settings: ServicesSettings): BalancerSettings {
  defaults ??= readParameters("balancer", balancerParameters, {}) as BalancerSettings;
  const policy = service.policy ?? (settings.balancing === "nearest" ? "round-robin" : settings.balancing);
  return {
    ...defaults,
    ...checksOf(service, settings),
    ...service.autoscaler,
    autoscaler: "kubernetes",
    information: "own",
    policy,
    servers: service.servers,
    dispatchers: first,
  };
}

/** Runs a balancer's part with a context whose timers call `fired`, so that a node can host many such parts. */
export function partContext(
  context: ServicesContext,
  alarms: Alarms,
  fired: (timer: string, context: ServicesContext) => void,
): BalancerContext {
  const part: Pick<BalancerContext, "send" | "setTimer" | "localTime"> = {
    send: (to, message) => context.send(to, message as ServicesMessage),
    setTimer: (timer, delay) => alarms.after(Math.max(0, delay), context, (current) => fired(timer, current)),
    localTime: () => context.localTime(),
  };
  return part as BalancerContext;
}

/**
 * Capacity information for the balancer: server demand, queue lengths, and which servers are interchangeable.
 */
import { serviceOf, stayOf } from "../../core/service-law.ts";
import type { Capacity, Demand, OfferedLoad } from "../../simulation/capacity.ts";
import type { Settling } from "../../simulation/settling.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import type { DispatcherNode } from "./dispatcher-node.ts";
import { type ServerNode, speedOf } from "./server-node.ts";

/** Policies that give every server the same number of requests, regardless of its speed. */
const SPEED_BLIND_POLICIES = ["random", "round-robin"];

/**
 * Returns a lower bound on server utilization. Each request is served at least once at each of `fanOut`
 * servers. The bound ignores the extra work from hedged requests and retries.
 */
function serverDemand(settings: BalancerSettings, { rate, keys, down }: OfferedLoad): Demand[] {
  const { servers, dispatchers, policy, workers, fanOut, serviceTime, checkInterval } = settings;
  // Without health checks, requests are still routed to a crashed server, so the crash adds no load to the
  // other servers.
  const absent = new Set(checkInterval > 0 ? down : []);
  const speeds = Array.from({ length: servers }, (_, server) => server)
    .filter((server) => !absent.has(dispatchers + server))
    .map((server) => speedOf(server, settings))
    .sort((a, b) => b - a);
  if (speeds.length === 0) return [];
  const work = (rate * fanOut * serviceTime) / workers;
  const isBounded = settings.queueLimit > 0 || settings.inFlightLimit > 0 || settings.abort;
  const traits = { isBounded, isConstant: settings.serviceScv === 0 };
  const slowest = speeds[speeds.length - 1];
  if (SPEED_BLIND_POLICIES.includes(policy) && slowest < speeds[0] && !settings.tied && !settings.cancel)
    return [{ resource: "slowest server", utilization: work / speeds.length / slowest, ...traits }];
  // With fewer keys than servers, hash affinity uses only some servers. At best, those are the fastest.
  const used = policy === "hash-affinity" ? speeds.slice(0, keys * fanOut) : speeds;
  return [
    { resource: "server pool", utilization: work / used.reduce((sum, speed) => sum + speed), ...traits },
  ];
}

export const balancerCapacity: Capacity<BalancerSettings, DispatcherNode | ServerNode> &
  Pick<Settling<BalancerSettings>, "stay" | "noticesCrash"> = {
  demands: serverDemand,
  callsPerRequest: ({ fanOut, inFlightLimit }) => (inFlightLimit > 0 ? 0 : fanOut),
  resources: (node) =>
    node.role === "server" ? [{ name: "worker pool", waiting: node.waiting.length }] : [],
  nodeClass(node, { dispatchers, fastServers, fastSpeed, scaleFrom }) {
    const server = node - dispatchers;
    if (server < 0) return "dispatcher";
    const speed = server >= fastServers ? "" : fastSpeed > 1 ? "fast " : "slow ";
    return `${scaleFrom > 0 && server >= scaleFrom ? "spare " : ""}${speed}server`;
  },
  beatsServiceTime: ({ hedgeDelay, tied, retries, fastServers }) =>
    hedgeDelay > 0 || tied || retries > 0 || fastServers > 0,
  // Time to detect a server that is down from the start. A server that fails its first health check is marked
  // down at once, without waiting for `checkFall` failures.
  noticesCrash: ({ checkInterval }) => 2 * checkInterval,
  stay: (settings) => stayOf(serviceOf(settings)),
};

/**
 * Capacity information for the balancer: server demand, queue lengths, and which servers are interchangeable.
 */
import { serviceOf, stayOf } from "../../core/spec/service-distribution.ts";
import type { Capacity, Demand, OfferedLoad } from "../../simulation/capacity.ts";
import type { Settling } from "../../simulation/settling.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import type { DispatcherNode } from "./dispatcher-node.ts";
import { weightOf } from "./policies/weighted.ts";
import { type ServerNode, speedOf } from "./server-node.ts";

/** Policies that give every server the same number of requests, regardless of its speed. */
const SPEED_BLIND_POLICIES = ["random", "round-robin"];

/**
 * Returns a lower bound on server utilization. Each request is served at least once at each of `fanOut`
 * servers. The bound ignores the extra work from hedged requests and retries.
 */
function serverDemand(settings: BalancerSettings, { rate, keys, down }: OfferedLoad): Demand[] {
  const { servers, dispatchers, policy, fanOut, serviceTime, checkInterval, serverLimit } = settings;
  // Unless the dispatcher avoids a crashed server, the crash adds no load to the other servers.
  const absent = new Set(checkInterval > 0 || settings.maxFails > 0 ? down : []);
  const live = Array.from({ length: servers }, (_, server) => server).filter(
    (server) => !absent.has(dispatchers + server),
  );
  const primaries = live.filter((server) => server < servers - settings.backups);
  const active = primaries.length > 0 ? primaries : live;
  const speeds = active.map((server) => speedOf(server, settings)).sort((a, b) => b - a);
  if (speeds.length === 0) return [];
  const workers = Math.min(settings.workers, serverLimit * dispatchers || settings.workers);
  const work = (rate * fanOut * serviceTime) / workers;
  const isBounded =
    settings.queueLimit + settings.inFlightLimit + settings.queueTimeout > 0 || settings.abort;
  const traits = { isBounded, isConstant: settings.serviceScv === 0 };
  const isBlind =
    SPEED_BLIND_POLICIES.includes(policy) && !settings.tied && !settings.cancel && serverLimit === 0;
  const loads = active.map((server) => weightOf(server, settings) / speedOf(server, settings));
  if (isBlind && loads.some((load) => load !== loads[0])) {
    const total = active.reduce((sum, server) => sum + weightOf(server, settings), 0);
    const resource = settings.weights.length > 0 ? "busiest server" : "slowest server";
    return [{ resource, utilization: (work / total) * loads.reduce((a, b) => Math.max(a, b)), ...traits }];
  }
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
    node.role === "server"
      ? [{ name: "worker pool", waiting: node.waiting.length }]
      : node.waiting.length > 0
        ? [{ name: "request queue", waiting: node.waiting.length }]
        : [],
  nodeClass(node, settings) {
    const { dispatchers, servers, backups, weights, fastServers, fastSpeed, scaleFrom } = settings;
    const server = node - dispatchers;
    if (server < 0) return "dispatcher";
    const speed = server >= fastServers ? "" : fastSpeed > 1 ? "fast " : "slow ";
    const use =
      server >= servers - backups ? "backup " : scaleFrom > 0 && server >= scaleFrom ? "spare " : "";
    return `${use}${speed}server${weights.length > 0 ? ` of weight ${weightOf(server, settings)}` : ""}`;
  },
  beatsServiceTime: ({ hedgeDelay, tied, retries, fastServers }) =>
    hedgeDelay > 0 || tied || retries > 0 || fastServers > 0,
  // Time to detect a server that is down from the start. A server that fails its first health check is marked
  // down at once, without waiting for `checkFall` failures. Passive checks need an attempt to time out, and
  // the attempts that started until then need as long again.
  noticesCrash: ({ checkInterval, maxFails, connectTimeout, tryTimeout }) =>
    2 * (checkInterval || (maxFails > 0 ? connectTimeout || tryTimeout : 0)),
  stay: (settings) => stayOf(serviceOf(settings)),
};

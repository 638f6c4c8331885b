/** Resolves where clients are located, and which node they contact first. */
import { distributionFrom } from "../../../core/distributions.ts";
import { DomainError, unknownName } from "../../../core/errors.ts";
import type { NodeId, SystemSpec } from "../../../core/spec/system.ts";

/** A client location. */
export interface Place {
  readonly site: number;
  /** The node on the same machine, which is reached without the network, or -1 if there is none. */
  colocated: NodeId;
  /** The node to which these clients currently send requests. */
  target: NodeId;
  readonly followsLeader: boolean;
  /** The nearest node, to which clients return after a fault. -1 if only the leader serves requests. */
  readonly home: NodeId;
  /** True if the location has no node but runs client handlers. `colocated` and `target` are then its own address. */
  readonly runsHandlers?: true;
}

/** Returns where a system's clients send requests. If followers forward requests to the leader, they can use any node. */
export function entryOf({ settings }: SystemSpec, usual: "leader" | "any"): "leader" | "any" {
  if (settings.forwarding === true || settings.batchAt === "contact") return "any";
  return settings.forwarding === false ? "leader" : usual;
}

/**
 * Resolves a client location, such as "leader", "node 2", or a site name, and picks its initial target node.
 */
export function placeOf(system: SystemSpec, at: string, usual: "leader" | "any"): Place {
  const entry = entryOf(system, usual);
  const { sites, placement } = system.network;
  // Without an initial leader, clients start at node 0 and get redirected.
  const leader = Math.max(0, Number(system.settings.initialLeader ?? 0));
  if (at === "leader")
    return { site: placement[leader], colocated: leader, target: leader, followsLeader: true, home: -1 };
  const numbered = /^node (\d+)$/.exec(at);
  if (numbered !== null) {
    const node = Number(numbered[1]);
    if (node >= placement.length) {
      throw new DomainError(`workload: client at "${at}" must name a node from 0 to ${placement.length - 1}`);
    }
    return {
      site: placement[node],
      colocated: node,
      target: entry === "any" ? node : leader,
      followsLeader: false,
      home: entry === "any" ? node : -1,
    };
  }
  const site = sites.indexOf(at);
  if (site < 0) throw unknownName("workload", "client location", at, ["leader", "node 0", ...sites]);
  const home = entry === "any" ? nearestNode(system, site) : -1;
  return { site, colocated: -1, target: home < 0 ? leader : home, followsLeader: false, home };
}

/** Returns the node with the lowest mean delay from a site. */
function nearestNode(system: SystemSpec, site: number): NodeId {
  const { oneWay, placement } = system.network;
  const delays = oneWay[site].map((link) => distributionFrom(link).mean);
  return placement.reduce(
    (nearest, at, node) => (delays[at] < delays[placement[nearest]] ? node : nearest),
    0,
  );
}
